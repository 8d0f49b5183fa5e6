// What to do about a tracker that must not go on with its data: the one cure, with its own name and folder, for the log and for people.

import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import type { TrackerOptions } from '../../config/core/role-options.ts';

const curedByReplacement = ['wiped-member', 'log-damaged', 'state-damaged'] as const;

/** Errors of another kind pass as they are. */
export function withCure(error: Error, { id, data }: Pick<TrackerOptions, 'id' | 'data'>): Error {
  if (!isOffshoreError(error) || !curedByReplacement.some((code) => code === error.code)) return error;
  // An empty folder under a known name may also be that of a second machine, and then the first one must not be replaced.
  const first = error.code === 'wiped-member' ? `If ${id} is running on another machine, give this tracker a different name (--id). If it lost its disk, replace it. ` : '';
  const hint = `${first}The other trackers have all the metadata. 1. Move ${data} aside. 2. Restart this tracker with --join (local cluster: offshore cluster start ${id} --join). 3. offshore tracker replace ${id}`;
  return new OffshoreError(error.code, { ...error.details, hint }, { cause: error.cause, message: error.message });
}
