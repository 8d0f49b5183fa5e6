// What the owner of a server is told about a backup that would not restore when it is needed, and the remedies.

import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { pause } from '../cluster/live-cluster.ts';
import { ServedCluster } from '../serve/served-cluster.ts';
import { makeTempFolder, removeTempFolder } from '../support/temp-folder.ts';
import { withTmpfs } from '../support/tmpfs.ts';
import { saveSecret } from './targets.ts';

let cluster: ServedCluster;
let stick: string;
let firstSecret: string;

async function said(line: string, stdin = ''): Promise<string> {
  const { stdout, stderr } = await cluster.run(line.split(' '), { stdin });
  return stdout + stderr;
}

test.before(async () => {
  stick = await makeTempFolder();
  writeFileSync(`${stick}/unlock`, randomBytes(32));
  cluster = await ServedCluster.up(['pc1'], [`--unlock-file=${stick}/unlock`]);
  firstSecret = await saveSecret(cluster);
});

test.after(async () => {
  await cluster?.down();
  await removeTempFolder(stick);
});

test('a directory inside the data directory is refused, also through a symbolic link', async () => {
  symlinkSync(cluster.path('pc1/gateway'), cluster.path('link'));
  for (const location of ['./pc1', 'pc1/backup', 'link/backup'])
    assert.match(await said(`backup add usb ${location}`), 'is inside the data directory');
  assert.not.ok(existsSync(cluster.path('pc1/backup')));
});

test("a backup on the server's own file system is at risk, until it is added on another disk", async () => {
  await cluster.must(['backup', 'add', 'usb', 'usb']);
  await cluster.waitForStatus(/BACKUP AT RISK usb: The backup is on the same disk/);
  assert.match(await said('backup ls'), 'on the same disk');
  await withTmpfs(8 * 2 ** 20, async (disk) => {
    assert.not.match(await said(`backup add usb ${disk}/backup`), 'same disk');
    assert.not.match(await said('status'), 'AT RISK');
  });
});

test('a new backup in place of a deleted one is not called complete', async () => {
  await cluster.must(['backup', 'add', 'usb', 'usb']);
  await cluster.must(['backup', 'now']);
  const { addedMs } = JSON.parse(await said('backup ls --json'));
  rmSync(cluster.path('usb'), { recursive: true });
  await cluster.must(['backup', 'add', 'usb', 'usb']);
  const report = JSON.parse(await said('backup ls --json'));
  assert.ok(report.addedMs > addedMs && (report.completeMs ?? Infinity) >= report.addedMs);
});

test('a disk in a drawer needs the old secret after `encrypt on`, until its next round', async () => {
  await cluster.must(['backup', 'now']);
  await cluster.must(['backup', 'pause', 'usb']);
  let told = '';
  while (!told.includes('The secret has changed')) told = await pause(200).then(() => said('encrypt on --yes'));
  const secret = await saveSecret(cluster);
  assert.match(told, 'Keep the old secret');
  for (const line of ['status', 'backup ls']) assert.match(await said(line), 'Keep the old secret');
  assert.match(await said('backup points ./usb', secret), 'use the old secret');
  assert.match(await said('backup points ./usb', firstSecret), 'complete');

  assert.match(await said('backup add usb usb'), 'the existing backup');
  await cluster.must(['backup', 'now']);
  assert.match(await said('backup points ./usb', secret), 'complete');
  assert.not.match(await said('status'), 'old secret');
});

test('a server stops although its backup directory does not respond', async () => {
  renameSync(cluster.path('usb'), cluster.path('old'));
  mkdirSync(cluster.path('usb'));
  // Opening a pipe without a writer blocks a thread, as a dead mount does.
  execFileSync('mkfifo', [cluster.path('usb/README')]);
  await cluster.must(['backup', 'set', 'usb', '--every', '1s']);
  const threads = `/proc/${cluster.machine().process.child.pid}/task`;
  const waitsForPipe = (thread: string) =>
    /wait_for_partner|fifo_open/.test(readFileSync(`${threads}/${thread}/wchan`, 'utf8'));
  while (!readdirSync(threads).some(waitsForPipe)) await pause(200);
  assert.match((await cluster.stop('pc1', 'SIGTERM')).stderr, /^(?!.*stop-failed)/s);
});

test.run();
