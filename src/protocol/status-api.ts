// What trackers say of the cluster, and each node of its build.

import * as v from 'valibot';
import type { Survival } from '../model/survival.ts';
import { storeCondition, upkeepReport } from './heartbeat-api.ts';
import { seederState } from './layout-api.ts';
import { receivingState, stateMarks, trackerDisk, trackerRole } from './membership-api.ts';
import { objectOf, type TypeOf } from './schema/typed.ts';
import { clusterId, finite, logIndex, nodeId, nodeName, whole } from './schema/values.ts';

/** `here` answers from this tracker alone; it is what followers send to the leader. */
export const statusQuery = v.object({ ask: v.optional(v.picklist(['leader', 'here']), 'leader') });

/** What the tracker said itself; what is absent it could not be asked. */
const trackerStatus = v.object({
  /** Raft id; a tracker that was replaced comes back under another one. */
  id: nodeId,
  name: nodeName,
  url: v.string(),
  role: v.picklist([...trackerRole.options, 'unreachable']),
  seat: v.picklist(['voter', 'learner']),
  term: v.exactOptional(whole),
  commit: v.exactOptional(logIndex),
  applied: v.exactOptional(logIndex),
  /** Entries that are committed and not applied there yet. */
  lag: v.exactOptional(finite),
  disk: v.exactOptional(trackerDisk),
  receiving: v.exactOptional(receivingState),
  /** Its state against that of the tracker that was asked, at the newest index both know. */
  state: v.exactOptional(v.picklist(['equal', 'differs'])),
});
export type TrackerStatus = TypeOf<typeof trackerStatus>;

const seederStatus = v.object({
  name: nodeName,
  url: v.string(),
  zone: v.string(),
  /** State in the layout, refined by what the leader heard: `suspect` after 5 s of silence. */
  state: v.picklist([...seederState.options, 'suspect']),
  totalBytes: v.exactOptional(finite),
  freeBytes: v.exactOptional(finite),
  chunkBytes: v.exactOptional(finite),
  chunks: v.exactOptional(finite),
  condition: v.exactOptional(storeCondition),
  upkeep: v.exactOptional(upkeepReport),
  /** A seeder with an empty disk asks to join under this name: the disk was exchanged. */
  wiped: v.exactOptional(v.literal(true)),
});
export type SeederStatus = TypeOf<typeof seederStatus>;

/** Partitions of a class by what inventory proved. */
const classHealth = v.object({
  storageClass: v.string(),
  partitions: whole,
  /** Every seeder of `now` reported exactly the live chunks. */
  whole,
  /** Some copy is missing, and being fetched. */
  behind: whole,
  /** A report is too old, or there is none: not heard yet, or its seeder is away. */
  stale: whole,
  /** A seeder's sums contradict the state, and it wants nothing. */
  damaged: whole,
  /** Of all of these: fewer copies are there than the class promises. */
  belowClass: whole,
  /** Of all of these: their list changed, and the new one is not proved yet. */
  moving: whole,
  liveChunks: whole,
  /** Each chunk counted once. */
  liveBytes: whole,
  /** Partitions with data, and their bytes, by what they survive now, worst first. */
  survival: v.array(
    objectOf<Survival>({
      state: v.picklist(['readable', 'unreadable', 'lost', 'unknown']),
      losses: whole,
      partitions: whole,
      bytes: whole,
    }),
  ),
});
export type ClassHealth = TypeOf<typeof classHealth>;

/** Copies that seeders are to make, over all of them; empty when nothing is missing. */
const repairQueue = v.object({
  chunks: whole,
  bytes: whole,
  /** Until the last seeder is done, at the speed of the last minute; absent while nothing moves. */
  remainingMs: v.exactOptional(finite),
});
export type RepairQueue = TypeOf<typeof repairQueue>;

export const clusterStatus = v.object({
  cluster: clusterId,
  index: logIndex,
  leader: v.exactOptional(nodeName),
  trackers: v.array(trackerStatus),
  seeders: v.array(seederStatus),
  classes: v.array(classHealth),
  repair: repairQueue,
  /** Absent from trackers that know no users. */
  access: v.exactOptional(v.picklist(['open', 'closed'])),
  /** The number of the secret, and whether its owner has shown a copy of it. */
  secret: v.exactOptional(v.object({ number: whole, copy: v.picklist(['saved', 'unsaved']) })),
  /** The whole tree, the root excluded. */
  bytes: whole,
  inodes: whole,
});
export type ClusterStatus = TypeOf<typeof clusterStatus>;

/** Which build a node runs. */
export const versionAnswer = v.object({ version: v.string(), revision: v.string(), protocol: whole });

export const stateHashAnswer = v.object({ marks: stateMarks });
export type StateHashAnswer = TypeOf<typeof stateHashAnswer>;
