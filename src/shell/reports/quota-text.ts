// Quotas and how full something is, in the words of `df`, `quota` and `stat`.

import type { TreeQuota } from '../../model/tree-quota.ts';

export function quotaText({ bytes, inodes }: TreeQuota): string {
  return `${bytes ?? 'unlimited'} bytes, ${inodes ?? 'unlimited'} inodes`;
}

/** Rounded up; `-` without a bound. */
export function percentUsed(used: number, bound: number | undefined): string {
  if (bound === undefined) return '-';
  return bound === 0 ? '100%' : `${Math.ceil((used * 100) / bound)}%`;
}
