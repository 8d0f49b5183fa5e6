// Id mapping for a mount with a user's key. Every program on the mount acts as that user, whose files appear to belong
// to the local user who mounted it. The kernel compares local ids, so ids are translated in both directions. A cluster
// id that merely equals the local user's id is shown as `nobody`.

import { nobody } from '../../model/access.ts';
import type { NodeInfo } from '../../model/node-info.ts';
import { permissionBits, type User } from '../../model/permission.ts';

export interface MountUser {
  readonly user: User;
  /** The local user that the mount is for. */
  readonly mounter: { readonly uid: number; readonly gid: number };
}

export function toLocalIds(info: NodeInfo, mountUser: MountUser | undefined): NodeInfo {
  if (mountUser === undefined) return info;
  const { user, mounter } = mountUser;
  const isOwn = info.uid === user.uid;
  const uid = isOwn ? mounter.uid : info.uid === mounter.uid ? nobody.uid : info.uid;
  if (info.grant !== undefined) return { ...info, uid, gid: mounter.gid, mode: effectiveMode(info, user) };
  // Where group permissions apply, the kernel must see a group that the local user belongs to.
  const isMember = info.gid === user.gid || (!isOwn && user.groups.includes(info.gid));
  return { ...info, uid, gid: isMember ? mounter.gid : info.gid === mounter.gid ? nobody.uid : info.gid };
}

/** The kernel knows no grants, so the mode shows their effect: in the owner's bits, or else in the group's. */
function effectiveMode(info: NodeInfo, user: User): number {
  const bits = permissionBits(user, info) | (info.grant === 'traverse' ? 0o5 : 0);
  const shift = info.uid === user.uid ? 6 : 3;
  const stickyBit = info.grant === 'edit' ? 0o1000 : 0;
  return (info.mode & ~(0o7 << shift) & ~stickyBit) | (bits << shift);
}

/** Translates the owner and group that a program requests into cluster ids. */
export function toClusterIds<Ids extends { readonly uid?: number; readonly gid?: number }>(
  ids: Ids,
  mountUser: MountUser | undefined,
): Ids {
  if (mountUser === undefined) return ids;
  const { user, mounter } = mountUser;
  return {
    ...ids,
    ...(ids.uid === mounter.uid ? { uid: user.uid } : {}),
    ...(ids.gid === mounter.gid ? { gid: user.gid } : {}),
  };
}
