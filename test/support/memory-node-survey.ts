// Two nodes that exist only here, for tests of the shell: each look finds that they did a little more.

import { LogMemory } from '../../src/observe/log-memory.ts';
import type { NodeName } from '../../src/base/ids.ts';
import { readMetrics } from '../../src/client/core/metric-text.ts';
import type { LogQuery, NodeFacts, NodeLoad, NodeLog, NodeMetrics, NodeSurvey } from '../../src/client/admin/node-survey.ts';

const tracker = { name: 'tracker-1' as NodeName, url: 'memory://tracker-1', role: 'tracker', isLeader: true } as const;
const seeder = { name: 'seeder-1' as NodeName, url: 'memory://seeder-1', role: 'seeder', isLeader: false } as const;

export class MemoryNodeSurvey implements NodeSurvey {
  found: readonly NodeFacts[] = [
    { ...tracker, version: '1.2.3', revision: 'abc', protocol: 1, roundTripMs: 1, aheadMs: 0 },
    { ...seeder, version: '1.2.3', revision: 'abc', protocol: 1, roundTripMs: 2, aheadMs: 100 },
  ];

  /** What the tracker logs: whoever puts something in is the node. */
  readonly log = new LogMemory();
  #looks = 0;

  async facts(signal: AbortSignal): Promise<readonly NodeFacts[]> {
    signal.throwIfAborted();
    return this.found;
  }

  async day(): Promise<readonly NodeFacts[]> {
    return this.found;
  }

  async loads(signal: AbortSignal): Promise<readonly NodeLoad[]> {
    signal.throwIfAborted();
    this.#looks += 1;
    const done = this.#looks;
    return [
      { ...tracker, atMs: done * 1000, requests: 10 * done, bytesIn: 1000 * done, bytesOut: 2000 * done, cpuSeconds: 0.25 * done, memoryBytes: 100 * 1024 * 1024 },
      { ...seeder, atMs: done * 1000, error: 'Connection failed' },
    ];
  }

  async metrics(signal: AbortSignal): Promise<readonly NodeMetrics[]> {
    signal.throwIfAborted();
    const text = '# HELP x\noffshore_raft_term 3\noffshore_apply_seconds_bucket{le="1"} 4\noffshore_apply_seconds_sum 0.2\noffshore_apply_seconds_count 4\nprocess_open_fds 20\n';
    return [{ ...tracker, samples: readMetrics(text) }, { ...seeder, error: 'Connection failed' }];
  }

  async logs({ marks, ...wanted }: LogQuery, signal: AbortSignal): Promise<readonly NodeLog[]> {
    signal.throwIfAborted();
    const before = marks.get(tracker.url)?.after ?? 0;
    const records = this.log.read({ ...wanted, after: before });
    return [{ ...tracker, records, mark: { began: 1, after: records.at(-1)?.number ?? before } }, { ...seeder, error: 'Connection failed' }];
  }
}
