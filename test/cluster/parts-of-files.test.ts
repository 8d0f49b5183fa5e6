// Files changed in part, watched, bounded and locked by several processes of a real cluster.

import { writeFile } from 'node:fs/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { hashFile, withCluster, writeRandomFile } from './live-cluster.ts';

test('appends of several processes all arrive, a cut file is the beginning of the old one, and who watches or is bounded hears of it', async () => {
  await withCluster({ trackers: 1, shell: 'in-process' }, async (cluster) => {
    // More than one chunk, and an end within the second: the appended bytes share it with old ones.
    const head = await writeRandomFile(cluster.path('head'), 6 * 1024 * 1024 + 5);
    await cluster.must(['put', cluster.path('head'), '/log']);
    const lines = Array.from({ length: 4 }, (_, i) => `line ${i} ${'x'.repeat(2000)}\n`);
    await Promise.all(lines.map(async (line, i) => {
      await writeFile(cluster.path(`line-${i}`), line);
      const { code, stderr } = await cluster.start(['append', cluster.path(`line-${i}`), '/log']).done;
      assert.is(code, 0, stderr);
    }));
    const { stdout: end } = await cluster.must(['tail', '-n', '4', '/log']);
    assert.equal(end.split('\n').slice(1, 4).map((line) => line.slice(0, 6)).filter((line) => !lines.some((each) => each.startsWith(line))), []);
    assert.is((await cluster.must(['stat', '-c', '%s', '/log'])).stdout.trim(), String(6 * 1024 * 1024 + 5 + lines.join('').length));

    const { stdout: told } = await cluster.must(['watch', '--json', '--after', '0', '--count', '5', '/log']);
    assert.equal(told.trim().split('\n').map((line) => (JSON.parse(line) as { what: string }).what), Array.from({ length: 5 }, () => 'publish'));

    await cluster.must(['truncate', '-s', String(6 * 1024 * 1024 + 5), '/log']);
    await cluster.must(['get', '/log', cluster.path('back')]);
    assert.is(await hashFile(cluster.path('back')), head);

    await cluster.must(['quota', 'set', '/', '--space', '8M']);
    assert.is((await cluster.run(['truncate', '-s', '+4M', '/log'])).code, 8);
    await cluster.must(['lock', '/l', '--', 'truncate', '-s', '+1M', '/log']);
    await cluster.must(['fsck']);
  });
});

test.run();
