// Planted bugs in the mechanisms that reduce the work of idle nodes (docs/decisions/0165-causes-wake-duties.md).

import type { PlantedBug } from '../planted-bug.ts';

export const idlingBugs: readonly PlantedBug[] = [
  {
    id: 'duties-trust-their-wake-ups',
    what: 'A leader duty that misses a wake-up sleeps until the next one.',
    file: 'src/roles/tracker/duties/duty.ts',
    find: 'const safetyMs = duty.safetyMs ?? limits.dutySafetyMs;',
    replace: 'const safetyMs = 1e9;',
    detectors: ['src/roles/tracker/duties/duty.test.ts', 'cluster simulator'],
  },
  {
    id: 'quiet-followers-never-wake',
    what: 'A follower in quiet mode never resumes ticking, even when the heartbeat is overdue.',
    file: 'src/raft/driver/quiet-mode.ts',
    find: 'Math.min(periodMs, this.#periodMs) + this.#electionMs',
    replace: '1e12',
    detectors: ['simulator', 'test/raft-driver/quiet.test.ts'],
  },
  {
    id: 'report-sums-ignore-partitions',
    what: 'The checksum of seeder reports omits their partition numbers.',
    file: 'src/model/report-sum.ts',
    find: '[classCode, partition, of]',
    replace: '[classCode, of]',
    detectors: ['src/model/report-sum.test.ts'],
  },
  {
    id: 'leaders-believe-all-reports',
    what: 'A leader does not request a full report when the checksum shows that reports are missing.',
    file: 'src/roles/tracker/roster.ts',
    find: "if (reportSum === heard.reportSum.text) return 'changes';",
    replace: "if (reportSum !== '') return 'changes';",
    detectors: ['cluster simulator', 'src/roles/tracker/roster.test.ts'],
  },
];
