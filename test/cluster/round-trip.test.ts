// Real bytes through a real cluster and back.

import { lstat, mkdir, readdir, readFile, readlink, symlink, utimes, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ShellUser } from '../access/shell-user.ts';
import { hashFile, LiveCluster, nodeNames, peakMemoryMiB, scaledBytes, writeRandomFile } from './live-cluster.ts';

let cluster: LiveCluster;
test.before(async () => { cluster = await LiveCluster.up({ shell: 'in-process' }); });
test.after(() => cluster.down());

test('a large file comes back equal, and no node needs more than 400 MB for it', async () => {
  const hash = await writeRandomFile(cluster.path('big'), scaledBytes(96));

  await cluster.must(['put', cluster.path('big'), '/big'], { timeoutMs: 600_000 });
  await cluster.must(['get', '/big', cluster.path('big-back')], { timeoutMs: 600_000 });

  assert.is(await hashFile(cluster.path('big-back')), hash);
  for (const node of nodeNames) {
    const peak = peakMemoryMiB(cluster.pid(node) ?? 0);
    process.stderr.write(`${node}: peak ${peak.toFixed(0)} MiB\n`);
    assert.ok(peak < 400, `${node} needed ${peak.toFixed(0)} MiB`);
  }
});

test('a tree with odd names, empty files, empty folders and links comes back equal', async () => {
  const source = cluster.path('tree');
  await makeOddTree(source);

  await cluster.must(['put', '-r', source, '/tree']);
  await cluster.must(['get', '-r', '/tree', cluster.path('back')]);

  assert.equal(await describe(cluster.path('back')), await describe(source));
});

test("put -r --durability waits for the copies of a user's bundled files on seeders, not on trackers, and locate points to explain", async () => {
  const anna = await ShellUser.add(cluster, 'anna');
  await mkdir(cluster.path('small'));
  for (const name of ['a', 'b', 'c']) await writeRandomFile(cluster.path(`small/${name}`), 29_000);
  await anna.must(['put', '-r', '--durability', '3', cluster.path('small'), '/home/anna/safe']);
  await writeRandomFile(cluster.path('small/a'), 29_000);
  // One copy on a seeder, while three trackers have the file's entry.
  await cluster.must(['policy', 'set', 'copies=1', '/home/anna']);

  const put = await anna.run(['put', '-r', '--durability', '2', cluster.path('small'), '/home/anna/small']);
  const located = await anna.must(['locate', '/home/anna/small/a']);

  assert.is(put.code, 1, put.stderr);
  assert.is(put.stderr.match(/was stored with only 1 durable copy instead of 2/g)?.length, 3, put.stderr);
  assert.equal([located.stdout, located.stderr], ['', '/home/anna/small/a: no chunks to show; use `explain` to see where it is stored\n']);
  assert.match(await anna.script('explain /home/anna/small/a'), 'on the seeders, in a chunk shared with other small files');
});

async function makeOddTree(root: string): Promise<void> {
  const names = ['plain', 'with space', "quote'and\"double", '-dash', '*star?', '[brackets]', '$dollar', 'tab\there', 'new\nline', 'ünïcödé', '日本語', '🦀', '\\back', '{a,b}', '#hash', '~', 'a;b|c&d', 'x'.repeat(255)];
  await mkdir(join(root, 'deep/er/and/deeper'), { recursive: true });
  await mkdir(join(root, 'empty folder'), { recursive: true });
  for (const [i, name] of names.entries()) await writeFile(join(root, name), Buffer.alloc(i * 700, i + 1));
  await writeFile(join(root, 'deep/er/and/deeper/file'), 'at the bottom');
  await writeFile(join(root, 'deep/zero'), '');
  await symlink('deep/zero', join(root, 'link'));
  await symlink('nowhere', join(root, 'dangling'));
  await utimes(join(root, 'plain'), 1_000_000_000, 1_000_000_000);
}

/** Every path below `root` with what it is. */
async function describe(root: string, below = ''): Promise<readonly string[]> {
  const lines: string[] = [];
  for (const name of (await readdir(join(root, below))).sort()) {
    const path = join(below, name);
    const info = await lstat(join(root, path));
    if (info.isSymbolicLink()) lines.push(`${path} -> ${await readlink(join(root, path))}`);
    else if (info.isDirectory()) lines.push(`${path}/`, ...(await describe(root, path)));
    else lines.push(`${path} ${info.size} ${(await readFile(join(root, path))).toString('base64').slice(0, 40)} ${info.mode.toString(8)} ${name === 'plain' ? info.mtimeMs : ''}`);
  }
  return lines;
}

test.run();
