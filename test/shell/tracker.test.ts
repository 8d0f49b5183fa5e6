// `tracker …` as people and scripts use it: what it asks the cluster for, when it asks first, and what it exits with.

import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { OffshoreError } from '../../src/base/errors.ts';
import { MemoryRemoteFiles } from '../support/memory-remote-files.ts';
import { run, type RunResult } from './shell-run.ts';

function desk() {
  const remote = new MemoryRemoteFiles();
  const tracker = (...words: readonly string[]): Promise<RunResult> => run(['tracker', ...words], { remote, cwd: '/' });
  return { remote, tracker, asked: remote.trackers.asked };
}

test('ls says of each tracker what it is and how far it is', async () => {
  const { tracker } = desk();
  const { status, stdout } = await tracker('ls');
  assert.is(status, 0);
  assert.match(stdout, /^ID +NAME +ROLE/);
  assert.match(stdout, / 1 +tracker-1 +leader +2 +40 +40 +0 +ample +equal +http:\/\/t1\n/);
  assert.is(JSON.parse((await tracker('ls', '--json')).stdout.split('\n')[1] ?? '').name, 'tracker-2');
});

test('a tracker that fetches a whole state shows how far it is, and one short of space that', async () => {
  const { remote, tracker } = desk();
  const [first, second] = remote.trackers.members;
  assert.ok(first && second);
  remote.trackers.members = [{ ...first, disk: 'low' }, { ...second, receiving: { index: 9 as never, entries: 1200, bytes: 3 << 20 } }];
  assert.match((await tracker('ls')).stdout, /low .*http:\/\/t1\n.*http:\/\/t2  is fetching the state at index 9: 1200 rows, 3.0M so far\n/);
  assert.match((await run(['status'], { remote, cwd: '/' })).stdout, /http:\/\/t1  disk low\n.*so far\n/);
});

test('what takes a tracker away needs --yes where nobody can be asked, and nothing happened before', async () => {
  const { tracker, asked } = desk();
  assert.is((await tracker('remove', 'tracker-3')).status, 2);
  assert.equal(asked.map(({ mode }) => mode), ['plan']);
  const { status, stderr } = await tracker('remove', 'tracker-3', '--yes');
  assert.is(status, 0);
  assert.match(stderr, 'tracker-3 was removed; voters: tracker-1, tracker-2; cannot survive a tracker failure');
  assert.equal(asked.at(-1), { change: { kind: 'remove', id: 3 }, thinner: 'refuse', mode: 'run' });
});

test('a dry run asks for the plan only', async () => {
  const { tracker, asked } = desk();
  for (const words of [['add', 'tracker-4', 'h:4'], ['remove', 'tracker-2'], ['replace', 'tracker-2']]) {
    const { status, stderr } = await tracker(...words, '--dry-run');
    assert.is(status, 0);
    assert.match(stderr, /would be/);
  }
  assert.ok(asked.every(({ mode }) => mode === 'plan'));
});

test('a newcomer is told of while it catches up; a replacement keeps the address unless one is given', async () => {
  const { tracker, asked } = desk();
  const { stderr } = await tracker('add', 'tracker-4', 'h:4');
  assert.match(stderr, 'tracker-4 (id 4) has 3 of 9 entries\ntracker-4 was added');
  await tracker('replace', 'tracker-2', '--yes', '--force');
  await tracker('replace', 'tracker-3', 'http://new:1', '--yes');
  assert.equal(asked.filter(({ mode }) => mode === 'run').map(({ change, thinner }) => ({ ...change, thinner })), [
    { kind: 'add', name: 'tracker-4', url: 'http://h:4', thinner: 'refuse' },
    { kind: 'replace', old: 2, name: 'tracker-2', url: 'http://t2', thinner: 'accept' },
    { kind: 'replace', old: 3, name: 'tracker-3', url: 'http://new:1', thinner: 'refuse' },
  ]);
});

test('a refusal says what to do next, and exits with 7; a name that is not there with 4', async () => {
  const { remote, tracker } = desk();
  remote.trackers.refusal = new OffshoreError('unsafe-change', { hint: 'Start tracker-3 again.' }, { message: 'Without tracker-2 the cluster would stop' });
  const refused = await tracker('remove', 'tracker-2', '--yes');
  assert.equal([refused.status, refused.stderr], [7, 'offshore: tracker: Without tracker-2 the cluster would stop\n  Start tracker-3 again.\n']);
  assert.is((await tracker('remove', 'tracker-9', '--yes')).status, 4);
});

test('of two trackers with one name the id says which is meant', async () => {
  const { remote, tracker, asked } = desk();
  const [first] = remote.trackers.members;
  assert.ok(first);
  remote.trackers.members.push({ ...first, id: 8 as never, seat: 'learner' });
  assert.is((await tracker('remove', 'tracker-1', '--yes')).status, 2);
  assert.is((await tracker('remove', 'tracker-1', '--yes', '--id', '8')).status, 0);
  assert.equal(asked.at(-1)?.change, { kind: 'remove', id: 8 });
});

test('transfer, also as transfer-leader and behind admin, names who leads then', async () => {
  const { remote, tracker } = desk();
  assert.match((await tracker('transfer', 'tracker-3')).stderr, 'tracker-3 is now the leader\n');
  assert.match((await tracker('transfer', 'tracker-3')).stderr, 'tracker-3 is already the leader\n');
  const admin = await run(['admin', 'tracker', 'transfer-leader'], { remote, cwd: '/' });
  assert.match(admin.stderr, 'tracker-1 is now the leader\n');
});

test('snapshot says up to where each log was forgotten', async () => {
  assert.match((await desk().tracker('snapshot')).stdout, 'tracker-1: through index 40, 40 entries and 2.0K freed\n');
});

test('a backup is written whole or not at all, and restore tells whether it is', async () => {
  const cwd = await mkdtemp(`${tmpdir()}/offshore-backup-`);
  const { remote } = desk();
  try {
    const saved = await run(['tracker', 'backup', 'b'], { remote, cwd });
    assert.equal([saved.status, saved.stderr], [0, 'b: 5.1K, metadata up to index 40, from tracker-2\n']);
    assert.match((await run(['tracker', 'restore', 'b'], { remote, cwd })).stdout, 'b is intact: cluster cccccccccccc as of 2023-11-14 22:13, index 40\n');
    assert.equal((await run(['tracker', 'backup', '-'], { remote, cwd })).bytes, await readFile(`${cwd}/b`));
    await writeFile(`${cwd}/cut`, (await readFile(`${cwd}/b`)).subarray(0, 4000));
    assert.is((await run(['tracker', 'restore', 'cut'], { remote, cwd })).status, 9);
    const failing = Object.assign(remote, { trackers: Object.assign(remote.trackers, { backup: () => { throw new OffshoreError('unreachable'); } }) });
    assert.is((await run(['tracker', 'backup', 'never'], { remote: failing, cwd })).status, 5);
    assert.equal((await readdir(cwd)).sort(), ['b', 'cut']);
  } finally {
    await rm(cwd, { recursive: true });
  }
});

test('what is written wrongly is a usage error', async () => {
  const { tracker } = desk();
  for (const words of [['grow'], ['add', 'tracker-4'], ['ls', 'x'], ['replace'], ['add', 't', 'a:1,b:2']]) assert.is((await tracker(...words)).status, 2, words.join(' '));
});

test.run();
