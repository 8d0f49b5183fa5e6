import { mkdir, mkdtemp, readdir, readFile, rm, stat, symlink, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { OffshoreError } from '../../src/base/errors.ts';
import { ManualClock } from '../support/manual-clock.ts';
import { MemoryRemoteFiles } from '../support/memory-remote-files.ts';
import { run, script, type RunOptions } from './shell-run.ts';

type World = RunOptions & {
  readonly remote: MemoryRemoteFiles;
  /** Paths in the cluster that were written since it was asked last. */
  readonly written: () => readonly string[];
};

async function world(use: (world: World) => Promise<void>): Promise<void> {
  const cwd = await mkdtemp(`${tmpdir()}/offshore-sync-`);
  const remote = new MemoryRemoteFiles();
  const uploads: string[] = [];
  const upload = remote.upload.bind(remote);
  Object.assign(remote, { upload: (...given: Parameters<typeof upload>) => (uploads.push(given[1]), upload(...given)) });
  try {
    await use({ remote, cwd, written: () => uploads.splice(0).sort() });
  } finally {
    await rm(cwd, { recursive: true, force: true });
  }
}

/** `path: content` for files, at the same old time each. */
async function lay(top: string, files: Readonly<Record<string, string>>): Promise<void> {
  for (const [path, content] of Object.entries(files)) {
    await mkdir(`${top}/${path}`.replace(/\/[^/]*$/, ''), { recursive: true });
    await writeFile(`${top}/${path}`, content);
    await utimes(`${top}/${path}`, 1_000_000, 1_000_000);
  }
}

async function namesBelow(top: string): Promise<string[]> {
  return (await readdir(top, { recursive: true })).sort();
}

test('sync sends what is new or changed, and leaves files of equal size and time alone', () => world(async (options) => {
  const top = `${options.cwd}/src`;
  await lay(top, { 'a': 'one', 'b': 'two', 'deep/c': 'three' });
  await symlink('a', `${top}/link`);
  const first = await run(['sync', 'local:src', '/copy'], options);
  assert.is(first.status, 0, first.stderr);
  assert.match(first.stderr, /\/copy: 3 files and 2 directories, 11 bytes\n$/);
  assert.equal(options.written(), ['/copy/a', '/copy/b', '/copy/deep/c']);

  await lay(top, { 'b': 'longer', 'new': 'x' });
  const before = options.remote.ran.length;
  const second = await run(['sync', 'local:src', '/copy'], options);
  assert.equal(options.written(), ['/copy/b', '/copy/new']);
  assert.match(second.stderr, /\/copy: 2 files and 2 directories, 7 bytes, 2 unchanged\n$/);
  assert.ok(options.remote.ran.slice(before).every((operation) => operation.kind === 'set-attributes'), 'nothing is made again');

  const still = options.remote.ran.length;
  assert.match((await run(['sync', 'local:src', '/copy'], options)).stderr, /0 files and 2 directories, 0 bytes, 4 unchanged\n$/);
  assert.is(options.remote.ran.length, still, 'a sync without changes writes nothing');
}));

test('--delete removes what the source does not have; without it nothing goes', () => world(async (options) => {
  await lay(`${options.cwd}/src`, { 'a': 'one', 'sub/b': 'two' });
  await script('sync local:src /copy; mkdir /copy/old; echo x > offshore:/copy/old/x; echo y > offshore:/copy/sub/y', options);
  await run(['sync', 'local:src', '/copy'], options);
  assert.is((await run(['find', '/copy/old', '-type', 'f'], options)).stdout, '/copy/old/x\n');
  const planned = await run(['sync', '-n', '--delete', 'local:src', '/copy'], options);
  assert.is(planned.stdout, "removed '/copy/old'\nremoved '/copy/sub/y'\n");
  const done = await run(['sync', '--delete', 'local:src', '/copy'], options);
  assert.match(done.stderr, /2 unchanged, 2 removed\n$/);
  assert.is((await run(['find', '/copy'], options)).stdout, '/copy\n/copy/a\n/copy/sub\n/copy/sub/b\n');
}));

test('--delete refuses the root, here and there', () => world(async (options) => {
  await lay(`${options.cwd}/src`, { a: 'one' });
  for (const words of [['local:src', 'offshore:/'], ['offshore:/', 'local:/']]) {
    const result = await run(['sync', '-n', '--delete', ...words], options);
    assert.is(result.status, 2);
    assert.match(result.stderr, /--delete is not allowed for \//);
  }
}));

test('when anything failed, --delete removes nothing', () => world(async (options) => {
  await lay(`${options.cwd}/src`, { a: 'one', b: 'two' });
  await script('mkdir /copy; echo x > offshore:/copy/old', options);
  options.remote.failures.set('/copy/b', new OffshoreError('unreachable'));
  const result = await run(['sync', '--delete', '--retries', '0', 'local:src', '/copy'], options);
  assert.is(result.status, 1);
  assert.match(result.stderr, /1 failed, so nothing was removed/);
  assert.is((await run(['stat', '-c', '%n', '/copy/old'], options)).stdout, '/copy/old\n');
}));

test('a source that is gone or cannot be read at the second look removes nothing', () => world(async (options) => {
  await script('mkdir -p /t/d; echo one > offshore:/t/a; echo two > offshore:/t/d/b', options);
  await lay(`${options.cwd}/here`, { 'keep/x': '1' });
  const list = options.remote.list.bind(options.remote);
  const stat = options.remote.stat.bind(options.remote);
  for (const broken of ['list', 'stat'] as const) {
    const looks = { list: 0, stat: 0 };
    const look = (what: 'list' | 'stat'): void => {
      looks[what] += 1;
      // One look at the top says that it is there, one begins each pass.
      if (what === broken && looks[what] > 2) throw new OffshoreError(what === 'list' ? 'unreachable' : 'not-found');
    };
    Object.assign(options.remote, {
      list: (...given: Parameters<typeof list>) => (look('list'), list(...given)),
      stat: async (...given: Parameters<typeof stat>) => { if (given[0] === '/t') look('stat'); return stat(...given); },
    });
    const result = await run(['sync', '--delete', 'offshore:/t', 'local:here'], options);
    assert.is.not(result.status, 0, broken);
    assert.equal(await namesBelow(`${options.cwd}/here`), ['a', 'd', 'd/b', 'keep', 'keep/x'], broken);
  }
}));

test('files that the cluster could not take for now are tried again, while that gets any through', () => world(async (options) => {
  await lay(`${options.cwd}/src`, { a: 'one', b: 'two', c: 'three' });
  options.remote.failures.set('/copy/a', new OffshoreError('overloaded'));
  options.remote.failures.set('/copy/b', new OffshoreError('timeout'));
  const clock = new ManualClock();
  const running = run(['put', '-r', 'src', '/copy'], { ...options, clock });
  let status: number | undefined;
  void running.then((result) => { status = result.status; });
  for (let second = 0; status === undefined; second += 1) {
    if (second === 3) options.remote.failures.delete('/copy/a');
    await new Promise((settle) => setTimeout(settle, 5));
    await clock.advance(1000);
  }
  const { stderr } = await running;
  assert.is(status, 1);
  assert.match(stderr, /cannot upload '[^']*\/b': Timed out\n[^]*\/copy: 2 files and 1 directory, 8 bytes, 1 failed\n$/);
}));

test('what a filter leaves out is neither sent nor removed', () => world(async (options) => {
  await lay(`${options.cwd}/src`, { 'a.txt': '1', 'a.log': '2', 'deep/b.txt': '3', 'empty/c.log': '4' });
  await script('mkdir -p /copy/gone; echo x > offshore:/copy/gone/keep.log; echo x > offshore:/copy/gone/old.txt', options);
  const result = await run(['sync', '--delete', '--include', '*.txt', 'local:src', '/copy'], options);
  assert.is(result.status, 0, result.stderr);
  assert.is((await run(['find', '/copy', '-type', 'f'], options)).stdout, '/copy/a.txt\n/copy/deep/b.txt\n/copy/gone/keep.log\n');
  assert.is((await run(['stat', '/copy/empty'], options)).status, 4, 'a directory without any match is not made');
  await run(['put', '-r', '--exclude', '*.log', 'src', '/put'], options);
  assert.is((await run(['find', '/put', '-type', 'f'], options)).stdout, '/put/a.txt\n/put/deep/b.txt\n');
}));

test('sync to here makes an equal tree, and removes only with --delete', () => world(async (options) => {
  await script('mkdir -p /t/d; echo one > offshore:/t/a; echo two > offshore:/t/d/b; ln -s a /t/l; chmod 640 /t/a', options);
  await lay(`${options.cwd}/here`, { 'extra/x': '1', 'a': 'old one' });
  assert.is((await run(['sync', '/t', 'local:here'], options)).status, 0);
  assert.equal(await namesBelow(`${options.cwd}/here`), ['a', 'd', 'd/b', 'extra', 'extra/x', 'l']);
  assert.is((await stat(`${options.cwd}/here/a`)).mode & 0o777, 0o640);
  const result = await run(['sync', '--delete', '/t', 'local:here'], options);
  assert.match(result.stderr, /2 unchanged, 1 removed\n$/);
  assert.equal(await namesBelow(`${options.cwd}/here`), ['a', 'd', 'd/b', 'l']);
}));

test('within the cluster sync copies without any upload', () => world(async (options) => {
  await script('mkdir -p /t/d; echo one > offshore:/t/a; echo two > offshore:/t/d/b', options);
  options.written();
  const result = await run(['sync', '/t', 'offshore:/u'], options);
  assert.is(result.status, 0, result.stderr);
  assert.equal(options.written(), []);
  assert.is((await script('cat /u/a /u/d/b', options)).stdout, 'one\ntwo\n');
  assert.match((await run(['sync', '/t', 'offshore:/u'], options)).stderr, /0 files and 2 directories, 0 bytes, 2 unchanged/);
  assert.is((await run(['sync', '/t', 'offshore:/t/inside'], options)).status, 2);
}));

test('a path that could be on both sides, or is on none, is not guessed', () => world(async (options) => {
  await lay(`${options.cwd}/both`, { a: '1' });
  await script('mkdir /both', options);
  const both = await run(['sync', 'both', '/copy'], options);
  assert.is(both.status, 2);
  assert.match(both.stderr, /'both' exists both locally and in the cluster\. Use local:both or offshore:both/);
  assert.match((await run(['sync', '/both', 'nowhere'], options)).stderr, /neither locally nor in the cluster/);
  assert.is((await run(['sync', 'local:both', 'local:c'], options)).status, 2);
}));

test('with --checksum, a warning says that --size-only is ignored, and contents are compared', () => world(async (options) => {
  await lay(`${options.cwd}/src`, { a: 'same', b: 'here' });
  for (const alone of ['--checksum', '--size-only']) assert.not.match((await run(['sync', alone, 'local:src', '/copy'], options)).stderr, 'ignored');
  await lay(`${options.cwd}/src`, { b: 'HERE' });
  options.written();
  const { status, stderr } = await run(['sync', '--checksum', '--size-only', 'local:src', '/copy'], options);
  assert.match(stderr, 'offshore: sync: warning: --size-only is ignored, because --checksum is set\n');
  assert.equal([status, options.written()], [0, ['/copy/b']]);
}));

test('--checksum compares contents, --size-only sizes, --update keeps what is newer', () => world(async (options) => {
  await lay(`${options.cwd}/src`, { a: 'same', b: 'here' });
  await script('mkdir /copy; put src/a /copy/a; put src/b /copy/b', options);
  await lay(`${options.cwd}/src`, { b: 'HERE' });
  await utimes(`${options.cwd}/src/a`, 2_000_000, 2_000_000);
  options.written();
  await run(['sync', '--size-only', 'local:src', '/copy'], options);
  assert.equal(options.written(), []);
  await run(['sync', '--checksum', 'local:src', '/copy'], options);
  assert.equal(options.written(), ['/copy/b']);
  await utimes(`${options.cwd}/src/b`, 500_000, 500_000);
  await run(['sync', '--update', 'local:src', '/copy'], options);
  assert.equal(options.written(), []);
  await run(['sync', 'local:src', '/copy'], options);
  assert.equal(options.written(), ['/copy/b']);
}));

test('put -c and get -c leave out what is there with equal size and time', () => world(async (options) => {
  await lay(`${options.cwd}/src`, { a: 'one', b: 'two' });
  await run(['put', '-r', 'src', '/'], options);
  options.written();
  assert.match((await run(['put', '-rc', 'src', '/'], options)).stderr, /^\/src: 0 files and 1 directory, 0 bytes, 2 unchanged\n$/);
  assert.match((await run(['put', '-c', 'src/a', '/src/a'], options)).stderr, /^\/src\/a: already up to date\n$/);
  assert.equal(options.written(), []);
  await writeFile(`${options.cwd}/src/b`, 'TWO');
  await utimes(`${options.cwd}/src/b`, 1_000_000, 1_000_000);
  assert.match((await run(['get', '-rc', '/src', '.'], options)).stderr, /0 files and 1 directory, 0 bytes, 2 unchanged/);
  assert.match((await run(['get', '-c', '/src/b', 'src/b'], options)).stderr, /already up to date/);
  assert.is(await readFile(`${options.cwd}/src/b`, 'utf8'), 'TWO', 'size and time are believed');
  await run(['get', '/src/b', 'src/b'], options);
  assert.is(await readFile(`${options.cwd}/src/b`, 'utf8'), 'two', 'without -c contents are compared');
}));

test('a tree that was broken off goes on at its own name, not inside it', () => world(async (options) => {
  await lay(`${options.cwd}/src`, { a: 'one', b: 'two' });
  options.remote.failures.set('/copy/b', new OffshoreError('unreachable'));
  assert.is((await run(['put', '-r', '--retries', '0', 'src', '/copy'], options)).status, 1);
  options.remote.failures.clear();
  await run(['put', '-rc', 'src', '/copy'], options);
  assert.equal(options.written(), ['/copy/a', '/copy/b', '/copy/b']);
  await run(['put', '-r', 'src', '/copy'], options);
  assert.equal(options.written(), ['/copy/src/a', '/copy/src/b'], 'and once it is whole, the name is a directory like others');
}));

test('--bwlimit holds for one command', () => world(async (options) => {
  await lay(options.cwd, { a: 'one' });
  assert.is((await run(['put', '--bwlimit', '10M', 'a', '/a'], options)).status, 0);
  assert.equal(options.remote.bandwidths, [10 * 1024 * 1024, Infinity]);
  assert.is((await run(['put', '--bwlimit', 'fast', 'a', '/a'], options)).status, 2);
}));

test('a directory in the way of a file goes with --delete, but not what the filter leaves out', () => world(async (options) => {
  await lay(`${options.cwd}/here`, { 'name/old': '1', 'name/my.keep': '2' });
  await script('mkdir /t; echo new > offshore:/t/name', options);
  const kept = await run(['sync', '--delete', '--exclude', '*.keep', 'offshore:/t', 'local:here'], options);
  assert.is(kept.status, 1);
  assert.match(kept.stderr, /'\/t\/name': '.*\/here\/name' is a directory on this machine/);
  assert.equal(await namesBelow(`${options.cwd}/here`), ['name', 'name/my.keep', 'name/old']);
  const refused = await run(['sync', '-i', '--delete', 'offshore:/t', 'local:here'], { ...options, stdin: 'n\n' });
  assert.match(refused.stderr, /remove '.*\/name'\?/);
  assert.equal(await namesBelow(`${options.cwd}/here`), ['name', 'name/my.keep', 'name/old']);
  assert.is((await run(['sync', '--delete', 'offshore:/t', 'local:here'], options)).status, 0);
  assert.is(await readFile(`${options.cwd}/here/name`, 'utf8'), 'new\n');
}));

test.run();
