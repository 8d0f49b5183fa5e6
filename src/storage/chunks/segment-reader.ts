// Reads bodies out of segments: positioned reads on cached descriptors, every touched block checked against its CRC-32 or its tag.
// Unless the caller verifies the bytes itself, it never hands out a byte whose block does not match. It never writes.

import type { ByteRange } from '../../base/byte-range.ts';
import { OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { LruCache } from '../../base/lru-cache.ts';
import type { Caching, FileHandle, FileIo } from '../file-io.ts';
import { type EncodedSize, storedOffsetOf } from './core/body-encoding.ts';
import { blocksOf, type Location } from './core/record-format.ts';
import type { BodyCodec } from './encoding/body-codec.ts';
import { segmentPath } from './segment-pool.ts';
import { blockCrc } from '../../erasure/block-crc.ts';

export interface BodyPlace extends EncodedSize {
  readonly at: Location;
  readonly headBytes: number;
  readonly blockCrcs: Uint32Array;
}

/** `mostly-once`: a short read that is to be cached as long ones are. */
type Use = 'mostly-once';

interface OpenFile {
  readonly handle: Promise<FileHandle>;
  opened?: FileHandle;
  readers: number;
  /** Forgotten while it was read; the last reader closes it. */
  retired: boolean;
}

export class SegmentReader {
  readonly #folder: string;
  readonly #io: FileIo;
  readonly #codec: BodyCodec;
  /** In order of last use, oldest first. */
  readonly #open = new Map<number, OpenFile>();
  /** Where long reads began. */
  readonly #readOnce = new LruCache<string, true>(limits.directReadsTrackedMax);
  #closed = false;

  constructor(options: { readonly folder: string }, deps: { readonly io: FileIo; readonly codec: BodyCodec }) {
    this.#codec = deps.codec;
    this.#folder = options.folder;
    this.#io = deps.io;
  }

  /** The bytes from `start` to `end` of a body; undefined when they are damaged or cannot be read. */
  async body(place: BodyPlace, range: { readonly start: number; readonly end: number }, use?: Use): Promise<Uint8Array | undefined> {
    const { offset, length } = blocksAround(place, range);
    return this.#verified(await this.bytes(place.at.slot, offset, length, use), place, range);
  }

  /** The same for a short range, without waiting for a thread. Undefined also when the disk is not known to be quick. */
  bodyNow(place: BodyPlace, range: ByteRange): Promise<Uint8Array | undefined> | Uint8Array | undefined {
    const { offset, length } = blocksAround(place, range);
    const bytes = this.#open.get(place.at.slot)?.opened?.readNow?.(offset, length);
    return bytes && this.#verified(bytes, place, range);
  }

  /** For a caller that verifies the bytes itself. They may be damaged, or too few. */
  async uncheckedBody(place: BodyPlace, range: ByteRange): Promise<Uint8Array | undefined> {
    if (place.encoding === undefined) return this.bytes(place.at.slot, place.at.offset + place.headBytes + range.start, range.end - range.start);
    const { offset, length } = blocksAround(place, range);
    return this.#codec.decode(place, range, await this.bytes(place.at.slot, offset, length), 'unchecked');
  }

  /** Raw bytes of a segment, fewer where the file ends; none when the disk cannot give them. */
  async bytes(slot: number, offset: number, length: number, use?: Use): Promise<Uint8Array> {
    if (this.#closed) throw new OffshoreError('store-closed', { reason: 'the store was closed' });
    const file = this.#use(slot);
    try {
      const handle = await file.handle;
      file.opened = handle;
      return await handle.read(offset, length, this.#cachingOf(slot, offset, length, use)).catch(() => new Uint8Array(0));
    } catch (error) {
      this.#open.delete(slot);
      if (isAbsent(error)) return new Uint8Array(0);
      throw error;
    } finally {
      await this.#release(file);
    }
  }

  /** Closes what is cached of a segment that is removed. */
  async forget(slot: number): Promise<void> {
    const file = this.#open.get(slot);
    if (file === undefined) return;
    this.#open.delete(slot);
    await this.#retire(file);
  }

  async close(): Promise<void> {
    this.#closed = true;
    for (const slot of [...this.#open.keys()]) await this.forget(slot);
  }

  #verified(stored: Uint8Array, place: BodyPlace, range: ByteRange): Promise<Uint8Array | undefined> | Uint8Array | undefined {
    return place.encoding === undefined ? verified(stored, place, range) : this.#codec.decode(place, range, stored, 'checked');
  }

  /** Most chunks are read once: for a download, a scrub or a repair. Only those that are read again are worth the page cache. */
  #cachingOf(slot: number, offset: number, length: number, use: Use | undefined): Caching {
    if (use === undefined && length < limits.directBytesMin) return 'cache';
    const place = `${slot} ${offset}`;
    const isRepeated = this.#readOnce.has(place);
    this.#readOnce.set(place, true);
    return isRepeated ? 'cache' : 'bypass';
  }

  #use(slot: number): OpenFile {
    const file = this.#open.get(slot) ?? { handle: this.#io.open(segmentPath(this.#folder, slot), 'read'), readers: 0, retired: false };
    file.readers += 1;
    this.#open.delete(slot);
    this.#open.set(slot, file);
    return file;
  }

  async #release(file: OpenFile): Promise<void> {
    file.readers -= 1;
    if (file.retired) await this.#closeUnread(file);
    if (this.#open.size <= limits.segmentHandlesMax) return;
    const [oldest] = this.#open.keys();
    if (oldest !== undefined) await this.forget(oldest);
  }

  async #retire(file: OpenFile): Promise<void> {
    file.retired = true;
    await this.#closeUnread(file);
  }

  async #closeUnread(file: OpenFile): Promise<void> {
    if (file.readers > 0) return;
    const handle = await file.handle.catch(() => undefined);
    await handle?.close();
  }
}

/** Where the whole blocks of a range are in their segment. */
function blocksAround(place: BodyPlace, { start, end }: ByteRange): { readonly offset: number; readonly length: number } {
  const from = storedOffsetOf(place, Math.floor(start / limits.blockBytes));
  return { offset: place.at.offset + place.headBytes + from, length: storedOffsetOf(place, blocksOf(end)) - from };
}

/** The range within its blocks, if these are complete and intact. */
function verified(blocks: Uint8Array, place: BodyPlace, range: ByteRange): Uint8Array | undefined {
  const firstBlock = Math.floor(range.start / limits.blockBytes);
  const from = firstBlock * limits.blockBytes;
  const isIntact = blocks.length === blocksAround(place, range).length && blocksMatch(blocks, place.blockCrcs.subarray(firstBlock));
  return isIntact ? blocks.subarray(range.start - from, range.end - from) : undefined;
}

/** True when every block of `bytes` has the CRC-32 at its place in `crcs`. */
export function blocksMatch(bytes: Uint8Array, crcs: Uint32Array): boolean {
  for (let at = 0, block = 0; at < bytes.length; at += limits.blockBytes, block += 1) {
    if (blockCrc(bytes.subarray(at, at + limits.blockBytes)) !== crcs[block]) return false;
  }
  return true;
}

function isAbsent(error: unknown): boolean {
  return error instanceof Error && 'code' in error && error.code === 'ENOENT';
}
