// Creates a link that lets people without a login view a file or folder, or upload files into a folder.

import type { Entry } from '../../api/file-calls.ts';
import { CopyLink } from '../parts/copy-text.tsx';
import { Choice, Close, Form, showDialog } from '../parts/dialog.tsx';
import { exactText } from '../parts/time.tsx';
import { call } from '../state/api.ts';
import { base } from '../state/base.ts';
import { below } from '../state/place.ts';

const dayMs = 86_400_000;

export function askShare(folder: string, { name, kind, mayWrite }: Entry): Promise<void> {
  const make = async (field: (name: string) => string): Promise<void> => {
    const use = field('kind') === 'add' ? 'add' : 'read';
    const link = await call('share', { path: below(folder, name), kind: use, lastsMs: Number(field('lasts')) });
    // A gateway on the loopback address is of no use to other people.
    const gateway =
      link.gateway === undefined || /\/\/(?:127\.|localhost)/.test(link.gateway)
        ? location.origin + base
        : link.gateway;
    void showDialog(
      `Link to “${name}”`,
      <>
        <p>
          Anyone with this link can {use === 'add' ? 'upload files to this folder' : 'view and download this item'}{' '}
          until {exactText(link.endsMs).replace(/:\d\d$/, '')}. Copy the link now, because it will not be shown again.
        </p>
        <CopyLink url={gateway + link.path} />
        <Close />
      </>,
    );
  };
  return showDialog(
    `Share “${name}”`,
    <Form verb="Create link" does={make}>
      {kind === 'directory' && mayWrite && (
        <Choice
          label="Anyone with the link can"
          name="kind"
          options={[
            ['read', 'View and download'],
            ['add', 'Upload only'],
          ]}
        />
      )}
      <Choice
        label="Link expires in"
        name="lasts"
        options={[
          [7 * dayMs, '7 days'],
          [dayMs / 24, '1 hour'],
          [dayMs, '1 day'],
          [30 * dayMs, '30 days'],
        ]}
      />
    </Form>,
  );
}
