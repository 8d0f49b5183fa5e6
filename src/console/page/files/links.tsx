// `/links`: lists and revokes active links.

import { closeDialog, Form, showDialog } from '../parts/dialog.tsx';
import { Button, Page, Table } from '../parts/page.tsx';
import { Time } from '../parts/time.tsx';
import { call, type Item } from '../state/api.ts';
import { notice } from '../state/notice.ts';
import { href, nameOf } from '../state/place.ts';
import { me } from '../state/session.ts';
import { useAnswer } from '../state/use-answer.ts';

const uses = { read: 'View and download', write: 'Upload this file', add: 'Upload files' };

export function Links() {
  const isClosed = me.value?.key !== undefined;
  const links = useAnswer('links', isClosed ? {} : undefined);
  const mayEndAll = me.value?.rank === 'root' && (!isClosed || links.items.length > 1);
  return (
    <Page
      title="Links"
      about="Shared links let people view a file or folder, or upload files, without logging in."
      actions={mayEndAll && <Button does={() => askEnd(undefined)}>Revoke all links</Button>}
    >
      {isClosed ? (
        <Table
          of={links}
          rows={links.items}
          empty="No links yet. To create one, select a file or folder and click Share."
          columns={[
            {
              head: 'Name',
              kind: 'main',
              cell: ({ path }) => (
                <a href={href('browse', path)}>
                  <bdi>{nameOf(path)}</bdi>
                </a>
              ),
            },
            { head: 'Access', cell: ({ kind }) => uses[kind] },
            { head: 'Created by', cell: ({ user }) => user },
            { head: 'Last used', cell: ({ usedMs }) => <Time ms={usedMs} /> },
            { head: 'Expires', cell: ({ endsMs }) => <Time ms={endsMs} /> },
            { head: 'Actions', kind: 'actions', cell: (link) => <Button does={() => askEnd(link)}>Revoke</Button> },
          ]}
        />
      ) : (
        <p class="empty">An open cluster does not keep track of its links. You can only revoke all of them at once.</p>
      )}
    </Page>
  );
}

/** Asks for confirmation, because this cannot be undone. */
function askEnd(link: Item<'links'> | undefined): Promise<void> {
  const what = link === undefined ? 'all links' : `the link to “${nameOf(link.path)}”`;
  const end = async (): Promise<void> => {
    await (link === undefined ? call('endAllLinks', {}) : call('endLink', { id: link.id }));
    notice.value = { text: `Revoked ${what}.` };
    closeDialog();
  };
  return showDialog(
    `Revoke ${what}?`,
    <Form verb={link === undefined ? 'Revoke all links' : 'Revoke link'} does={end}>
      <p>Revoked links stop working permanently. No files will be deleted.</p>
    </Form>,
  );
}
