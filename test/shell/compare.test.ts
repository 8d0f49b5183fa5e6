import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { firstDifference, openCompared } from '../../src/shell/files/compared-file.ts';
import { fakeWorld, fileOf, patternBytes } from '../support/fake-client.ts';
import { MemoryRemoteFiles } from '../support/memory-remote-files.ts';
import { run, script, type RunOptions } from './shell-run.ts';

async function world(use: (options: RunOptions) => Promise<void>): Promise<void> {
  const cwd = await mkdtemp(`${tmpdir()}/offshore-compare-`);
  try {
    await use({ remote: new MemoryRemoteFiles(), cwd });
  } finally {
    await rm(cwd, { recursive: true, force: true });
  }
}

test('cmp tells the first byte that differs, or who ends first; equal is silence', () => world(async (options) => {
  await script('echo same > offshore:/a; echo same > offshore:/b; echo sane > offshore:/c; echo -n sam > offshore:/d', options);
  const equal = await run(['cmp', '/a', '/b'], options);
  assert.equal([equal.status, equal.stdout, equal.stderr], [0, '', '']);
  const other = await run(['cmp', '/a', '/c'], options);
  assert.equal([other.status, other.stdout], [1, '/a /c differ: byte 3\n']);
  assert.match((await run(['cmp', '/a', '/d'], options)).stderr, /EOF on \/d after byte 3/);
  await writeFile(`${options.cwd}/here`, 'same\n');
  assert.is((await run(['cmp', 'local:here', '/a'], options)).status, 0);
  assert.is((await run(['cmp', '/a', '/none'], options)).status, 4);
}));

test('what two files have in common at their beginning is not read', async () => {
  const { files, cluster, drive, signal } = fakeWorld();
  const bytes = patternBytes(50 * 2048);
  const changed = bytes.slice();
  changed[48 * 2048 + 7] = (changed[48 * 2048 + 7] ?? 0) ^ 1;
  for (const [path, body] of [['/a', bytes], ['/b', changed]] as const) await drive(files.upload(fileOf(body), path, { signal }));
  const before = cluster.count('GET /v1/chunks');
  const open = (path: string) => openCompared(files, { side: 'remote', path }, signal);
  assert.is(await drive((async () => firstDifference(await open('/a'), await open('/b')))()), 48 * 2048 + 7);
  assert.ok(cluster.count('GET /v1/chunks') - before <= 4);
});

test('diff shows text line by line, and says of other files only that they differ', () => world(async (options) => {
  await writeFile(`${options.cwd}/b`, 'one\n2\nthree\n');
  await script('echo "one\ntwo\nthree" > offshore:/a; put b /b; put - /bin', { ...options });
  const text = await run(['diff', '/a', '/b'], options);
  assert.equal([text.status, text.stdout], [1, '--- /a\n+++ /b\n@@ -1,3 +1,3 @@\n one\n-two\n+2\n three\n']);
  assert.is((await run(['diff', '-q', '/a', '/b'], options)).stdout, 'Files /a and /b differ\n');
  await run(['put', '-', '/bin'], { ...options, stdin: Buffer.from([0, 1, 2]) });
  assert.is((await run(['diff', '/a', '/bin'], options)).stdout, 'Files /a and /bin differ\n');
  assert.is((await run(['diff', 'local:b', '/b'], options)).status, 0);
}));

test('diff of trees names what only one has and what differs', () => world(async (options) => {
  await script('mkdir -p /x/d /y/d /x/only; echo 1 > offshore:/x/only/f; echo 1 > offshore:/x/d/f; echo 2 > offshore:/y/d/f; echo 3 > offshore:/x/g; echo 3 > offshore:/y/g; echo 4 > offshore:/y/h', options);
  const result = await run(['diff', '/x', '/y'], options);
  assert.is(result.status, 1);
  assert.is(result.stdout, 'Only in /y: h\nOnly in /x: only\nFiles /x/d/f and /y/d/f differ\n');
  assert.is((await run(['diff', '/x', '/x'], options)).status, 0);
}));

test.run();
