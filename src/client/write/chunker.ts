// Splits a source into chunks, in order, one buffer each. Each chunk is charged to the upload's memory budget: before
// it is read for a file, and once it has arrived for a stream. The consumer of the chunk releases it. A chunk shorter
// than `chunkBytes` is the last one.

import { withExactLength } from '../../async/exact-length.ts';
import { chunkBuffers } from '../../async/chunk-buffers.ts';
import type { Release } from '../../async/semaphore.ts';
import { emptyBytes } from '../../base/bytes.ts';
import { OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import type { BudgetShare } from './budget-share.ts';
import type { FileSource, UploadSource } from '../remote-files.ts';
import type { UploadBufferPool } from './upload-buffer-pool.ts';

export interface SourceChunk {
  readonly number: number;
  readonly bytes: Uint8Array;
  readonly release: Release;
}

export interface ChunkerOptions {
  readonly path: string;
  readonly chunkBytes: number;
  /** The source's offset within its first chunk. The first chunk is shorter by this much. */
  readonly skew?: number;
  /** Numbers of the file's chunks to skip. The set may grow meanwhile. */
  readonly settled?: ReadonlySet<number>;
  /** Buffers for the chunks of a file. If set, any chunk may be overwritten after its `release`, even a stream's. */
  readonly memory?: UploadBufferPool;
}

export function splitIntoChunks(
  source: UploadSource,
  options: ChunkerOptions,
  budget: BudgetShare,
  signal: AbortSignal,
): AsyncGenerator<SourceChunk> {
  return source.kind === 'file'
    ? splitFile(source, options, budget, signal)
    : splitStream(withExactLength(source.stream, source.bytes), options, budget, signal);
}

/** Puts a peeked chunk back in front of the rest, unless it has been settled since. */
export async function* withFirst(
  first: IteratorResult<SourceChunk, unknown>,
  rest: AsyncGenerator<SourceChunk>,
  settled: ReadonlySet<number> = new Set(),
): AsyncGenerator<SourceChunk> {
  if (first.done !== true) {
    if (settled.has(first.value.number)) first.value.release();
    else yield first.value;
  }
  yield* rest;
}

/** Reads exactly this range. Throws `changed` if the file has shrunk. */
export async function readExactly(
  source: FileSource,
  at: { readonly path: string; readonly offset: number; readonly bytes: number },
  into?: Uint8Array,
): Promise<Uint8Array> {
  const bytes = at.bytes === 0 ? new Uint8Array(0) : await source.read(at.offset, at.bytes, into);
  if (bytes.length !== at.bytes) throw new OffshoreError('changed', { path: at.path, offset: at.offset });
  return bytes;
}

async function* splitFile(
  source: FileSource,
  options: ChunkerOptions,
  budget: BudgetShare,
  signal: AbortSignal,
): AsyncGenerator<SourceChunk> {
  const { chunkBytes, skew = 0, settled } = options;
  const memory = source.bytes > chunkBytes ? options.memory : undefined;
  const leave = memory?.join();
  try {
    for (let [number, offset] = [0, 0]; offset < source.bytes; number += 1) {
      const end = Math.min((number + 1) * chunkBytes - skew, source.bytes);
      const bytes = end - offset;
      if (settled?.has(number) !== true) {
        const release = await budget.acquire(bytes, signal);
        const pooled = memory?.take(release);
        yield {
          number,
          bytes: await readExactly(source, { path: options.path, offset, bytes }, pooled?.into),
          release: pooled?.release ?? release,
        };
      }
      offset = end;
    }
  } finally {
    leave?.();
  }
}

/**
 * The unfinished chunk is not charged to the budget, or slow streams would exhaust it and none could finish. Its buffer
 * grows as bytes arrive; once a stream has delivered a whole chunk, it gets full-size buffers.
 */
async function* splitStream(
  stream: AsyncIterable<Uint8Array>,
  options: ChunkerOptions,
  budget: BudgetShare,
  signal: AbortSignal,
): AsyncGenerator<SourceChunk> {
  let buffer: Uint8Array = emptyBytes;
  let filled = 0;
  let number = 0;
  let capacity = options.chunkBytes - (options.skew ?? 0);
  for await (const part of stream) {
    for (let at = 0; at < part.length; ) {
      const taken = Math.min(part.length - at, capacity - filled);
      if (filled + taken > buffer.length) {
        const newSize =
          number > 0 ? capacity : Math.max(limits.streamBufferBytesMin, 4 * buffer.length, filled + taken);
        const pooled = newSize >= capacity && options.memory !== undefined ? chunkBuffers.take(capacity) : undefined;
        const grown = pooled ?? new Uint8Array(Math.min(capacity, newSize));
        grown.set(buffer.subarray(0, filled));
        buffer = grown;
      }
      buffer.set(part.subarray(at, at + taken), filled);
      filled += taken;
      at += taken;
      if (filled < capacity) continue;
      yield { number, bytes: buffer, release: releaseWithBuffer(buffer, await budget.acquire(capacity, signal)) };
      buffer = emptyBytes;
      filled = 0;
      number += 1;
      capacity = options.chunkBytes;
    }
  }
  if (filled > 0)
    yield {
      number,
      bytes: buffer.subarray(0, filled),
      release: releaseWithBuffer(buffer, await budget.acquire(buffer.length, signal)),
    };
}

/** A release may be called twice, and by then the buffer may belong to another reader. */
function releaseWithBuffer(bytes: Uint8Array, release: Release): Release {
  let owned: Uint8Array | undefined = bytes;
  return () => {
    if (owned !== undefined) chunkBuffers.release(owned);
    owned = undefined;
    release();
  };
}
