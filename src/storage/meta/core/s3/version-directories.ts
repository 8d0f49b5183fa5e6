// The directory `.s3~versions/X` holds the older versions of the keys in `X`, and must be as restricted as `X`. It gets
// the owner and mode of `X`, so that the ordinary permission checks of every interface and of history cover it, and so
// that it stays restricted when `X` is renamed or removed. Format level 5.

import type { Ino } from '../../../../base/ids.ts';
import type { OwnedNode } from '../../../../model/permission.ts';
import { reserved } from '../../../../model/s3.ts';
import type { Context } from '../context.ts';
import { mustInode } from '../history/history.ts';
import { type DirentName, direntTable, inodeTable, standingTable } from '../records/records-names.ts';
import type { Rows } from '../records/tables.ts';
import { locator, namesBelow } from './location.ts';

type Permissions = Pick<OwnedNode, 'uid' | 'gid' | 'mode'>;

/** Call after an older version was stored under this name. */
export function mirrorKeyDirectories(context: Context, bucket: Ino, version: DirentName): void {
  const names = namesBelow(context.draft, bucket, version).slice(1, -2);
  for (const { live, older } of directoryPairs(context.draft, bucket, names))
    update(
      context,
      older,
      restrictedPermissions(mustInode(context, bucket), mustInode(context, older), mustInode(context, live)),
    );
}

/**
 * Call after a directory's mode or owner has changed. Versions that an earlier directory of that name restricted stay
 * restricted.
 */
export function mirrorPermissionChange(context: Context, bucket: Ino, name: DirentName, before: Permissions): void {
  const names = namesBelow(context.draft, bucket, name);
  const pair = directoryPairs(context.draft, bucket, names)[names.length - 1];
  if (pair === undefined) return;
  const [older, live, former] = [mustInode(context, pair.older), mustInode(context, pair.live), mirrored(before)];
  const wasMirrored =
    older.uid === former.uid && older.gid === former.gid && ((older.mode ^ former.mode) & 0o070) === 0;
  update(
    context,
    pair.older,
    wasMirrored ? mirrored(live) : restrictedPermissions(mustInode(context, bucket), older, live),
  );
}

/**
 * The permissions that `older` needs in order to admit no more users than `live`. Undefined if it needs no change, or
 * was already closed to the bucket's group.
 */
export function restrictedPermissions(
  bucket: Permissions,
  older: Permissions,
  live: Permissions,
): Permissions | undefined {
  if (older.gid !== bucket.gid || (older.mode & 0o010) === 0) return undefined;
  const group = live.gid === older.gid ? live.mode & 0o070 : (live.mode & 0o007) << 3;
  if ((older.mode & 0o055 & ~(group | (live.mode & 0o007))) === 0) return undefined;
  const { uid, gid, mode } = mirrored(live);
  return { uid, gid, mode: mode & (older.mode | 0o2720) };
}

/**
 * For the directory that holds the older versions of one key: its bucket, and the deepest existing directory above the
 * key. Undefined for any other directory.
 */
export function keyDirectoryOf(rows: Rows, versions: Ino): { readonly bucket: Ino; readonly live: Ino } | undefined {
  const standing = rows.get(standingTable, versions);
  if (standing?.name !== reserved.self) return undefined;
  const name = { parent: standing.parent as Ino, name: standing.name };
  const location = locator(rows)(name);
  if (location?.area !== 'versions') return undefined;
  const { bucket } = location;
  return {
    bucket,
    live: directoryPairs(rows, bucket, namesBelow(rows, bucket, name).slice(1, -2)).at(-1)?.live ?? bucket,
  };
}

/** The group may write wherever it may search: only S3 writes here, and it checks the directory of the key first. */
function mirrored({ uid, gid, mode }: Permissions): Permissions {
  return { uid, gid, mode: 0o2700 | (mode & 0o077) | ((mode & 0o010) << 1) };
}

/** The pairs of directories along `names`, as far as they exist in both trees. */
export function directoryPairs(
  rows: Rows,
  bucket: Ino,
  names: readonly string[],
): readonly { readonly live: Ino; readonly older: Ino }[] {
  const directory = (parent: Ino | undefined, name: string): Ino | undefined => {
    const found = parent === undefined ? undefined : rows.get(direntTable, { parent, name });
    return found?.kind === 'directory' ? found.ino : undefined;
  };
  const pairs = [];
  let [live, older]: (Ino | undefined)[] = [bucket, directory(bucket, reserved.versions)];
  for (const name of names) {
    [live, older] = [directory(live, name), directory(older, name)];
    if (live === undefined || older === undefined) break;
    pairs.push({ live, older });
  }
  return pairs;
}

/**
 * Creates no new version, so undoing the chmod needs no permission here: the undo is mirrored like the chmod itself.
 */
function update({ draft }: Context, ino: Ino, permissions: Permissions | undefined): void {
  if (permissions !== undefined) draft.update(inodeTable, ino, (inode) => ({ ...inode, ...permissions }));
}
