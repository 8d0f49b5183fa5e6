// Under a lease, closing a large file waits only for its chunks to be stored. The new version is committed later, in
// order with the other changes.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../src/base/limits.ts';
import { patternBytes } from '../support/fake-client.ts';
import { chunkBytes, codeOf, setUpMount } from './mount-fixture.ts';

const { signal } = new AbortController();
const toBytes = (text: string) => Buffer.from(text);

/** Sets up a mount that holds a lease and has `large` open, with all its commits blocked. */
async function withoutCommits(seeders = 2) {
  const world = await setUpMount(3 * chunkBytes, 'd', seeders);
  const file = await world.play(() => world.mount.open('large'));
  await world.play(() => file.write(0, world.content.subarray(0, 1)));
  const write = (offset: number, text: string, to = file) => {
    world.content.write(text, offset);
    return to.write(offset, toBytes(text));
  };
  /** Returns the result code, or `waits` after a timeout that is shorter than the lease. */
  const outcomeOf = (work: Promise<unknown>) =>
    Promise.race([codeOf(work), world.script.pass(500).then(() => 'waits')]);
  return { ...world, file, write, outcomeOf, commits: world.blockRequests('/v1/batch') };
}

test('large files can be closed, renamed, reopened, read and modified before anything is committed', async () => {
  const { mount, file, content, write, outcomeOf, commits, read } = await withoutCommits();
  const fresh = Buffer.from(patternBytes(5 * chunkBytes, 2));
  const work = async () => {
    await write(5, 'first').then(file.close);
    const created = await mount.create('temporary');
    await created.write(0, fresh).then(created.close);
    await mount.rename('temporary', 'new');
    assert.ok((await (await mount.open('new')).read(0, fresh.length)).equals(fresh));
    const reopened = await mount.open('large');
    await write(chunkBytes + 5, 'second', reopened).then(reopened.close);
  };
  assert.is(await outcomeOf(work()), 'ok');
  assert.ok(commits.count() > 0);
  commits.release();
  assert.ok((await read('large')).equals(content));
  assert.ok((await read('new')).equals(fresh));
});

test('every closed version is committed, even if the file is removed immediately', async () => {
  const { script, mount, file, write, play, commits } = await withoutCommits();
  await play(async () => {
    for (const text of ['one', 'two', 'three']) await write(0, text).then(file.flush);
    const shortLived = await mount.create('brief');
    await shortLived.write(0, patternBytes(3 * chunkBytes, 2)).then(shortLived.close);
    await mount.remove('brief');
  });
  commits.release();
  await script.pass(2 * limits.mountTellMsMax);
  const changes: string[] = [];
  const readLog = async () => {
    for await (const { what, paths } of script.client().history.log({ each: 'change' }, signal))
      changes.unshift(`${what} ${paths}`);
  };
  await play(readLog);
  const first = changes.indexOf('publish /d/large');
  assert.equal(changes.slice(first + 1), [...Array(3).fill('publish /d/large'), 'publish /d/brief', 'remove /d/brief']);
});

test('a version does not survive a crash unless the changes before it do', async () => {
  const { script, mount, content, play, kill, read } = await setUpMount();
  const isSmall = ({ body = [] }: { body?: readonly Uint8Array[] }) => Buffer.concat(body).includes('x'.repeat(1500));
  script.world.requests.holdBack((from, message) => from === 'mount' && isSmall(message));
  await play(async () => {
    const [small, large] = [await mount.create('small'), await mount.open('large')];
    await small.write(0, toBytes('x'.repeat(1500))).then(small.close);
    await large.write(0, toBytes('later')).then(large.close);
  });
  await script.pass(500);
  kill();
  assert.ok((await read('large')).equals(content));
});

test('close fails if the chunks cannot be stored', async () => {
  const { script, mount, play, blockRequests } = await setUpMount();
  const file = await play(() => mount.open('large'));
  blockRequests('/v1/chunks');
  const closing = codeOf(file.write(0, toBytes('lost')).then(file.close));
  assert.is.not(await script.play(closing), 'ok');
});

