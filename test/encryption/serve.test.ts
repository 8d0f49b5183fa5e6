// One machine with an unlock file is encrypted from the start, grows, and is restored.

import { randomBytes } from 'node:crypto';
import {
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { RoleOptions } from '../../src/config/core/role-options.ts';
import { downloadState } from '../../src/roles/backup/point-state.ts';
import { unlockRestoredService } from '../../src/roles/serve/machine-restore.ts';
import { pause, startOffshore } from '../cluster/live-cluster.ts';
import { ServedCluster } from '../serve/served-cluster.ts';
import { searchDisks } from './markers.ts';

let cluster: ServedCluster;
let secret = '';
let pointIndex = 0;
/** Stands for a USB stick: another device than the nodes' disks. */
const stick = mkdtempSync('/dev/shm/offshore-test-');

async function saveSecret(): Promise<void> {
  secret = (await cluster.must(['secret', 'show'])).stdout;
  await cluster.must(['secret', 'check'], { stdin: secret });
}

/** It is also refused until the seeder's first heartbeat. */
async function encryptUntil(text: string): Promise<void> {
  while (
    !Object.values(await cluster.run(['encrypt', 'on', '--yes']))
      .join()
      .includes(text)
  )
    await pause(200);
}

test.before(async () => {
  cluster = await ServedCluster.up();
});

test.after(async () => {
  rmSync(stick, { recursive: true });
  await cluster.down();
});

test('a single machine needs an unlock file', async () => {
  await saveSecret();
  await encryptUntil('requires a second machine, or an unlock file');
  await cluster.stop('pc1');
  writeFileSync(cluster.path('stick'), randomBytes(32));
  await cluster.start('pc1', ['--unlock-file=stick']);
  await encryptUntil('The secret has changed');
  await saveSecret();
  assert.match((await cluster.must(['encrypt', 'wait'])).stdout, 'Encrypted from the start');
  await cluster.must(['put', '-', '/diary'], { stdin: 'Dear diary, this is private. '.repeat(5000) });
});

test('it says whether the file is missing or wrong, and starts when the right one appears', async () => {
  await cluster.stop('pc1');
  renameSync(cluster.path('stick'), cluster.path('pocket'));
  const starting = cluster.start('pc1', ['--unlock-file=stick']);
  let said = '';
  cluster.machine('pc1').process.child.stderr?.on('data', (text) => (said += text));
  while (!said.includes('stick is missing')) await pause(50);
  writeFileSync(cluster.path('stick'), randomBytes(32));
  while (!said.includes('Wrong key')) await pause(50);
  renameSync(cluster.path('pocket'), cluster.path('stick'));
  await starting;
  assert.match((await cluster.must(['cat', '/diary'])).stdout, 'Dear diary');
});

test('a new disk and a new machine never store anything unencrypted', async () => {
  await cluster.stop('pc1');
  await cluster.start('pc1', ['second-disk', '--unlock-file=stick']);
  await cluster.join('pc2');
  await cluster.must(['repair', '--wait']);
  assert.equal(JSON.parse((await cluster.must(['encrypt', '--json'])).stdout), {
    type: 'encryption',
    state: 'from-start',
    phase: 'done',
    notes: [],
  });
  const disks = ['pc1', 'second-disk', 'pc2'].map((name) => cluster.path(name));
  assert.equal(searchDisks(disks, new Map(Object.entries({ secret, diary: 'Dear diary, this is private' }))), []);
});

function plaintextIn(...paths: readonly string[]): readonly string[] {
  return searchDisks(
    paths,
    new Map(Object.entries({ secret, diary: 'Dear diary, this is private', note: 'An inline note, also private' })),
  );
}

test('`backup fetch` encrypts the state of an encrypted cluster', async () => {
  await cluster.must(['put', '-', '/note'], { stdin: 'An inline note, also private' });
  await cluster.must([
    'shell',
    '--fail-fast',
    '-c',
    `backup add usb ${stick}/usb; backup now; tracker backup tracker.backup`,
  ]);
  const { stdout } = await cluster.must(['backup', 'fetch', `${stick}/usb`, `${stick}/fetched`, '--json'], {
    stdin: secret,
  });
  pointIndex = JSON.parse(stdout).index;
  assert.equal(plaintextIn(`${stick}/fetched`), []);
  for (const name of ['pc1', 'pc2']) await cluster.stop(name);
});

test('a restored machine stores nothing unencrypted, and needs the secret until it has an unlock file', async () => {
  const restart = async (options: readonly string[], unlock?: () => Promise<unknown>): Promise<void> => {
    await cluster.stop('new');
    const starting = cluster.start('new', ['--address=127.0.0.1', ...options]);
    let said = '';
    cluster.machine('new').process.child.stderr?.on('data', (text) => (said += text));
    if (unlock !== undefined && options.length > 0) while (!said.includes('It was restored')) await pause(50);
    await Promise.all([unlock?.(), starting]);
  };
  const url = cluster.trackerUrls[0] ?? '';
  await cluster.start('new', ['--address=127.0.0.1', `--restore=${stick}/fetched`]);
  await cluster.must(['backup', 'refill', `${stick}/usb`], { stdin: secret });
  assert.match((await cluster.must(['cat', '/note', '/diary'])).stdout, 'also privateDear diary');
  assert.match((await cluster.run(['ls', '--at', String(pointIndex + 1), '/'])).stderr, 'was lost');
  assert.equal(plaintextIn(cluster.path('new')), []);

  const roles = [{ options: { advertise: url } } as RoleOptions];
  await restart([], () => unlockRestoredService({ home: cluster.path('new'), roles }, { restore: `${stick}/fetched` }));
  await restart(['--unlock-file=stick'], () => cluster.must(['unlock', '--tracker', url], { stdin: secret }));
  assert.not.match((await cluster.must(['encrypt', 'wait'])).stdout, 'stored unencrypted');
  await restart(['--unlock-file=stick']);
  assert.equal(plaintextIn(cluster.path('new')), []);
  await cluster.stop('new');
});

test('a tracker that restores a tracker backup stores nothing unencrypted, and a wrong secret changes nothing', async () => {
  const [url = '', data] = [cluster.trackerUrls[0], cluster.path('tracker')];
  const args = ['--role=tracker', '--id=t', `--listen=${new URL(url).host}`, `--peers=t=${url}`, `--data=${data}`];
  const start = (text: string) => {
    writeFileSync(cluster.path('tracker.backup.secret'), `secret number 2\n${text}`);
    return startOffshore([...args, '--require-secret', `--restore=${cluster.path('tracker.backup')}`]);
  };
  const wrong = await start((await cluster.must(['secret', 'make'])).stdout).done;
  assert.match(wrong.stdout + wrong.stderr, 'the secret does not open the backup');
  const { child, done } = start(secret);
  try {
    while ((await cluster.run(['cat', '/note'])).code !== 0) assert.is(child.exitCode, null);
    assert.equal(plaintextIn(data), []);
  } finally {
    child.kill('SIGKILL');
    await done;
  }
});

test('the temporary file with the state of a backup is encrypted', async () => {
  const rows = Buffer.from('An inline note, also private');
  const state = await downloadState(
    (async function* () {
      yield { lastKey: rows.subarray(0, 1), rows, sum: '' };
    })(),
  );
  const isTemporary = (path: string): boolean =>
    existsSync(path) && /offshore-\w{64} \(deleted/.test(readlinkSync(path));
  const [file = ''] = readdirSync('/proc/self/fd')
    .map((fd) => `/proc/self/fd/${fd}`)
    .filter(isTemporary);
  const [stored, read] = [readFileSync(file), state.rowsOf(0)];
  await state.close();
  assert.ok(rows.equals(read));
  assert.not.ok(stored.includes(rows));
});

test.run();
