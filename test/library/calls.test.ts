// The calls of the built library, on a closed cluster of real processes.

import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createReadStream } from 'node:fs';
import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { finished, pipeline } from 'node:stream/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Connect, FileSystem, FileSystemError } from '../../src/library/api.ts';
import { keyString } from '../../src/model/access-strings.ts';
import { LiveCluster } from '../cluster/live-cluster.ts';
import { freeBasePort } from '../support/free-ports.ts';

const connect: Connect = createRequire(resolve('package.json'))('./').connect;
const large = randomBytes(9_000_000);
let cluster: LiveCluster;
let fs: FileSystem;

async function fails(call: Promise<unknown>, start: string): Promise<FileSystemError> {
  const error = await call.then(
    () => assert.unreachable(`expected ${start}`),
    (thrown) => thrown,
  );
  assert.is(error.message.slice(0, start.length), start, error.stack);
  return error;
}

test.before(async () => {
  cluster = await LiveCluster.up({ trackers: 1, seeders: 1, shell: 'in-process' });
  fs = await connect({ trackers: cluster.trackerUrls });
});

test.after(async () => {
  await fs?.close();
  await cluster.down();
});

test('files of every storage form are read back, whole and in ranges', async () => {
  for (const size of [0, 1024, 5000, 200_000, large.length]) {
    const bytes = large.subarray(0, size);
    await fs.writeFile('/whole', bytes, { mode: 0o600 });
    await pipeline(fs.createReadStream('/whole'), fs.createWriteStream('/streamed'));
    assert.ok(bytes.equals(await fs.readFile('/streamed')));
    assert.ok(
      bytes
        .subarray(1000, 4_200_001)
        .equals(await buffer(fs.createReadStream('/whole', { start: 1000, end: 4_200_000 }))),
    );
    const stats = await fs.stat('/whole');
    assert.equal([stats.size, stats.mode, stats.isFile()], [size, 0o100600, true]);
  }
});

test('errors have both codes and the path, and wrong arguments are named', async () => {
  const { code, offshoreCode, path } = await fails(fs.stat('/none'), "ENOENT: No such file or directory, stat '/none'");
  assert.equal([code, offshoreCode, path], ['ENOENT', 'not-found', '/none']);
  await fails(fs.readFile('/'), 'EISDIR');
  await fails(fs.readdir('/whole'), 'ENOTDIR');
  await fails(buffer(fs.createReadStream('/none')), 'ENOENT');
  await fails(pipeline(['a'], fs.createWriteStream('/none/a')), 'ENOENT');
  await fails(fs.rm('', { recursive: true }), 'EINVAL: The path must');
  await fails(fs.writeFile('/a\0', ''), 'EINVAL: Invalid file name');
  await fails(fs.writeFile('/a', 1 as never), 'EINVAL: The data must');
  await fails(fs.writeFile('/a', '', { ifversion: '1-1' } as never), "EINVAL: The option 'ifversion' is not supported");
  await fails(finished(fs.createWriteStream('/a', { flags: 'r+' as never })), "EINVAL: The option 'flags' must");
  await fails(fs.at(new Date('never')), 'EINVAL: The moment must');
});

test('concurrent calls have their own outcomes', async () => {
  await fs.mkdir('/many');
  const names = Array.from({ length: 1100 }, (_, at) => `/many/${at}`);
  const aborted = new AbortController();
  const calls = [
    fails(fs.writeFile('/none/a', ''), 'ENOENT'),
    fails(fs.writeFile('/many/aborted', '', { signal: aborted.signal }), 'EINTR'),
    ...['/many/0', ...names].map((name) => fs.writeFile(name, name.repeat(200))),
  ];
  aborted.abort();
  await Promise.all(calls);
  assert.is((await fs.readdir('/many')).length, names.length);
  await Promise.all(names.map(async (name) => assert.is(await fs.readFile(name, 'utf8'), name.repeat(200))));
});

