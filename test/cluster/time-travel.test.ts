// On a real cluster: a removed tree and an overwritten file come back to the last byte, and the past can be read meanwhile.

import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { patternBytes } from '../support/fake-client.ts';
import { withCluster } from './live-cluster.ts';

test('rm -r and an overwrite are taken back; --at and a snapshot show what was', async () => {
  await withCluster({ trackers: 1, seeders: 1, capacity: '256M', shell: 'in-process' }, async (cluster) => {
    const local = cluster.path('tree');
    for (let i = 0; i < 60; i += 1) {
      await mkdir(join(local, `d${i % 4}`), { recursive: true });
      await writeFile(join(local, `d${i % 4}`, `f${i}`), patternBytes(i * 700, i + 1));
    }
    /** Commands of one shell, which ends at the first that fails. */
    const say = async (...lines: readonly string[]): Promise<string> => (await cluster.must(['shell', '--fail-fast', ...lines.flatMap((line) => ['-c', line])])).stdout;
    const look = (at: string): readonly string[] => [`ls -lR ${at} /tree`, `checksum ${at} /tree/d0/f56 /tree/d1/f57 /tree/d2/f58 /tree/d3/f59 /tree/d0/f0`];
    const before = await say(`put -r ${local} /tree`, 'snapshot create whole', ...look(''));
    assert.is(await say(`put ${join(local, 'd1', 'f1')} /tree/d0/f56`, 'rm -r /tree', ...look('--at whole')), before);
    assert.match(await say('undo --yes', 'snapshot diff whole'), /\nM \/tree\/d0\/f56\n$/, 'the tree is back, with what replaced the file');
    assert.is((await say('undo --yes', ...look(''))).replace(/^ +undo: .*\n/gm, ''), before);
  });
});

test.run();
