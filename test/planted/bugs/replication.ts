// Planted bugs in replication: appends, acknowledgements, what counts as committed.

import type { PlantedBug } from '../planted-bug.ts';

export const replicationBugs: readonly PlantedBug[] = [
  {
    id: 'leader-counts-itself-early', pitfall: 'P6', what: 'A leader counts its own entries when their write starts instead of when it completes.',
    file: 'src/raft/driver/raft-loop.ts',
    find: 'if (message.to === localAppendThread) this.#append.enqueue(message);',
    replace: `if (message.to === localAppendThread) {
        this.#deliver(message.responses.filter((each) => each.to === this.#parts.self.id && each.type === 'MsgAppResp'));
        this.#append.enqueue(message);
      }`,
    detectors: ['simulator'],
  },
  {
    id: 'acknowledged-before-fsync', what: 'Acknowledgements are sent while their batch is still being written.',
    file: 'src/raft/driver/log/append-thread.ts',
    find: '    this.#inFlight = group;\n',
    replace: '    this.#inFlight = group;\n    this.#deps.deliver(group.flatMap((waiting) => waiting.message.responses));\n',
    detectors: ['simulator', 'src/raft/driver/log/append-thread.test.ts'],
  },
  {
    id: 'acknowledgement-of-an-old-term', pitfall: 'P29', what: 'A completed write counts as durable even if its entries have since been replaced.',
    file: 'src/raft/core/step.ts',
    find: '} else if (message.term > 0 && message.term < raft.term) {',
    replace: "} else if (message.term > 0 && message.term < raft.term && message.type !== 'MsgStorageAppendResp') {",
    detectors: ['src/raft/core/replication.test.ts', 'simulator', 'scripts'],
  },
  {
    id: 'old-terms-committed-by-counting', what: 'A leader commits entries of earlier terms as soon as a majority has them (Raft figure 8).',
    file: 'src/raft/core/replicate.ts',
    find: 'raft.log.maybeCommit({ index: raft.tracker.committed(), term: raft.term })',
    replace: 'raft.log.maybeCommit({ index: raft.tracker.committed(), term: raft.log.term(raft.tracker.committed()) ?? 0 })',
    detectors: ['simulator', 'src/raft/core/election.test.ts'],
  },
  {
    id: 'commit-beyond-the-message', what: 'A follower commits entries that it has not matched against the log of the leader.',
    file: 'src/raft/core/append.ts',
    find: 'raft.log.commitTo(Math.min(message.commit, last));',
    replace: 'raft.log.commitTo(Math.min(message.commit, raft.log.lastIndex()));',
    detectors: ['simulator', 'src/raft/core/replication.test.ts'],
  },
  {
    id: 'late-append-cuts-the-log', what: 'A delayed append truncates the log, including entries from a newer message.',
    file: 'src/raft/core/log.ts',
    find: 'if (fresh >= 0) this.append(entries.slice(fresh));',
    replace: 'this.append(entries);',
    detectors: ['simulator', 'src/raft/core/log.test.ts'],
  },
  {
    id: 'hung-disk-not-noticed', pitfall: 'P25', what: 'A leader with a hung disk keeps sending heartbeats, which prevents an election.',
    file: 'src/raft/driver/disk/disk-watchdog.ts',
    find: 'headAgeMs > this.#hungAfterMs',
    replace: 'headAgeMs > Infinity',
    detectors: ['test/raft-driver/leadership.test.ts'],
  },
  {
    id: 'unbounded-tail', pitfall: 'P26', what: 'A leader accepts unlimited proposals while nothing commits.',
    file: 'src/raft/core/own-log.ts',
    find: 'raft.uncommittedBytes + bytes > raft.config.maxUncommittedEntriesSize',
    replace: 'raft.uncommittedBytes + bytes > Infinity',
    detectors: ['src/raft/core/flow-control.test.ts'],
  },
  {
    id: 'another-entry-answers', what: 'A proposal gets the result of any entry at its index, even an entry from another leader.',
    file: 'src/raft/driver/proposals.ts',
    find: 'if (proposal.term !== place.term) proposal.waiting.reject(notLeader());\n    else if',
    replace: 'if',
    detectors: ['simulator', 'src/raft/driver/proposals.test.ts'],
  },
  {
    id: 'a-neighbour-answers', what: 'Proposals that are appended together get their results in the wrong order.',
    file: 'src/raft/driver/proposer.ts',
    find: 'index: first + at as LogIndex',
    replace: 'index: first + group.length - 1 - at as LogIndex',
    detectors: ['simulator', 'src/raft/driver/proposer.test.ts'],
  },
];
