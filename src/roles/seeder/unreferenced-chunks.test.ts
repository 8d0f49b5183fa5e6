import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { isOffshoreError } from '../../base/errors.ts';
import type { ChunkId } from '../../base/ids.ts';
import { GiB, limits, MiB } from '../../base/limits.ts';
import type { ChunkKey } from '../../model/chunk.ts';
import { classCode, defaultClass } from '../../model/storage-class.ts';
import type { ChunkInfo } from '../../storage/chunks/chunk-store.ts';
import { type ChunkName, type Uploader, UnreferencedChunks } from './unreferenced-chunks.ts';

const nameOf = (number: number): ChunkName => ({
  classCode: classCode(defaultClass),
  chunk: String(number) as ChunkId,
});

/** A fake store that tracks only free space and chunk liveness. */
class Disk {
  readonly unreferenced = new UnreferencedChunks({ store: this });
  readonly stored = new Map<ChunkId, ChunkInfo['liveness']>();
  readonly totalBytes: number;
  freeBytes: number;

  constructor(totalBytes: number) {
    this.totalBytes = totalBytes;
    this.freeBytes = totalBytes;
  }

  lookup(key: ChunkKey): ChunkInfo | undefined {
    const liveness = this.stored.get(key.chunk);
    return liveness && ({ key, liveness } as ChunkInfo);
  }

  async space(): Promise<{ totalBytes: number; freeBytes: number; chunkBytes: number; chunks: number }> {
    return { totalBytes: this.totalBytes, freeBytes: this.freeBytes, chunkBytes: 0, chunks: 0 };
  }

  /** Sends up to `count` new chunks, stopping at the first rejection. Returns how many were stored. */
  async send(sender: Uploader, count: number, bytes = 4 * MiB): Promise<number> {
    for (let sent = 0; sent < count; sent += 1) {
      const name = nameOf(this.stored.size);
      try {
        await this.unreferenced.admit(sender, [{ ...name, bytes }], async () => {
          this.stored.set(name.chunk, 'fresh');
          this.freeBytes -= bytes;
        });
      } catch (error) {
        assert.ok(isOffshoreError(error, 'disk-full'));
        return sent;
      }
    }
    return count;
  }

  publishAll(): void {
    for (const chunk of this.stored.keys()) this.stored.set(chunk, 'live');
  }
}

test('a file of 420 GiB in 107,520 chunks fits on a 600 GiB disk, and so does another file once it is published', async () => {
  const disk = new Disk(600 * GiB);
  assert.is(await disk.send('anna', 107_520), 107_520);
  disk.publishAll();
  assert.is(await disk.send('anna', 30_000), 30_000);
});

test('the unreferenced chunks of one user leave a tenth of the free space, however many there are', async () => {
  for (const bytes of [4 * MiB, 32 * 1024]) {
    const disk = new Disk(GiB);
    await disk.send('bob', 2 * limits.unreferencedTrackedMax, bytes);
    assert.ok(Math.abs(disk.freeBytes / GiB - 0.1) < 0.01, `${disk.freeBytes} bytes are free`);
    assert.is(await disk.send('anna', 10), 10);
    assert.is(await disk.send('bob', 1), 0);
    assert.is(await disk.send(undefined, 10), 10, 'root has no limit');
  }
});

test('only the sender of a chunk can abandon it, and only until another upload or a file uses it', async () => {
  const disk = new Disk(GiB);
  await disk.send('anna', 4);
  disk.unreferenced.markShared(nameOf(1));
  await disk.unreferenced.admit('anna', [{ ...nameOf(2), bytes: MiB }], async () => undefined);
  disk.stored.set(nameOf(3).chunk, 'live');
  const exclusive = (sender: Uploader): number[] =>
    [0, 1, 2, 3].filter((number) => disk.unreferenced.findExclusive(sender, nameOf(number)) !== undefined);

  assert.equal([exclusive('anna'), exclusive('bob'), exclusive(undefined)], [[0], [], []]);
});

test.run();
