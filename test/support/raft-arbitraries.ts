// Random values of what trackers write to their logs and to each other.

import * as fc from 'fast-check';
import type { ConfChange, ConfChangeSingle, ConfChangeTransition, ConfChangeV2, ConfState, Entry, Message, MessageType, Snapshot } from '../../src/raft/core/types.ts';
import type { ClusterConfig } from '../../src/raft/driver/members/cluster-config.ts';
import type { LogPlace } from '../../src/raft/driver/log/log-store.ts';
import type { Member } from '../../src/raft/driver/members/members.ts';
import type { Frame } from '../../src/raft/driver/transport/wire.ts';
import { bytes, hex, list, number, plain, positive, text } from './arbitraries.ts';

const ids = fc.uniqueArray(positive, { maxLength: 4 }).map((all) => all.sort((left, right) => left - right));

export const confState = plain<ConfState>({ voters: ids, votersOutgoing: ids, learners: ids, learnersNext: ids, autoLeave: fc.boolean() });

export const place = plain<LogPlace>({ index: number, term: number });

/** The largest number is none: there would be no next id. */
export const nodeId = positive.map((id) => Math.min(id, Number.MAX_SAFE_INTEGER - 1));

export const member = plain<Member>({ id: nodeId, name: text, url: text, incarnation: hex(16) });

export const clusterConfig = plain<ClusterConfig>({ confState, members: list(member), nextId: positive });

const entryParts = plain<Omit<Entry, 'index'>>({ term: number, type: fc.constantFrom('normal', 'conf-change', 'conf-change-v2'), data: bytes });

/** At least `minLength` entries that follow each other. */
export function entries(minLength: number): fc.Arbitrary<readonly Entry[]> {
  return fc.tuple(fc.nat(2 ** 40), fc.array(entryParts, { minLength, maxLength: 5 }))
    .map(([first, parts]) => parts.map((part, at) => ({ index: first + at, ...part })));
}

const single = plain<ConfChangeSingle>({ type: fc.constantFrom('add-node', 'add-learner', 'remove-node', 'update-node'), nodeId: number });
const transition = fc.constantFrom<ConfChangeTransition>('auto', 'joint-implicit', 'joint-explicit');

export const confChange: fc.Arbitrary<ConfChange> = fc.tuple(single, bytes).map(([change, context]) => ({ kind: 'conf-change', ...change, context }));
export const confChangeV2 = plain<ConfChangeV2>({ kind: fc.constant('conf-change-v2'), transition, changes: list(single, 6), context: bytes });

const snapshot: fc.Arbitrary<Snapshot> = fc.tuple(place, confState, bytes).map(([at, conf, data]) => ({ meta: { ...at, confState: conf }, data }));

const travelling: readonly MessageType[] = [
  'MsgApp', 'MsgAppResp', 'MsgVote', 'MsgVoteResp', 'MsgPreVote', 'MsgPreVoteResp', 'MsgSnap', 'MsgHeartbeat', 'MsgHeartbeatResp',
  'MsgTransferLeader', 'MsgTimeoutNow', 'MsgReadIndex', 'MsgReadIndexResp',
];

/** Any message that may leave a tracker, whether or not an honest one would send it. */
export const message = plain<Message>({
  type: fc.constantFrom(...travelling), from: positive, to: positive, term: number, logTerm: number, index: number, commit: number, vote: number,
  rejectHint: number, reject: fc.boolean(), context: bytes, snapshot: fc.option(snapshot, { nil: undefined }), entries: entries(0), responses: fc.constant([]),
});

export const frame: fc.Arbitrary<Frame> = fc.oneof(
  { weight: 9, arbitrary: message.map((inner): Frame => ({ kind: 'message', message: inner })) },
  { weight: 1, arbitrary: fc.constantFrom('ample' as const, 'low' as const, 'critical' as const).map((floor): Frame => ({ kind: 'floor', floor })) },
);
