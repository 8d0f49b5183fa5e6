// Descriptors and directories that stay open on a mount, through the real kernel, while other clients and users change
// their names and permissions. `test/journal/open-files.test.ts` has the cases that need no kernel.

import { appendFile, link, mkdir, open, readdir, readFile, rename, stat, unlink, writeFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../src/base/limits.ts';
import { s3Attributes, toAttribute } from '../../src/model/s3.ts';
import { renameFlags } from '../../src/mount/core/protocol.ts';
import { rootOf, ShellUser } from '../access/shell-user.ts';
import { FileWorker } from '../mount-files/file-worker.ts';
import { MountedCluster, missingForMount, type RunningMount } from '../support/mounted-cluster.ts';
import { processClient } from '../support/process-client.ts';
import { skipGroupIf } from '../support/skip.ts';

const { signal } = new AbortController();
const O_PATH = 0o10000000;
let mounted: MountedCluster;
let root: ShellUser;
let bob: ShellUser;
let mnt: string;
let bobs: string;
const mounts: RunningMount[] = [];

const through = ({ fd }: { readonly fd: number }): string => `/proc/self/fd/${fd}`;
const codeOf = (work: Promise<unknown>): Promise<string | undefined> =>
  work.then(
    () => 'ok',
    // Node.js has no name for this one.
    ({ errno, code }: NodeJS.ErrnoException) => (errno === -116 ? 'ESTALE' : code),
  );

async function until(what: string, isSo: () => Promise<boolean>): Promise<void> {
  for (let tries = 0; !(await isSo()); tries += 1) {
    assert.ok(tries < 600, what);
    await sleep(100);
  }
}

skipGroupIf(missingForMount(), () => {
  test.before(async () => {
    mounted = await MountedCluster.up({ trackers: 1, seeders: 1, shell: 'in-process' });
    [root, mnt, bobs] = [rootOf(mounted.cluster), mounted.mnt, mounted.local];
    bob = await ShellUser.add(mounted.cluster, 'bob');
    const alice = await ShellUser.add(mounted.cluster, 'alice');
    await alice.script('mkdir /home/alice/team /home/alice/own\ngrant edit /home/alice/team bob');
    mounts.push(await mounted.mount(), await mounted.mount([], { directory: bobs, env: bob.env }));
  });

  test.after(async () => {
    for (const { child } of mounts) child.kill('SIGTERM');
    await Promise.all(mounts.map(({ done }) => done));
    await mounted.down();
  });

  test('a directory that another client has moved can be renamed without being looked at first', async () => {
    await root.script('mkdir -p /moves/a/one/inner /moves/a/two/inner /moves/b /moves/c');
    for (const [name, target] of Object.entries({ one: 'c', two: 'a' })) {
      await stat(`${mnt}/moves/a/${name}/inner`);
      await root.script(`mv /moves/a/${name} /moves/b`);
      assert.is(await codeOf(rename(`${mnt}/moves/b/${name}`, `${mnt}/moves/${target}/${name}-again`)), 'ok', name);
    }
    const inUse = await open(`${mnt}/moves/c/one-again`);
    await root.script('mv /moves/c/one-again /moves/b');
    await stat(`${mnt}/moves/b/one-again`);
    await rename(`${mnt}/moves/b/one-again`, `${mnt}/moves/a/one`);
    await inUse.close();
  });

  test('files are created in the working directory while the same mount exchanges it with another', async () => {
    await root.script('mkdir -p /exchanged/a /exchanged/b');
    const directory = mounted.cluster.path('synced');
    await mkdir(directory);
    mounts.push(await mounted.mount(['-o', 'sync'], { directory }));
    const [a, b] = [`${directory}/exchanged/a`, `${directory}/exchanged/b`];
    const [creator, exchanger] = [new FileWorker('/'), new FileWorker('/')];
    const names = Array.from({ length: 40 }, (_, i) => `new-${i}`);
    try {
      await creator.call(['chdir', a]);
      for (const name of names) {
        const calls = [exchanger.call(['rename', a, b, renameFlags.exchange]), creator.call(['mkdir', name])];
        for (const { result } of await Promise.all(calls)) assert.match(result, /^\d/);
      }
    } finally {
      await Promise.all([creator.stop(), exchanger.stop()]);
    }
    assert.equal(
      [(await readdir(`${mnt}/exchanged/a`)).length, await readdir(`${mnt}/exchanged/b`)],
      [names.length, []],
    );
  });

  test('a directory that was moved as a copy can be restored and moved again', async () => {
    await bob.script('mkdir -p /home/alice/team/twice/inner');
    await rename(`${bobs}/home/alice/team/twice`, `${bobs}/home/bob/first`);
    await bob.script('trash restore /home/alice/team/twice');
    assert.is(await codeOf(rename(`${bobs}/home/alice/team/twice`, `${bobs}/home/bob/second`)), 'ok');
  });

  test('calls in an open directory follow it through moves, removal and restore, and never reach a namesake', async () => {
    await mkdir(`${mnt}/project`);
    const directory = await open(`${mnt}/project`);
    await root.script('mkdir -p /archive/2026\nmv /project /archive/2026/\nmkdir /project');
    await writeFile(`${through(directory)}/a`, 'a');
    await root.script('mv /archive /attic\nmkdir -p /archive/2026/project');
    await rename(`${through(directory)}/a`, `${through(directory)}/b`);
    await root.script('rm -r /attic');
    assert.match((await codeOf(writeFile(`${through(directory)}/c`, 'c'))) ?? '', /ENOENT|ESTALE/);
    await root.script('trash restore /attic');
    await writeFile(`${through(directory)}/d`, 'd');
    assert.equal(await readdir(through(directory)), ['b', 'd']);
    await directory.close();
    assert.is(
      await root.script('find /project /archive /attic -type f'),
      '/attic/2026/project/b\n/attic/2026/project/d\n',
    );
  });

  test('an O_PATH descriptor works after a move and a removal', async () => {
    await root.script('echo text > offshore:/pinned');
    const pinned = await open(`${mnt}/pinned`, O_PATH);
    await root.script('mkdir /unseen\nmv /pinned /unseen/\necho other > offshore:/pinned');
    await appendFile(through(pinned), 'more\n');
    assert.is(await root.script('cat /unseen/pinned /pinned'), 'text\nmore\nother\n');
    await unlink(`${mnt}/unseen/pinned`);
    assert.equal([(await pinned.stat()).nlink, await readFile(through(pinned), 'utf8')], [0, 'text\nmore\n']);
    await pinned.close();
  });

  test('a reader on another mount sees lines that are never synced', async () => {
    const log = await open(`${mnt}/log`, 'a');
    const reader = await open(`${bobs}/log`);
    for (const line of ['one\n', 'two\n']) {
      await log.write(line);
      await until('the line arrives', async () => (await reader.read(Buffer.alloc(9))).bytesRead === line.length);
    }
    await Promise.all([log.close(), reader.close()]);
  });

  test('a rename updates ctime, under a lease and at the trackers', async () => {
    await mkdir(`${mnt}/docs`);
    await writeFile(`${mnt}/docs/draft`, 'x');
    const before = (await stat(`${mnt}/docs/draft`)).ctimeMs;
    await sleep(20);
    await rename(`${mnt}/docs/draft`, `${mnt}/docs/final`);
    const { ctimeMs } = await stat(`${mnt}/docs/final`);
    assert.ok(ctimeMs > before);
    assert.is((await stat(`${bobs}/docs/final`)).ctimeMs, ctimeMs);
  });

  test('writes to a file that was moved out of reach fail at fsync, and are saved when it returns', async () => {
    const file = await open(`${bobs}/home/alice/team/notes`, 'w');
    await file.write('te');
    await file.sync();
    await root.script('mv /home/alice/team/notes /home/alice/own/');
    await file.write('xt');
    assert.is(await codeOf(file.sync()), 'ESTALE');
    assert.is(await root.script('cat /home/alice/own/notes\nmv /home/alice/own/notes /home/alice/team/back'), 'te');
    await file.close();
    assert.is(await root.script('cat /home/alice/team/back'), 'text');
  });

  test('a move across a boundary takes unpublished writes along, and a link across it fails with EXDEV', async () => {
    const file = await open(`${bobs}/home/alice/team/taken`, 'w');
    await file.write('text');
    assert.is(await codeOf(link(`${bobs}/home/alice/team/back`, `${bobs}/home/bob/link`)), 'EXDEV');
    await file.write(' and more');
    await rename(`${bobs}/home/alice/team/taken`, `${bobs}/home/bob/taken`);
    assert.is(await readFile(`${bobs}/home/bob/taken`, 'utf8'), 'text and more');
    await file.close();
  });

  test('the path of an inode is disclosed only to a user who could find it by listing', async () => {
    await root.script('mkdir -m 711 /drop\nmkdir /drop/secret-name\necho x > offshore:/drop/secret-name/f');
    const client = processClient(mounted.cluster.trackerUrls, { credential: bob.credential });
    const roots = processClient(mounted.cluster.trackerUrls, { credential: root.credential });
    const pathOf = async (path: string): Promise<string | undefined> => {
      const found = await client.files.inodes?.locate(await roots.files.stat(path, 'never', signal), '/', signal);
      return typeof found === 'object' ? found.path : 'unsupported';
    };
    assert.is(await pathOf('/home/alice/team/back'), '/home/alice/team/back');
    assert.is(await pathOf('/home/alice/own'), undefined);
    assert.is(await pathOf('/drop/secret-name/f'), undefined);
    await Promise.all([client.close(), roots.close()]);
  });

  test('after a revocation, an open file refuses writes and stores nothing', async () => {
    const file = await open(`${bobs}/home/alice/team/report`, 'w');
    await file.write('granted');
    await file.sync();
    await root.script('grant remove /home/alice/team bob');
    await until('a write fails', async () => (await codeOf(file.write('x'))) === 'EACCES');
    assert.equal([await codeOf(file.sync()), await codeOf(file.close())], ['EACCES', 'EACCES']);
    assert.is(await root.script('cat /home/alice/team/report'), 'granted');
  });

  test('after a revocation, an open directory fails with EACCES', async () => {
    await root.script('mkdir -p /home/alice/second/inner\ngrant view /home/alice/second bob');
    const directory = await open(`${bobs}/home/alice/second/inner`);
    await root.script('grant remove /home/alice/second bob');
    await sleep(limits.grantCacheMs + 200);
    assert.is(await codeOf(directory.stat()), 'EACCES');
    await directory.close();
  });

  test("an open file is written back for the editor of a bucket's inner folder", async () => {
    await root.script('mkdir -p /s3/logs/bob\nchmod 2771 /s3/logs\ngrant edit /s3/logs/bob bob');
    const file = await open(`${bobs}/s3/logs/bob/log`, 'w');
    await file.write('line');
    await until('it is published', async () => (await root.script('cat /s3/logs/bob/log')) === 'line');
    await file.close();
  });

  test('in a bucket with object lock, a slowly written file is published once, whole', async () => {
    const client = processClient(mounted.cluster.trackerUrls, { credential: root.credential });
    await root.script('mkdir -p /s3/vault');
    const lock = toAttribute(s3Attributes.lock, '{}');
    const outcomes = await client.files.run([{ kind: 'set-extended', path: '/s3/vault', follow: 'never', ...lock }], {
      signal,
    });
    assert.equal(
      outcomes.map(({ ok }) => ok),
      [true],
    );
    await client.close();
    const file = await open(`${mnt}/s3/vault/record`, 'w');
    await file.write('half');
    await sleep(limits.mountWriteBackMs + 1000);
    assert.is(await root.script('cat /s3/vault/record'), '');
    await file.close();
    assert.is(await root.script('cat /s3/vault/record'), 'half');
  });
});

test.run();
