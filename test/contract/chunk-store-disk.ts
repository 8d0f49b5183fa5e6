// A whole disk in memory for tests of the segment store: files and index that lose power together, stop at any chosen step,
// fill up, and lose their index. It opens stores and never looks inside them.

import type { Incarnation } from '../../src/base/ids.ts';
import { KiB } from '../../src/base/limits.ts';
import type { Rng } from '../../src/base/rng.ts';
import { hashedSinceKey } from '../../src/storage/chunks/core/index-codec.ts';
import { openSegmentChunkStore, type SegmentChunkStore, type SegmentChunkStoreOptions } from '../../src/storage/chunks/segment-chunk-store.ts';
import { segmentsFolder } from '../../src/storage/chunks/segment-pool.ts';
import type { FileHandle, FileIo } from '../../src/storage/file-io.ts';
import { openGuardedKv } from '../../src/storage/kv/kv-guarded.ts';
import { MemoryKvDisk } from '../doubles/storage/kv-memory.ts';
import type { Kv, OpenKv } from '../../src/storage/kv/kv.ts';
import { ManualClock } from '../support/manual-clock.ts';
import { MemoryFileIo } from '../support/memory-file-io.ts';
import { sha256, testCluster, type TestChunk } from './chunk-store-kit.ts';
import { currentFormat, findRecords, testDiskKey } from './store-formats.ts';

export const storeFolder = '/store';

/** Counts what changes the disk; once `left` is used up nothing happens any more and nobody is answered: the power is gone. */
export class PowerSwitch {
  left = Infinity;
  steps = 0;

  async pass<T>(action: () => Promise<T>): Promise<T> {
    this.steps += 1;
    this.left -= 1;
    return this.left < 0 ? new Promise<T>(() => undefined) : action();
  }
}

export class StoreDisk {
  readonly clock = new ManualClock({ wallMs: 1_700_000_000_000 });
  readonly files: MemoryFileIo;
  #index = new MemoryKvDisk();
  #power = new PowerSwitch();
  readonly #openIndexes: string[] = [];
  #damagedIndex: string | undefined;

  constructor(options: { readonly capacityBytes?: number } = {}) {
    this.files = new MemoryFileIo({ ...options, tearing: 'torn' });
  }

