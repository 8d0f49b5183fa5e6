// Planted bugs in linearizable reads: what they wait for, and who may answer them.

import type { PlantedBug } from '../planted-bug.ts';

export const readBugs: readonly PlantedBug[] = [
  {
    id: 'read-before-first-commit', pitfall: 'P23', what: 'A new leader serves reads before it has committed an entry in its term.',
    file: 'src/raft/core/reads.ts',
    find: '  if (committedInThisTerm(raft)) {\n    prove',
    replace: '  if (raft.term > 0) {\n    prove',
    detectors: ['simulator', 'src/raft/core/reads.test.ts'],
  },
  {
    id: 'heartbeat-round-used-twice', pitfall: 'P23', what: 'A heartbeat round reuses the previous round number, so late responses confirm newer reads.',
    file: 'src/raft/core/read-only.ts',
    find: '    this.#round += 1;\n',
    replace: '    this.#round += this.#waiting.length === 0 && this.#round > 0 ? 0 : 1;\n',
    detectors: ['simulator', 'src/raft/core/reads.test.ts'],
  },
  {
    id: 'paired-read-ignores-the-term', what: 'A leader counts a read from a follower in another term as a confirmation.',
    file: 'src/raft/core/reads.ts',
    find: 'logTerm !== raft.term',
    replace: 'logTerm === 0',
    detectors: ['src/raft/core/reads.test.ts'],
  },
  {
    id: 'reads-trust-a-lease', pitfall: 'P24', what: 'A leader trusts its clock, and serves reads without confirming its leadership.',
    file: 'src/raft/driver/make-core.ts',
    find: "readOnly: 'paired'",
    replace: "readOnly: 'lease'",
    detectors: ['test/raft-driver/leadership.test.ts', 'simulator'],
  },
  {
    id: 'lease-outlives-a-transfer', pitfall: 'P24', what: 'With lease-based reads, a leader keeps serving reads locally during a leadership transfer.',
    file: 'src/raft/core/transfer.ts',
    find: "  raft.lease = 'revoked';\n",
    replace: '',
    detectors: ['src/raft/core/reads.test.ts'],
  },
  {
    id: 'stale-read-from-a-follower', what: 'A tracker serves reads from its applied state without a read barrier.',
    file: 'src/roles/tracker/tracker-raft.ts',
    find: 'const index = await raft.readBarrier(signal);',
    replace: 'const { index } = raft.machine().progress();',
    detectors: ['simulator'],
  },
  {
    id: 'early-read-always-counts', what: 'A speculative read is used although its barrier found entries that the read had not seen.',
    file: 'src/roles/tracker/tree-recalls.ts',
    find: 'return (isCurrent ? speculative : undefined) ?? this.#readUnleased(holder, query);',
    replace: 'return speculative ?? this.#readUnleased(holder, query);',
    detectors: ['src/roles/tracker/tree-recalls.test.ts'],
  },
  {
    id: 'read-before-it-is-applied', what: 'A read is served as soon as its index is known, before that index is applied.',
    file: 'src/raft/driver/reads.ts',
    find: '      if (at > index) continue;\n',
    replace: '',
    detectors: ['simulator', 'src/raft/driver/reads.test.ts'],
  },
  {
    id: 'late-read-joins-a-round', what: 'Reads that arrive during a heartbeat round are confirmed by that round.',
    file: 'src/raft/driver/reads.ts',
    find: '    const served = this.#asked.filter(({ since }) => since <= round);\n',
    replace: '    const served = [...this.#asked, ...this.#arrived.splice(0).map((waiting) => ({ waiting, since: round }))];\n',
    detectors: ['simulator', 'src/raft/driver/reads.test.ts'],
  },
];
