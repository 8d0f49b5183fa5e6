// Tests journaled `fsync` with the production mount, tracker and seeder code in a simulated cluster.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { OffshoreError } from '../../src/base/errors.ts';
import type { WallMillis } from '../../src/base/ids.ts';
import { limits } from '../../src/base/limits.ts';
import type { TreeLeaseHandle } from '../../src/client/tree-leases.ts';
import { fileRecord, groupRecord } from '../../src/protocol/journal-record.ts';
import { openClient } from '../sim/client.ts';
import { patternBytes } from '../support/fake-client.ts';
import { chunkBytes, codeOf, setUpMount } from './mount-fixture.ts';

const { signal } = new AbortController();

test('fsync uploads no chunks, and another client can read the synced data after the mount crashes', async () => {
  const { mount, content, play, kill, read, blockRequests } = await setUpMount(300 * chunkBytes);
  const chunks = blockRequests('/v1/chunks');
  const small = Buffer.from(patternBytes(2000, 2));
  await play(async () => {
    const [file, large] = [await mount.create('new'), await mount.open('large')];
    await large.write(270 * chunkBytes + 5, Buffer.from('second page'));
    await file.write(0, patternBytes(1500, 3));
    await file.fsync();
    await file.write(0, small);
    await large.write(content.length + 3 * chunkBytes, Buffer.from('after a hole'));
    await large.fsync();
    await file.fsync();
    await large.write(0, Buffer.from('not synced'));
  });
  kill();
  assert.is(chunks.count(), 0);
  content.write('second page', 270 * chunkBytes + 5);
  assert.ok(
    (await read('large')).equals(Buffer.concat([content, Buffer.alloc(3 * chunkBytes), Buffer.from('after a hole')])),
  );
  assert.ok((await read('new')).equals(small));
});

test('a mount recovers from a missed recall deadline, even if no client is still waiting for the lease', async () => {
  const { script, mount, play, read, blockRequests } = await setUpMount();
  const large = await play(() => mount.open('large'));
  await play(() => large.write(0, Buffer.from('synced')).then(() => large.fsync()));
  const chunks = blockRequests('/v1/chunks');
  const other = openClient('other', { timeoutMs: 1000, chunkBytes }, script.world);
  assert.is.not(await play(() => codeOf(other.files.stat('/d/large', 'never', signal))), 'ok');
  await script.pass(limits.treeRecallMs + limits.requestTimeoutMs);
  chunks.release();
  await play(() => mount.create('next'));
  assert.is((await read('large')).toString('latin1', 0, 6), 'synced');
});

test('replay does not resurrect a file that was synced and then removed', async () => {
  const { script, mount, play, kill, read } = await setUpMount();
  await play(async () => {
    // The second time, the removal cancels the creation.
    for (const _ of [1, 2]) {
      const file = await mount.create('brief');
      await file.fsync();
      await file.close();
      await mount.remove('brief');
    }
  });
  await script.pass(2 * limits.mountTellMsMax);
  kill();
  assert.is(await codeOf(read('brief')), 'not-found');
});

test("a mount that has lost its lease does not overwrite another client's data with its synced writes", async () => {
  const { script, mount, content, play, read, blockRequests } = await setUpMount();
  const log = await play(() => mount.open('large', 'appended'));
  await play(() => log.write(content.length, Buffer.from('once')).then(log.fsync));
  const partition = blockRequests('/');
  assert.is((await read('large')).subarray(content.length).toString(), 'once');
  await script.play(script.put('/d/large', 7));
  partition.release();
  await script.pass(60_000);
  await play(log.close);
  await script.mustRead('/d/large', 7);
});

test('synced data survives a close that fails to upload it', async () => {
  const { script, mount, play, read, blockRequests } = await setUpMount();
  const file = await play(() => mount.open('large'));
  await play(() => file.write(0, Buffer.from('synced')).then(file.fsync));
  blockRequests('/v1/chunks');
  const closing = codeOf(file.close());
  await script.pass(600_000);
  assert.is.not(await closing, 'ok');
  assert.is((await read('large')).toString('utf8', 0, 6), 'synced');
});

