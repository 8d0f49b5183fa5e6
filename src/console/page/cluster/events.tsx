// Cluster events, node warnings, the audit log and refused requests.

import { useState } from 'preact/hooks';
import { Button, type Column, Page, Table } from '../parts/page.tsx';
import { Time } from '../parts/time.tsx';
import type { Item } from '../state/api.ts';
import { currentUser } from '../state/session.ts';
import { type QueryState, useQuery } from '../state/use-query.ts';

type EventRecord = Item<'events'>[number];

const pageRows = 50;
const isRefusal = ({ event }: EventRecord): boolean => event === 'access.refused';
const columns: readonly Column<EventRecord>[] = [
  { head: 'Event', kind: 'main', cell: (each) => <EventDescription {...each} /> },
  { head: 'Node', cell: ({ node }) => node },
  { head: 'Time', cell: ({ time }) => <Time ms={Date.parse(time)} /> },
];

export function Events() {
  const [clusterEvents, warnings] = [
    useQuery('events', { of: 'story' }, 5000),
    useQuery('events', { of: 'troubles' }, 5000),
  ];
  return (
    <Page title="Events" description="Recent events since each node last started. For older events, see the node logs.">
      <h2>Warnings</h2>
      <PagedTable
        query={warnings}
        rows={warnings.item?.filter((each) => !isRefusal(each))}
        columns={columns}
        empty="No warnings."
      />
      <h2>Cluster events</h2>
      <PagedTable query={clusterEvents} rows={clusterEvents.item} columns={columns} empty="No events yet." />
    </Page>
  );
}

export function AuditLog() {
  const isClosed = currentUser.value?.key !== undefined;
  const [auditRecords, warnings] = [
    useQuery('deeds', isClosed ? {} : undefined),
    useQuery('events', { of: 'troubles' }, 5000),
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
      <PagedTable
        query={auditRecords}
        rows={auditRecords.items}
        empty="No actions recorded yet."
        columns={[
          { head: 'Action', kind: 'main', cell: ({ what }) => <bdi>{what}</bdi> },
          { head: 'User', cell: ({ user, key }) => <span title={key}>{user}</span> },
          { head: 'Time', cell: ({ wallMs }) => <Time ms={wallMs} /> },
        ]}
      />
      <h2>Denied requests</h2>
      <PagedTable
        query={warnings}
        rows={warnings.item?.filter(isRefusal)}
        columns={columns}
        empty="No denied requests."
      />
    </Page>
  );
}

function EventDescription({ about, event, level, fields, cure }: EventRecord) {
  const details = Object.entries(fields).map(
    ([name, value]) => `${name}: ${typeof value === 'string' ? value : JSON.stringify(value)}`,
  );
  return (
    <>
      {level === 'error' && <strong class="error">Error: </strong>}
      {about === '' ? event : withCode(about.replace(/^./, (first) => first.toUpperCase()))}
      {cure !== undefined && <div class="warning">{withCode(cure)}</div>}
      <div class="muted">
        <bdi>{details.join(' · ').slice(0, 300)}</bdi>
      </div>
    </>
  );
}

/** The catalogue of events marks commands with backticks. */
function withCode(text: string) {
  return text.split('`').map((part, at) => (at % 2 === 0 ? part : <code key={part}>{part}</code>));
}

function PagedTable<Row>({
  query,
  rows,
  columns: tableColumns,
  empty,
}: {
  readonly query: QueryState<unknown>;
  readonly rows: readonly Row[] | undefined;
  readonly columns: readonly Column<Row>[];
  readonly empty: string;
}) {
  const [rowLimit, setRowLimit] = useState(pageRows / 5);
  return (
    <>
      <Table query={query} rows={rows?.slice(0, rowLimit)} columns={tableColumns} empty={empty} />
      {rows !== undefined && rows.length > rowLimit && (
        <div class="buttons">
          <Button onClick={() => setRowLimit(rowLimit + pageRows)}>Show more</Button>
        </div>
      )}
    </>
  );
}
