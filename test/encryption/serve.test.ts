// One machine with an unlock file is encrypted from the start, and then grows.

import { randomBytes } from 'node:crypto';
import { renameSync, writeFileSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { pause } from '../cluster/live-cluster.ts';
import { ServedCluster } from '../serve/served-cluster.ts';
import { searchDisks } from './markers.ts';

let cluster: ServedCluster;
let secret = '';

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

test.after(() => cluster.down());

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

test.run();
