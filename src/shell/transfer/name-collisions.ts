// Disks of Windows and macOS, and FAT on Linux, treat several names as one: by case, by Unicode form, or as a short
// name. An entry must never replace another through such an alias, or be merged into it. Their rules differ, so the
// disk is asked.

import { OffshoreError } from '../../base/errors.ts';
import { baseName } from '../../base/fs-path.ts';
import { parentOf } from '../core/remote-path.ts';
import { findLocalNow, listLocal } from '../files/local-files.ts';

/** The latest call of `inTurn` for each folded name. */
const turns = new Map<string, Promise<unknown>>();

/** Throws `exists` if the path leads to an entry that its directory lists under another name. */
export async function mustNotBeAlias(path: string): Promise<void> {
  if (findLocalNow(path) === undefined) return;
  const name = baseName(path);
  // A drop box can be written but not listed.
  const entries = await listLocal(parentOf(path)).catch(() => undefined);
  if (entries === undefined || entries.some((entry) => 'name' in entry && entry.name === name)) return;
  throw new OffshoreError(
    'exists',
    { hint: 'Rename one of them.' },
    { message: 'The local disk does not distinguish this name from another one in its directory' },
  );
}

/** Runs `work` after the earlier calls for names that a disk might confuse with this one. */
export async function inTurn<Result>(path: string, work: () => Promise<Result>): Promise<Result> {
  const key = baseName(path).normalize('NFD').toUpperCase().toLowerCase();
  const result = turns.get(key)?.then(work, work) ?? work();
  turns.set(key, result);
  try {
    return await result;
  } finally {
    if (turns.get(key) === result) turns.delete(key);
  }
}
