// `/activity/PATH`: the operations in a folder and their users, newest first, each with Undo.

import { Avatar } from '../parts/avatar.tsx';
import { Button, Page, Table } from '../parts/page.tsx';
import { Time } from '../parts/time.tsx';
import { useSelection } from '../parts/use-selection.tsx';
import { notice, undo } from '../state/notice.ts';
import { folderTitle } from '../state/people.ts';
import { href, parentOf, route } from '../state/router.ts';
import { currentUser } from '../state/session.ts';
import { useQuery } from '../state/use-query.ts';
import { describeOperation } from './describe-operation.ts';

export function Activity() {
  const { path } = route.value;
  const log = useQuery('log', { path });
  const mayUndo = (user: string): boolean => currentUser.value?.rank === 'root' || currentUser.value?.name === user;
  const { selected, column, clear } = useSelection(
    log.items.filter(({ user }) => mayUndo(user)),
    { idOf: ({ operation }) => operation, labelOf: describeOperation },
  );
  // Newest first, and no further than the first that fails, whose notice then stays.
  const undoSelected = async (): Promise<void> => {
    clear();
    for (const { operation } of selected) if (!(await undo(operation)) || notice.peek()?.isError) return;
    if (selected.length > 1) notice.value = { text: `Undid ${selected.length} changes.` };
  };
  return (
    <Page
      actions={
        selected.length > 0 && (
          <Button variant="primary" onClick={undoSelected}>
            Undo {selected.length} selected
          </Button>
        )
      }
      title="Activity"
      description={
        path !== '/' && (
          <>
            In <bdi>{folderTitle(path)}</bdi>.{' '}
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
        icon="clock"
        empty="No activity yet."
        columns={[
          column,
          {
            head: 'Event',
            kind: 'main',
            cell: (each) => (
              <span class="named">
                <Avatar name={each.user} />
                <bdi>{describeOperation(each)}</bdi>
              </span>
            ),
          },
          {
            head: 'Location',
            cell: ({ paths: [first] }) =>
              first && (
                <a href={href('browse', parentOf(first))}>
                  <bdi>{folderTitle(parentOf(first))}</bdi>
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
