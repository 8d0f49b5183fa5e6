// cp and mv between this machine and the cluster. A move removes nothing that has not arrived.

import { mkdir, mkdtemp, readdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { MemoryRemoteFiles } from '../support/memory-remote-files.ts';
import { run, script, type RunOptions } from './shell-run.ts';

async function world(use: (options: RunOptions & { readonly remote: MemoryRemoteFiles }) => Promise<void>): Promise<void> {
  const cwd = await mkdtemp(`${tmpdir()}/offshore-sides-`);
  try {
    await writeFile(`${cwd}/a.txt`, 'one');
    await mkdir(`${cwd}/tree/deep`, { recursive: true });
    await writeFile(`${cwd}/tree/deep/b`, 'two');
    await symlink('deep/b', `${cwd}/tree/link`);
    await use({ remote: new MemoryRemoteFiles(), cwd });
  } finally {
    await rm(cwd, { recursive: true, force: true });
  }
}

test('cp takes local: and file:// on either side, with receipts and the rules of cp about directories', () => world(async (options) => {
  const put = await run(['cp', 'local:a.txt', '/x'], options);
  assert.is(put.status, 0, put.stderr);
  assert.match(put.stderr, /^\/x: 3 bytes, content [0-9a-f]{5}, index \d+, 3 copies, survives 2 losses\n$/);
  assert.is((await run(['cp', '/x', 'local:.'], options)).status, 0);
  assert.is(await readFile(`${options.cwd}/x`, 'utf8'), 'one');
  assert.is((await run(['cp', '/x', `file://${options.cwd}/other`], options)).status, 0);
  assert.is((await script('mkdir /d\ncp local:*.txt offshore:/d\nls /d\n', options)).stdout, 'a.txt\n');
  assert.match((await run(['cp', 'local:tree', '/t'], options)).stderr, /^offshore: cp: .*Is a directory\. Use -r/);
  assert.is((await run(['cp', '-r', 'local:tree', '/t'], options)).status, 0);
  assert.is((await run(['find', '/t'], options)).stdout, '/t\n/t/deep\n/t/deep/b\n/t/link\n');
}));

test('cp -n leaves what is there as it is, on both sides', () => world(async (options) => {
  await script('cp local:a.txt /x\n', options);
  await writeFile(`${options.cwd}/a.txt`, 'new');
  assert.is((await run(['cp', '-n', 'local:a.txt', '/x'], options)).status, 0);
  assert.is((await run(['cat', '/x'], options)).stdout, 'one');
  assert.is((await run(['cp', '-n', '/x', 'local:a.txt'], options)).status, 0);
  assert.is(await readFile(`${options.cwd}/a.txt`, 'utf8'), 'new');
}));

test('mv brings trees there and back, and leaves nothing where they were', () => world(async (options) => {
  const there = await run(['mv', 'local:tree', 'local:a.txt', '/'], options);
  assert.is(there.status, 0, there.stderr);
  assert.equal(await readdir(options.cwd), []);
  assert.is((await run(['cat', '/tree/deep/b', '/a.txt'], options)).stdout, 'twoone');
  const back = await run(['mv', '/tree', 'local:back'], options);
  assert.is(back.status, 0, back.stderr);
  assert.equal((await readdir(`${options.cwd}/back`, { recursive: true })).sort(), ['deep', 'deep/b', 'link']);
  assert.is((await run(['ls', '/'], options)).stdout, 'a.txt\n');
}));

test('mv leaves a file that changed after it was read, here as in the cluster', () => world(async (options) => {
  const { remote, cwd } = options;
  const upload = remote.upload.bind(remote);
  Object.assign(remote, { upload: async (...given: Parameters<typeof upload>) => {
    const receipt = await upload(...given);
    await writeFile(`${cwd}/tree/deep/b`, 'newer');
    return receipt;
  } });
  const there = await run(['mv', 'local:tree', '/'], options);
  assert.is(there.status, 1);
  assert.match(there.stderr, /deep\/b' was not removed: it changed while being copied/);
  assert.is(await readFile(`${cwd}/tree/deep/b`, 'utf8'), 'newer');

  Object.assign(remote, { upload });
  const list = remote.list.bind(remote);
  let lists = 0;
  Object.assign(remote, { list: async function* changing(...given: Parameters<typeof list>) {
    const [path, signal] = given;
    const entries = [];
    for await (const entry of list(path, signal)) entries.push(entry);
    // Between the look at the copy and the removal.
    if (path === '/tree/deep' && (lists += 1) === 2) await upload({ kind: 'file', bytes: 5, read: async () => Buffer.from('later') }, '/tree/deep/b', { signal });
    yield* entries;
  } });
  const back = await run(['mv', '/tree', 'local:back'], options);
  assert.is(back.status, 1);
  assert.match(back.stderr, /cannot remove '\/tree\/deep\/b'/);
  assert.is((await run(['cat', '/tree/deep/b'], options)).stdout, 'later');
}));

test('two local sides, sources on both sides, and links that would be followed are refused before anything happens', () => world(async (options) => {
  await script('touch /x\n', options);
  assert.is((await run(['cp', 'local:a.txt', 'local:b'], options)).status, 2);
  assert.is((await run(['mv', 'local:a.txt', '/x', '/d'], options)).status, 2);
  assert.match((await run(['mv', 'local:tree/link', '/l'], options)).stderr, /symbolic link/);
  assert.equal((await readdir(options.cwd)).sort(), ['a.txt', 'tree']);
}));

test('mv --dry-run says what would move, and moves nothing', () => world(async (options) => {
  const said = await run(['mv', '--dry-run', 'local:a.txt', '/x'], options);
  assert.is(said.stdout, '\'a.txt\' -> \'/x\'\n');
  assert.equal((await readdir(options.cwd)).sort(), ['a.txt', 'tree']);
  assert.is((await run(['ls', '/'], options)).stdout, '');
}));

test.run();
