// Trees round-trip through the cluster, and a transfer never changes anything outside its target, whatever the target
// contains. rsync is the reference.

import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { chmod, chown, link, lutimes, mkdir, mkdtemp, rm, symlink, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { seededRng } from '../../src/base/rng.ts';
import { runs } from '../support/properties.ts';
import { MemoryRemoteFiles } from '../support/memory-remote-files.ts';
import { diskAttributes } from '../support/disk-attributes.ts';
import { requireProgram } from '../support/skip.ts';
import { withTempFolder } from '../support/temp-folder.ts';
import { treeWorld } from '../support/tree-world.ts';
import { differences, createRandomTree } from '../support/random-tree.ts';
import { type RunResult, run } from './shell-run.ts';

const isRoot = process.geteuid?.() === 0;

const { signal } = new AbortController();

type Offshore = (...args: string[]) => Promise<RunResult>;

async function withCluster(use: (base: string, offshore: Offshore) => Promise<void>): Promise<void> {
  const { connect } = await treeWorld();
  await withTempFolder((cwd) => use(cwd, (...args) => run(args, { remote: connect(), cwd, diskAttributes })));
}

/** Uses /dev/shm if it exists, because syncing every downloaded file would dominate the run time on a disk. */
async function withClusterInTmpfs(use: (base: string, offshore: Offshore) => Promise<void>): Promise<void> {
  const { connect } = await treeWorld();
  const base = await mkdtemp(`${existsSync('/dev/shm') ? '/dev/shm' : tmpdir()}/offshore-test-`);
  try {
    await use(base, (...args) => run(args, { remote: connect(), cwd: base, diskAttributes }));
  } finally {
    await rm(base, { recursive: true, force: true });
  }
}

function sh(script: string, cwd: string): string {
  return execFileSync('bash', ['-ec', script], { cwd, encoding: 'utf8', env: { ...process.env, LC_ALL: 'C' } });
}

async function must(pending: Promise<RunResult>): Promise<RunResult> {
  const result = await pending;
  assert.is(result.status, 0, result.stderr);
  return result;
}

test('put and get preserve owners, set-id bits, times, links and extended attributes', async () => {
  requireProgram('rsync');
  await withCluster(async (base, offshore) => {
    const root = `${base}/X`;
    await mkdir(`${root}/deep/er`, { recursive: true });
    for (const name of ['program', 'page', 'deep/photo', 'deep/er/closed']) await writeFile(`${root}/${name}`, name);
    await symlink('page', `${root}/home`);
    await symlink('nowhere', `${root}/deep/dangling`);
    await link(`${root}/page`, `${root}/deep/page too`);
    await link(`${root}/page`, `${root}/a page`);
    if (isRoot) {
      for (const name of ['page', 'deep', 'program']) await chown(`${root}/${name}`, 33, 100);
      sh('chown -h 33:100 home', root);
    }
    await chmod(`${root}/program`, isRoot ? 0o6755 : 0o755);
    await chmod(`${root}/deep/er/closed`, 0o400);
    await chmod(`${root}/deep`, 0o2775);
    if (spawnSync('setfattr', ['-n', 'user.by', '-v', 'Ann', `${root}/page`]).status === 0)
      sh('setfattr -n user.none . ; setfattr -n user.x -v 0x00ff deep', root);
    await utimes(`${root}/deep/photo`, new Date('1965-05-05T12:00Z'), new Date('1965-05-05T12:00Z'));
    // Times are stored in whole milliseconds. Use a fixed time, because a time just below the next millisecond is
    // rounded up.
    await utimes(`${root}/program`, 1_700_000_000.2385, 1_700_000_000.2385);
    await lutimes(`${root}/home`, new Date('2001-01-01'), new Date('2001-01-01'));
    await utimes(`${root}/deep`, new Date('1969-12-31'), new Date('1969-12-31'));
    await must(offshore('put', '-r', 'X', '/'));
    await must(offshore('get', '-r', '/X', 'back'));
    assert.is(differences(root, `${base}/back`), '');
    assert.match(
      (await must(offshore('sync', 'local:X', '/X'))).stderr,
      ' 0 files and 3 directories, 0 bytes, 6 unchanged',
    );
    assert.match(
      (await must(offshore('sync', 'offshore:/X', 'local:back'))).stderr,
      ' 0 files and 3 directories, 0 bytes, 6 unchanged',
    );
    assert.match((await must(offshore('stat', '/X/deep/photo'))).stdout, 'Modified: 1965-05-05');
    await must(offshore('get', '/X/program', 'alone'));
    assert.is(sh('stat -c "%a %u:%g %.3Y" alone', base), sh('stat -c "%a %u:%g %.3Y" X/program', base));
  });
});

test('sync --delete matches rsync in both directions, and changes nothing outside the target', async () => {
  requireProgram('rsync');
  for (let seed = 1; seed <= runs(3).numRuns; seed += 1) {
    await withClusterInTmpfs(async (base, offshore) => {
      const rng = seededRng(seed);
      await mkdir(`${base}/world`);
      const targets = ['../outside', '../../outside', `../outside/file`, 'a', 'nowhere', '/etc/hostname'];
      const outsideFiles = ['file', 'file2'].map((name) => `${base}/world/outside/${name}`);
      await mkdir(`${base}/world/outside/a`, { recursive: true });
      for (const path of [...outsideFiles, `${base}/world/outside/a/b`]) await writeFile(path, 'precious');
      createRandomTree(rng, { root: `${base}/source`, outsideFiles: [], targets });
      createRandomTree(rng, { root: `${base}/world/target`, outsideFiles, targets });
      sh('cp -a world expected; cp -a world here', base);
      sh('rsync -aHX --delete source/ expected/target/', base);

      await must(offshore('put', '-r', 'world', '/'));
      const synced = await offshore('sync', '--delete', 'local:source', 'offshore:/world/target');
      assert.is(synced.status, 0, `seed ${seed}: ${synced.stderr}`);
      await must(offshore('get', '-r', '/world', 'back'));
      assert.is(differences(`${base}/expected`, `${base}/back`), '', `in the cluster, seed ${seed}`);

      await must(offshore('put', '-r', 'source', '/source'));
      const fetched = await offshore('sync', '--delete', 'offshore:/source', 'local:here/target');
      assert.is(fetched.status, 0, `seed ${seed}: ${fetched.stderr}`);
      assert.is(differences(`${base}/expected`, `${base}/here`), '', `on the local disk, seed ${seed}`);
    });
  }
});

test('without --delete, links in the target do not redirect writes outside it either', async () => {
  for (let seed = 1; seed <= runs(3).numRuns; seed += 1) {
    await withClusterInTmpfs(async (base, offshore) => {
      const rng = seededRng(seed);
      const targets = ['../outside', '../../outside', '../outside/file'];
      sh(
        'mkdir -p outside/a outside/b; echo precious | tee outside/file outside/a/a outside/b/c > outside/b/b; chmod 640 outside/file',
        base,
      );
      createRandomTree(rng, { root: `${base}/source`, outsideFiles: [], targets: ['/nowhere'] });
      createRandomTree(rng, { root: `${base}/target`, outsideFiles: [`${base}/outside/file`], targets });
      const listOutside = 'cd outside; find . -type f -printf "%p %m %u %T@ " -exec cat {} +; find . -type d | sort';
      const before = sh(listOutside, base);
      await must(offshore('put', '-r', 'source', '/'));
      await offshore('get', '-rT', '/source', 'target');
      assert.is(sh(listOutside, base), before, `get, seed ${seed}`);
      await offshore('sync', '/source', 'local:target');
      assert.is(sh(listOutside, base), before, `sync, seed ${seed}`);
      await must(offshore('put', '-r', 'target', 'outside', '/'));
      await offshore('put', '-rT', 'source', '/target');
      await offshore('sync', 'local:source', 'offshore:/target');
      await offshore('sync', 'offshore:/source', 'offshore:/target');
      await must(offshore('get', '-r', '/outside', 'outside2'));
      assert.is(sh('diff -r outside outside2; ls outside2', base), sh('ls outside', base), `put, seed ${seed}`);
    });
  }
});

test('put and get reject a symbolic link in place of the target tree, but sync follows a link given as its target', async () => {
  await withCluster(async (base, offshore) => {
    sh(
      'mkdir -p X outside into; echo new > X/file; echo precious > outside/file; ln -s ../outside into/X; ln -s into named; ln -s outside direct',
      base,
    );
    await must(offshore('put', '-r', 'X', '/'));
    for (const args of [
      ['get', '-r', '/X', 'into'],
      ['get', '-rT', '/X', 'direct'],
      ['get', '-r', '/X', 'named'],
    ]) {
      const rejected = await offshore(...args);
      assert.is(rejected.status, 1, args.join(' '));
      assert.match(rejected.stderr, 'is a symbolic link at the target, which is not followed');
    }
    assert.is(sh('cat outside/file', base), 'precious\n');
    await must(offshore('put', '-r', 'outside', 'into', '/'));
    assert.is((await offshore('put', '-r', 'X', '/into')).status, 1);
    assert.is((await offshore('cat', '/outside/file')).stdout, 'precious\n');
    // rsync also follows a target that is a symbolic link.
    await must(offshore('sync', 'offshore:/X', 'local:direct'));
    assert.is(sh('cat outside/file; readlink direct', base), 'new\noutside\n');
  });
});

test('a malicious name in a listing cannot escape the target directory', async () => {
  const remote = new MemoryRemoteFiles();
  const list = remote.list.bind(remote);
  await withTempFolder(async (cwd) => {
    sh('mkdir outside target; echo precious > outside/file', cwd);
    await run(['put', '-r', 'outside', '/X'], { remote, cwd });
    for (const name of ['..', '.', '', '../outside/file', '/etc/x', 'a\0b']) {
      Object.assign(remote, {
        list: async function* renamed(...args: Parameters<typeof list>) {
          for await (const entry of list(...args)) yield { ...entry, name };
        },
      });
      assert.is((await run(['get', '-rT', '/X', 'target'], { remote, cwd })).status, 1, name);
      assert.is(sh('find . -type f -exec cat {} +', cwd), 'precious\n', name);
    }
    // The same name twice: first as a symbolic link to the outside, then as a directory.
    const file = await remote.stat('/X/file', 'never', signal);
    const [symlink, directory] = [
      { ...file, kind: 'symlink', target: '../outside' },
      { ...file, kind: 'directory' },
    ] as const;
    Object.assign(remote, {
      list: async function* twice(path: string) {
        if (path === '/X') yield* [symlink, directory].map((node) => ({ name: 'a', node }));
        else yield { name: 'file', node: { ...file, mode: 0o600 } };
      },
    });
    assert.is((await run(['get', '-r', '--retries', '0', '/X', 'fresh'], { remote, cwd })).status, 1);
    assert.is(sh('cat outside/file; ls outside; readlink fresh/a', cwd), 'precious\nfile\n../outside\n');
  });
});

test('reserved attributes are hidden from stat and are not copied to local files', async () => {
  const { connect } = await treeWorld();
  await withTempFolder(async (cwd) => {
    await must(run(['mkdir', '/X'], { remote: connect(), cwd }));
    await must(run(['put', '-', '/X/f'], { remote: connect(), cwd, stdin: 'x' }));
    const value = Buffer.from('{}').toString('base64');
    for (const path of ['/X', '/X/f']) {
      const setReserved = { kind: 'set-extended', path, name: 'offshore.posix', value, follow: 'never' } as const;
      assert.ok((await connect().run([setReserved], { signal }))[0]?.ok);
    }
    assert.not.match((await must(run(['stat', '/X/f'], { remote: connect(), cwd }))).stdout, 'offshore.posix');
    assert.not.match(
      (await must(run(['get', '-r', '/X', 'back'], { remote: connect(), cwd, diskAttributes }))).stderr,
      'extended attributes',
    );
    assert.not.match(
      (await must(run(['get', '/X/f', 'f'], { remote: connect(), cwd, diskAttributes }))).stderr,
      'extended attributes',
    );
  });
});

test.run();
