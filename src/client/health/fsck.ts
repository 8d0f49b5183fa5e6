// fsck: compares what must be there with what seeders say that they hold, chunk by chunk and back, then names the files that are in trouble.
// It reads only. What is missing at the first look is looked at again before it is called missing, because writes and repairs go on meanwhile.

import { sleep } from '../../async/sleep.ts';
import type { Clock } from '../../base/clock.ts';
import type { ChunkId, NodeName } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import { partitionOf } from '../../model/chunk.ts';
import type { ClassLayout, Layout } from '../../model/layout.ts';
import { formatStorageClass, fromClassCode } from '../../model/storage-class.ts';
import { clusterStatus } from '../../protocol/status-api.ts';
import { liveListing } from '../../protocol/inventory-api.ts';
import { isWorse, type ChunkRef, type ChunkStanding, type StandingState } from '../core/chunk-standing.ts';
import { CheckTally, troubleKey, type Amount, type Strays, type Trouble } from '../core/check-tally.ts';
import { filesBelow } from './file-chunks.ts';
import type { LayoutCache } from '../wire/layout-cache.ts';
import { SeederSurvey, type SurveyDeps, type Verify } from './seeder-survey.ts';
import type { TrackerClient } from '../../rpc/tracker-client.ts';

export interface CheckOptions {
  /** Only files at and below it; absent: everything that is stored, also for older versions and removed files. */
  readonly path?: string;
  readonly verify: Verify;
  readonly signal: AbortSignal;
}

export type CheckEvent =
  | { readonly kind: 'progress'; readonly step: 'chunks' | 'second-look' | 'files'; readonly done: number; readonly total?: number }
  /** A file with a chunk that is not as its class promises; `state` is that of the worst. */
  | ({ readonly kind: 'file'; readonly path: string; readonly bytes: number; readonly troubles: number } & Pick<ChunkStanding, 'state' | 'losses'>)
  | { readonly kind: 'result'; readonly result: CheckResult };

export interface CheckResult {
  readonly looked: Amount;
  readonly troubles: Readonly<Record<Exclude<StandingState, 'full'>, Amount>>;
  /** Troubles that no present file needs: older versions, removed files, uploads under way. */
  readonly elsewhere: number;
  readonly files: number;
  readonly unverifiedCopies: number;
  /** Copies of the first release that passed its checksums, and that their seeder has not hashed yet. Absent when there are none. */
  readonly unhashedCopies?: number;
  /** Files that the user may not read, or that share a chunk with files of others. Absent when there are none. */
  readonly uncheckedFiles?: number;
  /** Copies that were read now and are damaged; they are being replaced. */
  readonly damagedCopies: number;
  /** Only of a whole check. */
  readonly strays?: Strays;
  readonly away: readonly NodeName[];
  /** Troubles beyond what one run remembers: counted nowhere else. */
  readonly unremembered: number;
}

export interface CheckDeps extends SurveyDeps {
  readonly trackers: TrackerClient;
  readonly layouts: LayoutCache;
  readonly clock: Clock;
}

export async function* check(options: CheckOptions, deps: CheckDeps): AsyncGenerator<CheckEvent, void, undefined> {
  const { path, signal } = options;
  const survey = new SeederSurvey(options, deps);
  const layout = await deps.layouts.refresh(signal);
  const tally = new CheckTally({ layout, isAway: survey.isAway });
  const run = { layout, survey, tally, deps, signal };
  if (path === undefined) yield* lookAtAll(run);
  else yield* lookBelow(path, run);
  const lookedMs = deps.clock.monotonicMs();
  if (tally.suspects.length > 0) yield* lookAgain(run, lookedMs);
  const named = { files: 0, seen: new Set<string>() };
  if (tally.troubles.size > 0) yield* nameFiles(path ?? '/', named, run);
  yield { kind: 'result', result: toResult(run, named, path === undefined ? { strays: { ...tally.strays } } : {}) };
}

interface Run {
  readonly layout: Layout;
  readonly survey: SeederSurvey;
  readonly tally: CheckTally;
  readonly deps: CheckDeps;
  readonly signal: AbortSignal;
}

/** Every class in order of chunk ids, so many live chunks at a time against all that seeders hold between the same ids. */
async function* lookAtAll(run: Run): AsyncGenerator<CheckEvent, void, undefined> {
  const { layout, tally, deps, signal } = run;
  const status = await deps.trackers.read('status', {}, clusterStatus, signal, 'lead');
  const total = status.classes.reduce((sum, each) => sum + each.liveChunks, 0);
  for (const each of layout.classes) {
    let after: ChunkId | undefined;
    do {
      after = await lookAtSome(each, after, run);
      yield { kind: 'progress', step: 'chunks', done: tally.looked.chunks, total: Math.max(total, tally.looked.chunks) };
    } while (after !== undefined);
  }
}

async function lookAtSome(each: ClassLayout, after: ChunkId | undefined, { layout, survey, tally, deps, signal }: Run): Promise<ChunkId | undefined> {
  const { classCode } = each;
  const live: ChunkRef[] = [];
  let through = after;
  do {
    const listing = await listLive(each, { from: 0, through: each.partitions.length - 1, after: through }, deps, signal);
    live.push(...listing.chunks.map((chunk) => ({ classCode, ...chunk })));
    through = listing.next;
  } while (through !== undefined && live.length < limits.surveyChunksMax);
  const parts = await survey.list(classCode, { after, through }, layout, signal);
  tally.add(live, parts);
  tally.addStrays(classCode, new Set(live.map(({ chunk }) => chunk)), [...parts.values()].flat());
  return through;
}

