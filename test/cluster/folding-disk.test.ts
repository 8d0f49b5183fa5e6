// Downloads to a disk that folds case, on a system without O_PATH, as on macOS (simulated by pretend-macos.cjs). No entry
// may replace another through an alias, or change anything outside the target.

import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { LiveCluster, type Ran } from './live-cluster.ts';

let cluster: LiveCluster;

function onMac(...args: readonly string[]): Promise<Ran> {
  const env = { NODE_OPTIONS: `--require "${resolve('test/support/pretend-macos.cjs')}"` };
  return cluster.start(args, { env }).done;
}

const prepare = (script: string): Promise<Ran> => cluster.must(['shell', '-e', '-c', script]);
const listed = (path: string): string[] =>
  readdirSync(cluster.path(path), { recursive: true, encoding: 'utf8' }).sort();
const collisionsIn = ({ stderr }: Ran): number => stderr.split('does not distinguish this name').length - 1;

test.before(async () => {
  cluster = await LiveCluster.up({ trackers: 1, seeders: 1, shell: 'in-process' });
  for (const name of ['folding', 'outside']) mkdirSync(cluster.path(name));
  writeFileSync(cluster.path('outside/private'), 'private', { mode: 0o600 });
});
test.after(() => cluster.down());

test('of two names that the disk confuses, one is stored and the other is reported', async () => {
  await prepare(`mkdir -p /two/Dir /two/dir; touch /two/Dir/x /two/dir/y /two/e\u0301 /two/é
    echo upper > offshore:/two/FILE; echo lower > offshore:/two/file`);

  const ran = await onMac('get', '-r', '/two', 'folding');

  assert.equal([ran.code, collisionsIn(ran)], [1, 3], ran.stderr);
  const names = listed('folding/two');
  assert.equal(names.map((name) => name.normalize().toLowerCase()).sort(), ['dir', 'dir/x', 'file', 'é']);
  const kept = names.includes('FILE') ? 'upper\n' : 'lower\n';
  assert.is(readFileSync(cluster.path(`folding/two/${kept === 'upper\n' ? 'FILE' : 'file'}`), 'utf8'), kept);
});

test('a link cannot take the place of an entry, or lend its target to one', async () => {
  await prepare('mkdir /links; echo text > offshore:/links/FILE');
  assert.is((await onMac('sync', '/links', 'local:folding/links')).code, 0);
  const outside = cluster.path('outside');
  await prepare(`chmod 777 /links/FILE; ln -s ${outside}/private /links/file
    ln -s ${outside} /links/DIR; mkdir /links/dir; touch /links/dir/planted`);

  const ran = await onMac('sync', '/links', 'local:folding/links');

  assert.equal(listed('outside'), ['private']);
  assert.is(statSync(`${outside}/private`).mode & 0o777, 0o600);
  assert.is(readFileSync(cluster.path('folding/links/FILE'), 'utf8'), 'text\n');
  assert.equal([ran.code, collisionsIn(ran)], [1, 2], ran.stderr);
});

test('--delete keeps a file whose name has changed only in case, until it is renamed', async () => {
  await prepare('mkdir /case; echo text > offshore:/case/name');
  await onMac('sync', '/case', 'local:folding/case');
  await prepare('mv /case/name /case/NAME');

  const refused = await onMac('sync', '--delete', '/case', 'local:folding/case');

  assert.equal([refused.code, listed('folding/case')], [1, ['name']]);
  await prepare('mv /case/NAME /case/other');
  assert.is((await onMac('sync', '--delete', '/case', 'local:folding/case')).code, 0);
  assert.equal(listed('folding/case'), ['other']);
});

test('one operand of get does not overwrite another', async () => {
  await prepare('echo upper > offshore:/ONE; echo lower > offshore:/one');

  const ran = await onMac('get', '/ONE', '/one', 'folding');

  assert.equal([collisionsIn(ran), readFileSync(cluster.path('folding/ONE'), 'utf8')], [1, 'upper\n']);
});

test('servers and mounts say that they require Linux', async () => {
  for (const args of [
    ['serve', '--no-such-option'],
    ['mount', 'folding'],
  ]) {
    const { code, stderr } = await onMac(...args);
    assert.equal([code, /require Linux/.test(stderr)], [2, true], stderr);
  }
});

test.run();
