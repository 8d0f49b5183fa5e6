// The read-ahead policy: random reads fetch only their own blocks, and sequential reads fetch a growing window. Pure.

import { limits } from '../../../base/limits.ts';

/** The blocks of a file from `first` (inclusive) to `next` (exclusive). */
export interface BlockRange {
  readonly first: number;
  readonly next: number;
}

/** A run of sequential reads. */
export interface SequentialRun {
  /** The block after the last one read. */
  readonly next: number;
  /** How many reads have continued the run. */
  readonly steps: number;
}

const blocksPerUnit = limits.chunkBytesMax / limits.blockBytes;

/** The runs of a file after a read. The run that contains the read comes first. */
export function afterRead(
  runs: readonly SequentialRun[],
  read: BlockRange,
): readonly [SequentialRun, ...SequentialRun[]] {
  // The last block may not have been read to its end.
  const previous = runs.find(({ next }) => read.first === next || read.first === next - 1);
  const others = runs.filter((run) => run !== previous).slice(0, limits.mountRunsPerFileMax - 1);
  if (previous === undefined) {
    // Linux requests more than one block at the start of a file that is read sequentially. Counting that as a step
    // fetches small files in one request.
    return [{ next: read.next, steps: read.first === 0 && read.next > 1 ? 1 : 0 }, ...others];
  }
  return [read.next <= previous.next ? previous : { next: read.next, steps: previous.steps + 1 }, ...others];
}

/** The block up to which to fetch after this read. `blocks` is the length of the file. */
export function readAheadEnd({ next, steps }: SequentialRun, blocks: number): number {
  if (steps === 0) return next;
  if (steps === 1) return Math.min(blocks, next + limits.mountBlocksAheadFirst);
  // Fetch whole chunks: they are verified against their ids, and transfer most efficiently.
  return Math.min(blocks, (Math.ceil(next / blocksPerUnit) + limits.mountBlocksAhead) * blocksPerUnit);
}

/** The missing blocks in a range, split so that no piece exceeds a request for one chunk. */
export function missingRanges(
  { first, next }: BlockRange,
  isCached: (block: number) => boolean,
): readonly BlockRange[] {
  const ranges: BlockRange[] = [];
  let begin: number | undefined;
  for (let block = first; block <= next; block += 1) {
    const isMissing = block < next && !isCached(block);
    if (begin !== undefined && (!isMissing || block % blocksPerUnit === 0)) {
      ranges.push({ first: begin, next: block });
      begin = undefined;
    }
    if (isMissing) begin ??= block;
  }
  return ranges;
}