  async open(options: Partial<SegmentChunkStoreOptions> = {}): Promise<SegmentChunkStore> {
    const power = this.#power;
    const openIndex: OpenKv = (folder) => openGuardedKv(async (path) => {
      this.#openIndexes.push(path);
      return switchedKv(await this.#index.open(path), power, (value) => (path === this.#damagedIndex ? flipped(value) : value));
    }, folder);
    const store = await openSegmentChunkStore(
      { folder: storeFolder, cluster: testCluster, incarnation: 'a7'.repeat(16) as Incarnation, segmentBytes: 64 * KiB, floorBytes: 0, keys: [testDiskKey], ...options },
      { io: switchedFiles(this.files, power), clock: this.clock, sha256, openIndex },
    );
    if (currentFormat !== undefined) await store.format.set(currentFormat);
    return store;
  }

  /** The files, until the next power loss. */
  get io(): FileIo {
    return switchedFiles(this.files, this.#power);
  }

  get steps(): number {
    return this.#power.steps;
  }

  /** Nothing reaches the disk after this many more steps. */
  stopAfter(steps: number): void {
    this.#power.left = steps;
  }

  /** Power loss: what was not synced is there in part. Stores opened before are dead. */
  crash(rng: Rng): void {
    this.#cutPower(rng);
    this.#index.crash(rng);
  }

  /** Power loss that throws the index back: of what was written to it since its last flush only the first batches, and synced ones, are there. */
  crashKeeping(indexBatches: number, rng: Rng): void {
    this.#cutPower(rng);
    this.#index.crashKeeping(({ durability }, i) => i < indexBatches || durability === 'synced');
  }

  /** Every value read from the index is wrong by a bit from now on, until the index is made anew. */
  damageIndex(): void {
    this.#damagedIndex = this.#openIndexes.at(-1);
  }

  /** Makes a store that is closed one of the first release, which did not write down since when it hashes what it stores. */
  async becomeFirstRelease(): Promise<void> {
    const kv = await openGuardedKv((path) => this.#index.open(path), this.#openIndexes.at(-1) ?? '');
    await kv.write([{ kind: 'delete', key: hashedSinceKey }], 'synced');
    await kv.close();
  }

  loseIndex(): void {
    this.#index = new MemoryKvDisk();
  }

  #cutPower(rng: Rng): void {
    this.#power.left = 0;
    this.#power = new PowerSwitch();
    this.files.crash(rng);
  }

  /** Flips a bit of a body wherever a segment has it; answers in how many places. */
  async damage(chunk: TestChunk): Promise<number> {
    let found = 0;
    for (const path of this.#segments()) {
      for (const { body, end } of findRecords(this.files.peek(path), chunk.key)) {
        // It has been erased.
        if (this.files.peek(path).subarray(body, end).every((byte) => byte === 0)) continue;
        this.files.flipBit(path, end - 2);
        found += 1;
      }
    }
    return found;
  }

  /** Flips a bit in the header of the record whose body this is. */
  async damageHeader(chunk: TestChunk): Promise<void> {
    for (const path of this.#segments()) {
      const [record] = findRecords(this.files.peek(path), chunk.key);
      if (record !== undefined) this.files.flipBit(path, record.header + 9);
    }
  }

  segmentPaths(): readonly string[] {
    return this.#segments();
  }

  #segments(): readonly string[] {
    return this.files.paths().filter((path) => path.startsWith(segmentsFolder(storeFolder)) && path.endsWith('.seg'));
  }
}

export function switchedFiles(files: FileIo, power: PowerSwitch): FileIo {
  return {
    open: async (path, mode) => switchedHandle(await (mode === 'create' ? power.pass(() => files.open(path, mode)) : files.open(path, mode)), power),
    readFile: (path) => files.readFile(path),
    replaceFile: (path, bytes) => power.pass(() => files.replaceFile(path, bytes)),
    rename: (from, to) => power.pass(() => files.rename(from, to)),
    removeFile: (path) => power.pass(() => files.removeFile(path)),
    removeFolder: (path) => power.pass(() => files.removeFolder(path)),
    makeFolder: (path) => files.makeFolder(path),
    list: (path) => files.list(path),
    syncFolder: (path) => power.pass(() => files.syncFolder(path)),
    space: (path) => files.space(path),
  };
}

function switchedHandle(handle: FileHandle, power: PowerSwitch): FileHandle {
  return {
    read: (offset, length) => handle.read(offset, length),
    write: (offset, parts) => power.pass(() => handle.write(offset, parts)),
    sync: () => power.pass(() => handle.sync()),
    preallocate: (bytes) => power.pass(() => handle.preallocate(bytes)),
    truncate: (bytes) => power.pass(() => handle.truncate(bytes)),
    size: () => handle.size(),
    close: () => handle.close(),
  };
}

export function switchedKv(kv: Kv, power: PowerSwitch, seen: (value: Uint8Array) => Uint8Array): Kv {
  return {
    get: (key) => { const value = kv.get(key); return value && seen(value); },
    getMany: async (keys) => (await kv.getMany(keys)).map((value) => value && seen(value)),
    page: async (range, limit) => (await kv.page(range, limit)).map(({ key, value }) => ({ key, value: seen(value) })),
    write: (batch, durability) => power.pass(() => kv.write(batch, durability)),
    pin: () => kv.pin(),
    flush: () => power.pass(() => kv.flush()),
    close: () => kv.close(),
  };
}

function flipped(value: Uint8Array): Uint8Array {
  const copy = value.slice();
  copy[0] = (copy[0] ?? 0) ^ 1;
  return copy;
}
