// Duty: know which chunks are live. Lists every partition that is new to this seeder, then follows the feed from the durable
// cursor (docs/ARCHITECTURE.md, "Inventory"). It only marks; fetching and deleting are duties of their own.

import type { ChunkId, LogIndex, SeederId } from '../../../base/ids.ts';
import { isOffshoreError, OffshoreError } from '../../../base/errors.ts';
import { partitionOf } from '../../../model/chunk.ts';
import type { FeedEvent, FeedPage, LiveListing } from '../../../model/feed.ts';
import type { Layout } from '../../../model/layout.ts';
import { formatStorageClass, fromClassCode, type ClassCode } from '../../../model/storage-class.ts';
import { forEachLimit } from '../../../async/for-each-limit.ts';
import { limits } from '../../../base/limits.ts';
import type { Logger } from '../../../observe/log.ts';
import type { PartitionRef } from '../../../protocol/heartbeat-api.ts';
import type { ChunkStore } from '../../../storage/chunks/chunk-store.ts';
import { type LayoutView, shardIn } from '../layout-view.ts';
import { type LedgerRow, partitionKey, type PartitionLedger } from '../partition-ledger.ts';
import type { Trackers } from '../trackers.ts';
import { compareSlices } from './compare-slices.ts';

/** A partition that lists this seeder, under `now` or `before`. */
export interface OwnPartition {
  /** Shard number under which it holds chunks: its place in `now` for `ec`, 0 for copies and for one that is only in `before`. */
  readonly shard: number;
  readonly classCode: ClassCode;
  readonly partition: number;
  readonly of: number;
  readonly since: LogIndex;
  /** `moving`: proofs are wanted, so that it can settle. */
  readonly lists: 'settled' | 'moving';
}

/** A partition whose live chunks have all been listed: what a listing says as of `index` holds from `completeAt` on. */
interface Listed {
  readonly own: OwnPartition;
  readonly index: LogIndex;
  readonly completeAt: LogIndex;
  readonly chunks: LiveListing['chunks'];
}

/** A partition to report, and the newest event of it that this process followed. */
export interface ReportableRow extends LedgerRow {
  readonly shard: number;
  readonly lists: OwnPartition['lists'];
  readonly touchedAt: LogIndex;
}

export function ownPartitions(layout: Layout, self: SeederId): OwnPartition[] {
  return layout.classes.flatMap(({ classCode, partitions }) =>
    partitions.flatMap((lists, partition) =>
      lists.now.includes(self) || lists.before.includes(self) ? [{ classCode, partition, of: partitions.length, since: lists.since, lists: lists.before.length > 0 ? 'moving' : 'settled', shard: shardIn(lists, self, classCode) ?? 0 }] : []));
}

export class FeedFollower {
  readonly #self: () => SeederId;
  readonly #store: ChunkStore;
  readonly #ledger: PartitionLedger;
  readonly #layout: LayoutView;
  readonly #trackers: Trackers;
  readonly #log: Logger;
  readonly #onPage: ((page: FeedPage) => void) | undefined;
  /** By partition; only own ones come in the feed, so it stays as small as the ledger. */
  readonly #touchedAt = new Map<number, LogIndex>();
  readonly #doubts = new Set<number>();
  /** Of the layout looked at last: most rounds find the same one. */
  #own: { readonly version: LogIndex; readonly partitions: readonly OwnPartition[] } | undefined;
  /** Versions of the layout and the ledger when they were last found to agree. */
  #agreed: string | undefined;
  /** Version of the layout whose partitions the last round listed. */
  #listedLayout: LogIndex | undefined;
  #state: 'catching-up' | 'following' = 'catching-up';

  constructor(
    options: { readonly self: () => SeederId },
    deps: { readonly store: ChunkStore; readonly ledger: PartitionLedger; readonly layout: LayoutView; readonly trackers: Trackers; readonly log: Logger; readonly onPage?: (page: FeedPage) => void },
  ) {
    this.#self = options.self;
    this.#store = deps.store;
    this.#ledger = deps.ledger;
    this.#layout = deps.layout;
    this.#trackers = deps.trackers;
    this.#log = deps.log;
    this.#onPage = deps.onPage;
  }

  /** One round: afterwards every own partition is listed, and the cursor is at least where the trackers were when following began. */
  async round(signal: AbortSignal): Promise<void> {
    const layout = this.#layout.current() ?? await this.#layout.refresh(signal);
    await this.#listNew(layout, signal);
    try {
      await this.#followPages(await this.#trackers.index(layout.version, signal), signal);
    } catch (error) {
      if (!isOffshoreError(error, 'pruned')) throw error;
      await this.#startOver(layout, signal);
    }
    await this.#resolveDoubts(layout, signal);
    this.#listedLayout = layout.version;
    this.#state = 'following';
  }

