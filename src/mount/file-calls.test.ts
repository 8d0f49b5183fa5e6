import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ManualClock } from '../../test/support/manual-clock.ts';
import { readAll } from '../../test/support/fake-client.ts';
import { MemoryRemoteFiles } from '../../test/support/memory-remote-files.ts';
import { seededRng } from '../base/rng.ts';
import { encodeUtf8 } from '../base/utf8.ts';
import type { Receipt, RemoteFile, UploadOptions, UploadSource } from '../client/remote-files.ts';
import { type KernelNode, NodeTable } from './core/node-table.ts';
import type { OpenWish } from './core/request.ts';
import { FileCalls } from './file-calls.ts';
import { MountContext } from './mount-context.ts';
import { ReadBlocks } from './read-blocks.ts';

const { signal } = new AbortController();
const toRead: OpenWish = { access: 'read', writes: 'placed', content: 'kept', existing: 'taken' };

/** Answers to `open` wait for `pass`, those to `upload` for `stored`, as on a slow network. */
class SlowRemote extends MemoryRemoteFiles {
  pass: Promise<void> = Promise.resolve();
  stored: Promise<void> = Promise.resolve();

  override async open(path: string, within: AbortSignal): Promise<RemoteFile> {
    const file = await super.open(path, within);
    await this.pass;
    return file;
  }

  override async upload(source: UploadSource, path: string, options: UploadOptions): Promise<Receipt> {
    const receipt = await super.upload(source, path, options);
    await this.stored;
    return receipt;
  }
}

async function mountedFile(remote: MemoryRemoteFiles, text: string, wallMs = 1): Promise<{ readonly files: FileCalls; readonly node: KernelNode }> {
  await remote.run([{ kind: 'publish', path: '/f', content: { kind: 'inline', bytes: encodeUtf8(text) }, attributes: {}, parents: 'must-exist' }], { signal });
  const device = { receive: async () => undefined, answer: () => undefined, notify: async () => undefined, processOf: (thread: number) => thread, isDying: () => false };
  const table = new NodeTable(await remote.stat('/', 'never', signal));
  const context = new MountContext({ cacheMs: 0 }, table, { remote, device, clock: new ManualClock({ wallMs }), rng: seededRng(1), machineOf: () => '0123456789', warn: () => undefined });
  return { files: new FileCalls(context, new ReadBlocks(signal)), node: table.enter({ parent: table.root, name: 'f' }, await remote.stat('/f', 'never', signal)) };
}

test('what is cut or written while the last writer of a file is closing it is not lost', async () => {
  const remote = new MemoryRemoteFiles();
  const { files, node } = await mountedFile(remote, 'old text');
  const toWrite: OpenWish = { access: 'write', writes: 'placed', content: 'kept', existing: 'taken' };
  const write = (handle: number, offset: number, text: string): Promise<void> => files.write(handle, { offset, data: encodeUtf8(text), origin: 'program', privileges: 'kept' }, 1);
  const first = await files.open(node, toWrite, signal);
  await write(first.handle, 0, 'new');
  await Promise.all([files.release(first.handle), files.resize(node, 5)]);
  assert.is((await remote.stat('/f', 'never', signal)).bytes, 5);

  const [second, reader] = [await files.open(node, toWrite, signal), await files.open(node, toRead, signal)];
  await write(second.handle, 0, 'N');
  const third = await files.open(node, toWrite, signal);
  await Promise.all([files.release(second.handle), files.release(third.handle), files.resize(node, 2), files.release(reader.handle)]);
  assert.equal(Buffer.from(await readAll(remote, '/f')).toString(), 'Ne');
});

test('a close publishes what its program wrote, even if another program has written since', async () => {
  const remote = new MemoryRemoteFiles();
  const { files, node } = await mountedFile(remote, '');
  const { handle } = await files.open(node, { access: 'write', writes: 'appended', content: 'kept', existing: 'taken' }, signal);
  for (const thread of [1, 2]) await files.write(handle, { offset: 0, data: encodeUtf8('x'), origin: 'program', privileges: 'kept' }, thread);
  assert.equal([1, 2, 3].map((thread) => files.of(node)?.isFlushedBy(thread)), [true, true, false]);
});

test('what a program wrote or cut shows at once that the file changed', async () => {
  const { files, node } = await mountedFile(new MemoryRemoteFiles(), 'old text', 1000);
  await files.open(node, { access: 'write', writes: 'placed', content: 'dropped', existing: 'taken' }, signal);
  const info = files.of(node)?.info;
  assert.equal([info?.bytes, info?.mtimeMs, info?.ctimeMs], [0, 1000, 1000]);
});

test('attributes that are set while the bytes of a file are published are not lost', async () => {
  const remote = new SlowRemote();
  const { files, node } = await mountedFile(remote, 'old text');
  const { handle } = await files.open(node, { access: 'write', writes: 'placed', content: 'kept', existing: 'taken' }, signal);
  await files.write(handle, { offset: 0, data: encodeUtf8('new'), origin: 'program', privileges: 'kept' }, 1);
  let store = (): void => undefined;
  remote.stored = new Promise((resolve) => { store = resolve; });
  const syncing = files.sync(handle);
  await new Promise((resolve) => { setImmediate(resolve); });
  assert.is(files.of(node)?.hold({ mode: 0o600 }, 1), true);
  store();
  await syncing;
  await files.release(handle);
  assert.is((await remote.stat('/f', 'never', signal)).mode, 0o600);
});

test('a file that was emptied and closed while it was opened again is empty: the cluster answered before', async () => {
  const remote = new SlowRemote();
  const { files, node } = await mountedFile(remote, 'old');

  const writing = await files.open(node, { access: 'write', writes: 'placed', content: 'dropped', existing: 'taken' }, signal);
  let pass = (): void => undefined;
  remote.pass = new Promise((resolve) => { pass = resolve; });
  const opening = files.open(node, toRead, signal);
  await files.release(writing.handle);
  pass();
  const { handle } = await opening;
  assert.is(files.of(node)?.info.bytes, 0);
  assert.equal((await files.read(handle, { start: 0, end: 10 }, signal)).reduce((sum, part) => sum + part.length, 0), 0);
});

test.run();
