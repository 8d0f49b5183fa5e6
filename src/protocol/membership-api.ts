// The routes by which an administrator says who the trackers are. Every request names Raft ids, which are never given away twice, so that one
// whose answer was lost may be sent again: it finds what is done and goes on from there.

import * as v from 'valibot';
import type { NodeId } from '../base/ids.ts';
import { trackerKeyReport } from './encryption-api.ts';
import { typedAs, type TypeOf } from './schema/typed.ts';
import { baseUrl, finite, logIndex, validNodeName, nodeId, nodeName, whole } from './schema/values.ts';

const memberId = typedAs<NodeId>(v.pipe(whole, v.minValue(1)));

export const changeRequest = v.object({
  change: v.variant('kind', [
    /** An empty tracker that waits at `url` becomes a learner, catches up, and votes. */
    v.object({ kind: v.literal('add'), name: validNodeName, url: baseUrl }),
    v.object({ kind: v.literal('remove'), id: memberId }),
    /** An empty tracker of the same name takes the place of member `old`, in one joint change. */
    v.object({ kind: v.literal('replace'), old: memberId, name: validNodeName, url: baseUrl }),
  ]),
  /** `plan` changes nothing: it answers what would be, or refuses as `run` would. */
  mode: v.picklist(['run', 'plan']),
  /** `accept`: also when no further loss of a tracker would be survived. A majority is never given up. */
  thinner: v.picklist(['refuse', 'accept']),
  /** The disk of the tracker that goes is erased, so the secret need not be rotated. */
  disk: v.exactOptional(v.literal('erased')),
});
export type ChangeRequest = TypeOf<typeof changeRequest>;
export type TrackerChange = ChangeRequest['change'];

/** How much of a whole state a tracker has fetched, because the log does not go back to where it stands. How much there is nobody counts. */
export const receivingState = v.object({ index: logIndex, entries: whole, bytes: whole });

export const changeAnswer = v.object({
  /** `catching-up`: it goes on; ask again. `nothing-to-do`: an earlier request did it. */
  state: v.picklist(['done', 'nothing-to-do', 'catching-up', 'planned']),
  /** Who was added, as far as that is known. */
  id: v.exactOptional(nodeId),
  /** How much of the log the new tracker has, and where the log ends. */
  match: v.exactOptional(logIndex),
  last: v.exactOptional(logIndex),
  receiving: v.exactOptional(receivingState),
  /** Names of the voters now, or after the change when it was only planned. */
  voters: v.array(nodeName),
  /** How many of them may be lost before the cluster stops, counted from who answers. */
  lossesSurvived: finite,
});
export type ChangeAnswer = TypeOf<typeof changeAnswer>;

/** `from` is who leads as far as the caller knows: when another tracker leads by now, nothing is done. */
export const transferRequest = v.object({ from: memberId, to: v.exactOptional(memberId) });
export type TransferRequest = TypeOf<typeof transferRequest>;

export const transferAnswer = v.object({ leader: nodeName });
export type TransferAnswer = TypeOf<typeof transferAnswer>;

/** `all` passes the request on to every tracker; `here` is what they get. */
export const compactRequest = v.object({ where: v.picklist(['all', 'here']) });
export type CompactRequest = TypeOf<typeof compactRequest>;

/** The log of one tracker after it forgot what its state holds. */
const compactedLog = v.object({
  name: nodeName,
  /** Absent when this tracker could not be asked; `error` says why. */
  through: v.exactOptional(logIndex),
  entries: v.exactOptional(whole),
  bytes: v.exactOptional(whole),
  error: v.exactOptional(v.string()),
});
export type CompactedLog = TypeOf<typeof compactedLog>;

export const compactAnswer = v.object({ trackers: v.array(compactedLog) });
export type CompactAnswer = TypeOf<typeof compactAnswer>;

/** Of two answers the one with the newer term is right. */
export const leaderAnswer = v.object({
  term: whole,
  /** Base URL; absent when this tracker knows of none. */
  leader: v.exactOptional(v.string()),
});
export type LeaderAnswer = TypeOf<typeof leaderAnswer>;

export const trackerRole = v.picklist(['leader', 'follower', 'candidate', 'learner']);

/** Room on the disk of a tracker. */
export const trackerDisk = v.picklist(['ample', 'low', 'critical', 'hung']);

/** What the state of a tracker hashed to after its newest entries, oldest first. */
export const stateMarks = v.array(v.object({ index: logIndex, hash: v.string() }));

/** What a tracker says of itself, without asking another node. */
export const trackerSelfAnswer = v.object({
  wallMs: v.exactOptional(finite),
  /** The disks of its machine that have a current copy of the names. */
  nameCopies: v.exactOptional(whole),
  /** The disks of its machine that are still starting. */
  startingSeeders: v.exactOptional(v.array(v.string())),
  /** It has erased the small bodies that left the log up to this entry. */
  erasedThrough: v.exactOptional(whole),
  id: v.exactOptional(nodeId),
  name: nodeName,
  role: trackerRole,
  term: whole,
  leader: v.exactOptional(nodeId),
  commit: logIndex,
  applied: logIndex,
  disk: trackerDisk,
  receiving: v.exactOptional(receivingState),
  /** Newest format level that its program applies; one that does not say applies only the first. */
  level: v.exactOptional(whole),
  /** Key of the authority that its secret makes; absent when it has none. */
  authority: v.exactOptional(v.string()),
  /** Where it would read its first secret; absent when it has one. */
  secretFile: v.exactOptional(v.string()),
  diskKey: v.exactOptional(trackerKeyReport),
  marks: stateMarks,
});
export type TrackerSelf = TypeOf<typeof trackerSelfAnswer>;
