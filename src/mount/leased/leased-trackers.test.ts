import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { must, createLeaseFixture, publish, unlink } from '../../../test/mount-files/lease-fixture.ts';
import { settle } from '../../../test/support/manual-clock.ts';
import { OffshoreError } from '../../base/errors.ts';
import type { Ino } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';

const { signal } = new AbortController();

test('a recall flushes all changes and releases the lease, and the mount backs off before it takes another', async () => {
  const world = await createLeaseFixture();
  const { files, remote, clock } = world;
  await must(files, publish('/w/f', 'text'));
  remote.trees.leased.get('/w')?.recall();
  await settle();
  assert.is(remote.trees.leased.size, 0);
  assert.is((await remote.stat('/w/f', 'never', signal)).bytes, 4);
  await must(files, publish('/w/g'));
  assert.is(remote.trees.leased.size, 0);
  await clock.advance(limits.mountRecallRestMs);
  await must(files, publish('/w/h'));
  assert.is(remote.trees.leased.size, 1);
  await clock.advance(limits.mountLeaseIdleMs);
  assert.is(remote.trees.leased.size, 0, 'an idle lease is released');
});

test('losing a lease discards unflushed changes, and fsync reports the loss once', async () => {
  const { files, remote, warnings, lost } = await createLeaseFixture();
  const { ino } = await must(files, publish('/w/kept', 'kept'));
  await files.sync(ino as Ino);
  const gone = await must(files, publish('/w/gone', 'gone'));
  remote.trees.leased.get('/w')?.lose();
  await settle();
  assert.is(warnings.length, 1);
  assert.match(warnings[0] ?? '', /^could not save the last change in \/w: /);
  assert.equal(lost, ['/w/gone']);
  const sync = (node: Ino | undefined): Promise<unknown> =>
    files.sync(node as Ino).then(
      () => 'well',
      (error: unknown) => (error as OffshoreError).code,
    );
  assert.is(await sync(gone.ino), 'local-io');
  assert.is(await sync(gone.ino), 'well');
  assert.is(await sync(ino), 'well');
  assert.is(
    await files.stat('/w/gone', 'never', signal).then(
      () => 'there',
      (error: unknown) => (error as OffshoreError).code,
    ),
    'not-found',
  );
});

test('while the trackers are unreachable, reads and writes block and nothing is lost', async () => {
  const { files, remote, clock, warnings } = await createLeaseFixture();
  const { ino } = await must(files, publish('/w/before', 'one'));
  const reconnect = remote.trees.leased.get('/w')?.disconnect();
  const finished: string[] = [];
  const watch = async (what: string, work: Promise<unknown>): Promise<void> => {
    const result = await work.then(
      () => 'well',
      (error: unknown) => (error as OffshoreError).code,
    );
    finished.push(`${what} ${result}`);
  };
  const working = [
    watch('stat', files.stat('/w/before', 'never', signal)),
    watch('change', must(files, publish('/w/during', 'two'))),
    watch('sync', files.sync(ino as Ino)),
  ];
  await clock.advance(limits.requestTimeoutMs / 2);
  assert.equal(finished, []);
  reconnect?.();
  await clock.advance(limits.mountTellRestMs);
  await Promise.all(working);
  assert.equal([...finished].sort(), ['change well', 'stat well', 'sync well']);
  await files.flush();
  assert.is((await remote.stat('/w/during', 'never', signal)).bytes, 3);
  assert.equal(warnings, []);
});

test('a listing that the trackers refuse is not requested over and over', async () => {
  const { files, remote } = await createLeaseFixture();
  const { signal } = new AbortController();
  await remote.run([{ kind: 'make-directory', path: '/x/d', mode: 0o755, parents: 'make' }], { signal });
  await must(files, publish('/x/f', 'text'));
  await files.stat('/x/d', 'never', signal);
  let requests = 0;
  remote.list = () => {
    requests += 1;
    throw new OffshoreError('permission-denied');
  };
  assert.is(
    await files
      .list('/x/d', signal)
      .next()
      .catch((error) => error.code),
    'permission-denied',
  );
  assert.is(requests, 2);
});

test('calls in a leased tree wait for as long as --timeout says', async () => {
  const { files, remote, clock } = await createLeaseFixture();
  const { ino } = await must(files, publish('/w/f', 'text'));
  const tree = remote.trees.leased.get('/w');
  Object.assign(tree ?? {}, { timeoutMs: 3 * limits.requestTimeoutMs });
  const reconnect = tree?.disconnect();
  const calls = Promise.all([files.sync(ino as Ino), must(files, publish('/w/g'))]).then(() => 'done', String);
  await clock.advance(2 * limits.requestTimeoutMs);
  reconnect?.();
  await clock.advance(limits.requestTimeoutMs);
  assert.is(await calls, 'done');
});

test('calls time out while the trackers are unreachable, and changes are flushed once they are back', async () => {
  const { files, remote, clock } = await createLeaseFixture();
  const { ino } = await must(files, publish('/w/f', 'text'));
  const reconnect = remote.trees.leased.get('/w')?.disconnect();
  const codes: string[] = [];
  for (const work of [files.sync(ino as Ino), files.stat('/w/f', 'never', signal), must(files, unlink('/w/f'))])
    void work.catch((error: unknown) => codes.push((error as OffshoreError).code));
  await clock.advance(limits.requestTimeoutMs + 2 * limits.mountTellRestMs);
  assert.equal(codes, ['timeout', 'timeout', 'timeout']);
  reconnect?.();
  await files.flush();
  assert.is((await remote.stat('/w/f', 'never', signal)).bytes, 4);
});

test('a mount exits even if the trackers are unreachable, and warns about unflushed changes', async () => {
  const { files, remote, clock, warnings } = await createLeaseFixture();
  await must(files, publish('/w/f', 'text'));
  remote.trees.leased.get('/w')?.disconnect();
  let state = 'ending';
  void files.close().then(() => {
    state = 'done';
  });
  await clock.advance(limits.requestTimeoutMs / 2);
  assert.is(state, 'ending');
  await clock.advance(limits.requestTimeoutMs);
  assert.is(state, 'done');
  assert.match(warnings.join(), /^could not save the last change in \/w: /);
});

test('a transient flush error is reported to the waiting fsync, and the flush is retried', async () => {
  const { files, remote, clock, warnings } = await createLeaseFixture();
  const { ino } = await must(files, publish('/w/f', 'text'));
  remote.trees.leased.get('/w')?.failures.push(new OffshoreError('no-leader'));
  assert.is(
    await files.sync(ino as Ino).then(
      () => 'well',
      (error: unknown) => (error as OffshoreError).code,
    ),
    'no-leader',
  );
  await clock.advance(limits.mountTellRestMs);
  await files.sync(ino as Ino);
  assert.is((await remote.stat('/w/f', 'never', signal)).bytes, 4);
  assert.equal(warnings, []);
});

test.run();
