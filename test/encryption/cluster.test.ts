// One cluster of real processes goes through conversion, power cuts, rotations and a restore. The tests build on each other.

import { cpSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { saveSecret } from '../backup/targets.ts';
import { LiveCluster, nodeNames, pause } from '../cluster/live-cluster.ts';
import { addS3Key, S3User } from '../s3/s3-user.ts';
import { Markers } from './markers.ts';

const sse = 'x-amz-server-side-encryption';
const trackers = nodeNames.slice(0, 3);
let cluster: LiveCluster;
let markers: Markers;
let s3: S3User;
let oldSecret = '';
let secret = '';

const output = async (line: string) => (await cluster.must(['shell', '--fail-fast', '-c', line])).stdout;
const logOf = (node: string) => readFileSync(`${cluster.dir}/logs/${node}.log`, 'utf8');
const trustOf = (node: string) => JSON.parse(readFileSync(`${cluster.dir}/${node}/trust.json`, 'utf8')).trust;

/** Nodes learn of changes, and report them, with their next heartbeat. */
async function eventually(check: () => unknown): Promise<void> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return void (await check());
    } catch (error) {
      if (attempt === 300) throw error;
      await pause(200);
    }
  }
}

async function assertFails(args: readonly string[], text: string, stdin = ''): Promise<void> {
  const { code, stderr } = await cluster.run(args, { stdin });
  assert.is.not(code, 0);
  assert.match(stderr, text);
}

async function start(...nodes: readonly string[]): Promise<void> {
  const { code, stderr } = await cluster.cluster('start', '--timeout=200s', ...nodes);
  assert.is(code, 0, stderr);
}

test.before(async () => {
  cluster = await LiveCluster.up({ gateways: 1, s3: 1, capacity: '256M', shell: 'in-process' });
  markers = new Markers(cluster);
  s3 = new S3User(cluster.url('s3-1'), await addS3Key(cluster));
});

test.after(() => cluster.down());

test('without encryption, every marker and the secret are found, and SSE is refused', async () => {
  await markers.plant('before');
  await assertFails(['encrypt', 'on', '--yes'], 'must save the cluster secret');
  await assertFails(['encrypt', 'rotate', '--yes'], 'encryption is off');
  oldSecret = await saveSecret(cluster);
  markers.texts.set('the old secret', oldSecret);
  assert.equal(markers.found(), [...markers.texts.keys()]);
  assert.is((await s3.request('PUT', '/before/sse', { body: 'x', headers: { [sse]: 'AES256' } })).status, 501);
});

test('conversion waits for the new secret, and then leaves no marker on a disk or in a tracker backup', async () => {
  assert.match(await output('encrypt on --yes'), 'The secret has changed');
  assert.is((await cluster.run(['encrypt', 'wait'])).code, 1);
  assert.is((await s3.must('GET', '/before/labelled')).headers[sse], undefined);
  secret = await saveSecret(cluster);
  assert.match(await output('encrypt wait'), /^Converted/);
  markers.texts.set('the new secret', secret);
  await markers.plant('after');
  await output('tracker backup state.backup');
  assert.equal(markers.found(cluster.path('state.backup')), []);
  await markers.readBack();
  await assertFails(['secure', 'off', '--yes'], 'An encrypted cluster cannot be opened');
});

test('S3 accepts and reports AES256, and refuses KMS and customer keys', async () => {
  await eventually(async () =>
    assert.is(
      (await s3.must('PUT', '/before/sse', { body: 'x', headers: { [sse]: 'AES256' } })).headers[sse],
      'AES256',
    ),
  );
  assert.is((await s3.must('HEAD', '/before/shell-large')).headers[sse], 'AES256');
  await s3.must('PUT', '/before/sse', { headers: { [sse]: 'AES256', 'x-amz-copy-source': '/before/sse' } });
  for (const headers of [{ [sse]: 'aws:kms' }, { [`${sse}-customer-algorithm`]: 'AES256' }])
    assert.is((await s3.request('PUT', '/before/sse', { body: 'x', headers })).status, 501);
});

