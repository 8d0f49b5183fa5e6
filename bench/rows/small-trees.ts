// What the rows with trees of small files have in common.

import { rm } from 'node:fs/promises';
import type { Bench } from '../harness/bench.ts';
import type { Trial } from '../harness/contender.ts';
import { mustBeEqual } from '../harness/random-tree.ts';

export const smallKiB = [4, 16] as const;

/** Brings a tree down with `get`, compares it and removes it. */
export function fetching({ bench, source }: { readonly bench: Bench; readonly source: string }, groups: Trial['groups'], get: (target: string) => Promise<unknown>): Trial {
  const target = `${bench.folder}/target`;
  return { groups, work: async () => void await get(target), check: async () => {
    await mustBeEqual(bench, { source, copy: target });
    await rm(target, { recursive: true });
  } };
}