test('one of several conditional writers wins, and all appends arrive', async () => {
  const winners = async (options: Parameters<FileSystem['writeFile']>[2]) =>
    (await Promise.allSettled([1, 2, 3].map(() => fs.writeFile('/race', 'x', options)))).filter(
      ({ status }) => status === 'fulfilled',
    ).length;
  assert.is(await winners({ flag: 'wx' }), 1);
  const stale = { ifVersion: (await fs.stat('/race')).version };
  assert.is(await winners(stale), 1);
  assert.is(await winners({ flag: 'a' }), 3);
  await fails(fs.writeFile('/race', 'y', { flag: 'a', ...stale }), 'ESTALE');
  await fails(fs.readFile('/race', stale), 'ESTALE');
  await fails(fs.rename('/race', '/moved', stale), 'ESTALE');
  await fails(fs.rename('/whole', '/race', { ifAbsent: true }), 'EEXIST');
  await fails(fs.cp('/whole', '/race', { ifAbsent: true }), 'EEXIST');
  assert.is(await fs.readFile('/race', 'utf8'), 'xxxx');
});

test('a stream that fails, is destroyed or is aborted leaves the old file', async () => {
  await fs.writeFile('/kept', 'old');
  for (const ending of ['destroy', 'abort']) {
    const controller = new AbortController();
    const stream = fs.createWriteStream('/kept', { signal: controller.signal });
    await new Promise((written) => stream.write(large, written));
    if (ending === 'abort') controller.abort();
    else stream.destroy();
    await fails(finished(stream), ending === 'abort' ? 'EINTR' : 'Premature close');
  }
  await fails(fs.writeFile('/kept', createReadStream(cluster.path('none')), { flag: 'a' }), 'ENOENT: no such');
  assert.is(await fs.readFile('/kept', 'utf8'), 'old');
});

test('a transaction stores all of its files or none', async () => {
  const commit = (last: string) =>
    fs.transaction((transaction) => {
      transaction.mkdir('/set');
      for (const size of [1, 5000, large.length]) transaction.writeFile(`/set/${size}`, large.subarray(0, size));
      transaction.rm(last);
    });
  assert.is((await fails(commit('/none'), 'ENOENT')).path, '/none');
  await fails(fs.stat('/set'), 'ENOENT');
  await commit('/kept');
  assert.equal(
    (await fs.readdir('/set', { withFileTypes: true })).map(({ size }) => size),
    [1, 5000, large.length],
  );
  assert.ok(large.equals(await fs.readFile(`/set/${large.length}`)));
});

test('a tree is copied and removed only with `recursive`, and a watch and a snapshot show that', async () => {
  await cluster.must(['snapshot', 'create', 'before']);
  const view = await fs.at({ snapshot: 'before' });
  await fails(fs.cp('/set', '/copy'), 'EISDIR');
  await fails(fs.cp('/set', '/many', { recursive: true }), 'EEXIST');
  await fails(fs.rm('/set'), 'EISDIR');
  await fs.cp('/set', '/copy', { recursive: true });
  await fs.cp('/set/1', '/set/2');
  await fs.rename('/set/2', '/outside');
  await fs.writeFile('/set/1', 'new');
  for (const _ of [1, 2]) await fs.rm('/set', { recursive: true, force: true });
  assert.equal(await fs.readdir('/copy'), await view.readdir('/set'));
  const events = [];
  for await (const { eventType, filename } of fs.watch('/set', { after: view.index })) {
    events.push(`${eventType} ${filename}`);
    if (filename === '') break;
  }
  assert.equal(events, ['rename 2', 'rename 2', 'change 1', 'rename ']);
});

test('streams open, count and fail as in node:fs, and a missing path cannot be watched', async () => {
  const out = fs.createWriteStream('/counted');
  await once(out, 'open');
  await pipeline(['abc'], out);
  const back = fs.createReadStream('/counted');
  await Promise.all([once(back, 'ready'), buffer(back)]);
  assert.equal([out.bytesWritten, out.path, back.bytesRead], [3, '/counted', 3]);
  await fails(once(fs.createWriteStream('/missing/file'), 'open'), 'ENOENT');
  await fails(once(fs.createWriteStream('/counted', { flags: 'wx' }), 'open'), 'EEXIST');
  await fails(once(fs.createWriteStream('/copy'), 'open'), 'EISDIR');
  await pipeline(['d'], fs.createWriteStream('/counted', { flags: 'a' }));
  assert.is(await fs.readFile('/counted', 'utf8'), 'abcd');
  await fails(fs.watch('/missing')[Symbol.asyncIterator]().next(), 'ENOENT');
});

