// What to do about a tracker that must not go on with its data: the one cure, with its own name and folder, for the log and for people.

import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import { isNewerFormat } from '../../base/newer-format.ts';
import { shellWord } from '../../base/shell-word.ts';
import type { TrackerOptions } from '../../config/core/role-options.ts';

const curedByReplacement = ['wiped-member', 'log-damaged', 'state-damaged'] as const;

/** Errors of another kind pass as they are. */
export function withCure(error: Error, { id, data }: Pick<TrackerOptions, 'id' | 'data'>): Error {
  const upgrade = upgradeAdvice(error, data);
  if (upgrade !== undefined) return upgrade;
  if (!isOffshoreError(error)) return error;
  const cured = (hint: string): OffshoreError => new OffshoreError(error.code, { ...error.details, hint }, { cause: error.cause, message: error.message });
  const recover = 'start this tracker once with --recover';
  if (error.code === 'rolled-back') return cured(`To keep the newer changes, start ${String(error.details['newer'])} once with --recover. To discard them, ${recover}.`);
  if (error.code === 'superseded') return cured(`To read what only it has: offshore --disks ${shellWord(data)} SEEDER-DIRECTORY… shell. To rejoin: 1. Move ${data} aside. 2. Restart this tracker with --join. 3. offshore tracker add ${id} URL`);
  if (!curedByReplacement.some((code) => code === error.code)) return error;
  // An empty folder under a known name may also be that of a second machine, and then the first one must not be replaced.
  const first = error.code === 'wiped-member' ? `If ${id} is running on another machine, give this tracker a different name (--id). If it lost its disk, replace it. ` : '';
  return cured(`${first}If the other trackers have a leader, they have all the metadata. 1. Move ${data} aside. 2. Restart this tracker with --join (local cluster: offshore cluster start ${id} --join). 3. offshore tracker replace ${id}. If there are no others, ${recover}.`);
}

/** Undefined unless the log or the state holds something that a newer program wrote. */
export function upgradeAdvice(error: Error, data: string): OffshoreError | undefined {
  const details = isOffshoreError(error) ? error.details : {};
  const isUnknown = isOffshoreError(error, 'version-unsupported') && ('what' in details || ('level' in details && 'supported' in details));
  // LevelDB's own files are examined before their checksums, and name themselves in `reason`.
  if (!isUnknown && !isNewerFormat(error) && !(isNewerFormat(error.cause) && !('reason' in details))) return undefined;
  const hint = `Upgrade offshore on this machine, and start it again. Keep ${data} as it is: nothing is damaged.`;
  return new OffshoreError('version-unsupported', { ...details, hint }, { cause: error, message: 'The cluster uses a format that only a newer version of OFFSHORE supports' });
}
