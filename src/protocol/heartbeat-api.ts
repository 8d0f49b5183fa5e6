// The routes by which seeders register with the leader, send their heartbeats, and sign out.

import * as v from 'valibot';
import { limits } from '../base/limits.ts';
import type { InventoryReport, WantedSums } from '../model/feed.ts';
import type { UpkeepOrders, UpkeepReport } from '../model/upkeep.ts';
import { seederInfo } from './layout-api.ts';
import { objectOf, type TypeOf } from './schema/typed.ts';
import {
  baseUrl,
  classCode,
  classNumber,
  clusterId,
  finite,
  hex,
  incarnation,
  jobId,
  logIndex,
  validNodeName,
  seederId,
  whole,
  zoneName,
} from './schema/values.ts';

export const registerRequest = v.object({
  name: validNodeName,
  incarnation,
  url: baseUrl,
  zone: zoneName,
  host: zoneName,
  capacityBytes: whole,
  /** Absent from programs that cannot encrypt their disk. */
  canEncrypt: v.exactOptional(v.literal(true)),
});
export type RegisterRequest = TypeOf<typeof registerRequest>;

export const registerAnswer = v.object({
  index: logIndex,
  cluster: clusterId,
  seeder: seederInfo,
  /** The seeder must have a disk key of this generation before it stores anything. */
  keyGeneration: v.exactOptional(whole),
});
export type RegisterAnswer = TypeOf<typeof registerAnswer>;

/** The response is `{}`. */
export const signOutRequest = v.object({ seeder: seederId, incarnation });

/** Whether a seeder's store accepts writes. */
export const storeCondition = v.picklist(['open', 'full', 'closed']);

export const upkeepReport = objectOf<UpkeepReport>({
  wantedChunks: whole,
  wantedBytes: whole,
  fetchedChunks: whole,
  fetchedBytes: whole,
  freshChunks: whole,
  condemnedChunks: whole,
  quarantinedChunks: whole,
  quarantinedBytes: whole,
  purgedThrough: logIndex,
  collectedThrough: logIndex,
  scrubbedChunks: whole,
  damagedChunks: whole,
  scrubJob: v.exactOptional(jobId),
  scrub: v.picklist(['steady', 'job', 'job-done']),
  keyGeneration: v.exactOptional(whole),
  staleBytes: v.exactOptional(whole),
  wrappedWith: v.exactOptional(whole),
});

const inventoryReport = objectOf<InventoryReport>({
  classCode: classNumber,
  partition: v.pipe(whole, v.maxValue(limits.partitionsMax - 1)),
  of: v.pipe(whole, v.maxValue(limits.partitionsMax)),
  index: logIndex,
  count: whole,
  digest: hex(32),
  others: whole,
  deletionsPending: whole,
  wanted: v.exactOptional(objectOf<WantedSums>({ chunks: whole, bytes: whole, sum: hex(32) })),
});

export const heartbeatRequest = v.object({
  wallMs: v.exactOptional(finite),
  seeder: seederId,
  incarnation,
  freeBytes: whole,
  totalBytes: whole,
  chunkBytes: whole,
  chunks: whole,
  /** Bytes of deleted chunks that compaction can free; absent from older seeders. */
  deadBytes: v.exactOptional(whole),
  /** What compression saves of `chunkBytes`. */
  savedBytes: v.exactOptional(whole),
  condition: storeCondition,
  /** The index up to which the seeder has followed the feed. */
  cursor: logIndex,
  upkeep: upkeepReport,
  /** Reports that changed since the last acknowledged heartbeat; all of them after `resend`. */
  inventory: v.pipe(v.array(inventoryReport), v.maxLength(limits.reportsPerHeartbeat)),
  /**
   * The checksum of all reports that the leader should have after this heartbeat (`src/model/report-sum.ts`). Seeders
   * of the first release omit it.
   */
  reportSum: v.exactOptional(hex(16)),
  /** How long a leader in quiet mode may delay its response. */
  holdMs: v.exactOptional(whole),
});
export type HeartbeatRequest = TypeOf<typeof heartbeatRequest>;

const partitionRef = v.object({ classCode, partition: whole });
export type PartitionRef = TypeOf<typeof partitionRef>;

export const heartbeatAnswer = v.object({
  index: logIndex,
  /** Newest layout version; the seeder fetches the layout when its own is older. */
  layout: logIndex,
  /** `full`: this leader has no reports yet and requests all of them. */
  resend: v.picklist(['changes', 'full']),
  orders: objectOf<UpkeepOrders>({
    quarantineMs: whole,
    purgeThrough: logIndex,
    straysBefore: logIndex,
    keptBefore: v.exactOptional(logIndex),
    scrubMs: whole,
    scrubJob: v.exactOptional(jobId),
    restFactor: finite,
    compression: v.exactOptional(v.literal('on')),
    keyGeneration: v.exactOptional(whole),
    secretNumber: v.exactOptional(whole),
  }),
  /** Partitions for which this seeder's sums contradict the state; absent if there are none. */
  doubts: v.exactOptional(v.array(partitionRef)),
  /** The checksum of the reports that the leader has; absent if it did not compare them. */
  reportSum: v.exactOptional(v.string()),
  /** The trackers are in quiet mode. */
  quiet: v.exactOptional(v.literal(true)),
});
export type HeartbeatAnswer = TypeOf<typeof heartbeatAnswer>;
