// Gives a finished file its name, in one step: over what is there, or beside it under a number. Then the name is as durable as the file.

import * as fs from 'node:fs/promises';
import { OffshoreError } from '../../base/errors.ts';
import { baseName } from '../../base/fs-path.ts';
import { parentOf } from '../core/remote-path.ts';
import { quoteName } from '../failure.ts';
import { errnoOf, findLocal, findLocalNow, renameLocal } from '../files/local-files.ts';
import { localRules } from '../files/local-paths.ts';
import { DirectorySyncs } from './directory-syncs.ts';
import { inTurn, mustNotBeAlias } from './name-collisions.ts';

/**
 * `replace` writes over a file as cp does; `number` goes to `name(1).ext` when something has the name. `new`: nothing had it when the tree here was looked
 * at, so what has it now is not to be lost: often a file of this very tree, on a disk that does not tell `A` from `a`.
 */
export type Existing = 'replace' | 'number' | 'new';

const folderSyncs = new DirectorySyncs(syncLocal);

/** Returns the path that the file got. */
export async function placeLocal(file: string, path: string, existing: Existing): Promise<string> {
  const placed = await (existing === 'number' ? placeNumbered(file, path) : existing === 'new' ? inTurn(path, () => placeNew(file, path)) : replaceByRename(file, path));
  await folderSyncs.sync(parentOf(path));
  return placed;
}

async function replaceByRename(file: string, path: string): Promise<string> {
  mustBeReplaceable(path);
  await renameLocal(file, path);
  return path;
}

async function placeNew(file: string, path: string): Promise<string> {
  if (findLocalNow(path) === undefined) return replaceByRename(file, path);
  await mustNotBeAlias(path);
  throw new OffshoreError('exists', { path }, { message: `${quoteName(path)} appeared during the download: another program created it` });
}

/** A file or a link, or nothing yet. To rename over /dev/null would break the machine. */
export function mustBeReplaceable(path: string): void {
  const there = findLocalNow(path);
  if (there?.kind === 'directory') throw new OffshoreError('is-a-directory', { path }, { message: `${quoteName(path)} is a directory on this machine` });
  if (there?.kind === 'other') throw new OffshoreError('not-a-file', { path }, { message: `${quoteName(path)} is a device or a pipe on this machine: use cat PATH > …` });
}

/** `link` refuses an existing name in one step, so two downloads of one name never overwrite each other. */
async function placeNumbered(file: string, path: string): Promise<string> {
  for (let number = 0; ; number += 1) {
    const candidate = number === 0 ? path : numberedName(path, number);
    try {
      await fs.link(file, candidate);
      await fs.unlink(file);
      return candidate;
    } catch (error) {
      const code = errnoOf(error);
      if (code === 'EEXIST') continue;
      // On Windows, libuv reports FAT's refusal as EISDIR.
      if (!['EPERM', 'ENOTSUP', 'EOPNOTSUPP', 'ENOSYS', 'EISDIR'].includes(code ?? '')) throw error;
      // A file system without hard links: the look before the rename is the best there is.
      if ((await findLocal(candidate, 'never')) !== undefined) continue;
      await renameLocal(file, candidate);
      return candidate;
    }
  }
}

/** `a.tar(1).gz`: the number goes before the last extension, as the original shell did. */
export function numberedName(path: string, number: number): string {
  const name = baseName(path);
  const dot = name.lastIndexOf('.');
  const cut = path.length - name.length + (dot > 0 ? dot : name.length);
  return `${path.slice(0, cut)}(${number})${path.slice(cut)}`;
}

/** A file's bytes, or the names in a directory, will be there after a power loss. */
export async function syncLocal(path: string): Promise<void> {
  // Windows syncs only what is open for writing.
  const handle = await fs.open(path, localRules === 'windows' ? 'r+' : 'r').catch(() => undefined);
  if (handle === undefined) return;
  try {
    // Some file systems cannot sync a directory; the file itself is safe by then.
    await handle.sync().catch(() => undefined);
  } finally {
    await handle.close();
  }
}
