import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type FakeWorld, fakeWorld, fileOf, patternBytes } from '../../test/support/fake-client.ts';
import { limits } from '../base/limits.ts';
import type { RemoteFile } from '../client/remote-files.ts';
import { ReadBlocks } from './read-blocks.ts';

const { signal } = new AbortController();
const { blockBytes, chunkBytesMax } = limits;
const bytes = patternBytes(3 * chunkBytesMax + 12_345);

/** Opens a file and records the block ranges that are requested from it. */
async function openFile(): Promise<{
  readonly world: FakeWorld;
  readonly file: RemoteFile;
  readonly requested: string[];
}> {
  const world = fakeWorld({ chunkBytes: chunkBytesMax });
  await world.drive(world.files.upload(fileOf(bytes), '/f', { signal }));
  const opened = await world.drive(world.files.open('/f', signal));
  const requested: string[] = [];
  const file: RemoteFile = {
    node: opened.node,
    entries: (inner) => opened.entries(inner),
    complete: (...call) => opened.complete(...call),
    read: (range, options) => {
      requested.push(`${range.start / blockBytes}-${Math.ceil(range.end / blockBytes)}`);
      return opened.read(range, options);
    },
  };
  return { world, file, requested };
}

test('random reads fetch only their blocks, and sequential reads prefetch whole chunks', async () => {
  const { world, file, requested } = await openFile();
  const blocks = new ReadBlocks(signal);
  const read = async (start: number, end: number): Promise<void> => {
    const parts = await world.drive(blocks.read(file, { start, end }, signal));
    assert.equal(Buffer.concat(parts), Buffer.from(bytes.slice(start, end)));
  };
  await read(40 * blockBytes + 5, 40 * blockBytes + 10);
  await read(9 * blockBytes, 9 * blockBytes + 4096);
  assert.equal(requested.splice(0), ['40-41', '9-10']);

  await read(0, 100);
  await read(blockBytes, 2 * blockBytes);
  assert.equal(requested.splice(0), ['0-1', '1-9', '10-18']);
  await read(2 * blockBytes, 6 * blockBytes);
  assert.equal(requested.splice(0), ['18-40', '41-64', '64-128', '128-192', '192-193']);
  await read(6 * blockBytes, bytes.length);
  await read(0, bytes.length + 10);
  assert.equal(requested, [], 'no block is fetched twice');
  assert.equal(await blocks.read(file, { start: bytes.length, end: bytes.length + 10 }, signal), []);
});

test('a failed read is retried by the next reader', async () => {
  const { world, file } = await openFile();
  const blocks = new ReadBlocks(signal);
  const broken: RemoteFile = {
    ...file,
    read: async function* () {
      yield* [];
      throw new Error('away');
    },
  };
  const failed = await blocks.read(broken, { start: 0, end: 10 }, signal).catch((error: unknown) => String(error));
  assert.is(failed, 'Error: away');
  const parts = await world.drive(blocks.read(file, { start: 0, end: 10 }, signal));
  assert.equal(Buffer.concat(parts), Buffer.from(bytes.slice(0, 10)));
});

test('blocks that miss the cache are fetched and added to it', async () => {
  const { drive, files } = fakeWorld();
  const cached: number[] = [];
  const cache = {
    read: async () => undefined,
    keep: (_id: string, start: number, found: Uint8Array) => void cached.push(start, found.length),
  };
  await drive(files.upload(fileOf(bytes.slice(0, 5000)), '/g', { signal }));
  const file = await drive(files.open('/g', signal));
  const parts = await drive(new ReadBlocks(signal, cache).read(file, { start: 10, end: 4000 }, signal));
  assert.equal(Buffer.concat(parts), Buffer.from(bytes.slice(10, 4000)));
  assert.equal(cached, [0, 2048, 0, 2048, 0, 904]);
});

test.run();
