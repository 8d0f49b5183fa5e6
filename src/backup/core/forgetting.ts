// Decides which points are kept. It counts the hours, days and months that have points, and never reads a clock, so a
// wrong clock or a long outage cannot expire a backup.

import type { KeepPolicy } from '../../model/backup.ts';

export interface PointSummary {
  readonly name: string;
  readonly wallMs: number;
  /** Everything that it needs is in the target. */
  readonly isComplete: boolean;
}

/** `points` are ordered newest first. The newest point and the newest complete point are always kept. */
export function keptPoints(
  points: readonly PointSummary[],
  { hourly, daily, monthly }: KeepPolicy,
): ReadonlySet<string> {
  const kept = [points[0], points.find(({ isComplete }) => isComplete)];
  for (const [count, form] of [
    [hourly, 'YYYY-MM-DDTHH'],
    [daily, 'YYYY-MM-DD'],
    [monthly, 'YYYY-MM'],
  ] as const) {
    const best = new Map<string, PointSummary>();
    for (const point of points) {
      const period = new Date(point.wallMs).toISOString().slice(0, form.length);
      const newer = best.get(period);
      if (newer === undefined ? best.size < count : point.isComplete && !newer.isComplete) best.set(period, point);
    }
    for (const point of best.values()) kept.push(point);
  }
  return new Set(kept.flatMap((point) => point?.name ?? []));
}
