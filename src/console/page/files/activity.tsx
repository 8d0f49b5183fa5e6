// `/activity/PATH`: the operations in a folder and their users, newest first, each with Undo.

import { Button, Page, Table } from '../parts/page.tsx';
import { Time } from '../parts/time.tsx';
import { undo } from '../state/notice.ts';
import { href, nameOf, parentOf, route } from '../state/router.ts';
import { currentUser } from '../state/session.ts';
import { useQuery } from '../state/use-query.ts';
import { describeOperation } from './describe-operation.ts';

export function Activity() {
  const { path } = route.value;
  const log = useQuery('log', { path });
  const mayUndo = (user: string): boolean => currentUser.value?.rank === 'root' || currentUser.value?.name === user;
  return (
    <Page
      title="Activity"
      description={
        path !== '/' && (
          <>
            In <bdi>{nameOf(path)}</bdi>.{' '}
            <a class="inline" href={href('activity')}>
              Show all activity
            </a>
          </>
        )
      }
    >
      <Table
        query={log}
        rows={log.items}
        empty="No activity yet."
        columns={[
          { head: 'Event', kind: 'main', cell: (each) => <bdi>{describeOperation(each)}</bdi> },
          {
            head: 'Location',
            cell: ({ paths: [first] }) =>
              first && (
                <a href={href('browse', parentOf(first))}>
                  <bdi>{nameOf(parentOf(first))}</bdi>
                </a>
              ),
          },
          { head: 'Time', cell: ({ wallMs }) => <Time ms={wallMs} /> },
          {
            head: 'Actions',
            kind: 'actions',
            cell: ({ operation, user }) => mayUndo(user) && <Button onClick={() => undo(operation)}>Undo</Button>,
          },
        ]}
      />
    </Page>
  );
}
