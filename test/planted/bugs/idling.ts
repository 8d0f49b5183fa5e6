// Planted bugs in the mechanisms that reduce the work of idle nodes (docs/decisions/0165-causes-wake-duties.md).

import type { PlantedBug } from '../planted-bug.ts';

export const idlingBugs: readonly PlantedBug[] = [
  {
    id: 'duties-trust-their-wake-ups',
    what: 'A duty of the leader that missed its wake-up rests until there is another one.',
    file: 'src/roles/tracker/duties/duty.ts',
    find: 'const safetyMs = duty.safetyMs ?? limits.dutySafetyMs;',
    replace: 'const safetyMs = 1e9;',
    detectors: ['src/roles/tracker/duties/duty.test.ts', 'cluster simulator'],
  },
  {
    id: 'quiet-followers-never-wake',
    what: 'A follower in quiet mode takes no ticks any more, also when the heartbeat of its leader is overdue.',
    file: 'src/raft/driver/quiet-mode.ts',
    find: 'Math.min(periodMs, this.#periodMs) + this.#electionMs',
    replace: '1e12',
    detectors: ['simulator', 'test/raft-driver/quiet.test.ts'],
  },
  {
    id: 'report-sums-ignore-partitions',
    what: 'The sum over the reports of a seeder does not say which partitions they are of.',
    file: 'src/model/report-sum.ts',
    find: '[classCode, partition, of]',
    replace: '[classCode, of]',
    detectors: ['src/model/report-sum.test.ts'],
  },
  {
    id: 'leaders-believe-all-reports',
    what: 'A leader does not ask for all reports when it lacks some by the sum.',
    file: 'src/roles/tracker/roster.ts',
    find: "if (reportSum === heard.reportSum.text) return 'changes';",
    replace: "if (reportSum !== '') return 'changes';",
    detectors: ['cluster simulator', 'src/roles/tracker/roster.test.ts'],
  },
];
