// Cluster events, node warnings, the audit log and refused requests.

import { useState } from 'preact/hooks';
import { Button, type Column, Page, Table } from '../parts/page.tsx';
import { Time } from '../parts/time.tsx';
import type { Item } from '../state/api.ts';
import { me } from '../state/session.ts';
import { type Answer, useAnswer } from '../state/use-answer.ts';

type Happening = Item<'events'>[number];

const pageRows = 50;
const isRefusal = ({ event }: Happening): boolean => event === 'access.refused';
const columns: readonly Column<Happening>[] = [
  { head: 'Event', kind: 'main', cell: (each) => <Told {...each} /> },
  { head: 'Node', cell: ({ node }) => node },
  { head: 'Time', cell: ({ time }) => <Time ms={Date.parse(time)} /> },
];

export function Events() {
  const [story, troubles] = [useAnswer('events', { of: 'story' }, 5000), useAnswer('events', { of: 'troubles' }, 5000)];
  return (
    <Page title="Events" about="Recent events since each node last started. For older events, see the node logs.">
      <h2>Warnings</h2>
      <Paged
        of={troubles}
        rows={troubles.item?.filter((each) => !isRefusal(each))}
        columns={columns}
        empty="No warnings."
      />
      <h2>Cluster events</h2>
      <Paged of={story} rows={story.item} columns={columns} empty="No events yet." />
    </Page>
  );
}

export function Audit() {
  const isClosed = me.value?.key !== undefined;
  const [deeds, troubles] = [
    useAnswer('deeds', isClosed ? {} : undefined),
    useAnswer('events', { of: 'troubles' }, 5000),
  ];
  if (!isClosed)
    return (
      <Page title="Audit log">
        <p class="empty">An open cluster has no audit log, because it does not authenticate users.</p>
      </Page>
    );
  return (
    <Page title="Audit log">
      <h2>Administrative actions</h2>
      <Paged
        of={deeds}
        rows={deeds.items}
        empty="No actions recorded yet."
        columns={[
          { head: 'Action', kind: 'main', cell: ({ what }) => <bdi>{what}</bdi> },
          { head: 'User', cell: ({ user, key }) => <span title={key}>{user}</span> },
          { head: 'Time', cell: ({ wallMs }) => <Time ms={wallMs} /> },
        ]}
      />
      <h2>Denied requests</h2>
      <Paged of={troubles} rows={troubles.item?.filter(isRefusal)} columns={columns} empty="No denied requests." />
    </Page>
  );
}

function Told({ about, event, level, fields, cure }: Happening) {
  const facts = Object.entries(fields).map(
    ([name, value]) => `${name}: ${typeof value === 'string' ? value : JSON.stringify(value)}`,
  );
  return (
    <>
      {level === 'error' && <strong class="error">Error: </strong>}
      {about === '' ? event : about.replace(/^./, (first) => first.toUpperCase())}
      {cure !== undefined && <div class="warning">{cure}</div>}
      <div class="muted">
        <bdi>{facts.join(' · ').slice(0, 300)}</bdi>
      </div>
    </>
  );
}

function Paged<Row>({
  of,
  rows,
  columns: own,
  empty,
}: {
  readonly of: Answer<unknown>;
  readonly rows: readonly Row[] | undefined;
  readonly columns: readonly Column<Row>[];
  readonly empty: string;
}) {
  const [most, setMost] = useState(pageRows / 5);
  return (
    <>
      <Table of={of} rows={rows?.slice(0, most)} columns={own} empty={empty} />
      {rows !== undefined && rows.length > most && (
        <div class="buttons">
          <Button does={() => setMost(most + pageRows)}>Show more</Button>
        </div>
      )}
    </>
  );
}
