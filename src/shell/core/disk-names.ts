// Decides the name that an entry of the cluster gets on a local disk. Other users choose these names, so every one
// passes `toDiskName` before anything is created, changed or removed: the result is one name in its directory, and no
// two entries get the same one. Only the disk knows which names it confuses (transfer/name-collisions.ts).

import { OffshoreError } from '../../base/errors.ts';
import { fromWindowsName, toWindowsName } from '../../base/windows-names.ts';

export type NameRules = 'posix' | 'windows';

/** These are devices in every directory, also with an extension ("Naming Files, Paths, and Namespaces", Microsoft). */
const deviceName = /^(?:con|prn|aux|nul|conin\$|conout\$|(?:com|lpt)[0-9¹²³]) *(?:\.|$)/i;

/** Throws `invalid-name` for a name that cannot be stored. */
export function toDiskName(name: string, rules: NameRules): string {
  const problem = problemOf(name, rules);
  if (problem !== undefined) throw new OffshoreError('invalid-name', { name }, { message: problem });
  return rules === 'windows' ? toWindowsName(name) : name;
}

/** The inverse of `toDiskName`. Undefined for a local name that it never returns. */
export function fromDiskName(diskName: string, rules: NameRules): string | undefined {
  if (rules === 'posix') return diskName;
  const name = fromWindowsName(diskName);
  return problemOf(name, rules) === undefined && toWindowsName(name) === diskName ? name : undefined;
}

/** A relative path as `toDiskName` spells it, for reading and for messages. It never throws. */
export function spellDiskPath(relativePath: string, rules: NameRules): string {
  return rules === 'windows' ? relativePath.split('/').map(toWindowsName).join('/') : relativePath;
}

function problemOf(name: string, rules: NameRules): string | undefined {
  if (/^\.{0,2}$|[/\0]/.test(name)) return 'The name would lead out of its directory';
  if (rules === 'posix') return undefined;
  if (deviceName.test(toWindowsName(name))) return 'Windows reserves this name for a device. Rename it';
  // The second kind would collide with the substitute of another name.
  if ([...name].some((character) => character < ' ') || fromWindowsName(toWindowsName(name)) !== name)
    return 'The name has a character that cannot be stored on Windows. Rename it';
  return undefined;
}
