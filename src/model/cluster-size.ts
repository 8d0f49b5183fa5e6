// Compares a cluster with the size that one cluster is for.

import { countText, sizeText } from '../base/human-format.ts';
import { limits } from '../base/limits.ts';

interface ClusterSize {
  readonly inodes: number;
  readonly bytes: number;
  readonly seeders: readonly unknown[];
  readonly changesPerDay?: number;
}

export function sizeWarnings({ inodes, bytes, seeders, changesPerDay = 0 }: ClusterSize): readonly string[] {
  const measures = [
    [inodes, limits.statedInodes, (count: number) => countText(count, 'file')],
    [bytes, limits.statedBytes, sizeText],
    [seeders.length, limits.statedSeeders, (count: number) => countText(count, 'disk')],
    [changesPerDay, limits.statedChangesPerDay, (count: number) => `${countText(count, 'change')} a day`],
  ] as const;
  return measures
    .filter(([value, stated]) => value >= limits.statedWarningShare * stated)
    .map(
      ([value, stated, text]) =>
        `This cluster has ${text(value)}, and one cluster is for ${text(stated)}. Plan a second one.`,
    );
}