for (const resolution of ['the seeders are back', 'root discards the journal'] as const) {
  test(`without seeders the tree of a crashed mount stays blocked until ${resolution}`, async () => {
    const { script, mount, content, play, kill, read } = await setUpMount();
    const file = await play(() => mount.open('large'));
    await play(() => file.write(0, Buffer.from('synced')).then(file.fsync));
    kill();
    const partition = script.world.requests.holdBack((from, { method }) => from === 't1' && method === 'PUT');
    const message = await script
      .play(script.client().stat('/d', 'never', signal))
      .catch((error: Error) => error.message);
    assert.match(String(message), 'cannot be committed yet');
    if (resolution === 'the seeders are back') content.write('synced');
    else assert.is(await script.play(script.client().trees.discardJournals(signal)), 1);
    partition.release();
    await script.pass(5000);
    assert.ok((await read('large')).equals(content));
  });
}

test('fsync fails if too few seeders are available to replay the journal', async () => {
  const { script, mount, play } = await setUpMount();
  script.world.requests.holdBack((from, { to }) => from === 's1' || to === script.seeder(1).url);
  await script.pass(60_000);
  const file = await play(() => mount.create('new'));
  assert.is.not(await play(() => codeOf(file.write(0, patternBytes(2000, 2)).then(file.fsync))), 'ok');
});

test('in a bucket, fsync waits until the trackers have accepted the change', async () => {
  const { script, mount, play, blockRequests } = await setUpMount(3 * chunkBytes, 's3');
  for (const file of [await play(() => mount.create('new')), await play(() => mount.open('large'))]) {
    const chunks = blockRequests('/v1/chunks');
    const syncing = file.write(0, patternBytes(2000, 2)).then(file.fsync);
    assert.is(await Promise.race([syncing, script.pass(300).then(() => 'waits')]), 'waits');
    chunks.release();
    await script.play(syncing);
  }
});

for (const resolution of ['released', 'forfeited'] as const) {
  test(`a ${resolution} lease blocks other clients until its pinFor period has elapsed`, async () => {
    const { script, files, play } = await setUpMount();
    const tree = (await play(() => files.trees.take('/d', signal))) as TreeLeaseHandle;
    const pinnedUntilMs = script.world.nowMs + 400;
    tree.pinFor(400);
    void (resolution === 'released' ? tree.release() : tree.forfeit(new OffshoreError('lease-lost')));
    await script.play(script.client().stat('/d/large', 'never', signal));
    assert.ok(script.world.nowMs >= pinnedUntilMs);
  });
}

test('invalid records do not crash the leader, block the tree, or change anything outside it', async () => {
  const { script, files, content, play, read } = await setUpMount();
  await script.play(script.put('/outside', 5));
  const done = { wallMs: 1 as WallMillis };
  const huge = [{ kind: 'resize', bytes: 2 ** 52 }] as const;
  const inline = { kind: 'inline', bytes: new Uint8Array(0) } as const;
  const publish = { kind: 'publish', path: '/d/x', content: inline, attributes: {}, parents: 'must-exist' } as const;
  const records = [
    patternBytes(100, 1),
    fileRecord.encode({ mtimeMs: done.wallMs, steps: huge }),
    groupRecord.encode([{ id: 0, change: { operation: publish, done, steps: huge } }]),
    groupRecord.encode([{ id: 0, change: { operation: { ...publish, path: '\ud800' }, done, steps: [] } }]),
    groupRecord.encode([{ id: 0, change: { operation: { ...publish, path: '/outside' }, done, steps: [] } }]),
  ];
  for (const record of records) {
    await play(async () => {
      const tree = (await files.trees.take('/d', signal)) as TreeLeaseHandle;
      const { ino, version } = await files.stat('/d/large', 'never', signal);
      await tree.journalStream().append(record, signal);
      await tree.journalStream().append(record, signal, { path: '/d/large', ino, version });
      await tree.release();
    });
    assert.ok((await read('large')).equals(content));
  }
  await script.mustRead('/outside', 5);
});

test.run();
