// Chooses a file's chunk size. A file that is written sequentially gets the largest chunks. A file that is changed in
// place, or repeatedly appended to and synced, is rechunked once to a smaller size, because each change rewrites every
// chunk that it modifies.

import { limits } from '../../base/limits.ts';
import type { ByteSpan } from './chunk-plan.ts';

/** The extent of a change to a file, before its chunks are stored. */
export interface InPlaceChange {
  /** The modified ranges, sorted and disjoint. */
  readonly spans: readonly ByteSpan[];
  /** Length of the file afterwards. */
  readonly fileBytes: number;
  /** The file's size before the change, excluding holes. */
  readonly dataBytes: number;
  readonly chunkBytes: number;
}

/**
 * The chunk size for a file that is changed in place. Each change lists all pages of the manifest, so there are at most
 * 64 pages up to 2 GiB, and 1,024 beyond.
 */
export function editChunkBytes(fileBytes: number, chunkBytesMax: number): number {
  const smallest = Math.max(limits.fineChunkBytesMin, chunkBytesMax / limits.fineChunksMax);
  const middle = 4 * smallest;
  for (let size = smallest; size < chunkBytesMax; size *= 2) {
    const pagesMax = size < middle ? limits.finePagesMax : limits.finePagesMostMax;
    if (fileBytes <= size * limits.pageEntriesMax * pagesMax) return size;
  }
  return chunkBytesMax;
}

/**
 * The chunk size to which a change rechunks a file. A preallocated file that is filled from its start is probably a
 * write-ahead log. Its changes are adjacent, so larger chunks waste little and halve the cost of listing them.
 */
export function chunkBytesAfter({ spans, fileBytes, dataBytes }: InPlaceChange, chunkBytesMax: number): number {
  const isLog = dataBytes === 0 && spans.length === 1 && spans[0]?.start === 0;
  return isLog ? logChunkBytes(fileBytes, chunkBytesMax) : editChunkBytes(fileBytes, chunkBytesMax);
}

/**
 * The probability that a change rechunks the file: a multiple of the ratio of its wasted bytes to the file's data. So a
 * file of a few chunks is rechunked at the first change, and a large file once its changes have cost about as much as
 * rechunking. This needs no state shared between programs or machines.
 */
export function rechunkProbability(change: InPlaceChange, chunkBytesMax: number): number {
  const { spans, fileBytes, chunkBytes } = change;
  const dataBytes = spans.reduce((sum, { start, end }) => sum + end - start, change.dataBytes);
  const editSize = editChunkBytes(fileBytes, chunkBytesMax);
  const isSmallEnough = chunkBytes <= logChunkBytes(fileBytes, chunkBytesMax);
  if (isSmallEnough || fileBytes <= editSize || dataBytes > limits.cutAnewBytesMax) return 0;
  return Math.min(1, (limits.cutAnewFactor * wastedBytes(change)) / dataBytes);
}

function logChunkBytes(fileBytes: number, chunkBytesMax: number): number {
  return Math.max(editChunkBytes(fileBytes, chunkBytesMax), chunkBytesMax / limits.logChunksMax);
}

/** Unchanged bytes that are stored again because they share a chunk with changed bytes. */
function wastedBytes({ spans, fileBytes, chunkBytes }: InPlaceChange): number {
  let [wasted, next] = [0, 0];
  for (const { start, end } of spans) {
    const first = Math.max(next, Math.floor(start / chunkBytes));
    next = Math.max(next, Math.ceil(end / chunkBytes));
    wasted += Math.max(0, Math.min(next * chunkBytes, fileBytes) - first * chunkBytes) - (end - start);
  }
  return Math.max(0, wasted);
}
