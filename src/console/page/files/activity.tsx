// `/activity/PATH`: the operations in a folder and their users, newest first, each with Undo.

import { Button, Page, Table } from '../parts/page.tsx';
import { Time } from '../parts/time.tsx';
import { undo } from '../state/notice.ts';
import { href, nameOf, parentOf, place } from '../state/place.ts';
import { me } from '../state/session.ts';
import { useAnswer } from '../state/use-answer.ts';
import { deedWords } from './deed-words.ts';

export function Activity() {
  const { path } = place.value;
  const log = useAnswer('log', { path });
  const mayUndo = (user: string): boolean => me.value?.rank === 'root' || me.value?.name === user;
  return (
    <Page
      title="Activity"
      about={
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
        of={log}
        rows={log.items}
        empty="No activity yet."
        columns={[
          { head: 'Event', kind: 'main', cell: (each) => <bdi>{deedWords(each)}</bdi> },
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
            cell: ({ operation, user }) => mayUndo(user) && <Button does={() => undo(operation)}>Undo</Button>,
          },
        ]}
      />
    </Page>
  );
}