test('after a power cut one tracker waits, the secret unlocks it, and any two start by themselves', async () => {
  await cluster.cluster('kill', ...cluster.pids.keys());
  await cluster.cluster('start', '--timeout=1s', 'tracker-1');
  while (!logOf('tracker-1').includes('It needs another tracker')) await pause(100);
  await assertFails(['unlock'], 'Wrong key: this secret does not unlock tracker-1', oldSecret);
  assert.match((await cluster.must(['unlock'], { stdin: secret })).stderr, 'tracker-1 is unlocked');
  for (const absent of trackers) {
    await cluster.cluster('kill', ...cluster.pids.keys());
    await start(...trackers.filter((name) => name !== absent));
    assert.is(await output('cat /s3/before/sse'), 'x');
  }
  await start('tracker-3', 'seeder-1', 'seeder-2');
  await cluster.must(['login', '--data', `${cluster.dir}/tracker-1`], {
    env: { XDG_CONFIG_HOME: cluster.path('other-home') },
  });
});

test('a missing, wrong and damaged disk.key each stop a seeder with their own message', async () => {
  const path = `${cluster.dir}/seeder-3/disk.key`;
  renameSync(path, cluster.path('disk.key'));
  for (const [replace, text] of [
    [() => undefined, 'is encrypted, but disk.key is missing'],
    [() => cpSync(`${cluster.dir}/seeder-1/disk.key`, path), "Wrong key: the cluster's secret does not open"],
    [() => writeFileSync(path, 'rot'), 'and its copy are damaged'],
  ] as const) {
    rmSync(`${path}.copy`, { force: true });
    replace();
    assert.is.not((await cluster.cluster('start', 'seeder-3')).code, 0);
    assert.match(logOf('seeder-3'), text);
  }
  renameSync(cluster.path('disk.key'), path);
});

test('a seeder that missed a rotation after a theft still opens, and `encrypt rotate` keeps every file', async () => {
  await output('secret rotate --stolen --yes');
  await saveSecret(cluster);
  await start('seeder-3');
  assert.not.match(logOf('seeder-3'), 'chunk.corrupt');
  const keyNames = () =>
    ['seeder-3/store/store.identity', 'tracker-1/raft-log/encrypted'].map((name) =>
      readFileSync(`${cluster.dir}/${name}`, 'utf8'),
    );
  const before = keyNames();
  await output('config set compression on');
  while ((await cluster.run(['encrypt', 'rotate', '--yes'])).code !== 0) await pause(300);
  await output('encrypt wait');
  assert.ok(keyNames().every((name) => !before.includes(name)));
  await eventually(async () => assert.match((await cluster.must(['df'])).stderr, /Compression saves .*\((9\d|100)%\)/));
  await markers.readBack();
});

test('a state that is restored with a later secret opens a seeder that joined since', async () => {
  await output('tracker backup later.backup');
  await cluster.must([
    'cluster',
    'up',
    '--detach',
    '--seeders=4',
    '--gateways=0',
    '--s3=0',
    '--timeout=200s',
    '--dir',
    cluster.dir,
  ]);
  const later = JSON.parse(await output('secret rotate --yes --json'));
  for (const seeder of [1, 2, 3, 4])
    await eventually(() => assert.is(trustOf(`seeder-${seeder}`).authority.number, later.number));
  await cluster.cluster('kill', ...cluster.pids.keys());
  for (const name of trackers) rmSync(`${cluster.dir}/${name}`, { recursive: true });
  mkdirSync(`${cluster.dir}/tracker-1/secrets`, { recursive: true });
  writeFileSync(`${cluster.dir}/tracker-1/secrets/${later.number}`, later.secret);
  await cluster.must([
    'cluster',
    'up',
    '--detach',
    '--restore',
    cluster.path('later.backup'),
    '--timeout=200s',
    '--dir',
    cluster.dir,
  ]);
  assert.match(logOf('seeder-4'), 'disk.unlocked');
  await eventually(async () => assert.match(await output('encrypt wait'), 'The secret was stored unencrypted'));
  await markers.readBack();
});

test('a removed node gets no key', async () => {
  await cluster.cluster('kill', 'seeder-4', 'tracker-3');
  await output('node remove seeder-4 --yes; tracker remove tracker-3 --force --yes');
  const isListed = ({ name, state }: Record<string, string>) => name === 'tracker-3' && state !== 'removed';
  for (const tracker of trackers.slice(0, 2)) await eventually(() => assert.not(trustOf(tracker).nodes.some(isListed)));
  for (const name of ['seeder-4', 'tracker-3']) {
    const before = logOf(name).length;
    assert.is.not((await cluster.cluster('start', name)).code, 0);
    assert.match(logOf(name).slice(before), 'member-removed');
    assert.not.match(logOf(name).slice(before), 'disk.unlocked');
  }
  await assertFails(['tracker', 'remove', 'tracker-2', '--force', '--yes'], 'no other tracker to unlock');
});

test.run();
