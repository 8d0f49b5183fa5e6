// Where the time of a command went, from the requests that it made. Requests overlap: what is summed for a row may be more than the command took.

import { formatDuration, formatSize } from './format.ts';

export interface TimedExchange {
  readonly to: string;
  readonly route: string | undefined;
  readonly beganMs: number;
  readonly endedMs: number;
  readonly nodeMs?: number;
  readonly raftMs?: number;
  readonly bytesOut: number;
  readonly bytesIn: number;
}

/** Time in which at least one request was under way. */
export function waitedMs(exchanges: readonly Pick<TimedExchange, 'beganMs' | 'endedMs'>[]): number {
  let waited = 0;
  let untilMs = -Infinity;
  for (const { beganMs, endedMs } of [...exchanges].sort((left, right) => left.beganMs - right.beganMs)) {
    waited += Math.max(0, endedMs - Math.max(beganMs, untilMs));
    untilMs = Math.max(untilMs, endedMs);
  }
  return waited;
}

/** A row for each node and route, what took longest first. */
export function exchangeTable(exchanges: readonly TimedExchange[], nameOf: (url: string) => string): string[][] {
  const groups = new Map<string, TimedExchange[]>();
  for (const exchange of exchanges) {
    const key = `${exchange.to} ${exchange.route ?? ''}`;
    groups.set(key, [...(groups.get(key) ?? []), exchange]);
  }
  const rows = [...groups.values()].map((group) => {
    const sum = (of: (exchange: TimedExchange) => number): number => group.reduce((total, exchange) => total + of(exchange), 0);
    const took = sum(({ beganMs, endedMs }) => endedMs - beganMs);
    const node = sum(({ nodeMs = 0 }) => nodeMs);
    const raft = sum(({ raftMs = 0 }) => raftMs);
    const [first] = group;
    const cells = [
      nameOf(first?.to ?? ''), first?.route ?? '-', String(group.length), formatDuration(took), formatDuration(Math.max(0, took - node)), formatDuration(node - raft), raft === 0 ? '-' : formatDuration(raft),
      formatSize(sum(({ bytesOut }) => bytesOut), 'binary'), formatSize(sum(({ bytesIn }) => bytesIn), 'binary'),
    ];
    return { took, cells };
  });
  return [['NODE', 'REQUEST', 'COUNT', 'TIME', 'NETWORK', 'NODE TIME', 'LOG TIME', 'SENT', 'RECEIVED'], ...rows.sort((left, right) => right.took - left.took).map(({ cells }) => cells)];
}
