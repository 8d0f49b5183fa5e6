// Backups in a directory: both formats, and disks that fail, hang or are unplugged.

import { execFileSync } from 'node:child_process';
import { closeSync, openSync, readFileSync, renameSync, symlinkSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { listPointNames, readPoints } from '../../src/backup/store/points.ts';
import { limits } from '../../src/base/limits.ts';
import { day, hour } from '../../src/base/limits/measures.ts';
import { directoryTarget } from '../../src/platform/outbound/directory-target.ts';
import { withTempFolder } from '../support/temp-folder.ts';
import { BackupSite } from '../wrong-answers/backup-site.ts';
import { MemoryBucket } from '../wrong-answers/memory-bucket.ts';
import { directoryAt } from './targets.ts';

const { signal } = new AbortController();
const first = { kind: 'number', number: 1 } as const;

function siteAt(url: string): BackupSite {
  const site = new BackupSite(new MemoryBucket());
  site.settings = { ...site.settings, url };
  site.openTarget = (mode) => directoryTarget(url, mode);
  return site;
}

async function backUp(site: BackupSite, files: readonly number[], level: number): Promise<void> {
  site.level = level;
  site.change(files);
  await site.run('use', (job) => job.backUp());
  site.bucket.nowMs += hour;
}

async function formatsOf(site: BackupSite): Promise<readonly number[]> {
  const [repository, formats] = [await site.open(), [] as number[]];
  for await (const { format } of readPoints(repository, await listPointNames(repository, signal), signal))
    formats.unshift(format);
  return formats;
}

async function packsIn(url: string): Promise<readonly string[]> {
  return (await directoryAt(url).names()).filter((name) => name.startsWith('packs/'));
}

test('a backup keeps format 1 below level 6, and then continues in subdirectories', () =>
  withTempFolder(async (folder) => {
    const site = siteAt(`${folder}/usb`);
    await site.add();
    await backUp(site, [1, 2], 5);
    const flat = await packsIn(`${folder}/usb`);
    assert.ok(flat.every((name) => /^packs\/\w{32}/.test(name)));
    await backUp(site, [1, 3], 6);
    // As after the restore of an older point.
    await backUp(site, [1, 4], 5);
    const added = (await packsIn(`${folder}/usb`)).filter((name) => !flat.includes(name));
    assert.ok(added.length > 0 && added.every((name) => /^packs\/2\/(\w\w)\/\1\w{30}/.test(name)));
    assert.equal(
      [await formatsOf(site), await site.restore(first), await site.restore()],
      [
        [1, 2, 2],
        [1, 2],
        [1, 4],
      ],
    );

    site.settings = { ...site.settings, keep: { hourly: 1, daily: 0, monthly: 0 } };
    for (let days = 0; days < 2; days += 1, site.bucket.nowMs += day)
      await site.run('drop', (job) => job.prune('repack'));
    const left = await packsIn(`${folder}/usb`);
    assert.ok(
      added.some((name) => !left.includes(name)),
      'packs in subdirectories are pruned too',
    );
    assert.equal(await site.restore(), [1, 4]);
  }));

test('the fixture of format 2 is restored, also from a copy in a bucket', async () => {
  const url = `${process.cwd()}/test/backup/format-2`;
  const inBucket = new BackupSite(new MemoryBucket());
  for (const name of await directoryAt(url).names()) inBucket.bucket.write(name, readFileSync(`${url}/${name}`));
  for (const site of [siteAt(url), inBucket])
    assert.equal(
      [await formatsOf(site), await site.restore(first), await site.restore()],
      [
        [1, 2, 2],
        [1, 2],
        [1, 4],
      ],
    );
});

test('data that a disk failed to read for a while is restored afterwards', () =>
  withTempFolder(async (folder) => {
    const site = siteAt(`${folder}/usb`);
    await site.add();
    await backUp(site, [1, 2], 6);
    const pack = `${folder}/usb/${(await packsIn(`${folder}/usb`)).find((name) => !name.includes('.'))}`;
    await backUp(site, [3, 4], 6);
    renameSync(pack, `${folder}/pack`);
    // Reading the first page of a process's memory fails with EIO.
    symlinkSync('/proc/self/mem', pack);
    assert.equal((await site.run('drop', (job) => job.verify(1))).damagedPoints, [2, 1]);
    renameSync(`${folder}/pack`, pack);
    assert.equal(await site.restore(first), [1, 2]);
    assert.equal((await site.run('drop', (job) => job.verify(0))).damagedPoints, []);
  }));

test('a disk that was unplugged has not deleted anything', () =>
  withTempFolder(async (folder) => {
    assert.match(
      String(await directoryTarget(folder).delete('packs/1', signal).catch(String)),
      'There is no backup in',
    );
  }));

test('a directory that hangs is reported, blocks few threads, and is used again when it responds', () =>
  withTempFolder(async (folder) => {
    const usual = { ...limits };
    // Tests run with four threads.
    Object.assign(limits, { backupDiskCallsMax: 2, backupDiskIdleMsMax: 100, backupDiskStopMsMax: 50 });
    const target = directoryTarget(folder);
    execFileSync('mkfifo', [`${folder}/README`]);
    try {
      const calls = Array.from({ length: 40 }, () => target.get('README', undefined, signal).catch(String));
      for (const failure of await Promise.all(calls)) assert.match(String(failure), 'does not respond');
      assert.equal(await readdir(folder), ['README']);
    } finally {
      Object.assign(limits, usual);
      const writer = openSync(`${folder}/README`, 'r+');
      await target.list('keys', signal).finally(() => closeSync(writer));
    }
  }));

test.run();
