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
          People with this link can {use === 'add' ? 'send files into the folder' : 'see and download it'} until{' '}
          {exactText(link.endsMs).replace(/:\d\d$/, '')}. Copy it now: it is not shown again.
        </p>
        <CopyLink url={gateway + link.path} />
        <Close />
      </>,
    );
  };
  return showDialog(
    `Share “${name}”`,
    <Form verb="Make a link" does={make}>
      {kind === 'directory' && mayWrite && (
        <Choice
          label="People with the link can"
          name="kind"
          options={[
            ['read', 'see and download'],
            ['add', 'send files, and see nothing'],
          ]}
        />
      )}
      <Choice
        label="The link works for"
        name="lasts"
        options={[
          [7 * dayMs, 'a week'],
          [dayMs / 24, 'an hour'],
          [dayMs, 'a day'],
          [30 * dayMs, '30 days'],
        ]}
      />
    </Form>,
  );
}
