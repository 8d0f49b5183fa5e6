import { tmpdir } from 'node:os';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { MemoryRemoteFiles } from '../support/memory-remote-files.ts';
import { run, script } from './shell-run.ts';

test('retention sets one part without touching the other, and says what holds and who says it', async () => {
  const options = { remote: new MemoryRemoteFiles(), cwd: tmpdir() };
  await script('mkdir -p /d/e\nretention set /d --age 30d\nretention set /d --versions 5\nretention set /d/e --age 1h\n', options);
  assert.is((await run(['retention'], options)).stdout, 'Age  Versions  Path\n 7d      1000  (elsewhere)\n30d         5  /d\n 1h         -  /d/e\n');
  assert.is((await run(['retention', '/d/e', '/'], options)).stdout, '/d/e: 1h (set here), 5 versions (from /d)\n/: 7d (cluster default), 1000 versions (cluster default)\n');
  assert.match((await run(['stat', '/d'], options)).stdout, / Retention: 30d, 5 versions\n/);
  assert.equal(JSON.parse((await run(['retention', '/d/e', '--json'], options)).stdout), { type: 'retention', path: '/d/e', ageMs: 3_600_000, versions: 5, ageFrom: '/d/e', versionsFrom: '/d' });
  await script('retention set /d --age none\nretention rm /d/e\n', options);
  assert.is((await run(['retention', '/d/e'], options)).stdout, '/d/e: 7d (cluster default), 5 versions (from /d)\n');
});

test('a dry run of retention changes nothing, and what is no time or number is refused', async () => {
  const options = { remote: new MemoryRemoteFiles(), cwd: tmpdir() };
  await script('mkdir /d\ntouch /f\n', options);
  assert.is((await run(['retention', 'set', '/d', '--versions', '1', '-n'], options)).stdout, '\'/d\': 1 version\n');
  assert.is((await run(['retention', '/d'], options)).stdout, '/d: 7d (cluster default), 1000 versions (cluster default)\n');
  for (const wrong of [['set', '/d'], ['set', '--age', '1h'], ['set', '/d', '--age', 'long'], ['set', '/d', '--versions', '0'], ['/d', '--age', '1h']]) assert.is((await run(['retention', ...wrong], options)).status, 2, wrong.join(' '));
  assert.is((await run(['retention', 'set', '/f', '--age', '1h'], options)).status, 3);
});

test('a person must name the unit of an age; programs may tell seconds', async () => {
  const options = { remote: new MemoryRemoteFiles(), cwd: tmpdir() };
  await script('mkdir /d\n', options);
  assert.is((await run(['retention', 'set', '/d', '--age', '86400'], { ...options, terminal: 'yes' })).status, 2);
  await run(['retention', 'set', '/d', '--age', '86400'], options);
  assert.match((await run(['retention', '/d'], options)).stdout, '/d: 1d (set here)');
});

test.run();
