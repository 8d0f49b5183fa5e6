// Requests that a writer may skip because a program is waiting in fsync(2). Neither shortcut risks data: the trackers
// refuse a stamp that is too old (`reupload`), and a seeder stores a chunk once, however often it is sent.

import { limits } from '../../base/limits.ts';
import type { StampAge } from '../wire/layout-cache.ts';

export interface Shortcuts {
  readonly stamp: StampAge;
  /** `unless-small`: small data is sent without checking whether the seeders have it. */
  readonly touch: 'always' | 'unless-small' | 'never';
}

export const noShortcuts: Shortcuts = { stamp: 'fresh', touch: 'always' };
export const allShortcuts: Shortcuts = { stamp: 'recent', touch: 'unless-small' };
/** For a file that is changed in place, such as a database: the seeders hardly ever have its new chunks. */
export const editShortcuts: Shortcuts = { stamp: 'recent', touch: 'never' };

export function skipsTouch(chunks: Iterable<{ readonly bytes: Uint8Array }>, { touch }: Shortcuts): boolean {
  if (touch !== 'unless-small') return touch === 'never';
  return [...chunks].reduce((sum, { bytes }) => sum + bytes.length, 0) <= limits.untouchedBytesMax;
}
