// Id mapping for a mount with a user's key. Every program on the mount acts as that user, whose files appear to belong
// to the local user who mounted it. The kernel compares local ids, so ids are translated in both directions. A cluster
// id that merely equals the local user's id is shown as `nobody`.

import { nobody } from '../../model/access.ts';
import type { NodeInfo } from '../../model/node-info.ts';
import type { User } from '../../model/permission.ts';

export interface MountUser {
  readonly user: User;
  /** The local user that the mount is for. */
  readonly mounter: { readonly uid: number; readonly gid: number };
}

export function shownToKernel(info: NodeInfo, own: MountUser | undefined): NodeInfo {
  if (own === undefined) return info;
  const { user, mounter } = own;
  const isOwn = info.uid === user.uid;
  const uid = isOwn ? mounter.uid : info.uid === mounter.uid ? nobody.uid : info.uid;
  // Where group permissions apply, the kernel must see a group that the local user belongs to.
  const isMembers = info.gid === user.gid || (!isOwn && user.groups.includes(info.gid));
  return { ...info, uid, gid: isMembers ? mounter.gid : info.gid === mounter.gid ? nobody.uid : info.gid };
}

/** Translates the owner and group that a program requests into cluster ids. */
export function wishedOfCluster<Wish extends { readonly uid?: number; readonly gid?: number }>(
  wish: Wish,
  own: MountUser | undefined,
): Wish {
  if (own === undefined) return wish;
  const { user, mounter } = own;
  return {
    ...wish,
    ...(wish.uid === mounter.uid ? { uid: user.uid } : {}),
    ...(wish.gid === mounter.gid ? { gid: user.gid } : {}),
  };
}
