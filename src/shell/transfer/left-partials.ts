// Partial files that dead processes left, or this one when it broke off a download that it tries again, found by the name of their target. Each folder is
// looked at once; what is too small to go on with is removed.

import { isOffshoreError } from '../../base/errors.ts';
import { baseName, joinPath } from '../../base/fs-path.ts';
import { limits } from '../../base/limits.ts';
import { LruCache } from '../../base/lru-cache.ts';
import { parentOf } from '../core/remote-path.ts';
import { findLocal, listLocal, removeLocal } from '../files/local-files.ts';
import { leftFor, stemOf } from './partial-file.ts';

export class LeftPartials {
  /** By folder, then by the name of the target: the name of what was left. */
  readonly #folders = new LruCache<string, Promise<Map<string, string>>>(limits.partialFoldersKept);

  /** This process broke off a download of the target, and may try it again. */
  async add(target: string, path: string, folder = parentOf(target)): Promise<void> {
    (await this.#folders.get(folder))?.set(stemOf(baseName(target)), baseName(path));
  }

  /** The path of one for this target; nobody gets it twice. `folder`: what its folder is known by, when the path is only for now. */
  async take(target: string, folder = parentOf(target)): Promise<string | undefined> {
    const left = await this.#beside(target, folder);
    const stem = stemOf(baseName(target));
    const found = left.get(stem);
    left.delete(stem);
    return found === undefined ? undefined : joinPath(parentOf(target), found);
  }

  async hasAny(target: string, folder: string): Promise<boolean> {
    return (await this.#beside(target, folder)).size > 0;
  }

  #beside(target: string, folder: string): Promise<Map<string, string>> {
    const looking = this.#folders.get(folder) ?? look(parentOf(target));
    this.#folders.set(folder, looking);
    return looking;
  }
}

async function look(folder: string): Promise<Map<string, string>> {
  const left = new Map<string, string>();
  for (const entry of await namesIn(folder)) {
    const path = joinPath(folder, entry);
    const stem = leftFor(path);
    const node = stem === undefined ? undefined : await findLocal(path, 'never');
    // Somebody else's, in a folder like /tmp, may neither be taken nor removed; a file made from it would stay theirs.
    if (stem === undefined || node?.kind !== 'file' || node.uid !== (process.geteuid?.() ?? node.uid)) continue;
    if (node.bytes < limits.partialBytesMin) await removeLocal(path, 'file');
    else left.set(stem, entry);
  }
  return left;
}

/** A folder that cannot be read is told by the download into it. */
async function namesIn(folder: string): Promise<readonly string[]> {
  try {
    return (await listLocal(folder)).flatMap((entry) => (entry.kind === 'file' ? [entry.name] : []));
  } catch (error) {
    if (isOffshoreError(error)) return [];
    throw error;
  }
}
