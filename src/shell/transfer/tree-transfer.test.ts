import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ManualClock } from '../../../test/support/manual-clock.ts';
import { sleep } from '../../async/sleep.ts';
import { OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { seededRng } from '../../base/rng.ts';
import { PathFilter } from '../core/path-filter.ts';
import type { TreeNode, TreeSide } from './tree-side.ts';
import { TreeTransfer, type TreeTally } from './tree-transfer.ts';

const { signal } = new AbortController();
const nodeOf = (kind: TreeNode['kind']): TreeNode => ({
  ...{ kind, bytes: 1, mode: 0o644, uid: 0, gid: 0, mtimeMs: 0, links: 1, ino: 1 },
});

/** Transfers a directory of `files` files while the trackers are down until `recoveryMs`, and returns the totals. */
async function transferDuringOutage(files: number, recoveryMs: number): Promise<TreeTally> {
  const clock = new ManualClock();
  const isDown = (): boolean => clock.monotonicMs() < recoveryMs;
  const source: TreeSide = {
    pathOf: (below) => `/${below}`,
    top: async () => nodeOf('directory'),
    list: async function* () {
      for (let i = 0; i < files; i += 1) yield { name: String(i).padStart(6, '0'), node: nodeOf('file') };
    },
    contentOf: async () => undefined,
    open: async () => undefined,
  };
  const nothing = async (): Promise<void> => undefined;
  const transfer = new TreeTransfer(
    {
      ...{ compare: 'nothing', newer: 'replace', existing: 'replace', surplus: 'keep', mode: 'do', retries: 5, signal },
      filter: new PathFilter({ include: [], exclude: [] }),
    },
    {
      ...{ source, target: undefined, clock, rng: seededRng(1) },
      maker: {
        ...{ make: nothing, dress: nothing, label: nothing, link: nothing, remove: nothing },
        ...{ isDressed: () => true, lacking: () => [], pathOf: (below) => `/${below}` },
      },
      carrier: {
        labels: 'carried',
        carry: async (planned, onResult) => {
          for await (const file of planned) {
            if (isDown()) await sleep(limits.requestTimeoutMs, clock, signal);
            if (isDown()) await onResult({ kind: 'failed', file, error: new OffshoreError('no-leader') });
            else await onResult({ kind: 'done', file, bytes: 1, bytesShared: 0, to: '', record: {} });
          }
        },
      },
      report: {
        ...{ failed: nothing, moved: nothing, removed: nothing, unlabelled: () => undefined, expect: () => undefined },
        ...{ stopsAll: async () => isDown(), mayReplace: async () => true, mayRemove: async () => true },
      },
    },
  );
  let isDone = false;
  const running = transfer.run().finally(() => {
    isDone = true;
  });
  while (!isDone) await clock.advance(1000);
  await running;
  return transfer.tally;
}

test('a transfer with more files than the backlog limit survives a short outage', async () => {
  const files = limits.transferBacklogMax + 100;
  const { failed, files: done } = await transferDuringOutage(files, 1.5 * limits.requestTimeoutMs);
  assert.equal([failed, done], [0, files]);
});

test('a permanent outage fails every file without a separate timeout for each', async () => {
  const files = limits.transferBacklogMax + 100;
  assert.is((await transferDuringOutage(files, Number.POSITIVE_INFINITY)).failed, files);
});

test.run();
