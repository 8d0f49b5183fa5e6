// `/links`: lists, copies and revokes active links.

import { showConfirmation } from '../parts/dialog.tsx';
import { invalidInput } from '../parts/fields.tsx';
import { Icon } from '../parts/icon.tsx';
import { Button, Page, Table } from '../parts/page.tsx';
import { ReachNote } from '../parts/reach-note.tsx';
import { Time } from '../parts/time.tsx';
import { call, type Item } from '../state/api.ts';
import { attempt, notice } from '../state/notice.ts';
import { displayNameOf } from '../state/people.ts';
import { href, nameOf } from '../state/router.ts';
import { currentUser } from '../state/session.ts';
import { useQuery } from '../state/use-query.ts';
import { linkBase, neverExpires, showLink } from './share-dialog.tsx';

const accessLabels = { read: 'View and download', write: 'Upload this file', add: 'Upload files' };

export function Links() {
  const isClosed = currentUser.value?.key !== undefined;
  const links = useQuery('links', isClosed ? {} : undefined);
  const gateway = useQuery('linkGateway', links.items.length > 0 ? {} : undefined).item;
  const mayRevokeAll = currentUser.value?.rank === 'root' && (!isClosed || links.items.length > 1);
  return (
    <Page
      title="Links"
      description="Shared links let people view a file or folder, or upload files, without logging in."
      actions={mayRevokeAll && <Button onClick={() => confirmRevoke(undefined)}>Revoke all links</Button>}
    >
      {gateway !== undefined && <ReachNote url={linkBase(gateway.url)} subject="Each link" />}
      {isClosed ? (
        <Table
          query={links}
          rows={links.items}
          icon="link"
          empty="No links yet. To create one, select a file or folder and click Share."
          columns={[
            {
              head: 'Name',
              kind: 'main',
              cell: ({ path, kind, hasPassword }) => (
                <a class="named" href={href('browse', path)}>
                  <Icon name={hasPassword ? 'lock' : kind === 'read' ? 'link' : 'up'} class="badge" />
                  <span>
                    <bdi>{nameOf(path)}</bdi>{' '}
                    <small>
                      {accessLabels[kind]}
                      {hasPassword && ', with a password'}
                    </small>
                  </span>
                </a>
              ),
            },
            { head: 'Created by', cell: ({ user }) => <bdi>{displayNameOf(user)}</bdi> },
            { head: 'Last used', cell: ({ usedMs }) => <Time ms={usedMs} /> },
            { head: 'Expires', cell: ({ endsMs }) => <Time ms={neverExpires(endsMs) ? undefined : endsMs} /> },
            {
              head: 'Actions',
              kind: 'actions',
              cell: (link) => (
                <>
                  <Button onClick={() => attempt('Could not show the link', () => showAgain(link))}>Copy link</Button>{' '}
                  <Button onClick={() => confirmRevoke(link)}>Revoke</Button>
                </>
              ),
            },
          ]}
        />
      ) : (
        <p class="empty">An open cluster does not keep track of its links. You can only revoke all of them at once.</p>
      )}
    </Page>
  );
}

async function showAgain(link: Item<'links'>): Promise<void> {
  const url = await call('linkUrl', { id: link.id, path: link.path });
  if (url === undefined) throw invalidInput('It was created before links were stored. Create a new one');
  showLink(link, url);
}

function confirmRevoke(link: Item<'links'> | undefined): Promise<void> {
  const subject = link === undefined ? 'all links' : `the link to “${nameOf(link.path)}”`;
  const revoke = async (): Promise<void> => {
    await (link === undefined ? call('endAllLinks', {}) : call('endLink', { id: link.id }));
    notice.value = { text: `Revoked ${subject}.` };
  };
  const text = 'Revoked links stop working permanently. No files will be deleted.';
  return showConfirmation({
    title: `Revoke ${subject}?`,
    text,
    label: link === undefined ? 'Revoke all links' : 'Revoke link',
    run: revoke,
  });
}
