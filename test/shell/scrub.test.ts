// `scrub …` as people and scripts use it.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { NodeName } from '../../src/base/ids.ts';
import { day, limits } from '../../src/base/limits.ts';
import { noUpkeep, type UpkeepReport } from '../../src/model/upkeep.ts';
import type { ClassHealth } from '../../src/protocol/status-api.ts';
import { MemoryRemoteFiles } from '../support/memory-remote-files.ts';
import { run, type RunResult } from './shell-run.ts';

interface Desk {
  readonly remote: MemoryRemoteFiles;
  scrub(...words: readonly string[]): Promise<RunResult>;
  /** What the one seeder there is reports. */
  report(upkeep: Partial<UpkeepReport>): void;
  /** No seeder has some of the data any more. */
  lose(): void;
}

const lossy: ClassHealth = {
  storageClass: 'copies=3', partitions: 1, whole: 0, behind: 1, stale: 0, damaged: 0, moving: 0, belowClass: 1, liveChunks: 1, liveBytes: 5, survival: [{ state: 'lost', losses: 0, partitions: 1, bytes: 5 }],
};

function desk(): Desk {
  const remote = new MemoryRemoteFiles();
  const status = remote.status.bind(remote);
  let upkeep = noUpkeep;
  let classes: readonly ClassHealth[] = [];
  remote.status = async (signal) => ({ ...(await status(signal)), classes, seeders: [{ name: 'seeder-1' as NodeName, url: 'memory://seeder-1', zone: 'a', state: 'up', chunks: 12, upkeep }] });
  return { remote, scrub: (...words) => run(['scrub', ...words], { remote, cwd: '/' }), report: (news) => { upkeep = { ...noUpkeep, ...news }; }, lose: () => { classes = [lossy]; } };
}

test('start waits until every seeder has read everything', async () => {
  const { remote, scrub } = desk();
  const { status, stderr } = await scrub('start');
  assert.is(status, 0);
  assert.match(stderr, 'job 1: scrub: done, 8 of 8 chunks\n');

  remote.jobs.end = { state: 'done', failed: 2 };
  const found = await scrub('start');
  assert.is(found.status, 1, 'damage was found');
  assert.match(found.stderr, '6 of 8 chunks, 2 damaged');
});

test('start need not wait, and says first what it would do', async () => {
  const { remote, scrub } = desk();
  assert.match((await scrub('start', '-n')).stderr, '1 seeder would read 12 chunks');
  assert.is(remote.jobs.all.length, 0);
  assert.match((await scrub('start', '-d')).stderr, 'jobs wait 1');
  assert.is(remote.jobs.all[0]?.state, 'running');
});

test('status shows every seeder, and fails until what was damaged is there again', async () => {
  const { scrub, report } = desk();
  assert.equal([(await scrub('status')).status, (await scrub('status')).stdout], [0, 'NAME      PASS    READ  HELD  DAMAGED  LACKS\nseeder-1  steady     0    12        0      0\n']);
  report({ damagedChunks: 3, wantedChunks: 2, scrub: 'job', scrubbedChunks: 7 });
  const { status, stdout } = await scrub('status');
  assert.is(status, 1);
  assert.match(stdout, /seeder-1 +now +7 +12 +3 +2\n/);
  report({ damagedChunks: 3 });
  assert.is((await scrub('status')).status, 0);
  assert.is(JSON.parse((await scrub('status', '--json')).stdout).damagedChunks, 3);
});

test('bytes that are lost on every seeder are the worst that it can find', async () => {
  const { scrub, lose } = desk();
  lose();
  assert.equal([(await scrub('status')).status, (await scrub('start')).status], [9, 9]);
});

test('pace says how often everything is read, and changes it', async () => {
  const { remote, scrub } = desk();
  assert.match((await scrub('pace')).stdout, 'every 14d');
  assert.match((await scrub('pace', '7', '-n')).stdout, 'would read all of its data every 7d');
  assert.is(remote.settings.now.scrubMs, limits.scrubMs);
  assert.match((await scrub('pace', '7')).stdout, 'reads all of its data every 7d');
  assert.is(remote.settings.now.scrubMs, 7 * day);
  for (const words of [['pace', 'often'], ['pace', '7', '8']]) assert.is((await scrub(...words)).status, 2, words.join(' '));
});

test('anything else is usage', async () => {
  const { scrub } = desk();
  for (const words of [[], ['stop'], ['start', 'now']]) assert.is((await scrub(...words)).status, 2, words.join(' '));
});

test.run();
