// How the parts of an upload are cut into chunks, and how an object remembers their lengths.

import { KiB, limits, MiB } from '../../base/limits.ts';
import type { ObjectRecord } from '../../model/s3.ts';

/**
 * All chunks of a file but the last have one length. So a part is cut into equal chunks where that is possible: equal parts then join without a copy,
 * although they arrive at different processes.
 */
export function chunkBytesOfPart(bytes: number): number {
  const usual = limits.chunkBytesDefault;
  if (bytes <= usual || (bytes % (64 * KiB) !== 0 && bytes % 1000 !== 0)) return usual;
  for (let count = Math.ceil(bytes / usual); bytes / count >= MiB; count += 1)
    if (bytes % count === 0) return bytes / count;
  return usual;
}

/** Undefined when they are too irregular to be remembered. */
export function toRuns(lengths: readonly number[]): ObjectRecord['parts'] {
  const runs: [number, number][] = [];
  for (const bytes of lengths) {
    const last = runs.at(-1);
    if (last?.[0] === bytes) last[1] += 1;
    else runs.push([bytes, 1]);
  }
  return runs.length > limits.s3PartsKeptMax ? undefined : runs;
}

/** None for an object that was not uploaded in parts. */
export function partLengths({ parts = [] }: ObjectRecord): readonly number[] {
  if (parts.reduce((sum, [, count]) => sum + count, 0) > limits.s3PartsMax) return [];
  return parts.flatMap(([bytes, count]) => new Array<number>(count).fill(bytes));
}