test('fsync waits for a pending commit, and later journal records are replayed on top of that version', async () => {
  const { script, file, content, write, outcomeOf, commits, play, kill, read } = await withoutCommits();
  await play(() => write(0, 'closed').then(file.flush));
  const syncing = file.fsync();
  assert.is(await outcomeOf(syncing), 'waits');
  commits.release();
  await script.play(syncing);
  const chunks = script.world.requests.holdBack((from, { path }) => from === 'mount' && path.startsWith('/v1/chunks'));
  await play(() => write(chunkBytes, 'synced').then(file.fsync));
  kill();
  assert.is(chunks.count(), 0);
  assert.ok((await read('large')).equals(content));
});

test('reading an uncommitted version fails with chunk-unreachable if its seeders are down', async () => {
  const { script, mount, file, write, play } = await withoutCommits();
  await play(() => write(0, 'closed').then(file.close));
  const reopened = await play(() => mount.open('large'));
  script.world.requests.holdBack((from, { path }) => from === 'mount' && path.startsWith('/v1/chunks'));
  const reading = codeOf(reopened.read(0, 10));
  assert.is(await script.play(reading), 'chunk-unreachable');
});

test('close blocks when too many versions are uncommitted', async () => {
  const { file, write, outcomeOf, commits, play, content, read } = await withoutCommits();
  for (let at = 0; at < limits.mountUntoldLargeMax; at += 1) await play(() => write(at, 'x').then(file.flush));
  const closing = write(100, 'last').then(file.close);
  assert.is(await outcomeOf(closing), 'waits');
  commits.release();
  await play(() => closing);
  assert.ok((await read('large')).equals(content));
});

test('the chunks of uncommitted versions survive a layout change', async () => {
  const { script, file, content, write, commits, play, read } = await withoutCommits(4);
  await play(() => write(0, 'first').then(file.flush));
  await script.moveTo(1, 3);
  await script.pass(limits.stampRecentMs);
  await play(() => write(chunkBytes, 'second').then(file.close));
  commits.release();
  assert.ok((await read('large')).equals(content));
  await script.becomeWhole();
});

test('a version with garbage-collected chunks is rejected along with its successors, and other changes commit', async () => {
  const { script, mount, file, content, commits, play, read } = await withoutCommits();
  await play(() => file.write(0, toBytes('collected')).then(file.flush));
  const { collection } = script.client();
  await play(() => collection.hurry('chunks', signal));
  await script.pass(3000);
  // Advance the log, so that the next stamp is newer than the garbage collection.
  await play(() => script.put('/elsewhere', 1));
  await play(() => file.write(chunkBytes, patternBytes(chunkBytes, 2)).then(file.flush));
  await play(() => mount.create('after'));
  commits.release();
  await script.pass(120_000);
  assert.ok((await read('large')).equals(content));
  assert.is((await read('after')).length, 0);
  assert.is(await play(() => codeOf(file.fsync())), 'local-io');
});

test('a file converted while open does not refer to chunks of its old storage class', async () => {
  const { script, mount, content, play, read } = await setUpMount(100 * chunkBytes);
  const { jobs, collection } = script.client();
  const file = await play(() => mount.open('large'));
  content.set(patternBytes(chunkBytes - 1, 2));
  await play(() => file.write(0, content.subarray(0, chunkBytes - 1)));
  const job = await play(() => jobs.start({ kind: 'convert', path: '/d', storageClass: 'copies=1' }, signal));
  await play(() => jobs.follow(job.id, { signal }));
  await play(() => collection.hurry('chunks', signal));
  await script.pass(60_000);
  await play(() => mount.create('takes-a-lease'));
  content.fill(7, chunkBytes - 1, chunkBytes);
  await play(() => file.write(chunkBytes - 1, Uint8Array.of(7)).then(file.close));
  assert.ok((await read('large')).equals(content));
});

test('fsync reports a version that was lost with the lease, and later versions are not based on it', async () => {
  const { script, file, content, write, commits, play, read, blockRequests } = await withoutCommits();
  await play(() => file.write(0, toBytes('lost')).then(file.flush));
  const allRequests = blockRequests('/');
  assert.ok((await read('large')).equals(content));
  commits.release();
  allRequests.release();
  await script.pass(60_000);
  assert.is(await play(() => codeOf(file.fsync())), 'local-io');
  await play(() => write(chunkBytes, 'later').then(file.close));
  assert.ok((await read('large')).equals(content));
});

test.run();
