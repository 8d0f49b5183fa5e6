// A node as readers see it, put together from its inode, its standing and, for files, nothing else: listing a directory reads two rows an entry.

import { mustExist, unreachable } from '../../../../base/assert.ts';
import { encodeUtf8 } from '../../../../base/utf8.ts';
import type { Ino } from '../../../../base/ids.ts';
import type { NodeInfo } from '../../../../model/node-info.ts';
import { type ClassCode, formatStorageClass, fromClassCode } from '../../../../model/storage-class.ts';
import { linksOf } from './names.ts';
import { isEarlierChange } from '../records/record-parts.ts';
import { type Dirent, type Inode, inodeTable, standingTable, type Tally } from '../records/records-names.ts';
import type { Rows } from '../records/tables.ts';

export function describe(rows: Rows, ino: Ino, dirent?: Dirent): NodeInfo {
  const inode = mustExist(rows.get(inodeTable, ino), 'a directory entry names an inode');
  const tally = inode.kind === 'directory' ? mustExist(rows.get(standingTable, ino)?.tally, 'a directory has a tally') : undefined;
  return describeInode(ino, inode, { links: linksOf(rows, ino, inode), tally, dirent });
}

type Described = { -readonly [Field in keyof NodeInfo]: NodeInfo[Field] };

/** Set field by field: a page of a large directory is described at once, and spreading objects takes several times as long. */
export function describeInode(ino: Ino, inode: Inode, { links = inode.links, tally, dirent }: { readonly links?: number; readonly tally?: Tally | undefined; readonly dirent?: Dirent | undefined } = {}): NodeInfo {
  const { kind, mode, uid, gid, mtimeMs, ctimeMs } = inode;
  const node: Described = { ino, kind, version: inode.since.index, mode, uid, gid, mtimeMs, ctimeMs, links, bytes: 0 };
  if (dirent?.arrivedMs !== undefined && dirent.arrivedMs > ctimeMs && isEarlierChange(inode.since, dirent.since)) node.movedMs = dirent.arrivedMs;
  if (inode.extended !== undefined) node.extended = inode.extended;
  switch (inode.kind) {
    case 'file':
      node.bytes = inode.bytes;
      node.contentId = inode.contentId;
      if (inode.body.kind === 'chunked') node.storageClass = className(inode.body.classCode);
      if (inode.body.kind === 'chunked' && inode.body.holeBytes !== undefined) node.holeBytes = inode.body.holeBytes;
      return node;
    case 'symlink':
      node.bytes = encodeUtf8(inode.target).length;
      node.target = inode.target;
      return node;
    case 'directory':
      if (tally !== undefined) {
        node.mtimeMs = tally.mtimeMs;
        node.children = tally.children;
        node.treeBytes = tally.treeBytes;
        node.treeInodes = tally.treeInodes;
      }
      if (inode.policy !== undefined) node.storageClass = className(inode.policy);
      if (inode.quota !== undefined) node.quota = inode.quota;
      if (inode.retention !== undefined) node.retention = inode.retention;
      return node;
    default: return unreachable(inode);
  }
}

function className(code: ClassCode): string {
  return formatStorageClass(fromClassCode(code));
}
