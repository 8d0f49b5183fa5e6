import { chmod, open, readdir, stat, utimes, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { patternBytes } from '../../test/support/fake-client.ts';
import { withTempFolder } from '../../test/support/temp-folder.ts';
import type { ChunkId } from '../base/ids.ts';
import { limits, MiB } from '../base/limits.ts';
import type { BlockCache } from '../client/read/block-cache.ts';
import { openDiskCache } from './disk-block-cache.ts';

const { blockBytes } = limits;
const bytesMax = limits.diskCacheBytesMin;

function idOf(number: number): ChunkId {
  return number.toString(16).padStart(64, '0') as ChunkId;
}

function fileIn(directory: string, number: number): string {
  return join(directory, 'offshore-blocks-1', idOf(number).slice(0, 2), idOf(number));
}

/** Polls for the bytes, because the cache writes asynchronously. */
async function readsBack(cache: BlockCache, id: ChunkId, start: number, bytes: Uint8Array): Promise<void> {
  for (const endMs = performance.now() + 50_000; performance.now() < endMs; ) {
    const found = await cache.read(id, { start, end: start + bytes.length });
    if (found === undefined) continue;
    assert.equal(Buffer.from(found), Buffer.from(bytes));
    return;
  }
  assert.unreachable('it is not kept');
}

test('cached blocks are visible to another cache that opens the same directory', async () => {
  await withTempFolder(async (directory) => {
    const bytes = patternBytes(3 * blockBytes + 100);
    const first = await openDiskCache({ folder: directory, bytesMax });
    first.keep(idOf(1), blockBytes, bytes);
    await readsBack(first, idOf(1), blockBytes, bytes);
    const second = await openDiskCache({ folder: directory, bytesMax });
    await readsBack(second, idOf(1), 2 * blockBytes, bytes.subarray(blockBytes, 2 * blockBytes));
    assert.is(await second.read(idOf(1), { start: 0, end: blockBytes }), undefined, 'this block was never there');
    assert.is(await second.read(idOf(1), { start: 4 * blockBytes, end: 5 * blockBytes }), undefined, 'it is shorter');
    assert.is(await second.read(idOf(2), { start: 0, end: blockBytes }), undefined);
  });
});

test('a hole in a cache file is not mistaken for a block of zeros', async () => {
  await withTempFolder(async (directory) => {
    const cache = await openDiskCache({ folder: directory, bytesMax });
    const zeros = new Uint8Array(blockBytes);
    cache.keep(idOf(1), 3 * blockBytes, zeros);
    await readsBack(cache, idOf(1), 3 * blockBytes, zeros);
    assert.is(await cache.read(idOf(1), { start: 0, end: blockBytes }), undefined);
  });
});

test('a corrupt block is a cache miss, and can be cached again', async () => {
  await withTempFolder(async (directory) => {
    const bytes = patternBytes(2 * blockBytes);
    const cache = await openDiskCache({ folder: directory, bytesMax });
    cache.keep(idOf(1), 0, bytes);
    await readsBack(cache, idOf(1), 0, bytes);
    const file = await open(fileIn(directory, 1), 'r+');
    await file.write(Buffer.from([0]), 0, 1, 5000);
    await file.close();
    assert.is(await cache.read(idOf(1), { start: 0, end: blockBytes }), undefined);
    await readsBack(cache, idOf(1), blockBytes, bytes.subarray(blockBytes));
    cache.keep(idOf(1), 0, bytes);
    await readsBack(cache, idOf(1), 0, bytes);
  });
});

test('two caches that share a directory stay within the size limit by LRU eviction', async () => {
  await withTempFolder(async (directory) => {
    const caches = [
      await openDiskCache({ folder: directory, bytesMax }),
      await openDiskCache({ folder: directory, bytesMax }),
    ];
    const chunk = patternBytes(4 * MiB);
    const cached = 20;
    for (let number = 0; number < cached; number += 1) {
      const cache = caches[number % 2] as BlockCache;
      cache.keep(idOf(number), 0, chunk);
      await readsBack(cache, idOf(number), 0, chunk);
      // Space the access times a minute apart, and keep the first chunk the most recently used.
      await utimes(fileIn(directory, number), number * 60, number * 60);
      await utimes(fileIn(directory, 0), 1e9, 1e9);
    }
    const names = await readdir(join(directory, 'offshore-blocks-1', '00'));
    let sum = 0;
    for (const name of names) sum += (await stat(join(directory, 'offshore-blocks-1', '00', name))).blocks * 512;
    assert.ok(sum <= bytesMax && sum > bytesMax / 2, `${sum}`);
    const numbers = names.map((name) => Number.parseInt(name, 16)).sort((left, right) => left - right);
    assert.equal(numbers, [0, ...Array.from({ length: names.length - 1 }, (_, i) => cached - names.length + 1 + i)]);
  });
});

test('an unusable or world-writable cache directory is rejected with the reason', async () => {
  await withTempFolder(async (directory) => {
    const openError = async (path: string): Promise<string> =>
      openDiskCache({ folder: path, bytesMax }).then(
        () => 'taken',
        (error: unknown) => String(error),
      );
    await writeFile(join(directory, 'file'), '');
    assert.match(await openError(join(directory, 'file')), /file cannot be used as a cache: not a directory/);
    assert.match(await openError('/proc'), /\/proc cannot be used as a cache: /);
    assert.match(await openError(join(directory, 'new/below')), /no such file or directory/);
    assert.is(await openError(join(directory, 'new')), 'taken');
    await chmod(join(directory, 'new/offshore-blocks-1'), 0o777);
    assert.match(await openError(join(directory, 'new')), /is writable by other users/);
  });
});

test.run();
