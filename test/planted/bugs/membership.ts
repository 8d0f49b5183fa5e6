// Planted bugs in who takes part: configurations, ids, trackers that lost their data.

import type { PlantedBug } from '../planted-bug.ts';

export const membershipBugs: readonly PlantedBug[] = [
  {
    id: 'snapshot-keeps-the-members', pitfall: 'P13', what: 'Installing a snapshot does not update the configuration in the Raft core.',
    file: 'src/raft/core/snapshots.ts',
    find: '  restoreConfState(raft, confState);\n',
    replace: '',
    detectors: ['simulator', 'src/raft/core/replication.test.ts'],
  },
  {
    id: 'joint-configuration-not-left', pitfall: 'P17', what: 'A new leader does not leave the joint configuration that it inherited.',
    file: 'src/raft/core/propose.ts',
    find: 'raft.log.applied < raft.pendingConfIndex) return;',
    replace: 'raft.log.applied !== raft.pendingConfIndex) return;',
    detectors: ['src/raft/core/replication.test.ts', 'simulator', 'scripts'],
  },
  {
    id: 'campaign-with-old-members', pitfall: 'P18', what: 'A tracker campaigns before it has applied a committed membership change.',
    file: 'src/raft/core/election.ts',
    find: '} else if (hasUnappliedConfChange(raft)) {',
    replace: '} else if (raft.term < 0) {',
    detectors: ['simulator', 'src/raft/core/election.test.ts'],
  },
  {
    id: 'change-before-own-commit', pitfall: 'P19', what: 'A new leader changes the membership before it has committed an entry in its term.',
    file: 'src/raft/core/roles.ts',
    find: '  raft.pendingConfIndex = raft.log.lastIndex();\n',
    replace: '',
    detectors: ['src/raft/core/replication.test.ts', 'simulator', 'scripts'],
  },
  {
    id: 'removed-leader-stays', pitfall: 'P20', what: 'A removed leader does not step down.',
    file: 'src/raft/core/membership.ts',
    find: '    if (raft.config.stepDownOnRemoval) becomeFollower(raft, { term: raft.term, lead: noNode });\n',
    replace: '',
    detectors: ['src/raft/core/replication.test.ts', 'simulator'],
  },
  {
    id: 'uncommitted-change-forbids-campaigns', pitfall: 'P21', what: 'An uncommitted membership change prevents a tracker from campaigning.',
    file: 'src/raft/core/election.ts',
    find: '  while (next <= raft.log.committed) {\n    const entries = raft.log.slice(next, raft.log.committed + 1, searchBytesPerStep);',
    replace: '  while (next <= raft.log.lastIndex()) {\n    const entries = raft.log.slice(next, raft.log.lastIndex() + 1, searchBytesPerStep);',
    detectors: ['src/raft/core/replication.test.ts', 'simulator', 'scripts'],
  },
  {
    id: 'old-members-not-asked', pitfall: 'P22', what: 'In a joint configuration, a majority of the new members is enough to commit.',
    file: 'src/raft/core/quorum.ts',
    find: 'return Math.min(majorityCommitted(halves.incoming, acked), majorityCommitted(halves.outgoing, acked));',
    replace: 'return majorityCommitted(halves.incoming, acked);',
    detectors: ['simulator', 'src/raft/core/quorum.test.ts'],
  },
  {
    id: 'wiped-member-let-in', pitfall: 'P27', what: 'A tracker with a wiped disk rejoins under its old id.',
    file: 'src/raft/driver/members/seat.ts',
    find: "return { kind: 'refuse', code: 'wiped-member', because: 'this name is already registered with a different data directory' };",
    replace: "return { kind: 'adopt', as: 'founder', id: namesake.id, ...place };",
    detectors: ['simulator', 'src/raft/driver/members/seat.test.ts'],
  },
];
