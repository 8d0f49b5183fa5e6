// Authorizes reads of stored thumbnails. Only the owner can access a thumbnail's directory, so this is the only path
// for other users. They lose access to the thumbnail when they lose access to the picture.

import { OffshoreError } from '../../../base/errors.ts';
import { limits } from '../../../base/limits.ts';
import { thumbnailsPath } from '../../../model/console.ts';
import type { ReadFilter } from './read-filter.ts';
import type { Ino } from '../../../base/ids.ts';
import { contentTable } from '../core/records/records-content.ts';
import { hasContent, inodeTable } from '../core/records/records-names.ts';
import { lookUp } from '../core/leases/tree-footprint.ts';
import type { PinnedView } from '../pinned-view.ts';
import { findContent } from '../query-names.ts';
import type { ContentMatch, FileTarget } from '../query-types.ts';

/**
 * True if the target is the thumbnail that a user stored for one of their own files, and the reader may read that file
 * now. Throws `not-found` to such a reader if none is stored: otherwise each tile of a gallery would log a refusal.
 */
export async function isReadableThumbnail(
  view: PinnedView,
  { permissions }: ReadFilter,
  target: FileTarget,
): Promise<boolean> {
  if (target.kind !== 'path' || !target.path.startsWith(`${thumbnailsPath}/`)) return false;
  const [, owner, contentId] = /^\/(\d+)\/([0-9a-f]{64})$/.exec(target.path.slice(thumbnailsPath.length)) ?? [];
  if (contentId === undefined) return false;
  const uid = Number(owner);
  const isReadable = ({ node }: ContentMatch): boolean =>
    node.uid === uid &&
    hasVerifiedContentId(view, node.ino) &&
    permissions.has(permissions.inode(node.ino), 'r') &&
    permissions.canReach(node.ino, 'read');
  if ((await findContent(view, contentId, 1, isReadable)).length === 0) return false;
  const found = lookUp(view, { path: target.path, follow: 'none' });
  if (found?.kind !== 'entry') throw new OffshoreError('not-found', { path: target.path });
  const [directory, file] = [view.get(inodeTable, found.parent), view.get(inodeTable, found.dirent.ino)];
  // Any user can create a directory named after another user's uid, and link or move that user's files into it.
  return directory?.uid === uid && file?.kind === 'file' && file.uid === uid && file.bytes <= limits.thumbnailBytesMax;
}

/** The writer of a bundled or an enormous file can claim any id, such as that of a picture which it may not read. */
function hasVerifiedContentId(view: PinnedView, ino: Ino): boolean {
  const file = view.get(inodeTable, ino);
  if (file?.kind !== 'file' || !hasContent(file.body)) return false;
  const content = view.get(contentTable, file.body.content);
  if (content?.kind !== 'pages') return content?.kind === 'inline';
  return file.bytes > limits.bundledBytesMax && content.pages.length <= limits.contentCheckPagesMax;
}
