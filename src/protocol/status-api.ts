// The cluster status that trackers report, and the build version that every node reports.

import * as v from 'valibot';
import { type BackupHealth, backupRisks } from '../model/backup.ts';
import type { Survival } from '../model/survival.ts';
import { domainStatus } from './domain-api.ts';
import { encryptionStatus } from './encryption-api.ts';
import { storeCondition, upkeepReport } from './heartbeat-api.ts';
import { seederState } from './layout-api.ts';
import { receivingState, stateMarks, trackerDisk, trackerRole } from './membership-api.ts';
import { objectOf, type TypeOf } from './schema/typed.ts';
import { clusterId, finite, logIndex, nodeId, nodeName, whole } from './schema/values.ts';

/** `here`: the tracker responds from its own state. Followers send this to the leader. */
export const statusQuery = v.object({ ask: v.optional(v.picklist(['leader', 'here']), 'leader') });

/** The tracker's own report. Optional fields are absent if it could not be queried. */
const trackerStatus = v.object({
  /** Raft id; a replaced tracker rejoins with a new id. */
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
  /** Its state compared with the queried tracker's state, at the newest index that both know. */
  state: v.exactOptional(v.picklist(['equal', 'differs'])),
  /** It responds, but stores no new entries. */
  stalled: v.exactOptional(v.literal(true)),
  /** It had lost entries that it had acknowledged, and was refilled. */
  rolledBack: v.exactOptional(v.literal(true)),
  /** Present if its clock disagrees with the cluster's time; negative if it is behind. */
  clockAheadMs: v.exactOptional(finite),
  /** The disks of its machine that have a current copy of the names. */
  nameCopies: v.exactOptional(whole),
});
export type TrackerStatus = TypeOf<typeof trackerStatus>;

const seederStatus = v.object({
  name: nodeName,
  url: v.string(),
  zone: v.string(),
  /** The state in the layout, refined by heartbeats: `suspect` after 5 s without one. */
  state: v.picklist([...seederState.options, 'suspect']),
  totalBytes: v.exactOptional(finite),
  freeBytes: v.exactOptional(finite),
  chunkBytes: v.exactOptional(finite),
  /** What compression saves of `chunkBytes`. */
  savedBytes: v.exactOptional(finite),
  chunks: v.exactOptional(finite),
  condition: v.exactOptional(storeCondition),
  upkeep: v.exactOptional(upkeepReport),
  /** A seeder with an empty disk is trying to join under this name: the disk was replaced. */
  wiped: v.exactOptional(v.literal(true)),
  /** Its machine is running, and is still opening this disk. */
  starting: v.exactOptional(v.literal(true)),
  /** No partition lists it for writes, so files are stored without it. */
  unlisted: v.exactOptional(v.literal(true)),
  clockAheadMs: v.exactOptional(finite),
});
export type SeederStatus = TypeOf<typeof seederStatus>;

/** The partitions of a class, counted by their state according to the inventory. */
const classHealth = v.object({
  storageClass: v.string(),
  partitions: whole,
  /** Every seeder of `now` reported exactly the live chunks. */
  whole,
  /** Some copy is missing, and being fetched. */
  behind: whole,
  /** A report is too old or missing: it has not arrived yet, or its seeder is unreachable. */
  stale: whole,
  /** A seeder's sums contradict the state, though it reports no missing chunks. */
  damaged: whole,
  /** Partitions, in any of the states above, that have fewer copies than the class promises. */
  belowClass: whole,
  /** Partitions, in any of the states above, whose seeder list has changed and has not settled yet. */
  moving: whole,
  liveChunks: whole,
  /** Each chunk counted once. */
  liveBytes: whole,
  /** Partitions with data, and their bytes, grouped by the losses they can currently survive, worst first. */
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

/** The copies that all seeders together still have to make; empty when nothing is missing. */
const repairQueue = v.object({
  chunks: whole,
  bytes: whole,
  /** The time until the last seeder finishes, at the rate of the last minute; absent while there is no progress. */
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
  /** Trackers without support for users omit it. */
  access: v.exactOptional(v.picklist(['open', 'closed'])),
  /** The number of the secret, and whether its owner has shown a copy of it. */
  secret: v.exactOptional(v.object({ number: whole, copy: v.picklist(['saved', 'unsaved']) })),
  /** Absent if the cluster cannot have off-site backups: it is open, or below format level 5. */
  backups: v.exactOptional(
    v.array(
      objectOf<BackupHealth>({
        name: v.string(),
        state: v.picklist(['ok', 'paused', 'failing']),
        isOverdue: v.boolean(),
        completeAgeMs: v.exactOptional(finite),
        verifiedAgeMs: v.exactOptional(finite),
        risks: v.exactOptional(v.array(v.picklist(backupRisks))),
        standbys: v.exactOptional(
          v.array(v.object({ name: v.string(), provedAgeMs: finite, pointAgeMs: finite, isOverdue: v.boolean() })),
        ),
      }),
    ),
  ),
  /** The cluster was restored without its seeders, and `backup refill` has not finished. */
  restoring: v.exactOptional(v.literal(true)),
  /** `doubted`: entries do not get the time of the leader's clock. `leapMs`: by so much, deletions by time are delayed. */
  clock: v.exactOptional(v.object({ wallMs: finite, doubted: v.boolean(), leapMs: finite })),
  /** Absent while encryption at rest is off. */
  encryption: v.exactOptional(encryptionStatus),
  /** Absent if the cluster has no domain. Only the leader reports it. */
  domain: v.exactOptional(domainStatus),
  /** The operations of the last day, or since the responding tracker started. */
  changesPerDay: v.exactOptional(whole),
  /** The whole tree, the root excluded. */
  bytes: whole,
  inodes: whole,
});
export type ClusterStatus = TypeOf<typeof clusterStatus>;

/** Which build a node runs. */
export const versionAnswer = v.object({ version: v.string(), revision: v.string(), protocol: whole });

export const stateHashAnswer = v.object({ marks: stateMarks });
export type StateHashAnswer = TypeOf<typeof stateHashAnswer>;
