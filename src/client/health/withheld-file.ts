// Files whose chunk ids the trackers withhold from this user: files that the user may not read, and small files in a
// bundle, which also holds other users' files. A check can only find out whether such a file is readable.

import { within } from '../../async/deadline.ts';
import { isOffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { manifestAnswer } from '../../protocol/namespace-api.ts';
import type { CheckDeps } from './fsck.ts';

export type WithheldState = 'readable' | 'unreadable' | 'denied';

/** The tracker reads a bundled file from the seeders and compares it with its content id. */
export async function probeWithheld(
  path: string,
  { trackers, clock }: Pick<CheckDeps, 'trackers' | 'clock'>,
  signal: AbortSignal,
): Promise<WithheldState> {
  try {
    await within(signal, limits.trackerReadMs, clock, (inner) =>
      trackers.read('manifest', { path }, manifestAnswer, inner),
    );
    return 'readable';
  } catch (error) {
    if (signal.aborted || !isOffshoreError(error)) throw error;
    return error.code === 'permission-denied' ? 'denied' : 'unreadable';
  }
}