  /** A round is due, even if the feed has nothing new: heartbeats and puts bring layouts too, at any time. */
  get hasWork(): boolean {
    return this.#doubts.size > 0 || this.#layout.current()?.version !== this.#listedLayout;
  }

  /**
   * Waits until there is something for the next round, and takes the events that come. A tracker of the first release answers at once: then the
   * rounds follow each other as they did.
   */
  async wait(signal: AbortSignal): Promise<void> {
    const layout = this.#layout.current();
    if (layout === undefined || this.hasWork) return;
    const after = this.#store.cursor();
    const page = await this.#trackers.feed({ seeder: this.#self(), after, known: layout.version }, signal).catch((error: unknown) => {
      // The next round starts over.
      if (isOffshoreError(error, 'pruned')) return undefined;
      throw error;
    });
    if (page === undefined) return;
    if (page.index > after) await this.#apply(page);
    if (page.layout !== undefined) await this.#layout.atLeast(page.layout, signal);
  }

  /** The leader found that reports of these partitions contradict the state; the next round sees to it. */
  doubt(partitions: readonly PartitionRef[]): void {
    for (const ref of partitions) this.#doubts.add(partitionKey(ref));
  }

  async #resolveDoubts(layout: Layout, signal: AbortSignal): Promise<void> {
    if (this.#doubts.size === 0) return;
    const doubted = this.#ownPartitions(layout).filter((own) => this.#doubts.has(partitionKey(own)));
    this.#doubts.clear();
    for (const own of doubted) {
      const row = this.#ledger.row(own);
      if (row === undefined || !isListed(row, own)) continue;
      const followTo = async (index: LogIndex): Promise<'unchanged' | 'changed'> => {
        await this.#followPages(index, signal);
        return (this.#touchedAt.get(partitionKey(own)) ?? 0) <= index ? 'unchanged' : 'changed';
      };
      const completeAt = await compareSlices(own, followTo, { store: this.#store, trackers: this.#trackers, log: this.#log }, signal);
      // Marks are ahead of the feed now: nothing is reported until it was followed as far.
      if (completeAt !== undefined) await this.#ledger.replace({ add: [{ ...row, completeAt }], remove: [] });
    }
  }

  /**
   * Partitions whose reports mean something: listed under the lists that hold now, and followed up to there. None before the
   * first round: what was true when this seeder last stopped would be taken for what is true now.
   */
  reportable(): readonly ReportableRow[] {
    const layout = this.#layout.current();
    if (layout === undefined || this.#state === 'catching-up') return [];
    const cursor = this.#store.cursor();
    const rows: ReportableRow[] = [];
    for (const own of this.#ownPartitions(layout)) {
      const row = this.#ledger.row(own);
      if (row === undefined || !isListed(row, own) || row.completeAt > cursor) continue;
      const { classCode, partition, of, since, completeAt } = row;
      rows.push({ classCode, partition, of, since, completeAt, shard: own.shard, lists: own.lists, touchedAt: this.#touchedAt.get(partitionKey(row)) ?? (0 as LogIndex) });
    }
    return rows;
  }

  /** Another one whenever `reportable` may answer something else, if the store is as it was. */
  version(): string {
    return `${this.#self()} ${this.#state} ${this.#layout.current()?.version ?? 0} ${this.#ledger.version}`;
  }

  async #listNew(layout: Layout, signal: AbortSignal): Promise<void> {
    const versions = `${layout.version} ${this.#ledger.version}`;
    if (versions === this.#agreed) return;
    const own = this.#ownPartitions(layout);
    const fresh = own.filter((each) => {
      const row = this.#ledger.row(each);
      return row === undefined || !isListed(row, each);
    });
    const sizes = new Map(own.map((each) => [partitionKey(each), each.of]));
    const gone = this.#ledger.rows().filter((row) => sizes.get(partitionKey(row)) !== row.of);
    if (fresh.length === 0 && gone.length === 0) {
      this.#agreed = versions;
      return;
    }
    for (const row of gone) await this.#forget(row);
    const rows: LedgerRow[] = [];
    try {
      await forEachLimit(toRuns(fresh), limits.listingsInFlight, (run, each) => this.#list(run, rows, each), signal);
    } finally {
      // Also when one listing failed: the others need not be read again.
      await this.#ledger.replace({ add: rows, remove: gone });
    }
  }

  async #forget(row: LedgerRow): Promise<void> {
    this.#touchedAt.delete(partitionKey(row));
    await this.#store.forgetWanted(row);
  }

  /** Lists a run of partitions and takes, page by page, those that are complete: no more than a page and one partition's chunks is held in memory. */
  async #list(run: readonly [OwnPartition, ...OwnPartition[]], rows: LedgerRow[], signal: AbortSignal): Promise<void> {
    const [{ classCode, partition, of }] = run;
    const question = { storageClass: formatStorageClass(fromClassCode(classCode)), partition, of, through: partition + run.length - 1 };
    const waiting: OwnPartition[] = [...run];
    let chunks: LiveListing['chunks'][number][] = [];
    let after: ChunkId | undefined;
    // Pages are read at rising indexes. A list counts as of its first, and is complete from its last on: what changed in between comes again
    // with the feed, whose last word on a chunk is the same either way.
    let first: LogIndex | undefined;
    do {
      const page = await this.#trackers.live({ ...question, ...(after === undefined ? {} : { after }) }, signal);
      first ??= page.index;
      const complete: Listed[] = [];
      const endBefore = (end: number): void => {
        for (let own = waiting[0]; own !== undefined && own.partition < end; own = waiting[0]) {
          complete.push({ own, index: first ?? page.index, completeAt: page.index, chunks });
          waiting.shift();
          chunks = [];
          first = page.index;
        }
      };
      for (const live of page.chunks) {
        endBefore(partitionOf(live.chunk, of));
        chunks.push(live);
      }
      endBefore(page.next === undefined ? of : partitionOf(page.next, of));
      rows.push(...await this.#take(complete));
      after = page.next;
    } while (after !== undefined);
  }

  async #take(complete: readonly Listed[]): Promise<readonly LedgerRow[]> {
    if (complete.length === 0) return [];
    await this.#store.relist(complete.map(({ own: { classCode, partition, of }, index, chunks }) => ({ classCode, partition, of, index, chunks })));
    return complete.map(({ own: { classCode, partition, of, since }, completeAt }) => ({ classCode, partition, of, since, completeAt }));
  }

  /** Up to `goal`; the length of a page says nothing, because events of other seeders' partitions were taken out of it. */
  async #followPages(goal: LogIndex, signal: AbortSignal): Promise<void> {
    for (let after = this.#store.cursor(); after < goal; after = this.#store.cursor()) {
      const page = await this.#trackers.feed({ seeder: this.#self(), after }, signal);
      if (page.index <= after) throw new OffshoreError('bad-answer', { after, index: page.index, goal });
      await this.#apply(page);
    }
  }

  async #apply({ after, index, events }: FeedPage): Promise<void> {
    await this.#store.follow({ after, index, events });
    this.#onPage?.({ after, index, events });
    this.#note(events);
  }

  #note(events: readonly FeedEvent[]): void {
    const counts = new Map(this.#layout.current()?.classes.map(({ classCode, partitions }) => [classCode, partitions.length]));
    for (const { classCode, chunk, index } of events) {
      const of = counts.get(classCode);
      if (of !== undefined) this.#touchedAt.set(partitionKey({ classCode, partition: partitionOf(chunk, of) }), index);
    }
  }

  #ownPartitions(layout: Layout): readonly OwnPartition[] {
    if (this.#own?.version !== layout.version) this.#own = { version: layout.version, partitions: ownPartitions(layout, this.#self()) };
    return this.#own.partitions;
  }

  /** Too far behind, or new: list everything as of now, then go on from the index read before the first list. */
  async #startOver(layout: Layout, signal: AbortSignal): Promise<void> {
    const { index } = await this.#trackers.layout(signal);
    await this.#ledger.replace({ add: [], remove: this.#ledger.rows() });
    await this.#listNew(layout, signal);
    await this.#store.follow({ after: this.#store.cursor(), index, events: [] });
  }
}

/** Partitions that follow each other, as long as one listing may be. */
function toRuns(partitions: readonly OwnPartition[]): readonly (readonly [OwnPartition, ...OwnPartition[]])[] {
  const runs: [OwnPartition, ...OwnPartition[]][] = [];
  for (const each of partitions) {
    const run = runs.at(-1);
    const goesOn = run !== undefined && run[0].classCode === each.classCode && run[0].partition + run.length === each.partition;
    if (goesOn && run.length < limits.listingRunMax) run.push(each);
    else runs.push([each]);
  }
  return runs;
}

function isListed(row: LedgerRow, own: OwnPartition): boolean {
  return row.of === own.of && row.since === own.since;
}
