// Authorizes reads of stored thumbnails. Only the owner can access a thumbnail's directory, so this is the only path
// for other users. They lose access to the thumbnail when they lose access to the picture.

import { limits } from '../../../base/limits.ts';
import { thumbnailsPath } from '../../../model/console.ts';
import type { ReadFilter } from './read-filter.ts';
import { inodeTable } from '../core/records/records-names.ts';
import { lookUp } from '../core/leases/tree-footprint.ts';
import type { PinnedView } from '../pinned-view.ts';
import { findContent } from '../query-names.ts';
import type { ContentMatch, FileTarget } from '../query-types.ts';

/** True if the target is the thumbnail that a user stored for one of their own files, and the reader may read that file now. */
export async function isReadableThumbnail(
  view: PinnedView,
  { permissions }: ReadFilter,
  target: FileTarget,
): Promise<boolean> {
  if (target.kind !== 'path' || !target.path.startsWith(`${thumbnailsPath}/`)) return false;
  const [, owner, contentId] = /^\/(\d+)\/([0-9a-f]{64})$/.exec(target.path.slice(thumbnailsPath.length)) ?? [];
  const found = contentId === undefined ? undefined : lookUp(view, { path: target.path, follow: 'none' });
  if (contentId === undefined || found?.kind !== 'entry' || found.dirent.kind !== 'file') return false;
  const [directory, file] = [view.get(inodeTable, found.parent), view.get(inodeTable, found.dirent.ino)];
  const uid = Number(owner);
  // Any user can create a directory named after another user's uid, and link or move that user's files into it.
  if (directory?.uid !== uid || file?.kind !== 'file' || file.uid !== uid || file.bytes > limits.thumbnailBytesMax)
    return false;
  const isReadable = ({ node }: ContentMatch): boolean =>
    node.uid === uid && permissions.has(permissions.inode(node.ino), 'r') && permissions.canReach(node.ino, 'read');
  return (await findContent(view, contentId, 1, isReadable)).length > 0;
}
