// One seeder without a network, against the trackers of a FeedWorld: a memory store and the duties that follow the feed and collect. Chunks
// are named by words; time stands still unless the test moves it.

import { crc32 } from 'node:zlib';
import type { Incarnation, LogIndex, SeederId } from '../../src/base/ids.ts';
import type { ChunkKey } from '../../src/model/chunk.ts';
import { silentLog } from '../../src/observe/log.ts';
import { AbandonedChunks } from '../../src/roles/seeder/abandoned-chunks.ts';
import { Collector } from '../../src/roles/seeder/duties/collect.ts';
import { FeedFollower } from '../../src/roles/seeder/duties/follow-feed.ts';
import { LayoutView } from '../../src/roles/seeder/layout-view.ts';
import { Pace } from '../../src/roles/seeder/pace.ts';
import { PartitionLedger } from '../../src/roles/seeder/partition-ledger.ts';
import type { Trackers } from '../../src/roles/seeder/trackers.ts';
import { Upkeep } from '../../src/roles/seeder/upkeep.ts';
import { MemoryChunkStore } from '../doubles/storage/memory-chunk-store.ts';
import { chunkNamed, clusterId, copies3, sha256 } from '../meta/state-world.ts';
import type { FeedWorld } from './feed-world.ts';
import { ManualClock } from './manual-clock.ts';
import { MemoryFileIo } from './memory-file-io.ts';
import { never } from './seeder-world.ts';

export interface SeatOptions {
  readonly id?: number;
  readonly totalBytes?: number;
  /** Stands between the collector and the trackers. */
  readonly trackers?: Pick<Trackers, 'verdicts' | 'strays'>;
}

const body = new Uint8Array(100);
const blockCrcs = Uint32Array.of(crc32(body));

export function keyNamed(name: string): ChunkKey {
  return { classCode: copies3, chunk: chunkNamed(name), shard: 0 };
}

export class SeederSeat {
  readonly clock = new ManualClock();
  readonly store: MemoryChunkStore;
  readonly upkeep = new Upkeep();
  readonly abandoned = new AbandonedChunks({ clock: this.clock });
  readonly collector: Collector;
  readonly #world: FeedWorld;
  readonly layout: LayoutView;
  readonly follower: FeedFollower;

  static async in(world: FeedWorld, options: SeatOptions = {}): Promise<SeederSeat> {
    const files = new MemoryFileIo();
    await files.makeFolder('d');
    return new SeederSeat(world, await PartitionLedger.open('d/partitions', files), options);
  }

  private constructor(world: FeedWorld, ledger: PartitionLedger, { id = 1, totalBytes, trackers = world }: SeatOptions) {
    const self = (): SeederId => id as SeederId;
    const { clock, upkeep } = this;
    this.#world = world;
    this.store = new MemoryChunkStore({ cluster: clusterId, ...(totalBytes === undefined ? {} : { totalBytes }) }, { clock, sha256 });
    this.layout = new LayoutView({ stopping: never, read: async () => (await world.layout()).layout });
    const common = { store: this.store, layout: this.layout, upkeep, pace: new Pace({ clock, upkeep }), clock, log: silentLog };
    this.follower = new FeedFollower({ self }, { ...common, trackers: world, ledger });
    this.collector = new Collector({ self, incarnation: `i${id}` as Incarnation }, { ...common, trackers, abandoned: this.abandoned });
  }

  async hold(names: readonly string[], stamp: LogIndex = this.#world.state.index): Promise<void> {
    await this.store.put(names.map((name) => ({ key: keyNamed(name), parts: [body], blockCrcs, stamp })));
  }

  /** Those of the names that are held. */
  holds(...names: readonly string[]): readonly string[] {
    return names.filter((name) => this.store.lookup(keyNamed(name)) !== undefined);
  }

  async round(): Promise<void> {
    await this.follow();
    await this.collect();
  }

  /** To the end of the feed, and hears what the trackers ask for. */
  async follow(): Promise<void> {
    await this.layout.refresh(never);
    await this.follower.round(never);
    this.upkeep.obey(await this.#world.state.machine.queries.upkeepOrders());
  }

  async collect(): Promise<void> {
    await finish(this.collector.round(never), this.clock);
  }
}

/** Lets the rests of a duty pass until its round is over. */
export async function finish(round: Promise<void>, clock: ManualClock): Promise<void> {
  let over = false;
  void round.catch(() => undefined).finally(() => { over = true; });
  while (!over) await clock.advance(1);
  await round;
}
