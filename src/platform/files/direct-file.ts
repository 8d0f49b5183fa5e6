// Reads and writes whole pages of an open file through a second descriptor that bypasses the page cache (O_DIRECT).
// Where the system or file system does not support that, the methods report it, and the caller falls back to buffered
// I/O.

import { constants, readSync } from 'node:fs';
import type { FileHandle } from 'node:fs/promises';
import { chunkBuffers } from '../../async/chunk-buffers.ts';
import type { ByteRange } from '../../base/byte-range.ts';
import { limits } from '../../base/limits.ts';
import { errnoCodeOf } from '../errno-code.ts';
import { reopen } from './reopen.ts';

const { pageBytes } = limits;

export function pageStart(offset: number): number {
  return offset - (offset % pageBytes);
}

export function pageEnd(offset: number): number {
  return pageStart(offset + pageBytes - 1);
}

export class DirectFile {
  readonly #opened: Promise<FileHandle | undefined>;
  #isUnsupported = false;
  /** Set while the disk is considered awake and fast. */
  #fastPath: { readonly fd: number; readonly untilMs: number } | undefined;

  /** `flags`: the access mode of `file`. */
  constructor(file: FileHandle, flags: number) {
    this.#opened = reopen(file, flags | constants.O_DIRECT);
  }

  /** Reads at most one chunk. Undefined unless the whole range was read. */
  async read(offset: number, length: number): Promise<Uint8Array | undefined> {
    const { from, pages, range } = pagesFor(offset, length);
    const bytesRead = await this.#tryTransfer(async (file) => {
      const startMs = performance.now();
      const read = await file.read(pages, 0, pages.length, from);
      this.#recordLatency(file.fd, startMs);
      return read.bytesRead;
    });
    return partOf(pages, bytesRead, range);
  }

  /**
   * Reads synchronously, if the last read was fast and recent. A handoff to another thread would take as long as the
   * read.
   */
  maybeReadSync(offset: number, length: number): Uint8Array | undefined {
    const startMs = performance.now();
    if (this.#fastPath === undefined || startMs > this.#fastPath.untilMs) return undefined;
    const { fd } = this.#fastPath;
    const { from, pages, range } = pagesFor(offset, length);
    try {
      const bytesRead = readSync(fd, pages, 0, pages.length, from);
      this.#recordLatency(fd, startMs);
      return partOf(pages, bytesRead, range);
    } catch {
      this.#fastPath = undefined;
      return undefined;
    }
  }

  /**
   * `offset` and `length` must be page-aligned, and `parts` must hold at least `length` bytes. Returns the bytes
   * written.
   */
  async write(offset: number, length: number, parts: readonly Uint8Array[]): Promise<number> {
    if (this.#isUnsupported || (await this.#opened) === undefined) return 0;
    const pages = chunkBuffers.takeAligned(length);
    let filled = 0;
    for (const part of parts) {
      const taken = part.subarray(0, length - filled);
      // `set` copies into a resizable buffer byte by byte.
      if (taken.length > 0) Buffer.from(pages.buffer, filled, taken.length).fill(taken);
      filled += taken.length;
    }
    const bytesWritten = await this.#tryTransfer(
      async (file) => (await file.write(pages, 0, length, offset)).bytesWritten,
    );
    chunkBuffers.release(pages);
    return bytesWritten;
  }

  async close(): Promise<void> {
    this.#fastPath = undefined;
    await (await this.#opened)?.close();
  }

  #recordLatency(fd: number, startMs: number): void {
    const endMs = performance.now();
    this.#fastPath =
      endMs - startMs <= limits.quickReadMsMax ? { fd, untilMs: endMs + limits.quickReadGapMsMax } : undefined;
  }

  /** Returns the bytes transferred. EINVAL means that the device needs another alignment, which disables direct I/O. */
  async #tryTransfer(transfer: (file: FileHandle) => Promise<number>): Promise<number> {
    const file = await this.#opened;
    if (file === undefined || this.#isUnsupported) return 0;
    try {
      return await transfer(file);
    } catch (error) {
      if (errnoCodeOf(error) !== 'EINVAL') throw error;
      this.#isUnsupported = true;
      return 0;
    }
  }
}

/**
 * A buffer for the whole pages that contain a range, their file offset `from`, and the range's position in the buffer.
 */
function pagesFor(offset: number, length: number): { from: number; pages: Uint8Array; range: ByteRange } {
  const from = pageStart(offset);
  const pages = chunkBuffers.takeAligned(pageEnd(offset + length) - from);
  return { from, pages, range: { start: offset - from, end: offset - from + length } };
}

/** After a short read, returns the buffer to the pool and gives undefined. */
function partOf(pages: Uint8Array, bytesRead: number, { start, end }: ByteRange): Uint8Array | undefined {
  if (bytesRead >= end) return pages.subarray(start, end);
  chunkBuffers.release(pages);
  return undefined;
}
