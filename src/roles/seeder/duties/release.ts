// Duty: give up chunks of partitions that settled without this seeder, and shards of places that it has left (docs/ARCHITECTURE.md, "Placement"; G4). It acts only on a
// layout read from the trackers just now, and the store looks at each stamp again under the chunk's lock: a chunk that was put
// or touched under a newer layout stays.

import type { ChunkId, Incarnation, LogIndex, SeederId } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import type { Logger } from '../../../observe/log.ts';
import { seederById, type ClassLayout, type PartitionLists } from '../../../model/layout.ts';
import { type ClassCode, fromClassCode } from '../../../model/storage-class.ts';
import type { ChunkStore } from '../../../storage/chunks/chunk-store.ts';
import { type LayoutView, shardIn } from '../layout-view.ts';
import { Upkeep } from '../upkeep.ts';

type PartitionName = Parameters<ChunkStore['held']>[0];

/** Of a partition: everything, nothing, or the shards of one number. */
type Kept = 'all' | 'nothing' | number;

export interface ReleaserDeps {
  readonly store: ChunkStore;
  readonly layout: LayoutView;
  readonly upkeep?: Pick<Upkeep, 'orders'>;
  readonly log: Logger;
}

export class Releaser {
  readonly #self: () => SeederId;
  readonly #incarnation: Incarnation;
  readonly #deps: ReleaserDeps;
  #doneFor: LogIndex | undefined;
  #keptBefore = 0;

  constructor(options: { readonly self: () => SeederId; readonly incarnation: Incarnation }, deps: ReleaserDeps) {
    this.#self = options.self;
    this.#incarnation = options.incarnation;
    this.#deps = deps;
  }

  /** Does nothing until the layout changed since the last complete round. */
  async round(signal: AbortSignal): Promise<void> {
    const keptBefore = this.#deps.upkeep?.orders.keptBefore ?? 0;
    if (this.#deps.layout.current()?.version === this.#doneFor && keptBefore >= this.#keptBefore) return;
    this.#doneFor = undefined;
    this.#keptBefore = keptBefore;
    const layout = await this.#deps.layout.refresh(signal);
    // Trackers that went back to a backup may not know this seeder: that no list names it then says nothing about its chunks.
    if (seederById(layout, this.#self())?.incarnation !== this.#incarnation) return;
    for (const each of layout.classes) await this.#releaseOf(each, layout.version, signal);
    this.#doneFor = layout.version;
  }

  async #releaseOf(each: ClassLayout, version: LogIndex, signal: AbortSignal): Promise<void> {
    const self = this.#self();
    for (const [partition, lists] of each.partitions.entries()) {
      signal.throwIfAborted();
      const kept = toKeep(lists, self, each.classCode);
      if (kept === 'all') continue;
      const name = { classCode: each.classCode, partition, of: each.partitions.length };
      // Most seeders never had another place: the tallies say so without a look at the chunks.
      if (kept !== 'nothing' && (await this.#deps.store.inventory([{ ...name, shard: kept }]))[0]?.others === 0) continue;
      await this.#releasePartition(name, kept, version);
    }
  }

  async #releasePartition(partition: PartitionName, kept: Kept, version: LogIndex): Promise<void> {
    let after: ChunkId | undefined;
    for (;;) {
      const held = await this.#deps.store.held(partition, after, limits.wantedPageMax);
      if (held.length === 0 || this.#nowKept(partition) !== kept) return;
      // After a recovery, no other seeder has fetched the chunks that the cluster does not know.
      const keys = held.filter(({ liveness, stamp }) => liveness !== 'fresh' || stamp >= this.#keptBefore).map((info) => info.key).filter((key) => key.shard !== kept);
      const gone = await this.#deps.store.quarantine(keys, version);
      const chunks = gone.filter((went) => went).length;
      if (keys.length > 0) this.#deps.log.info('chunks.released', { partition: partition.partition, chunks, kept: gone.length - chunks, index: version });
      // Shards of one chunk may lie on two pages: the last chunk of a page is looked at again, unless it is all that there is.
      const last = held.at(-1)?.key.chunk;
      after = held.findLast(({ key }) => key.chunk !== last)?.key.chunk ?? last;
    }
  }

  /**
   * A round takes its time, and being listed again voids the release. What this seeder reports under a newer layout it reports
   * after it knows that layout, so whatever was counted on is still here when this says no.
   */
  #nowKept({ classCode, partition, of }: PartitionName): Kept {
    const partitions = this.#deps.layout.current()?.classes.find((each) => each.classCode === classCode)?.partitions;
    const lists = partitions?.[partition];
    return lists === undefined || partitions?.length !== of ? 'all' : toKeep(lists, this.#self(), classCode);
  }
}

/** While a list changes every shard may be the last of its number; once it has settled, each seeder was proved to have that of its place. */
function toKeep(lists: PartitionLists, self: SeederId, classCode: ClassCode): Kept {
  const shard = shardIn(lists, self, classCode);
  if (shard === undefined) return lists.before.includes(self) ? 'all' : 'nothing';
  return lists.before.length > 0 || fromClassCode(classCode).kind === 'copies' ? 'all' : shard;
}
