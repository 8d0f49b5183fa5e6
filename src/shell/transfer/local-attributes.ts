// Sets the owner, mode and times of downloaded files. Root restores all of them. For other users it works like tar and
// cp -a: the user becomes the owner, the group is kept if the user is a member, and a set-id bit is kept only if its
// owner or group is unchanged. On Windows only times are set: a read-only file could not be replaced later.

import * as fs from 'node:fs/promises';
import type { NodeInfo } from '../../model/node-info.ts';
import { errnoOf, findLocalNow, guarded } from '../files/local-files.ts';
import { localRules } from '../files/local-paths.ts';
import { openPathHandle } from './path-handle.ts';

/** `uid` and `gid` are absent if the creating user should remain the owner. */
export type PosixAttributes = Pick<NodeInfo, 'mode'> & {
  readonly mtimeMs: number;
  readonly uid?: number;
  readonly gid?: number;
};

/** The operations that an open file and a path have in common. */
export interface AttributeTarget {
  chown(uid: number, gid: number): Promise<void>;
  chmod(mode: number): Promise<void>;
  utimes(accessed: Date | number, modified: Date | number): Promise<void>;
}

const setUid = 0o4000;
const setGid = 0o2000;
/** Tells chown(2) to leave an id unchanged. */
const unchangedId = -1;

/** Sets the owner first, because chown clears the set-id bits. */
export async function applyAttributes(target: AttributeTarget, node: PosixAttributes): Promise<void> {
  if (localRules === 'windows') return setTimes(target, node.mtimeMs);
  const setIdBits =
    node.uid === undefined || node.gid === undefined ? 0 : await setOwner(target, { uid: node.uid, gid: node.gid });
  await target.chmod(node.mode & (0o1777 | setIdBits));
  await setTimes(target, node.mtimeMs);
}

/** Applies to the node that currently has this name, and never follows a symbolic link. */
export async function applyAttributesAt(path: string, node: PosixAttributes, kind: 'symlink' | 'other'): Promise<void> {
  return guarded(path, async () => {
    const opened = await openPathHandle(path);
    try {
      const targetPath = opened === undefined ? path : opened.path;
      const target: AttributeTarget =
        opened === undefined
          ? {
              chown: (uid, gid) => fs.lchown(targetPath, uid, gid),
              chmod: (mode) => fs.chmod(targetPath, mode),
              utimes: (accessed, modified) => fs.lutimes(targetPath, accessed, modified),
            }
          : {
              chown: (uid, gid) => fs.chown(targetPath, uid, gid),
              chmod: (mode) => fs.chmod(targetPath, mode),
              utimes: (accessed, modified) => fs.utimes(targetPath, accessed, modified),
            };
      const isLink = kind === 'symlink' || (opened === undefined && findLocalNow(path)?.kind === 'symlink');
      if (!isLink) return await applyAttributes(target, node);
      // Links have no mode.
      if (node.uid !== undefined && node.gid !== undefined) await setOwner(target, { uid: node.uid, gid: node.gid });
      await setTimes(target, node.mtimeMs);
    } finally {
      await opened?.handle.close();
    }
  });
}

/** Whether `applyAttributes` would change nothing. */
export function attributesMatch(
  existing: Required<PosixAttributes>,
  node: Required<PosixAttributes>,
  kind: 'symlink' | 'other',
): boolean {
  if (localRules === 'windows') return existing.mtimeMs === node.mtimeMs;
  const isRoot = process.geteuid?.() === 0;
  const setIdBits = (existing.uid === node.uid ? setUid : 0) | (existing.gid === node.gid ? setGid : 0);
  if (isRoot && setIdBits !== (setUid | setGid)) return false;
  if (!isRoot && existing.gid !== node.gid && process.getgroups?.().includes(node.gid) === true) return false;
  return (
    existing.mtimeMs === node.mtimeMs && (kind === 'symlink' || existing.mode === (node.mode & (0o1777 | setIdBits)))
  );
}

/** Sets the owner and group as far as permitted. Returns the set-id bits that keep their meaning. */
async function setOwner(
  target: AttributeTarget,
  { uid, gid }: { readonly uid: number; readonly gid: number },
): Promise<number> {
  const effectiveUid = process.geteuid?.();
  if (effectiveUid === 0) return (await tryChown(target, uid, gid)) ? setUid | setGid : 0;
  return (uid === effectiveUid ? setUid : 0) | ((await tryChown(target, unchangedId, gid)) ? setGid : 0);
}

async function tryChown(target: AttributeTarget, uid: number, gid: number): Promise<boolean> {
  try {
    await target.chown(uid, gid);
    return true;
  } catch (error) {
    // The user may not assign this owner, or the file system has no owners.
    if (['EPERM', 'EINVAL', 'ENOSYS', 'ENOTSUP', 'EOPNOTSUPP'].includes(errnoOf(error) ?? '')) return false;
    throw error;
  }
}

/**
 * Node.js passes seconds as a double and truncates them to microseconds, so a small offset keeps .238 from becoming
 * .237999. Newer versions keep that offset, so whole seconds get none. Node.js would treat a negative number as "now",
 * so times before 1970 are passed as a Date.
 */
function setTimes(target: AttributeTarget, ms: number): Promise<void> {
  const time = ms < 0 ? new Date(ms) : ms / 1000 + (ms % 1000 === 0 ? 0 : 3e-7);
  return target.utimes(time, time);
}
