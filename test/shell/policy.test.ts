// `policy …`: what new files get, and what it takes to give it to those that are there.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { fileOf } from '../support/fake-client.ts';
import { MemoryRemoteFiles } from '../support/memory-remote-files.ts';
import { run, type RunResult } from './shell-run.ts';

const { signal } = new AbortController();

async function desk() {
  const remote = new MemoryRemoteFiles();
  await remote.run([{ kind: 'make-directory', path: '/d', mode: 0o755, parents: 'make' }], { signal });
  for (const path of ['/d/one', '/d/two']) await remote.upload(fileOf(new Uint8Array(3000)), path, { signal });
  const policy = (...words: readonly string[]): Promise<RunResult> => run(['policy', ...words], { remote, cwd: '/' });
  return { remote, policy };
}

test('the class stands before or after the paths', async () => {
  const { policy } = await desk();
  const set = await policy('set', 'ec=4+2', '/d');
  assert.equal([set.status, set.stderr], [0, 'ec=4+2 needs 6 seeders, but the cluster has 1: files cannot be written there until you add 5\n']);
  assert.is((await policy('show', '/d')).stdout, '/d: ec=4+2\n');
  assert.is((await policy('set', '/d', 'copies=5')).status, 0);
  assert.is((await policy('show', '/d/one')).stdout, '/d/one: copies=3\n');
  assert.is((await policy('show', '/d')).stdout, '/d: copies=5\n');
  assert.is((await policy('set', '/d', 'ec=1+1')).status, 2);
});

test('files that are there are converted only on request, by a job that is watched', async () => {
  const { remote, policy } = await desk();
  await policy('set', 'ec=4+2', '/d');
  assert.equal(remote.jobs.all, []);
  assert.is((await policy('set', 'ec=4+2', '/d', '--convert', '--dry-run')).stdout, '\'/d\': ec=4+2, 2 files (5.9K) to convert\n');
  assert.equal(remote.jobs.all, []);
  const converted = await policy('set', 'ec=4+2', '/d', '--convert');
  assert.is(converted.status, 0);
  assert.equal(remote.jobs.all.map(({ spec, state }) => [spec, state]), [[{ kind: 'convert', path: '/d', storageClass: 'ec=4+2' }, 'done']]);
  remote.jobs.end = { state: 'done', failed: 1 };
  assert.is((await policy('set', 'ec=4+2', '/d', '--convert')).status, 1, 'a file could not be converted');
});

test('files are not made to survive fewer losses without --yes, and the policy stays then', async () => {
  const { remote, policy } = await desk();
  const refused = await policy('set', 'ec=4+1', '/d', '--convert');
  assert.is(refused.status, 2);
  assert.match(refused.stderr, '2 files (5.9K) would survive 1 loss instead of 2 losses');
  assert.equal(remote.jobs.all, []);
  assert.match((await policy('show', '/d')).stdout, 'copies=3');
  assert.is((await policy('set', 'ec=4+1', '/d', '--convert', '--yes', '--detach')).status, 0);
  assert.is(remote.jobs.all[0]?.state, 'running');
});

test.run();
