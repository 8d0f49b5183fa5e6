// How trackers are shown by `status` and `tracker ls`: one row each, `-` for what a tracker that does not answer could not say.

import type { TrackerStatus } from '../../protocol/status-api.ts';
import { formatSize } from '../core/format.ts';

export function trackerRow(tracker: TrackerStatus): string[] {
  const said = (label: string, value: string | number | undefined): string => (value === undefined ? '-' : `${label} ${value}`);
  return [
    String(tracker.name), tracker.role, said('term', tracker.term), said('commit', tracker.commit), said('applied', tracker.applied), said('lag', tracker.lag),
    said('state', tracker.state), [tracker.url, ...remarks(tracker)].join('  '),
  ];
}

/** What is not as it usually is. */
export function remarks(tracker: Pick<TrackerStatus, 'disk' | 'receiving'>): string[] {
  const { disk, receiving } = tracker;
  return [
    ...(disk === undefined || disk === 'ample' ? [] : [`disk ${disk}`]),
    ...(receiving === undefined ? [] : [`is fetching the state at index ${receiving.index}: ${receiving.entries} rows, ${formatSize(receiving.bytes, 'binary')} so far`]),
  ];
}

/** `seeder-2` before `seeder-10`. */
export function byName(left: { readonly name: string }, right: { readonly name: string }): number {
  return left.name.localeCompare(right.name, 'en', { numeric: true });
}
