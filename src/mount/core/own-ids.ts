// A mount with the key of a user: every program on it acts as that user, whose files it shows as the mounter's own. The kernel compares local ids,
// so ids are turned at the border, both ways. A cluster's id that only happens to be the mounter's is shown as nobody.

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
  // Where the group decides, the kernel must find the mounter in it.
  const isMembers = info.gid === user.gid || (!isOwn && user.groups.includes(info.gid));
  return { ...info, uid, gid: isMembers ? mounter.gid : info.gid === mounter.gid ? nobody.uid : info.gid };
}

/** The owner and group that a program asks for, as the cluster knows them. */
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
