// The log as plain arrays: what a log store must hold after each write. With random changes as a driver makes them: entries that go on or
// replace the end, terms and votes, compaction, a received state; several of them in one write.

import * as fc from 'fast-check';
import * as assert from 'uvu/assert';
import { mustExist } from '../../src/base/assert.ts';
import type { LogIndex, Term } from '../../src/base/ids.ts';
import type { Entry, HardState } from '../../src/raft/core/types.ts';
import { entryBytes } from '../../src/raft/driver/log/log-blocks.ts';
import { emptyHardState, logStart } from '../../src/raft/driver/log/log-start.ts';
import type { InstalledState, LogChange, LogPlace, LogStore } from '../../src/raft/driver/log/log-store.ts';
import { plain } from '../support/arbitraries.ts';

export interface LogModel {
  readonly boundary: LogPlace;
  readonly entries: readonly Entry[];
  readonly hardState: HardState;
  readonly state: InstalledState;
}

export const createdLog: LogModel = { boundary: logStart, entries: [], hardState: emptyHardState, state: { folder: 'state-0-0', at: logStart } };

/** A change in relation to the log it meets, so that it means something whatever came before. */
export interface LogStep {
  /** How many of the last entries are replaced, how many come, how long each is. */
  readonly append?: { readonly back: number; readonly count: number; readonly bytes: number };
  /** Forgets this share of the log, in eighths. */
  readonly compact?: number;
  /** Drops the log and goes on so far behind its end; then nothing is compacted. */
  readonly install?: number;
  readonly vote?: number;
}

const few = { weight: 8, arbitrary: fc.integer({ min: 1, max: 6 }) };
const append = plain<NonNullable<LogStep['append']>>({ back: fc.oneof({ weight: 3, arbitrary: fc.constant(0) }, fc.nat(40)), count: fc.oneof(few, fc.integer({ min: 200, max: 600 })), bytes: fc.oneof(few, fc.nat(3000)) });
export const logStep: fc.Arbitrary<LogStep> = fc.oneof(
  { weight: 8, arbitrary: plain<LogStep>({ append, compact: fc.nat(8), install: fc.constant(undefined), vote: fc.nat(3) }, 'compact', 'install', 'vote') },
  { weight: 2, arbitrary: plain<LogStep>({ append: fc.constant(undefined), compact: fc.nat(8), install: fc.constant(undefined), vote: fc.nat(3) }, 'append', 'compact', 'install') },
  { weight: 1, arbitrary: plain<LogStep>({ append, compact: fc.constant(undefined), install: fc.nat(50), vote: fc.nat(3) }, 'append', 'compact', 'vote') },
);

/** What a driver would write. A replaced end, a received state and a second vote come with a new term, which frees the vote. */
export function toChange(step: LogStep, log: LogModel): LogChange {
  const end = lastOf(log);
  const { hardState } = log;
  const raised = hardState.term === 0 || step.install !== undefined || (step.append?.back ?? 0) > 0 || (step.vote !== undefined && hardState.vote !== 0);
  const term = hardState.term + (raised ? 1 : 0);
  const installAt = step.install === undefined ? undefined : { index: (end.index + 1 + step.install) as LogIndex, term: term as Term };
  const compactTo = step.compact === undefined || installAt !== undefined ? log.boundary.index : log.boundary.index + Math.floor((log.entries.length * step.compact) / 8);
  const added = step.append === undefined ? [] : entriesAfter(installAt?.index ?? Math.max(compactTo, end.index - step.append.back), step.append, term);
  return {
    ...(installAt === undefined ? {} : { install: { folder: `state-${installAt.index}`, at: installAt } }),
    ...(step.compact === undefined || installAt !== undefined ? {} : { compactTo: compactTo as LogIndex }),
    ...(added.length === 0 ? {} : { entries: added }),
    hardState: { term, vote: step.vote ?? (raised ? 0 : hardState.vote), commit: installAt?.index ?? Math.max(hardState.commit, compactTo) },
  };
}

function entriesAfter(index: number, { count, bytes }: { readonly count: number; readonly bytes: number }, term: number): readonly Entry[] {
  return Array.from({ length: count }, (_, at) => {
    const own = index + 1 + at;
    return { index: own, term, type: own % 5 === 0 ? 'conf-change-v2' : 'normal', data: new Uint8Array(bytes).fill((own + term) & 255) };
  });
}

export function changed(log: LogModel, change: LogChange): LogModel {
  const rest = change.install === undefined ? log.entries : [];
  const boundary = change.install?.at ?? placeOf(log, change.compactTo ?? log.boundary.index);
  const first = change.entries?.[0]?.index ?? Infinity;
  return {
    boundary,
    entries: [...rest.filter((entry) => entry.index > boundary.index && entry.index < first), ...change.entries ?? []],
    hardState: change.hardState ?? log.hardState,
    state: change.install ?? log.state,
  };
}

export function lastOf(log: LogModel): LogPlace {
  return placeOf(log, log.entries.at(-1)?.index ?? log.boundary.index);
}

function placeOf(log: LogModel, index: number): LogPlace {
  if (index === log.boundary.index) return log.boundary;
  const entry = mustExist(log.entries[index - log.boundary.index - 1], 'the place is in the log');
  return { index: entry.index as LogIndex, term: entry.term as Term };
}

/** Everything a store can be asked. `probe` picks the ranges that are read. */
export function assertHolds(store: LogStore, log: LogModel, probe: number): void {
  assert.equal([store.boundary(), store.last(), store.hardState(), store.state()], [log.boundary, lastOf(log), log.hardState, log.state]);
  assert.equal([log.boundary.index - 1, lastOf(log).index + 1].map((index) => store.term(index as LogIndex)), [undefined, undefined]);
  assert.is(log.entries.find((entry) => store.term(entry.index as LogIndex) !== entry.term), undefined);
  const tail = store.indexWithTail(probe);
  assert.ok(tail >= log.boundary.index && bytesOf(log.entries.filter((entry) => entry.index > tail)) <= probe, 'the tail fits');
  assert.is(store.bytesThrough(log.boundary.index), 0);
  assert.ok(store.bytesThrough(lastOf(log).index) >= bytesOf(log.entries), 'all blocks hold all entries');
  if (log.entries.length === 0) return;
  const from = probe % log.entries.length;
  const wanted = log.entries.slice(from, from + 1 + (probe % 700));
  const range = { from: wanted[0]?.index as LogIndex, to: ((wanted.at(-1)?.index ?? 0) + 1) as LogIndex };
  const found = store.entries(range, probe);
  assert.equal(found.map(describe), wanted.slice(0, found.length).map(describe));
  assert.ok(found.length === 1 || bytesOf(found) <= probe, 'a read is bounded');
  assert.ok(found.length === wanted.length || bytesOf(wanted.slice(0, found.length + 1)) > probe, 'and gives what fits');
}

function bytesOf(entries: readonly Entry[]): number {
  return entries.reduce((sum, entry) => sum + entryBytes(entry), 0);
}

function describe({ index, term, type, data }: Entry): string {
  return `${index}/${term} ${type} ${data.length} ${data[0]} ${data.at(-1)}`;
}
