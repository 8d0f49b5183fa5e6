// What a cluster knows of the standbys that follow its backups (docs/standby.md).

import { durationText } from '../base/human-format.ts';
import { limits } from '../base/limits.ts';

/** `forgotten`: until its next receipt. `promoted`: this cluster is that standby. The state stores the position. */
export const standbyStates = ['following', 'forgotten', 'promoted'] as const;

export interface StandbyRecord {
  /** Names its receipt in the target. */
  readonly id: string;
  readonly name: string;
  /** The time in its last receipt, by its own clock. */
  readonly receiptMs: number;
  /** The same, but not later than when the receipt was first seen. */
  readonly provedMs: number;
  /** The time of the point that it holds. */
  readonly pointMs: number;
  readonly state: (typeof standbyStates)[number];
}

export interface StandbyHealth {
  readonly name: string;
  readonly provedAgeMs: number;
  readonly pointAgeMs: number;
  readonly isOverdue: boolean;
}

/** `overdueMs` is that of the target. */
export function standbyHealthOf(
  { name, provedMs, pointMs }: StandbyRecord,
  { overdueMs, nowMs }: { readonly overdueMs: number; readonly nowMs: number },
): StandbyHealth {
  const ageMs = nowMs - provedMs;
  return {
    name,
    provedAgeMs: Math.max(0, ageMs),
    pointAgeMs: Math.max(0, nowMs - pointMs),
    isOverdue: ageMs > overdueMs + limits.standbyCycleMs || ageMs < -limits.clockToleranceMs,
  };
}

export function standbyText({ provedAgeMs, pointAgeMs }: Pick<StandbyHealth, 'provedAgeMs' | 'pointAgeMs'>): string {
  return `proved ${durationText(provedAgeMs)} ago that it can take over, with the files of ${durationText(pointAgeMs)} ago`;
}
