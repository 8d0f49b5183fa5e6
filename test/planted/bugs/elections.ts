// Planted bugs in elections: votes, pre-votes, terms, leases.

import type { PlantedBug } from '../planted-bug.ts';

export const electionBugs: readonly PlantedBug[] = [
  {
    id: 'vote-written-later', pitfall: 'P1', what: 'The log persists a new term immediately, but the vote only with the next batch.',
    file: 'src/raft/driver/log/log-store-blocks.ts',
    find: 'plan, hardState: facts.hardState });',
    replace: 'plan, hardState: { ...facts.hardState, vote: this.#facts.hardState.vote } });',
    detectors: ['simulator', 'test/contract/log-store.test.ts'],
  },
  {
    id: 'vote-freed-by-stepping-down', pitfall: 'P2', what: 'A node that becomes a follower can vote again in the same term.',
    file: 'src/raft/core/roles.ts',
    find: "  raft.role = 'follower';\n",
    replace: "  raft.role = 'follower';\n  raft.vote = noNode;\n",
    detectors: ['simulator', 'src/raft/core/election.test.ts'],
  },
  {
    id: 'pre-vote-is-a-vote', pitfall: 'P3', what: 'A granted pre-vote is recorded as the vote of the current term.',
    file: 'src/raft/core/election.ts',
    find: '  if (isPreVote) return;\n',
    replace: '',
    detectors: ['simulator', 'src/raft/core/election.test.ts'],
  },
  {
    id: 'old-leader-gets-no-answer', pitfall: 'P4', what: 'Messages from a leader with an older term are ignored, so it never learns the newer term.',
    file: 'src/raft/core/step.ts',
    find: "if (isHardToUnseat && (type === 'MsgHeartbeat' || type === 'MsgApp')) {",
    replace: "if (isHardToUnseat && type === 'MsgSnap') {",
    detectors: ['simulator', 'src/raft/core/election.test.ts'],
  },
  {
    id: 'votes-counted-twice', pitfall: 'P5', what: 'A duplicate vote is counted for a voter that has not responded.',
    file: 'src/raft/core/tracker.ts',
    find: 'if (!this.#votes.has(id)) this.#votes.set(id, granted);',
    replace: 'this.#votes.set(this.#votes.has(id) ? this.#configuration.incoming.find((each) => !this.#votes.has(each)) ?? id : id, granted);',
    detectors: ['simulator', 'src/raft/core/election.test.ts'],
  },
  {
    id: 'half-is-a-majority', what: 'Half of an even number of voters counts as a majority.',
    file: 'src/raft/core/quorum.ts',
    find: 'Math.floor(voters.length / 2) + 1',
    replace: 'Math.ceil(voters.length / 2)',
    detectors: ['simulator', 'src/raft/core/quorum.test.ts'],
  },
  {
    id: 'longer-log-wins', what: 'Voters compare only the length of logs, not the term of their last entries.',
    file: 'src/raft/core/log.ts',
    find: 'return theirs.term > ours.term || (theirs.term === ours.term && theirs.index >= ours.index);',
    replace: 'return theirs.index >= ours.index;',
    detectors: ['simulator', 'src/raft/core/election.test.ts'],
  },
  {
    id: 'equal-election-timeouts', what: 'All voters have the same election timeout.',
    file: 'src/raft/core/roles.ts',
    find: 'electionTick + Math.floor(random() * electionTick)',
    replace: 'electionTick + Math.floor(random())',
    detectors: ['src/raft/core/election.test.ts'],
  },
];
