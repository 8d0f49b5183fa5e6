// Requests that a writer may leave out because a program waits for it in fsync(2). Neither risks data: the trackers
// refuse a stamp that is too old (`reupload`), and a seeder stores a chunk once, however often it is sent.

import { limits } from '../../base/limits.ts';
import type { StampAge } from '../wire/layout-cache.ts';

export interface Shortcuts {
  readonly stamp: StampAge;
  /** `unless-small`: a few bytes are sent without asking whether the seeders have them. */
  readonly touch: 'always' | 'unless-small';
}

export const noShortcuts: Shortcuts = { stamp: 'fresh', touch: 'always' };
export const allShortcuts: Shortcuts = { stamp: 'recent', touch: 'unless-small' };

export function skipsTouch(chunks: Iterable<{ readonly bytes: Uint8Array }>, { touch }: Shortcuts): boolean {
  if (touch === 'always') return false;
  return [...chunks].reduce((sum, { bytes }) => sum + bytes.length, 0) <= limits.untouchedBytesMax;
}
