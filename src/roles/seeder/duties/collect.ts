// Duty: delete what the log condemned, and report what no file ever named, so that the log can condemn it (docs/ARCHITECTURE.md, "Deletion").
// What the feed said is only a reason to ask: a chunk goes when a tracker says that it is condemned now, and its stamp is older, and the feed
// has not called it live since. Works on a full store, and hurries there.

import { sleep } from '../../../async/sleep.ts';
import type { Clock } from '../../../base/clock.ts';
import type { Incarnation, LogIndex, SeederId } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import type { ChunkKey } from '../../../model/chunk.ts';
import { listsOf } from '../../../model/layout.ts';
import type { Logger } from '../../../observe/log.ts';
import type { ChunkInfo, ChunkStore } from '../../../storage/chunks/chunk-store.ts';
import type { AbandonedChunks } from '../abandoned-chunks.ts';
import type { LayoutView } from '../layout-view.ts';
import type { Pace } from '../pace.ts';
import type { Trackers } from '../trackers.ts';
import type { Upkeep } from '../upkeep.ts';

export interface CollectorDeps {
  readonly store: ChunkStore;
  readonly layout: Pick<LayoutView, 'current'>;
  readonly trackers: Pick<Trackers, 'verdicts' | 'strays'>;
  readonly abandoned: Pick<AbandonedChunks, 'stateOf'>;
  readonly upkeep: Upkeep;
  readonly pace: Pace;
  readonly clock: Clock;
  readonly log: Logger;
}

export class Collector {
  readonly #options: { readonly self: () => SeederId; readonly incarnation: Incarnation };
  readonly #deps: CollectorDeps;
  /** `straysBefore` for which a whole pass found none: until it moves there can be none. */
  #noStraysBefore = 0 as LogIndex;
  #collectedThrough = 0 as LogIndex;

  constructor(options: { readonly self: () => SeederId; readonly incarnation: Incarnation }, deps: CollectorDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  /** Everything that the log condemned up to here went, if it was to go, and no strays are left; some of it may be in quarantine. */
  get collectedThrough(): LogIndex {
    return this.#collectedThrough;
  }

  async round(signal: AbortSignal): Promise<void> {
    const { store, upkeep } = this.#deps;
    if (store.condition() === 'closed') return;
    const { straysBefore } = upkeep.orders;
    const cursor = store.cursor();
    await this.#eachPage('condemned', (page) => this.#delete(page, cursor, signal), signal);
    const strays = straysBefore <= this.#noStraysBefore ? 0 : await this.#eachPage('fresh', (page) => this.#report(page.filter((info) => this.#isStray(info, straysBefore)), cursor, signal), signal);
    if (strays > 0) return;
    this.#noStraysBefore = straysBefore;
    this.#collectedThrough = cursor;
  }

  /** Has the log condemn chunks of one class without a grace. */
  async reportAbandoned(chunks: readonly ChunkInfo[], signal: AbortSignal): Promise<void> {
    await this.#report(chunks, this.#deps.store.cursor(), signal, { abandoned: true });
  }

  /** Sums what `work` answers. Pages are of one class; after each the duty rests in proportion to the work, unless space is needed. */
  async #eachPage(liveness: 'fresh' | 'condemned', work: (page: readonly ChunkInfo[]) => Promise<number>, signal: AbortSignal): Promise<number> {
    const { store, clock, pace } = this.#deps;
    let sum = 0;
    let after: ChunkKey | undefined;
    for (;;) {
      const endStep = pace.beginStep();
      const found = await store.marked(liveness, after, limits.collectPageMax);
      const page = found.filter(({ key }) => key.classCode === found[0]?.key.classCode);
      after = page.at(-1)?.key;
      if (after === undefined) return sum;
      sum += await work(page);
      signal.throwIfAborted();
      if (store.condition() !== 'full') await sleep(Math.min(limits.spaceRestMsMax, endStep()), clock, signal);
    }
  }

  /** Answers how many went. */
  async #delete(page: readonly ChunkInfo[], cursor: LogIndex, signal: AbortSignal): Promise<number> {
    const { trackers, store, upkeep, log } = this.#deps;
    const [first] = page;
    if (first === undefined) return 0;
    const verdicts = await trackers.verdicts({ classCode: first.key.classCode, chunks: page.map(({ key }) => key.chunk) }, signal);
    const byIndex = new Map<LogIndex, ChunkKey[]>();
    for (const [i, { key }] of page.entries()) {
      const verdict = verdicts[i];
      if (verdict?.kind === 'condemned') byIndex.set(verdict.index, [...byIndex.get(verdict.index) ?? [], key]);
    }
    const gone = (await Promise.all([...byIndex].map(([index, keys]) => this.#deleteCondemned(keys, index)))).flat().filter((went) => went).length;
    if (gone > 0) log.info('chunks.collected', { chunks: gone, kept: page.length - gone, from: Math.min(...byIndex.keys()), index: Math.max(...byIndex.keys()) });
    // A restore or recovery has lost the condemnation. The mark would never be acted on, and would keep its partition from settling.
    const isVoid = ({ stamp }: ChunkInfo, i: number, verdict = verdicts[i]): boolean =>
      (verdict?.kind === 'condemned' ? verdict.index <= stamp : verdict?.kind === 'unknown' && stamp < (upkeep.orders.keptBefore ?? 0));
    await Promise.all(page.filter((info, i) => isVoid(info, i)).map(({ key, condemnedAt = cursor }) => store.touch([key], condemnedAt)));
    // Condemned so long ago that the log forgot it: it has to say so again.
    await this.#report(page.filter((_, i) => verdicts[i]?.kind === 'unknown'), cursor, signal);
    return gone;
  }

  /** A rescued chunk gets the condemnation as its stamp, which makes it fresh again. Nothing is awaited between reading the marks and queueing the deletions. */
  async #deleteCondemned(keys: readonly ChunkKey[], index: LogIndex): Promise<readonly boolean[]> {
    const { store, abandoned } = this.#deps;
    const marks = keys.map((key) => abandoned.stateOf(key) ?? 'condemned');
    const went = await Promise.all([...new Set(marks)].map(async (mark) => {
      const marked = keys.filter((_, i) => marks[i] === mark);
      if (mark !== 'rescued') return store.quarantine(marked, index, mark);
      await store.touch(marked, index);
      return [];
    }));
    return went.flat();
  }

  async #report(strays: readonly ChunkInfo[], cursor: LogIndex, signal: AbortSignal, how: { readonly abandoned?: true } = {}): Promise<number> {
    const [first] = strays;
    if (first === undefined) return 0;
    const chunks = strays.map(({ key, bytes, stamp }) => ({ chunk: key.chunk, bytes, stamp }));
    await this.#deps.trackers.strays({ seeder: this.#options.self(), incarnation: this.#options.incarnation, cursor, classCode: first.key.classCode, chunks, ...how }, signal);
    this.#deps.log.info('chunks.stray', { chunks: strays.length, index: this.#deps.upkeep.orders.straysBefore });
    return strays.length;
  }

  /** What a partition without this seeder has is not its business: the feed would not tell it what became of a report. */
  #isStray({ key, stamp }: ChunkInfo, before: LogIndex): boolean {
    const layout = this.#deps.layout.current();
    const lists = layout === undefined ? undefined : listsOf(layout, key.classCode, key.chunk);
    const self = this.#options.self();
    return stamp < before && stamp >= (this.#deps.upkeep.orders.keptBefore ?? 0) && (lists?.now.includes(self) === true || lists?.before.includes(self) === true);
  }
}
