// `seeder …` as people and scripts use it: the plan first, then the deed, and what it exits with.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { OffshoreError } from '../../src/base/errors.ts';
import { MemoryRemoteFiles } from '../support/memory-remote-files.ts';
import { replacingText } from '../../src/shell/reports/seeder-rows.ts';
import { run, type RunResult } from './shell-run.ts';

function desk() {
  const remote = new MemoryRemoteFiles();
  const seeder = (...words: readonly string[]): Promise<RunResult> => run(['seeder', ...words], { remote, cwd: '/' });
  return { remote, seeder, asked: remote.seeders.asked };
}

test('ls says what each has, holds and lacks, and exits 1 when one is not well', async () => {
  const { remote, seeder } = desk();
  const { status, stdout } = await seeder('ls');
  assert.is(status, 0);
  assert.match(stdout, /^NAME +STATE +ZONE/);
  assert.match(stdout, /seeder-1 +up +default +8.0M +2.0M +6.0M +4 +nothing +400 ms ago +http:\/\/s1\n/);
  const [first] = remote.seeders.rows;
  assert.ok(first);
  remote.seeders.rows = [{ ...first, state: 'wiped', leaving: 2, wantedChunks: 7, wantedBytes: 2048 }];
  const wiped = await seeder('ls');
  assert.is(wiped.status, 1);
  assert.match(wiped.stdout, /wiped .* 4, leaving 2 +7 chunks, 2.0K/);
  assert.is(JSON.parse((await seeder('ls', '--json')).stdout).name, 'seeder-1');
});

test('a drain shows its plan, runs as a job, and is watched to its end', async () => {
  const { seeder, asked } = desk();
  const { status, stderr } = await seeder('drain', 'seeder-2');
  assert.is(status, 0);
  assert.match(stderr, 'seeder-2 is draining: 3.0M in 12 partitions to move, about 1:05; redundancy is not reduced\n');
  assert.match(stderr, 'job 1: drain: done, 8 of 8 partitions\nseeder-2 is drained. To remove it: seeder remove seeder-2\n');
  assert.equal(asked.map(({ mode }) => mode), ['plan', 'run']);
});

test('decommission drains, waits, and removes what then holds nothing', async () => {
  const { seeder, asked } = desk();
  const { status, stderr } = await seeder('decommission', 'seeder-2', '--yes');
  assert.is(status, 0, stderr);
  assert.equal(asked.map(({ change, mode }) => `${change.kind} ${mode}`), ['drain plan', 'drain run', 'remove plan', 'remove run']);
});

test('a dry run changes nothing, and says what would be at risk', async () => {
  const { remote, seeder, asked } = desk();
  remote.seeders.plan = { moves: 0, bytes: 0, ms: 0, risk: [{ losses: 0, partitions: 3 }, { losses: 1, partitions: 9 }], pillars: ['seeder-1' as never] };
  for (const words of [['drain', 'seeder-2'], ['maintenance', 'seeder-2'], ['label', 'seeder-2', 'zone=b'], ['remove', 'seeder-2'], ['replace', 'seeder-2']]) {
    const { status, stderr } = await seeder(...words, '--dry-run');
    assert.is(status, 0, words.join(' '));
    assert.match(stderr, 'would');
    assert.match(stderr, 'no data to move; in the meantime, 3 partitions cannot survive another loss, 9 partitions can survive 1 more loss: seeder-1 must not fail\n');
  }
  assert.ok(asked.every(({ mode }) => mode === 'plan'));
});

test('what gives a seeder up needs --yes where nobody can be asked', async () => {
  const { remote, seeder, asked } = desk();
  for (const verb of ['remove', 'replace']) assert.is((await seeder(verb, 'seeder-3')).status, 2);
  assert.ok(asked.every(({ mode }) => mode === 'plan'));
  assert.is((await seeder('remove', 'seeder-3', '--yes')).status, 0);
  assert.equal(asked.at(-1)?.change, { kind: 'remove', seeder: 3, data: 'moved' });
  assert.is(remote.seeders.rows.length, 2);
});

test('a replacement waits for the empty seeder, and until that has everything', async () => {
  const { seeder, asked } = desk();
  const { status, stderr } = await seeder('replace', 'seeder-3', '--yes');
  assert.is(status, 0);
  assert.match(stderr, /^Replacing seeder-3: .* to copy/);
  assert.match(stderr, 'Waiting for an empty seeder-3');
  assert.match(stderr, 'seeder-3 is up and has all data for its 4 partitions\n');
  assert.equal(asked.at(-1)?.change, { kind: 'remove', seeder: 3, data: 'lost' });
});

test('replacing a seeder says how many more may be lost meanwhile', () => {
  const plan = { state: 'done', moves: 768, bytes: 1 << 30, ms: 94_000, risk: [{ losses: 2, partitions: 5 }, { losses: 1, partitions: 364 }], pillars: [] } as const;
  assert.is(replacingText(plan), '1.0G to copy, about 1:34. Until then you can lose one more seeder without losing data');
  assert.is(replacingText({ ...plan, risk: [{ losses: 0, partitions: 1 }] }), '1.0G to copy, about 1:34. Until then, losing another seeder could lose data');
  assert.is(replacingText({ ...plan, moves: 0, risk: [] }), 'no data to copy');
});

test('maintenance and labels take effect and are taken back', async () => {
  const { remote, seeder } = desk();
  await seeder('maintenance', 'seeder-1', 'on');
  await seeder('label', 'seeder-2', 'zone=rack-b');
  assert.equal(remote.seeders.rows.map(({ state, zone }) => `${state} ${zone}`), ['cordoned default', 'up rack-b', 'up default']);
  await seeder('maintenance', 'seeder-1', 'off');
  await seeder('label', 'seeder-2', '--clear');
  assert.equal(remote.seeders.rows.map(({ state, zone }) => `${state} ${zone}`), ['up default', 'up default', 'up default']);
});

test('a refusal says what to do next; a wrong name exits 4, wrong words 2', async () => {
  const { remote, seeder } = desk();
  remote.seeders.refusal = new OffshoreError('busy', { hint: 'Drain it first.' }, { message: 'seeder-2 still holds data for 4 partitions' });
  const refused = await seeder('remove', 'seeder-2', '--yes');
  assert.equal([refused.status, refused.stderr], [1, 'offshore: seeder: seeder-2 still holds data for 4 partitions\n  Drain it first.\n']);
  assert.is((await seeder('drain', 'seeder-9')).status, 4);
  for (const words of [['grow'], ['drain'], ['drain', 'a', 'b'], ['maintenance', 'seeder-1', 'maybe'], ['label', 'seeder-1'], ['label', 'seeder-1', 'x=y'], ['ls', 'x']]) {
    assert.is((await seeder(...words)).status, 2, words.join(' '));
  }
});

test.run();
