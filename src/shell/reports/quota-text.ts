// Quotas and how full something is, in the words of `df`, `quota` and `stat`.

import type { TreeQuota } from '../../model/tree-quota.ts';
import { counted } from '../core/format.ts';

export function quotaText({ bytes, inodes }: TreeQuota): string {
  return `${limitText(bytes, 'byte')}, ${limitText(inodes, 'inode')}`;
}

function limitText(limit: number | undefined, unit: string): string {
  return limit === undefined ? `unlimited ${unit}s` : counted(limit, unit, `${unit}s`);
}

/** Rounded up; `-` without a bound. */
export function percentUsed(used: number, bound: number | undefined): string {
  if (bound === undefined) return '-';
  return bound === 0 ? '100%' : `${Math.ceil((used * 100) / bound)}%`;
}
