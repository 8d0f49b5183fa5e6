// The routes for live chunks: which chunks seeders must hold, and which seeders have proved that they hold them.

import * as v from 'valibot';
import type { LogIndex } from '../base/ids.ts';
import type { FeedEvent, FeedPage, LiveListing } from '../model/feed.ts';
import type { PartitionHolders } from '../model/survival.ts';
import { queryClass, queryIndex, queryNumber, querySeeder } from './schema/query.ts';
import { objectOf, type TypeOf } from './schema/typed.ts';
import { chunkId, classCode, finite, logIndex, seederId, whole } from './schema/values.ts';

export const feedQuery = v.object({
  seeder: querySeeder,
  after: queryIndex,
  /** The seeder's layout version. If given, the response may wait for an event or for a newer layout. */
  known: v.optional(queryIndex),
});

export const feedPage = objectOf<FeedPage & { readonly layout?: LogIndex }>({
  after: logIndex,
  index: logIndex,
  events: v.array(
    objectOf<FeedEvent>({
      index: logIndex,
      classCode,
      chunk: chunkId,
      bytes: whole,
      liveness: v.picklist(['live', 'condemned']),
    }),
  ),
  /** Newest version of the layout; absent when the tracker did not wait. */
  layout: v.exactOptional(logIndex),
});
export type FeedAnswer = TypeOf<typeof feedPage>;

export const liveQuery = v.object({
  class: queryClass,
  partition: queryNumber,
  /** The last partition of a range. */
  through: v.optional(queryNumber),
  /** The number of partitions, to divide the class more finely than its layout does. */
  of: v.optional(queryNumber),
  after: v.optional(chunkId),
});

export const liveListing = objectOf<LiveListing>({
  classCode,
  partition: whole,
  index: logIndex,
  chunks: v.array(v.object({ chunk: chunkId, bytes: whole })),
  next: v.exactOptional(chunkId),
});

export const slicesQuery = v.object({ class: queryClass, partition: queryNumber });

/** As of `index`. Slices without live chunks are omitted. */
export const slicesAnswer = v.object({
  index: logIndex,
  slices: v.array(
    v.object({
      slice: whole,
      /** One element per position in the seeder list; a single element for a `copies` class. */
      slots: v.array(v.object({ count: whole, digest: v.string() })),
    }),
  ),
});
export type SlicesAnswer = TypeOf<typeof slicesAnswer>;

export const inventoryQuery = v.object({ class: v.string() });

export const inventoryAnswer = v.object({
  index: logIndex,
  layout: logIndex,
  /**
   * The pause after each step of background work, as a multiple of the step's duration. It determines how long repair
   * takes.
   */
  restFactor: finite,
  partitions: v.array(
    objectOf<PartitionHolders>({
      chunks: whole,
      cut: whole,
      bytes: whole,
      holders: v.array(seederId),
      doubtful: v.array(seederId),
    }),
  ),
});
export type InventoryAnswer = TypeOf<typeof inventoryAnswer>;
