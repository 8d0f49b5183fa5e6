// The permissions of a file that replaces another by MOVE or COPY. WebDAV clients cannot see or set modes, so the path
// keeps its permissions, as with PUT.

import type { AttributeChange } from '../../model/operation.ts';
import type { OwnedNode, User } from '../../model/permission.ts';

/** For a file that the user owns. `gid` is its current group, if known. */
export function preservedPermissions(user: User, gid: number | undefined, replaced: OwnedNode): AttributeChange {
  const mode = replaced.mode & 0o777;
  if (user.uid === 0) return { mode, uid: replaced.uid, gid: replaced.gid };
  if (gid === replaced.gid) return { mode };
  if (user.groups.includes(replaced.gid)) return { mode, gid: replaced.gid };
  // The user cannot keep the group, and the new group must not gain what only the old one had.
  return { mode: mode & (0o707 | ((mode & 0o7) << 3)) };
}
