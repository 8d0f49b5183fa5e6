// `/links`: lists and revokes active links.

import { closeDialog, Form, showDialog } from '../parts/dialog.tsx';
import { Button, Page, Table } from '../parts/page.tsx';
import { Time } from '../parts/time.tsx';
import { call, type Item } from '../state/api.ts';
import { notice } from '../state/notice.ts';
import { href, nameOf } from '../state/router.ts';
import { currentUser } from '../state/session.ts';
import { useQuery } from '../state/use-query.ts';

const accessLabels = { read: 'View and download', write: 'Upload this file', add: 'Upload files' };

export function Links() {
  const isClosed = currentUser.value?.key !== undefined;
  const links = useQuery('links', isClosed ? {} : undefined);
  const mayRevokeAll = currentUser.value?.rank === 'root' && (!isClosed || links.items.length > 1);
  return (
    <Page
      title="Links"
      description="Shared links let people view a file or folder, or upload files, without logging in."
      actions={mayRevokeAll && <Button onClick={() => confirmRevoke(undefined)}>Revoke all links</Button>}
    >
      {isClosed ? (
        <Table
          query={links}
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
            { head: 'Access', cell: ({ kind }) => accessLabels[kind] },
            { head: 'Created by', cell: ({ user }) => user },
            { head: 'Last used', cell: ({ usedMs }) => <Time ms={usedMs} /> },
            { head: 'Expires', cell: ({ endsMs }) => <Time ms={endsMs} /> },
            {
              head: 'Actions',
              kind: 'actions',
              cell: (link) => <Button onClick={() => confirmRevoke(link)}>Revoke</Button>,
            },
          ]}
        />
      ) : (
        <p class="empty">An open cluster does not keep track of its links. You can only revoke all of them at once.</p>
      )}
    </Page>
  );
}

/** Asks for confirmation, because this cannot be undone. */
function confirmRevoke(link: Item<'links'> | undefined): Promise<void> {
  const subject = link === undefined ? 'all links' : `the link to “${nameOf(link.path)}”`;
  const revoke = async (): Promise<void> => {
    await (link === undefined ? call('endAllLinks', {}) : call('endLink', { id: link.id }));
    notice.value = { text: `Revoked ${subject}.` };
    closeDialog();
  };
  return showDialog(
    `Revoke ${subject}?`,
    <Form submitLabel={link === undefined ? 'Revoke all links' : 'Revoke link'} onSubmit={revoke}>
      <p>Revoked links stop working permanently. No files will be deleted.</p>
    </Form>,
  );
}
