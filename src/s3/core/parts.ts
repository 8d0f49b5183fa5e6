// Run-length encoding of an object's part lengths.

import { limits } from '../../base/limits.ts';
import type { ObjectRecord } from '../../model/s3.ts';

/** Undefined if the lengths need too many runs to be stored. */
export function toRuns(lengths: readonly number[]): ObjectRecord['parts'] {
  const runs: [number, number][] = [];
  for (const bytes of lengths) {
    const last = runs.at(-1);
    if (last?.[0] === bytes) last[1] += 1;
    else runs.push([bytes, 1]);
  }
  return runs.length > limits.s3StoredPartsMax ? undefined : runs;
}

/** Empty for an object that was not uploaded in parts. */
export function partLengths({ parts = [] }: ObjectRecord): readonly number[] {
  if (parts.reduce((sum, [, count]) => sum + count, 0) > limits.s3PartsMax) return [];
  return parts.flatMap(([bytes, count]) => new Array<number>(count).fill(bytes));
}
