// Creates a link that lets people without a login view a file or folder, or upload files into a folder.

import type { FolderEntry } from '../../api/file-calls.ts';
import { CopyLink } from '../parts/copy-text.tsx';
import { Select, CloseButton, Form, showDialog } from '../parts/dialog.tsx';
import { exactText } from '../parts/time.tsx';
import { call } from '../state/api.ts';
import { base } from '../state/base.ts';
import { childPath } from '../state/router.ts';

const dayMs = 86_400_000;

export function showShareDialog(folder: string, { name, kind, mayWrite }: FolderEntry): Promise<void> {
  const createLink = async (field: (name: string) => string): Promise<void> => {
    const access = field('kind') === 'add' ? 'add' : 'read';
    const link = await call('share', { path: childPath(folder, name), kind: access, lastsMs: Number(field('lasts')) });
    // A gateway on the loopback address is of no use to other people.
    const gateway =
      link.gateway === undefined || /\/\/(?:127\.|localhost)/.test(link.gateway)
        ? location.origin + base
        : link.gateway;
    void showDialog(
      `Link to “${name}”`,
      <>
        <p>
          Anyone with this link can {access === 'add' ? 'upload files to this folder' : 'view and download this item'}{' '}
          until {exactText(link.endsMs).replace(/:\d\d$/, '')}. Copy the link now, because it will not be shown again.
        </p>
        <CopyLink url={gateway + link.path} />
        <CloseButton />
      </>,
    );
  };
  return showDialog(
    `Share “${name}”`,
    <Form submitLabel="Create link" onSubmit={createLink}>
      {kind === 'directory' && mayWrite && (
        <Select
          label="Anyone with the link can"
          name="kind"
          options={[
            ['read', 'View and download'],
            ['add', 'Upload only'],
          ]}
        />
      )}
      <Select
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
