// What `status` says first, and what scripts get from it.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { NodeName } from '../../src/base/ids.ts';
import type { Survival } from '../../src/model/survival.ts';
import { type ClassHealth, type ClusterStatus, clusterStatus, type SeederStatus } from '../../src/protocol/status-api.ts';
import { matchesSchema } from '../../src/protocol/schema/matches-schema.ts';
import { MemoryRemoteFiles } from '../support/memory-remote-files.ts';
import { run, type RunResult } from './shell-run.ts';

const MiB = 1 << 20;

function health(survival: readonly Survival[], counts: Partial<ClassHealth> = {}): ClassHealth {
  const liveBytes = survival.reduce((sum, { bytes }) => sum + bytes, 0);
  return { storageClass: 'copies=3', partitions: 1024, whole: 1024, behind: 0, stale: 0, damaged: 0, belowClass: 0, moving: 0, liveChunks: 7, liveBytes, survival, ...counts };
}

async function statusOf(change: Partial<ClusterStatus>): Promise<RunResult> {
  const remote = new MemoryRemoteFiles();
  const { leader: _, ...plain } = await remote.status(new AbortController().signal);
  const status = { ...plain, leader: 'tracker-1' as NodeName, ...change };
  assert.ok(matchesSchema(status, clusterStatus));
  remote.status = () => Promise.resolve(status);
  return run(['status'], { remote, cwd: '/' });
}

const all: Survival = { state: 'readable', losses: 2, partitions: 1024, bytes: 9 * MiB };

test('a healthy class is one line', async () => {
  const { status, stdout } = await statusOf({ classes: [health([all])] });
  assert.is(status, 0);
  assert.match(stdout, /^OK: /);
  assert.match(stdout, /\ncopies=3: safe, survives 2 further losses; 1024 partitions, 7 chunks, 9\.0M\n/);
});

test('below its class: what survives how much, what is being done, and 1', async () => {
  const short: Survival = { state: 'readable', losses: 1, partitions: 341, bytes: 3 * MiB };
  const seeders = ['s1', 's2', 's3'].map((name) => ({ name: name as NodeName, url: `http://${name}`, zone: 'z', state: 'up' as const }));
  const { status, stdout } = await statusOf({
    seeders, classes: [health([short, { ...all, partitions: 683, bytes: 6 * MiB }], { whole: 683, behind: 341, belowClass: 341 })],
    repair: { chunks: 12, bytes: 3 * MiB, remainingMs: 200_000 },
  });
  assert.is(status, 1);
  assert.match(stdout, /^DEGRADED: everything can be read; 3\.0M of data can survive only 1 further loss \(should survive 2 losses\)\nrepair: 12 copies to make, 3\.0M, about 3:20 left\n/);
  assert.match(stdout, /\ncopies=3: 341 partitions have too few copies \(341 behind\); .*\n +survives 1 further loss +341 partitions +3\.0M +too few copies\n +survives 2 further losses +683 partitions +6\.0M\n/);
});

test('bytes on seeders that are away are not lost; bytes that nobody has are, and that is 9', async () => {
  const seeders = [{ name: 'seeder-2' as NodeName, url: 'http://s2', zone: 'z', state: 'down' as const }];
  const waiting = await statusOf({ seeders, classes: [health([{ state: 'unreadable', losses: 0, partitions: 1, bytes: MiB }], { whole: 1023, stale: 1, belowClass: 1 })] });
  assert.is(waiting.status, 1);
  assert.match(waiting.stdout, /^NOT ALL READABLE: 1\.0M of data is only on seeders that are down: start seeder-2\. Nothing is lost yet\. New files cannot be stored\n/);
  const lost = await statusOf({ classes: [health([{ state: 'lost', losses: 0, partitions: 1, bytes: MiB }], { whole: 1023, behind: 1, belowClass: 1 })] });
  assert.is(lost.status, 9);
  assert.match(lost.stdout, /^DATA LOST: .*fsck/);
});

test('without a leader it says whom to start, and 5', async () => {
  const remote = new MemoryRemoteFiles();
  const { leader: _, ...leaderless } = await remote.status(new AbortController().signal);
  const trackers = leaderless.trackers.map((each, i) => (i === 0 ? each : { ...each, role: 'unreachable' as const }));
  remote.status = () => Promise.resolve({ ...leaderless, trackers });
  const { status, stdout } = await run(['status'], { remote, cwd: '/' });
  assert.is(status, 5);
  assert.match(stdout, /^NO LEADER: .*: start tracker-2, tracker-3\./);
});