test('the smaller calls of node:fs work, also with await using', async () => {
  await fs.mkdir('/small/inner', { recursive: true });
  for (const text of ['a', 'b']) await fs.appendFile('/small/inner/log', text);
  await cluster.must(['ln', '-s', 'inner', '/small/link']);
  await fs.chmod('/small/link/log', 0o640);
  await fs.utimes('/small/link/log', 0, 1.5);
  const { size, mode, mtimeMs } = await fs.stat('/small/inner/log');
  assert.equal([size, mode, mtimeMs, (await fs.lstat('/small/link')).isSymbolicLink()], [2, 0o100640, 1500, true]);
  assert.equal(await fs.readdir('/small', { recursive: true }), ['inner', 'link', 'inner/log']);
  await fails(fs.rmdir('/small/inner'), 'ENOTEMPTY');
  await fails(fs.unlink('/small/inner'), 'EISDIR');
  await fs.unlink('/small/inner/log');
  await fs.rmdir('/small/inner');
  {
    await using other = await connect({ trackers: cluster.trackerUrls });
    await using _lock = await other.lock('/small');
  }
  await (await fs.lock('/small', { wait: 0 })).release();
});

test('access follows modes, grants and scopes', async () => {
  await cluster.must(['user', 'add', 'guest']);
  await fs.mkdir('/team', { mode: 0o700 });
  await fs.writeFile('/team/file', 'x', { mode: 0o640 });
  await fs.writeFile('/private', 'x', { mode: 0o600 });
  await cluster.must(['grant', 'view', '/team', 'guest']);
  const key = (await cluster.must(['key', 'add', 'test', '--user', 'guest'])).stdout;
  await using guest = await connect({ key });
  const rightsOn = async (path: string) => {
    const results = await Promise.allSettled([0, 4, 2, 1].map((mode) => guest.access(path, mode)));
    return results.map(({ status }, at) => (status === 'fulfilled' ? 'frwx'[at] : '-')).join('');
  };
  const paths = ['/home/guest', '/team', '/team/file', '/private', '/none'];
  assert.equal(await Promise.all(paths.map(rightsOn)), ['frwx', 'fr-x', 'fr--', 'f---', '----']);
  assert.equal(await guest.readdir('/home/guest'), []);
});

test('closing releases locks, and aborts watches, streams and views', async () => {
  const other = await connect({ trackers: cluster.trackerUrls });
  const [lock, view] = [await other.lock('/lock'), await other.at('now')];
  await fails(fs.lock('/lock', { wait: 0, shared: true }), 'EAGAIN');
  const closed = 'EINTR: The connection is closed';
  await Promise.all([
    fails(other.watch('/')[Symbol.asyncIterator]().next(), closed),
    fails(finished(other.createWriteStream('/unfinished')), closed),
    other.close(),
  ]);
  assert.is((await fails(view.stat('/'), closed)).name, 'AbortError');
  assert.ok((await fs.lock('/lock', { wait: 0 })).token > lock.token);
});

test('a key works only within its path and until it is revoked', async () => {
  const key = (await cluster.must(['key', 'add', 'service', '--path', '/copy'])).stdout;
  const service = await connect({ key });
  await service.writeFile('/copy/own', 'x'.repeat(5000));
  assert.is((await service.readFile('/copy/own')).length, 5000);
  await fails(service.readFile('/race'), 'EACCES');
  await fails(service.writeFile('/race', ''), 'EACCES');
  await cluster.must(['key', 'rm', keyString.parse(key)?.id ?? '']);
  await fails(service.stat('/copy/own'), 'EACCES');
  await service.close();
  await fails(connect({ key }), 'EACCES: This key is invalid');
});

test('a malformed key and an unreachable cluster are named', async () => {
  await fails(connect({ key: 'secret' }), "EINVAL: The option 'key' must");
  await fails(connect({ trackers: `127.0.0.1:${await freeBasePort()}`, timeout: 300 }), 'ECONNREFUSED: No tracker');
});

test.run();
