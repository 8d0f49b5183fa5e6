// A mount that holds a lease on a tree serves calls from its cache and flushes changes shortly afterwards. These tests
// check what other clients see, what survives a crash, and that a flush does not change file metadata.

import { mkdir, open, readFile, writeFile } from 'node:fs/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../src/base/limits.ts';
import { bash, MountedCluster, type RunningMount, missingForMount } from '../support/mounted-cluster.ts';
import { skipGroupIf } from '../support/skip.ts';
import { pause } from './live-cluster.ts';

let mounted: MountedCluster;

/** Prints the metadata that a program such as git may record and compare later. */
const listMetadata = "find . -mindepth 1 -printf '%p %i %s %m %U:%G %T@ %C@ %n\\n' | sort";

skipGroupIf(missingForMount(), () => {
  test.before(async () => {
    mounted = await MountedCluster.up({ trackers: 1, seeders: 2, shell: 'in-process' });
  });
  test.after(() => mounted.down());

  test('git sees no changes in a fresh clone after the mount has flushed it', async () => {
    await mounted.whileMounted(['-o', 'cache=0'], async (mnt) => {
      const created = await bash(
        `git init -q source; cd source; git config user.name t; git config user.email t@t
        for i in $(seq 40); do mkdir -p d$((i % 8)); seq $i > d$((i % 8))/f$i; done; git add .; git commit -qm all
        cd ..; git clone -q --no-local source ${mnt}/copy; cd ${mnt}/copy; git status --porcelain`,
        mounted.local,
      );
      assert.is(created.stdout + created.stderr, '');
      const files = "find . -type f -not -path './.git/index' -printf '%p %i %s %m %T@ %C@\\n' | sort";
      const before = (await bash(files, `${mnt}/copy`)).stdout;
      assert.ok(before.split('\n').length > 40);
      // A read by another client forces the mount to flush everything and release its lease.
      assert.is((await mounted.cluster.must(['find', '/copy', '-name', 'f[0-9]*'])).stdout.split('\n').length, 41);
      assert.is((await bash(files, `${mnt}/copy`)).stdout, before);
      const index = await readFile(`${mnt}/copy/.git/index`);
      assert.is((await bash('git status --porcelain; git diff-files', `${mnt}/copy`)).stdout, '');
      assert.ok(index.equals(await readFile(`${mnt}/copy/.git/index`)), 'git had to refresh its index');
      await bash('rm -rf copy', mnt);
    });
  });

  test("two mounts that work in one directory see each other's changes immediately", async () => {
    const other = mounted.cluster.path('other');
    await mkdir(other);
    const mountProcess = await mounted.mount([], { directory: other });
    try {
      await mounted.whileMounted([], async (mnt) => {
        for (let i = 0; i < 12; i += 1) {
          const [firstMount, secondMount] = i % 2 === 0 ? [mnt, other] : [other, mnt];
          await mkdir(`${firstMount}/d${i}`);
          await writeFile(`${firstMount}/d${i}/f`, `text ${i}\n`);
          assert.is(await readFile(`${secondMount}/d${i}/f`, 'utf8'), `text ${i}\n`);
          const { stdout, stderr } = await bash(`echo more >> d${i}/f; mv d${i} e${i}`, secondMount);
          assert.is(stdout + stderr, '');
          assert.is((await bash(`cat e${i}/f`, firstMount)).stdout, `text ${i}\nmore\n`);
        }
        const script = 'for i in $(seq 25); do mkdir -p "$0-$i"; echo $i > "$0-$i/f"; mv "$0-$i/f" "$0-$i/g"; done';
        await Promise.all([bash(`bash -c '${script}' one`, mnt), bash(`bash -c '${script}' two`, other)]);
        const countScript =
          "find . -name g -path './*-*' | wc -l; cat one-*/g two-*/g | sort -n | uniq -c | grep -c ' 2 '";
        assert.is((await bash(countScript, mnt)).stdout, '50\n25\n');
        assert.is((await bash(countScript, other)).stdout, '50\n25\n');
      });
    } finally {
      mountProcess.child.kill('SIGTERM');
      await mountProcess.done;
    }
  });

  test('after a large rm -r, one file, one directory or the whole tree can be restored from the trash', async () => {
    const { cluster, local } = mounted;
    const createScript =
      'for d in many/{0..7}/{0..7}; do mkdir -p $d; for f in {0..9}; do echo $d/$f > $d/$f; done; done';
    await bash(createScript, local);
    await cluster.must(['put', '-qr', `${local}/many`, '/many']);
    await mounted.whileMounted([], async (mnt) => assert.is((await bash('rm -r many', mnt)).stderr, ''));
    await cluster.must(['trash', 'restore', '/many/7/3/5', '/one-file']);
    assert.is((await cluster.must(['cat', '/one-file'])).stdout, 'many/7/3/5\n');
    await cluster.must(['trash', 'restore', '/many/6/2', '/one-directory']);
    assert.is((await cluster.must(['ls', '/one-directory'])).stdout.trim().split('\n').length, 10);
    assert.match((await cluster.run(['trash', 'restore', '/many/7/3/none'])).stderr, 'is not in the trash');
    await cluster.must(['put', '-qr', `${local}/many`, '/again']);
    await mounted.whileMounted([], async (mnt) => assert.is((await bash('rm -r again', mnt)).stderr, ''));
    await cluster.must(['trash', 'restore', '/again']);
    await cluster.must(['get', '-qr', '/again', `${local}/again`]);
    assert.equal(await bash('diff -r many again', local), { stdout: '', stderr: '' });
  });

  test('a file whose storage class is converted while it is open is not published with chunks of the old class', async () => {
    const { cluster } = mounted;
    await cluster.must(['mkdir', '/class']);
    await cluster.must(['put', '-', '/class/f'], { stdin: '.'.repeat(5_000_000) });
    await mounted.whileMounted([], async (mnt) => {
      const file = await open(`${mnt}/class/f`, 'a');
      await file.write('a').then(() => file.sync());
      assert.is((await cluster.must(['tail', '-c', '2', '/class/f'])).stdout, '.a');
      await cluster.must(['policy', 'set', 'copies=2', '/class', '--convert', '--yes']);
      await pause(limits.editClassTrustedMs);
      await file.write('b').then(() => file.close());
    });
    assert.match((await cluster.must(['stat', '/class/f'])).stdout, 'copies=2');
    assert.is((await cluster.must(['tail', '-c', '3', '/class/f'])).stdout, '.ab');
  });

  test('synced writes to a small and a large file survive when the mount is killed right after fsync', async () => {
    const mountProcess = await mounted.mount();
    const { mnt, cluster } = mounted;
    await mkdir(`${mnt}/synced`);
    const [small, large] = [await open(`${mnt}/synced/small`, 'w'), await open(`${mnt}/synced/large`, 'w')];
    await large.write('.'.repeat(5_000_000));
    for (let i = 0; i < 10; i += 1) {
      for (const file of [large, small]) await file.write(String(i), i).then(() => file.sync());
    }
    mountProcess.child.kill('SIGKILL');
    await mountProcess.done;
    await Promise.allSettled([small.close(), large.close()]);
    await cluster.run(['umount', '--lazy', mnt]);
    assert.is((await cluster.must(['cat', '/synced/small'])).stdout, '0123456789');
    assert.ok((await cluster.must(['cat', '/synced/large'])).stdout === '0123456789'.padEnd(5_000_000, '.'));
  });

  test('when a mount is killed, all synced changes and a prefix of the later changes survive', async () => {
    const mountProcess: RunningMount = await mounted.mount();
    const { mnt, cluster } = mounted;
    await mkdir(`${mnt}/log`);
    let synced = -1;
    // More files follow the last fsync than fit into one transaction.
    const fileCount = 600 + limits.togetherOperationsMax;
    let created = 0;
    for (; created < fileCount; created += 1) {
      const file = await open(`${mnt}/log/${String(created).padStart(6, '0')}`, 'wx');
      await file.write(`${created}\n`);
      if (created % 400 === 100) {
        await file.sync();
        synced = created;
      }
      await file.close();
    }
    mountProcess.child.kill('SIGKILL');
    await mountProcess.done;
    await cluster.run(['umount', '--lazy', mnt]);
    const names = (await cluster.must(['ls', '/log'])).stdout.split('\n').filter((name) => name !== '');
    assert.ok(
      names.length > synced && names.length <= created,
      `${names.length} of ${created} files, ${synced} synced`,
    );
    assert.equal(
      names,
      names.map((_, i) => String(i).padStart(6, '0')),
    );
    // The last file may have been created but not yet written.
    const texts = (await cluster.must(['cat', ...names.slice(-3).map((name) => `/log/${name}`)])).stdout;
    assert.match(
      `${names
        .slice(-3)
        .map((name) => `${Number(name)}\n`)
        .join('')}`,
      new RegExp(`^${texts}`),
    );
    assert.ok(texts.split('\n').length >= 3);
  });

  test('after rm -r on a mount, trash restore recovers one file and undo recovers the whole tree', async () => {
    await mounted.whileMounted([], async (mnt) => {
      const { cluster } = mounted;
      const createScript = (root: string) =>
        `mkdir -p ${root}/a ${root}/b; echo 1 > ${root}/a/f; echo 2 > ${root}/b/g; sync ${root}`;
      await bash(
        `${createScript('undone')}; ${createScript('restored')}; rm -r restored; sync .; rm -r undone; sync .`,
        mnt,
      );
      await cluster.must(['undo', '--yes']);
      await cluster.must(['trash', 'restore', '/restored/a/f']);
      assert.is((await bash('cat undone/a/f undone/b/g restored/a/f', mnt)).stdout, '1\n2\n1\n');
    });
  });

  test('files disappear from an open directory when another client removes its tree', async () => {
    await mounted.whileMounted(['-o', 'cache=3600s'], async (mnt) => {
      await bash('mkdir -p stood/in; echo 1 > stood/in/f', mnt);
      await mounted.cluster.must(['ls', '/stood/in']);
      const directory = await open(`${mnt}/stood/in`, 'r');
      const file = `/proc/${process.pid}/fd/${directory.fd}/f`;
      assert.is((await bash(`stat -c %s ${file}`, mounted.local)).stdout, '2\n');
      await mounted.cluster.must(['rm', '-r', '/stood']);
      const waitScript = `for i in $(seq 300); do [ -e ${file} ] || exec echo gone; sleep 0.1; done`;
      const { stdout } = await bash(waitScript, mounted.local);
      await directory.close();
      assert.is(stdout, 'gone\n');
    });
  });

  test('a failed lookup does not hide a name that the same mount or another client creates afterwards', async () => {
    await mounted.whileMounted([], async (mnt) => {
      const createScript =
        'mkdir polled; cd polled; for n in $(seq 50); do [ -e f$n ] || : > f$n; [ -e d$n ] || mkdir d$n; done';
      assert.is((await bash(`${createScript}; ls | wc -l`, mnt)).stdout, '100\n');
      const polling = bash('until [ -e polled/other ]; do :; done; echo found', mnt);
      // The polling begins while this process starts.
      assert.is((await mounted.cluster.start(['mkdir', '/polled/other']).done).code, 0);
      assert.is((await polling).stdout, 'found\n');
    });
  });

  test('the mount falls back to threads when the Node.js event loop cannot poll the FUSE device', async () => {
    const preload = mounted.cluster.path('no-bindings.cjs');
    await writeFile(preload, 'delete process.binding;');
    const mountProcess = await mounted.mount([], { env: { NODE_OPTIONS: `--require ${preload}` } });
    const { stdout } = await bash('seq 500000 > threads; sync threads; tail -1 threads', mounted.mnt);
    await mounted.cluster.must(['umount', mounted.mnt]);
    assert.equal([stdout, (await mountProcess.done).code], ['500000\n', 0]);
  });

  test('with -o sync, every change is committed before its call returns', async () => {
    const mountProcess = await mounted.mount(['-o', 'sync']);
    await bash('mkdir s; for i in 1 2 3; do echo $i > s/$i; done; mv s/3 s/4', mounted.mnt);
    mountProcess.child.kill('SIGKILL');
    await mountProcess.done;
    await mounted.cluster.run(['umount', '--lazy', mounted.mnt]);
    assert.is((await mounted.cluster.must(['ls', '/s'])).stdout, '1\n2\n4\n');
  });

  test('file metadata does not change when the mount releases its lease', async () => {
    await mounted.whileMounted(['-o', 'cache=0'], async (mnt) => {
      await mkdir(`${mnt}/facts`);
      const work = `mkdir -p a/b; echo x > a/f; chmod 600 a/f; chown 7:8 a/f; ln a/f a/g; ln -s f a/l; seq 3000 > a/b/n; touch -d '2001-02-03 04:05:06.7 UTC' a/b/n
        mkfifo p; mv a/b c; seq 100000 > big; seq 1000000 > huge; : > empty; rm empty; sleep 0.01; echo y >> a/g`;
      assert.is((await bash(work, `${mnt}/facts`)).stderr, '');
      await pause(2 * limits.mountTellMsMax);
      const before = (await bash(listMetadata, `${mnt}/facts`)).stdout;
      await mounted.cluster.must(['ls', '/facts']);
      assert.is((await bash(listMetadata, `${mnt}/facts`)).stdout, before);
    });
  });
});

test.run();
