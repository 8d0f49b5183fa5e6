// What statfs(2) reports: the nearest quota if there is one, and otherwise the cluster's space.

import { limits } from '../../base/limits.ts';
import type { QuotaUse } from '../../model/tree-quota.ts';
import type { Space } from './answer.ts';

interface ClusterSpace {
  readonly totalBytes: number;
  readonly freeBytes: number;
  readonly inodes: number;
}

const blockBytes = 4096;
const unlimitedInodes = 2 ** 32;

/** `quotas`: the nearest first. */
export function spaceOf(cluster: ClusterSpace, quotas: readonly QuotaUse[]): Space {
  const boundsOf = (unit: 'bytes' | 'inodes') =>
    quotas.flatMap((use) => {
      const total = use.quota[unit];
      return total === undefined ? [] : [{ total, free: Math.max(0, total - use[unit]) }];
    });
  const [bytes, [inodes]] = [boundsOf('bytes'), boundsOf('inodes')];
  const blocksOf = (count: number): number => Math.floor(count / blockBytes);
  return {
    blockBytes,
    blocks: blocksOf(bytes[0]?.total ?? cluster.totalBytes),
    freeBlocks: blocksOf(bytes[0]?.free ?? cluster.freeBytes),
    availableBlocks: blocksOf(Math.min(cluster.freeBytes, ...bytes.map(({ free }) => free))),
    inodes: inodes?.total ?? (quotas[0] ?? cluster).inodes + unlimitedInodes,
    freeInodes: inodes?.free ?? unlimitedInodes,
    nameBytesMax: limits.nameBytesMax,
  };
}
