// Splits a source into chunks, in order, one buffer each. Each chunk is charged to the upload's memory budget: before
// it is read for a file, and once it has arrived for a stream. The consumer of the piece releases it. A piece shorter
// than `chunkBytes` is the last one.

import { chunkBuffers } from '../../async/chunk-buffers.ts';
import type { Release } from '../../async/semaphore.ts';
import { emptyBytes } from '../../base/bytes.ts';
import { OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import type { BudgetShare } from './budget-share.ts';
import type { FileSource, UploadSource } from '../remote-files.ts';
import type { PieceMemory } from './piece-memory.ts';

export interface Piece {
  readonly number: number;
  readonly bytes: Uint8Array;
  readonly release: Release;
}

export interface CutOptions {
  readonly path: string;
  readonly chunkBytes: number;
  /** The source's offset within its first chunk. The first piece is shorter by this much. */
  readonly skew?: number;
  /** Numbers of the file's chunks to skip. The set may grow meanwhile. */
  readonly settled?: ReadonlySet<number>;
  /** Buffers for the pieces of a file. If set, any piece may be overwritten after its `release`, even a stream's. */
  readonly memory?: PieceMemory;
}

export function cut(
  source: UploadSource,
  options: CutOptions,
  budget: BudgetShare,
  signal: AbortSignal,
): AsyncGenerator<Piece> {
  return source.kind === 'file'
    ? cutFile(source, options, budget, signal)
    : cutStream(source.stream, options, budget, signal);
}

/** Puts a peeked piece back in front of the rest, unless it has been settled since. */
export async function* withFirst(
  first: IteratorResult<Piece, unknown>,
  rest: AsyncGenerator<Piece>,
  settled: ReadonlySet<number> = new Set(),
): AsyncGenerator<Piece> {
  if (first.done !== true) {
    if (settled.has(first.value.number)) first.value.release();
    else yield first.value;
  }
  yield* rest;
}

/** Reads exactly this range. Throws `changed` if the file has shrunk. */
export async function readPiece(
  source: FileSource,
  at: { readonly path: string; readonly offset: number; readonly bytes: number },
  into?: Uint8Array,
): Promise<Uint8Array> {
  const bytes = at.bytes === 0 ? new Uint8Array(0) : await source.read(at.offset, at.bytes, into);
  if (bytes.length !== at.bytes) throw new OffshoreError('changed', { path: at.path, offset: at.offset });
  return bytes;
}

async function* cutFile(
  source: FileSource,
  options: CutOptions,
  budget: BudgetShare,
  signal: AbortSignal,
): AsyncGenerator<Piece> {
  const { chunkBytes, skew = 0, settled } = options;
  const memory = source.bytes > chunkBytes ? options.memory : undefined;
  const leave = memory?.join();
  try {
    for (let [number, offset] = [0, 0]; offset < source.bytes; number += 1) {
      const end = Math.min((number + 1) * chunkBytes - skew, source.bytes);
      const bytes = end - offset;
      if (settled?.has(number) !== true) {
        const release = await budget.acquire(bytes, signal);
        const place = memory?.take(release);
        yield {
          number,
          bytes: await readPiece(source, { path: options.path, offset, bytes }, place?.into),
          release: place?.release ?? release,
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
async function* cutStream(
  stream: AsyncIterable<Uint8Array>,
  options: CutOptions,
  budget: BudgetShare,
  signal: AbortSignal,
): AsyncGenerator<Piece> {
  let open: Uint8Array = emptyBytes;
  let filled = 0;
  let number = 0;
  let room = options.chunkBytes - (options.skew ?? 0);
  for await (const part of stream) {
    for (let at = 0; at < part.length; ) {
      const taken = Math.min(part.length - at, room - filled);
      if (filled + taken > open.length) {
        const wanted = number > 0 ? room : Math.max(limits.streamBufferBytesMin, 4 * open.length, filled + taken);
        const pooled = wanted >= room && options.memory !== undefined ? chunkBuffers.take(room) : undefined;
        const grown = pooled ?? new Uint8Array(Math.min(room, wanted));
        grown.set(open.subarray(0, filled));
        open = grown;
      }
      open.set(part.subarray(at, at + taken), filled);
      filled += taken;
      at += taken;
      if (filled < room) continue;
      yield { number, bytes: open, release: returning(open, await budget.acquire(room, signal)) };
      open = emptyBytes;
      filled = 0;
      number += 1;
      room = options.chunkBytes;
    }
  }
  if (filled > 0)
    yield {
      number,
      bytes: open.subarray(0, filled),
      release: returning(open, await budget.acquire(open.length, signal)),
    };
}

/** A release may be called twice, and by then the buffer may belong to another reader. */
function returning(bytes: Uint8Array, release: Release): Release {
  let held: Uint8Array | undefined = bytes;
  return () => {
    if (held !== undefined) chunkBuffers.giveBack(held);
    held = undefined;
    release();
  };
}