test('trackers that all answer are choosing a leader, and none need be started', async () => {
  const remote = new MemoryRemoteFiles();
  const { leader: _, ...leaderless } = await remote.status(new AbortController().signal);
  remote.status = () => Promise.resolve(leaderless);
  const { stdout } = await run(['status'], { remote, cwd: '/' });
  assert.match(stdout, /^NO LEADER: tracker-1, tracker-2, tracker-3 are up and electing a leader\./);
});

test('without a seeder that takes files it says so, and how there will be one', async () => {
  const seeder = (name: string, change: Partial<SeederStatus>): SeederStatus => ({ name: name as NodeName, url: `http://${name}`, zone: 'z', state: 'up', condition: 'open', ...change });
  const cases: readonly [readonly SeederStatus[], RegExp][] = [
    [[], /^NO SEEDER: there is no seeder yet, so files cannot be stored\. Add one: offshore --role=seeder .*--trackers=http:.*,http:/],
    [[seeder('s1', { state: 'down' }), seeder('s2', { state: 'maintenance' })], /^NO SEEDER: no seeder is up, so files cannot be stored: start s1, s2\n/],
    [[seeder('s1', { condition: 'full' }), seeder('s2', { state: 'down' })], /^FULL: every seeder is full, so files cannot be stored: remove files or add a seeder\n/],
    [[seeder('s1', { state: 'down' }), seeder('s2', { state: 'suspect' }), seeder('s3', {})], /^READ-ONLY: files cannot be stored: only s3 can write, and each file needs two seeders: start s1, s2\n/],
    [[seeder('s1', { condition: 'closed' }), seeder('s2', {})], /^READ-ONLY: .*: s1 had a disk error \(check the disk, then restart it\)\n/],
    [[seeder('s1', { state: 'down', wiped: true }), seeder('s2', {})], /^READ-ONLY: .*: s1 is running with an empty disk \(mount its disk, or: seeder replace s1\)\n[^]*\ns1 +wiped /],
    [[seeder('s1', { condition: 'full' }), seeder('s2', { condition: 'full' }), seeder('s3', {})], /^FULL: only s3 has free space, and each file needs two seeders, so files cannot be stored/],
    [[seeder('s1', { condition: 'full' }), seeder('s2', {}), seeder('s3', {})], /^OK: every file has all its copies\n/],
  ];
  for (const [seeders, headline] of cases) {
    const { status, stdout } = await statusOf({ seeders });
    assert.match(stdout, headline);
    assert.is(status, stdout.startsWith('OK') ? 0 : 1);
  }
});

test('the first line names a class that cannot be written although others can', async () => {
  const seeders = (['up', 'up', 'down'] as const).map((state, i) => ({ name: `s${i}` as NodeName, url: `http://s${i}`, zone: 'z', state }));
  const short: Survival = { state: 'readable', losses: 0, partitions: 1024, bytes: MiB };
  const { stdout } = await statusOf({ seeders, classes: [health([short], { storageClass: 'ec=2+1', belowClass: 1024 })] });
  assert.match(stdout, /^DEGRADED: .*Not up: s2\. Files of class ec=2\+1 cannot be stored\n/);
});

test('a class that wants more seeders than there are says how many to add', async () => {
  const none: Survival = { state: 'readable', losses: 0, partitions: 1024, bytes: MiB };
  const { status, stdout } = await statusOf({ classes: [health([none], { belowClass: 1024 })] });
  assert.is(status, 1);
  assert.match(stdout, /^DEGRADED: everything can be read; 1\.0M of data has no redundancy left \(should survive 2 losses\)\. copies=3 needs 3 seeders, but there is only 1: add 2\n/);
});

test('what is not proved is not called safe', async () => {
  const { status, stdout } = await statusOf({ classes: [health([{ ...all, state: 'unknown', losses: 0 }], { whole: 0, stale: 1024 })] });
  assert.is(status, 0);
  assert.match(stdout, /^CHECKING: /);
  assert.match(stdout, /\ncopies=3: not checked yet \(1024 stale\)/);
  const moving = await statusOf({ classes: [health([all], { whole: 900, stale: 124, moving: 128 })] });
  assert.match(moving.stdout, /^CHECKING: 128 partitions are moving\. The old copies stay/);
});

test.run();
