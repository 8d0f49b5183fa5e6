// One machine with three disks loses them step by step: shards are joined, and the names come from older and older sources.

import { spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { rmSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { executable, pause } from '../cluster/live-cluster.ts';
import { ServedCluster } from '../serve/served-cluster.ts';
import { skip } from '../support/skip.ts';

let cluster: ServedCluster;
let secret = '';
const [sharded, late] = [randomBytes(400_000).toString('hex'), randomBytes(100_000).toString('hex')];
const erase = (...names: string[]): void => {
  for (const name of names) rmSync(cluster.path(name), { recursive: true, force: true });
};

test.before(async () => {
  cluster = await ServedCluster.up([]);
  await cluster.start('pc1', ['b', 'c']);
  secret = (await cluster.must(['secret', 'show'])).stdout;
  await cluster.must(['secret', 'check'], { stdin: secret });
  await cluster.must(['mkdir', '/coded']);
  await cluster.must(['policy', 'set', 'ec=2+1', '/coded']);
  await cluster.must(['put', '-', '/coded/file'], { stdin: sharded });
  await cluster.waitForStatus(/^OK/);
  await cluster.must(['tracker', 'backup', 'early.backup']);
  await cluster.stop('pc1');
});
test.after(() => cluster?.down());

test('any two of three shards are joined, and one is not enough', async () => {
  const read = (...disks: string[]) =>
    cluster.spawn(['--disks', ...['early.backup', ...disks].map((name) => cluster.path(name)), 'cat', '/coded/file'])
      .done;
  for (const disks of ['pc1 b', 'b c', 'pc1 c']) assert.ok((await read(...disks.split(' '))).stdout === sharded, disks);
  assert.match((await read('b')).stderr, 'missing from these disks');
});

test('disks that are mounted read-only can be read', () => {
  const inNamespace = (script: string, ...args: string[]) =>
    spawnSync('unshare', ['--mount', 'sh', '-ec', script, cluster.path(''), ...args], { encoding: 'utf8' });
  const mount = 'mount --bind -o ro "$0" "$0"; cd "$0"; test ! -w .';
  if (inNamespace(mount).status !== 0) skip('privilege', 'a directory cannot be mounted read-only');
  const read = [process.execPath, executable, '--disks', 'pc1', 'c', 'cat', '/coded/file'];
  const { stdout, stderr } = inNamespace(`${mount}; "$@"`, ...read);
  assert.ok(stdout === sharded, stderr);
});

test('--restore keeps the chunks of the other disks, and `watch` learns of the gap', async () => {
  await cluster.start('pc1', ['b', 'c']);
  const { index } = JSON.parse((await cluster.must(['put', '--json', '-', '/lost'], { stdin: 'text' })).stdout);
  await cluster.stop('pc1');
  erase('pc1', 'b/seeder-2/names.backup', 'c/seeder-3/names.backup');
  await cluster.start('pc1', ['b', 'c', '--restore=early.backup'], secret);
  assert.ok((await cluster.must(['cat', '/coded/file'])).stdout === sharded);
  assert.is((await cluster.run(['watch', '--after', String(index), '/'])).code, 4);
  await cluster.waitForStatus(/`offshore seeder replace pc1-disk1`/);
  await cluster.must(['seeder', 'replace', 'pc1-disk1', '--yes']);
});

test('a newer off-site point is preferred, and brings back the contents', async () => {
  await cluster.must(['backup', 'add', 'usb', cluster.path('usb')]);
  await cluster.must(['tracker', 'backup', 'middle.backup']);
  await cluster.must(['put', '-', '/late'], { stdin: late });
  await cluster.must(['backup', 'now']);
  await cluster.stop('pc1');
  erase('pc1', 'b', 'c');
  await cluster.start('pc1', ['b', 'c', '--recover', '--yes', '--restore=middle.backup'], secret);
  await cluster.must(['stat', '/late']);
  await cluster.waitForStatus(/(?:^pc1-disk\d +wiped.*\n){3}/m);
  // Each replacement names the next one instead of waiting for it.
  const replaced: string[] = [];
  for (let name: string | undefined = 'pc1-disk1'; name !== undefined; ) {
    replaced.push(name);
    const { stderr } = await cluster.run(['seeder', 'replace', name, '--yes', '--force']);
    name = /run: offshore seeder replace (\S+)/.exec(stderr)?.[1];
  }
  assert.equal(replaced.sort(), ['pc1-disk1', 'pc1-disk2', 'pc1-disk3']);
  while ((await cluster.run(['cat', '/late'])).stdout !== late) await pause(500);
  assert.match((await cluster.stop('pc1')).stderr, 'The names come from the backup usb');
});

test.run();