async function* lookBelow(path: string, { layout, survey, tally, deps, signal }: Run): AsyncGenerator<CheckEvent, void, undefined> {
  const seen = new Set<string>();
  let waiting: ChunkRef[] = [];
  const ask = async (): Promise<void> => {
    const refs = waiting;
    waiting = [];
    tally.add(refs, await survey.find(refs, layout, signal));
  };
  for await (const file of filesBelow(path, deps.trackers, signal)) {
    if (file.isWithheld) tally.uncheckedFiles += 1;
    for await (const refs of file.chunks(signal)) {
      for (const ref of refs) {
        if (seen.has(troubleKey(ref))) continue;
        if (seen.size < limits.chunksRememberedMax) seen.add(troubleKey(ref));
        waiting.push(ref);
      }
      if (waiting.length < limits.findChunksMax) continue;
      await ask();
      yield { kind: 'progress', step: 'chunks', done: tally.looked.chunks };
    }
  }
  if (waiting.length > 0) await ask();
}

/** Asks again for what was missing although everybody answered, as far as it is still live. */
async function* lookAgain(run: Run, lookedMs: number): AsyncGenerator<CheckEvent, void, undefined> {
  const { survey, tally, deps, signal } = run;
  yield { kind: 'progress', step: 'second-look', done: 0, total: tally.suspects.length };
  await sleep(Math.max(0, lookedMs + limits.secondLookMs - deps.clock.monotonicMs()), deps.clock, signal);
  const layout = await deps.layouts.refresh(signal);
  let done = 0;
  for (const each of layout.classes) {
    const suspects = new Map<number, Trouble[]>();
    for (const suspect of tally.suspects) {
      if (suspect.classCode !== each.classCode) continue;
      const partition = partitionOf(suspect.chunk, each.partitions.length);
      suspects.set(partition, [...(suspects.get(partition) ?? []), suspect]);
    }
    for (const [partition, among] of suspects) {
      const live = await stillLive(each, partition, deps, signal);
      const refs = among.filter(({ chunk }) => live.has(chunk));
      const parts = await survey.find(refs, layout, signal);
      for (const ref of refs) tally.confirm(ref, parts.get(ref.chunk) ?? [], layout);
      done += among.length;
      yield { kind: 'progress', step: 'second-look', done, total: tally.suspects.length };
    }
  }
}

async function stillLive(each: ClassLayout, partition: number, deps: CheckDeps, signal: AbortSignal): Promise<ReadonlySet<ChunkId>> {
  const live = new Set<ChunkId>();
  let after: ChunkId | undefined;
  do {
    const listing = await listLive(each, { from: partition, through: partition, after }, deps, signal);
    for (const { chunk } of listing.chunks) live.add(chunk);
    after = listing.next;
  } while (after !== undefined);
  return live;
}

function listLive(each: ClassLayout, range: { readonly from: number; readonly through: number; readonly after: ChunkId | undefined }, { trackers }: CheckDeps, signal: AbortSignal) {
  const storageClass = formatStorageClass(fromClassCode(each.classCode));
  return trackers.read('live', { class: storageClass, partition: range.from, through: range.through, after: range.after }, liveListing, signal);
}

async function* nameFiles(path: string, named: { files: number; readonly seen: Set<string> }, { tally, deps, signal }: Run): AsyncGenerator<CheckEvent, void, undefined> {
  let looked = 0;
  for await (const file of filesBelow(path, deps.trackers, signal)) {
    looked += 1;
    let worst: Trouble | undefined;
    let troubles = 0;
    for await (const refs of file.chunks(signal)) {
      for (const ref of refs) {
        const trouble = tally.troubles.get(troubleKey(ref));
        if (trouble === undefined) continue;
        named.seen.add(troubleKey(ref));
        troubles += 1;
        if (worst === undefined || isWorse(trouble, worst)) worst = trouble;
      }
    }
    if (worst !== undefined) {
      named.files += 1;
      yield { kind: 'file', path: file.path, bytes: file.node.bytes, troubles, state: worst.state, losses: worst.losses };
    }
    if (looked % limits.listPageDefault === 0) yield { kind: 'progress', step: 'files', done: looked };
  }
}

function toResult({ survey, tally }: Run, named: { readonly files: number; readonly seen: ReadonlySet<string> }, strays: Pick<CheckResult, 'strays'>): CheckResult {
  const troubles = { short: none, unreadable: none, lost: none };
  for (const { state, bytes } of tally.troubles.values()) {
    if (state !== 'full') troubles[state] = { chunks: troubles[state].chunks + 1, bytes: troubles[state].bytes + bytes };
  }
  return {
    looked: tally.looked, troubles, files: named.files, elsewhere: tally.troubles.size - named.seen.size, unverifiedCopies: tally.unverifiedCopies,
    damagedCopies: survey.damaged, ...strays, away: survey.away, unremembered: tally.unremembered,
    ...(tally.unhashedCopies === 0 ? {} : { unhashedCopies: tally.unhashedCopies }), ...(tally.uncheckedFiles === 0 ? {} : { uncheckedFiles: tally.uncheckedFiles }),
  };
}

const none: Amount = { chunks: 0, bytes: 0 };
