// Sets the owner, mode and times of downloaded files. Root restores all of them. For other users it works like tar and
// cp -a: the user becomes the owner, the group is kept if the user is a member, and a set-id bit is kept only if its
// owner or group is unchanged.

import * as fs from 'node:fs/promises';
import type { NodeInfo } from '../../model/node-info.ts';
import { errnoOf, guarded } from '../files/local-files.ts';
import { openPlace } from './open-place.ts';

/** `uid` and `gid` are absent if the creating user should remain the owner. */
export type Worn = Pick<NodeInfo, 'mode'> & { readonly mtimeMs: number; readonly uid?: number; readonly gid?: number };

/** The operations that an open file and a path have in common. */
export interface Wearer {
  chown(uid: number, gid: number): Promise<void>;
  chmod(mode: number): Promise<void>;
  utimes(accessed: Date | number, modified: Date | number): Promise<void>;
}

const setUid = 0o4000;
const setGid = 0o2000;
/** Tells chown(2) to leave an id unchanged. */
const same = -1;

/** Sets the owner first, because chown clears the set-id bits. */
export async function dress(it: Wearer, node: Worn): Promise<void> {
  const kept = node.uid === undefined || node.gid === undefined ? 0 : await give(it, { uid: node.uid, gid: node.gid });
  await it.chmod(node.mode & (0o1777 | kept));
  await dateIt(it, node.mtimeMs);
}

/** Applies to the node that currently has this name, and never follows a symbolic link. */
export async function dressPath(path: string, node: Worn, kind: 'symlink' | 'other'): Promise<void> {
  return guarded(path, async () => {
    const place = await openPlace(path);
    try {
      const at = place === undefined ? path : place.path;
      const it: Wearer =
        place === undefined
          ? {
              chown: (uid, gid) => fs.lchown(at, uid, gid),
              chmod: (mode) => fs.chmod(at, mode),
              utimes: (accessed, modified) => fs.lutimes(at, accessed, modified),
            }
          : {
              chown: (uid, gid) => fs.chown(at, uid, gid),
              chmod: (mode) => fs.chmod(at, mode),
              utimes: (accessed, modified) => fs.utimes(at, accessed, modified),
            };
      if (kind === 'other') return await dress(it, node);
      // Links have no mode.
      if (node.uid !== undefined && node.gid !== undefined) await give(it, { uid: node.uid, gid: node.gid });
      await dateIt(it, node.mtimeMs);
    } finally {
      await place?.handle.close();
    }
  });
}

/** Whether `dress` would change nothing. */
export function isDressed(there: Required<Worn>, node: Required<Worn>, kind: 'symlink' | 'other'): boolean {
  const isRoot = process.geteuid?.() === 0;
  const kept = (there.uid === node.uid ? setUid : 0) | (there.gid === node.gid ? setGid : 0);
  if (isRoot && kept !== (setUid | setGid)) return false;
  if (!isRoot && there.gid !== node.gid && process.getgroups?.().includes(node.gid) === true) return false;
  return there.mtimeMs === node.mtimeMs && (kind === 'symlink' || there.mode === (node.mode & (0o1777 | kept)));
}

/** Sets the owner and group as far as permitted. Returns the set-id bits that keep their meaning. */
async function give(it: Wearer, { uid, gid }: { readonly uid: number; readonly gid: number }): Promise<number> {
  const me = process.geteuid?.();
  if (me === 0) return (await isGiven(it, uid, gid)) ? setUid | setGid : 0;
  return (uid === me ? setUid : 0) | ((await isGiven(it, same, gid)) ? setGid : 0);
}

async function isGiven(it: Wearer, uid: number, gid: number): Promise<boolean> {
  try {
    await it.chown(uid, gid);
    return true;
  } catch (error) {
    // The user may not assign this owner, or the file system has no owners.
    if (['EPERM', 'EINVAL', 'ENOSYS', 'ENOTSUP', 'EOPNOTSUPP'].includes(errnoOf(error) ?? '')) return false;
    throw error;
  }
}

/**
 * Node.js passes seconds as a double and truncates them to microseconds, so a small offset keeps .238 from becoming
 * .237999. It would treat a negative number as "now", so times before 1970 are passed as a Date.
 */
function dateIt(it: Wearer, ms: number): Promise<void> {
  const time = ms < 0 ? new Date(ms) : ms / 1000 + 3e-7;
  return it.utimes(time, time);
}
