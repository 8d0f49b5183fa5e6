// Planted bugs in linearizable reads: what they wait for, and who may answer them.

import type { PlantedBug } from '../planted-bug.ts';

export const readBugs: readonly PlantedBug[] = [
  {
    id: 'read-before-first-commit', pitfall: 'P23', what: 'A new leader answers reads before it committed anything in its term.',
    file: 'src/raft/core/reads.ts',
    find: '  if (committedInThisTerm(raft)) {\n    prove',
    replace: '  if (raft.term > 0) {\n    prove',
    detectors: ['simulator', 'src/raft/core/reads.test.ts'],
  },
  {
    id: 'heartbeat-round-used-twice', pitfall: 'P23', what: 'A round of heartbeats has the number of the one before, so that late answers confirm later reads.',
    file: 'src/raft/core/read-only.ts',
    find: '    this.#round += 1;\n',
    replace: '    this.#round += this.#waiting.length === 0 && this.#round > 0 ? 0 : 1;\n',
    detectors: ['simulator', 'src/raft/core/reads.test.ts'],
  },
  {
    id: 'reads-trust-a-lease', pitfall: 'P24', what: 'A leader answers reads without asking anybody, trusting its clock.',
    file: 'src/raft/driver/make-core.ts',
    find: "readOnly: 'safe'",
    replace: "readOnly: 'lease'",
    detectors: ['test/raft-driver/leadership.test.ts', 'simulator'],
  },
  {
    id: 'lease-outlives-a-transfer', pitfall: 'P24', what: 'With leases, a leader that told another one to campaign still answers reads alone.',
    file: 'src/raft/core/transfer.ts',
    find: "  raft.lease = 'revoked';\n",
    replace: '',
    detectors: ['src/raft/core/reads.test.ts'],
  },
  {
    id: 'stale-read-from-a-follower', what: 'A tracker answers reads from whatever it has applied.',
    file: 'src/roles/tracker/tracker-raft.ts',
    find: 'const index = await raft.readBarrier(signal);',
    replace: 'const { index } = raft.machine().progress();',
    detectors: ['simulator'],
  },
  {
    id: 'early-read-always-counts', what: 'A shared read that ran during its barrier counts, although the barrier found entries that it had not seen.',
    file: 'src/roles/tracker/tree-recalls.ts',
    find: 'return (isCurrent ? speculative : undefined) ?? this.#readUnleased(holder, query);',
    replace: 'return speculative ?? this.#readUnleased(holder, query);',
    detectors: ['src/roles/tracker/tree-recalls.test.ts'],
  },
  {
    id: 'read-before-it-is-applied', what: 'A read is answered when its index is known, not when it is applied.',
    file: 'src/raft/driver/reads.ts',
    find: '      if (at > index) continue;\n',
    replace: '',
    detectors: ['simulator', 'src/raft/driver/reads.test.ts'],
  },
  {
    id: 'late-read-joins-a-round', what: 'Reads that arrive during a round are answered by it.',
    file: 'src/raft/driver/reads.ts',
    find: '    const served = this.#asked.filter(({ since }) => since <= round);\n',
    replace: '    const served = [...this.#asked, ...this.#arrived.splice(0).map((waiting) => ({ waiting, since: round }))];\n',
    detectors: ['simulator', 'src/raft/driver/reads.test.ts'],
  },
];
