// A note on how much space removed files and older versions use, and how to free it. Shown wherever users check space
// usage.

import { MiB } from '../../base/limits.ts';
import { formatSize } from '../core/format.ts';

/** Whether the amount is large enough to report. */
export function isWorthReporting(bytes: number): boolean {
  return bytes >= MiB;
}

export function historyNote(bytes: number): string {
  return `${formatSize(bytes, 'binary')} is used by removed files and older versions. The cluster deletes them when it needs the space. To free it now: \`trash empty\`, then \`gc run --now\``;
}
