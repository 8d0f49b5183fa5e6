// Questions about the namespace: what is at a path, in a directory, in a file; which file has a content; what a tree weighs.

import { mustExist } from '../../base/assert.ts';
import { OffshoreError } from '../../base/errors.ts';
import { joinPath } from '../../base/fs-path.ts';
import type { ContentId, Ino, LogIndex } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import { decodePage, type ManifestEntry } from '../../model/manifest.ts';
import type { DirectoryEntry, NodeInfo } from '../../model/node-info.ts';
import type { Follow } from '../../model/operation.ts';
import { formatStorageClass, fromClassCode } from '../../model/storage-class.ts';
import { describe, describeInode } from './core/namespace/describe.ts';
import { hex, readHex, readU64, readUtf8, u64, utf8 } from './core/records/key.ts';
import { contentTable, pageTable } from './core/records/records-content.ts';
import {
  contentIndexTable, type Dirent, type DirentName, direntTable, type FileInode, historyPrefix, historyTable, type Inode, inodeTable, namesTable, standingTable,
} from './core/records/records-names.ts';
import { linksOf } from './core/namespace/names.ts';
import { settingsFact } from './core/records/records-facts.ts';
import { inoOf, mustResolve, mustResolveThrough, resolve, rootIno } from './core/namespace/resolve.ts';
import { below, oldestIndexOf, pruned } from './past-view.ts';
import { bodyAfter, bodyBehind, mustBeFounded, type PinnedView } from './pinned-view.ts';
import { bundleOf } from './query-bundles.ts';
import type { ContentMatch, FileBody, FileManifest, FileTarget, Listing, ListPage, ManifestRange, Usage } from './query-types.ts';

export async function stat(view: PinnedView, path: string, follow: Follow): Promise<NodeInfo> {
  mustBeFounded(view);
  const found = mustResolve(view, path, follow);
  return describe(view, inoOf(found), found.kind === 'entry' ? found.dirent : undefined);
}

export async function statIno(view: PinnedView, ino: Ino): Promise<NodeInfo> {
  mustBeFounded(view);
  if (view.get(inodeTable, ino) === undefined) throw new OffshoreError('not-found', { ino });
  return describe(view, ino);
}

export async function list(view: PinnedView, path: string, page: ListPage): Promise<Listing> {
  mustBeFounded(view);
  const listed = mustResolveThrough(view, path, page);
  const directory = describe(view, inoOf(listed), listed.kind === 'entry' ? listed.dirent : undefined);
  if (directory.kind !== 'directory') throw new OffshoreError('not-a-directory', { path });
  const limit = Math.max(1, Math.min(page.limit, limits.listPageMax));
  const prefix = u64(directory.ino);
  const range = below(prefix + utf8(page.prefix ?? ''));
  const found = await view.scan(direntTable, page.after === undefined ? range : { ...range, from: bodyBehind(prefix + utf8(page.after)) }, limit + 1);
  const names = found.slice(0, limit).map((each) => ({ name: readUtf8(each.body, prefix.length), ino: each.row.ino, kind: each.row.kind, dirent: each.row }));
  const shown = page.wants === undefined ? names : names.filter(({ name, kind }) => page.wants?.(name, kind));
  const inodes = await view.getMany(inodeTable, shown.map((each) => each.ino));
  const directories = shown.flatMap(({ ino, kind }) => (kind === 'directory' ? [ino] : []));
  const standings = await view.getMany(standingTable, directories);
  const tallies = new Map(directories.map((ino, i) => [ino, standings[i]?.tally]));
  const entries = shown.map(({ name, ino, dirent }, i): DirectoryEntry => {
    const inode = mustExist(inodes[i], 'a directory entry names an inode');
    return { name, node: describeInode(ino, inode, { links: linksOf(view, ino, inode), tally: tallies.get(ino), dirent }) };
  });
  const last = names.at(-1);
  return { directory, entries, ...(found.length > limit && last !== undefined ? { next: last.name } : {}) };
}

export async function manifest(view: PinnedView, target: FileTarget, range: ManifestRange): Promise<FileManifest> {
  mustBeFounded(view);
  const found = target.kind === 'ino' ? undefined : mustResolveThrough(view, target.path, target);
  const ino = target.kind === 'ino' ? target.ino : inoOf(mustExist(found, 'a path was resolved'));
  const present = view.get(inodeTable, ino);
  if (present === undefined) throw new OffshoreError('not-found', { ino });
  const inode = range.version === undefined || present.since.index === range.version ? present : await olderVersion(view, ino, range.version);
  return manifestOf(view, { ino, inode, target, dirent: found?.kind === 'entry' ? found.dirent : undefined }, range);
}

/** Of one version of a node, present or not. */
export async function manifestOf(view: PinnedView, version: { readonly ino: Ino; readonly inode: Inode; readonly target: FileTarget; readonly dirent?: Dirent | undefined }, range: ManifestRange): Promise<FileManifest> {
  const { ino, inode, target, dirent } = version;
  if (inode.kind === 'directory') throw new OffshoreError('is-a-directory', target.kind === 'path' ? { path: target.path } : { ino });
  if (inode.kind === 'symlink') throw new OffshoreError('not-a-file', { ino });
  return { node: describeInode(ino, inode, { dirent }), body: await bodyOf(view, { ino, inode }, range) };
}

/** A reader of many pages goes on with the version it began, as long as history has it. */
async function olderVersion(view: PinnedView, ino: Ino, version: LogIndex): Promise<Inode> {
  const prefix = historyPrefix({ kind: 'inode', ino });
  const to = bodyAfter(prefix);
  const [found] = await view.scan(historyTable, { from: prefix + u64(version + 1), ...(to === undefined ? {} : { to }) }, 1);
  const inode = found === undefined ? undefined : inodeTable.decode(found.row);
  if (inode?.since.index !== version) throw new OffshoreError('changed', { ino, version });
  return inode;
}

async function bodyOf(view: PinnedView, { ino, inode }: { readonly ino: Ino; readonly inode: FileInode }, range: ManifestRange): Promise<FileBody> {
  const { body } = inode;
  if (body.kind === 'given-up') throw range.version === undefined ? pruned(inode.since.index, await oldestIndexOf(view, ino)) : new OffshoreError('changed', { ino, version: range.version });
  if (body.kind === 'empty') return { kind: 'inline', bytes: new Uint8Array(0) };
  const content = mustExist(view.get(contentTable, body.content), 'a version has a content');
  if (content.kind === 'inline') return { kind: 'inline', bytes: content.bytes };
  const chunkBytes = body.kind === 'chunked' ? body.chunkBytes : limits.chunkBytesDefault;
  if (content.kind === 'bundled') return { kind: 'bundled', chunkBytes, bundle: bundleOf(view, content), offset: content.offset };
  const names = content.pages.slice(range.fromPage, range.fromPage + Math.min(range.pages, limits.manifestPagesMax));
  const keys = names.map((page) => ({ classCode: content.classCode, page }));
  const pages = keys.length === 1 ? keys.map((key) => view.get(pageTable, key)) : await view.getMany(pageTable, keys);
  return {
    kind: 'chunked', chunkBytes, pageCount: content.pages.length,
    pages: pages.map((page): readonly ManifestEntry[] => decodePage(mustExist(page, 'a content holds its pages'))),
  };
}

export async function findContent(view: PinnedView, prefix: string, limit: number, isSeen?: (match: ContentMatch) => boolean): Promise<readonly ContentMatch[]> {
  mustBeFounded(view);
  if (!/^[0-9a-f]{1,64}$/.test(prefix)) throw new OffshoreError('bad-request', { reason: 'the prefix must be 1 to 64 lowercase hex digits', prefix });
  const even = prefix.length % 2 === 0;
  const to = bodyAfter(hex(even ? prefix : `${prefix}f`));
  let from = hex(even ? prefix : `${prefix}0`);
  const matches: ContentMatch[] = [];
  for (let scanned = 0; scanned < limits.findScanRowsMax;) {
    const rows = await view.scan(contentIndexTable, { from, ...(to === undefined ? {} : { to }) }, limits.listPageDefault);
    for (const { body } of rows) {
      const contentId = readHex(body, 0, 32) as ContentId;
      const ino = readU64(body, 32) as Ino;
      const path = pathOf(view, ino);
      if (path === undefined) continue;
      const match = { contentId, node: describe(view, ino), path };
      if (isSeen?.(match) !== false) matches.push(match);
      if (matches.length >= limit) return matches;
    }
    const last = rows.at(-1);
    if (last === undefined || rows.length < limits.listPageDefault) break;
    from = bodyBehind(last.body);
    scanned += rows.length;
  }
  return matches;
}

/** Of a node with several names the first one that leads there. */
export function pathOf(view: PinnedView, ino: Ino): string | undefined {
  for (const { parent, name } of view.get(namesTable, ino) ?? []) {
    const directory = pathOf(view, parent);
    if (directory !== undefined) return joinPath(directory, name);
  }
  const names: string[] = [];
  for (let at: number = ino; at !== rootIno;) {
    const standing = view.get(standingTable, at as Ino);
    if (standing === undefined || standing.parent === 0) return undefined;
    names.push(standing.name);
    at = standing.parent;
  }
  return `/${names.reverse().join('/')}`;
}

export async function usage(view: PinnedView, path: string): Promise<Usage> {
  const node = await stat(view, path, 'never');
  return { bytes: node.treeBytes ?? (node.kind === 'file' ? node.bytes : 0), inodes: 1 + (node.treeInodes ?? 0) };
}

export async function policy(view: PinnedView, path: string): Promise<string> {
  mustBeFounded(view);
  const found = resolve(view, path, 'final-symlink');
  const start: DirentName | undefined = found.kind === 'root' ? undefined : found;
  let ino: Ino = found.kind === 'entry' && found.dirent.kind === 'directory' ? found.dirent.ino : start?.parent ?? rootIno;
  for (;;) {
    const inode = mustExist(view.get(inodeTable, ino), 'a directory has an inode');
    if (inode.kind === 'directory' && inode.policy !== undefined) return formatStorageClass(fromClassCode(inode.policy));
    if (ino === rootIno) return mustExist(view.get(settingsFact, 'only'), 'a founded state has settings').defaultClass;
    ino = mustExist(view.get(standingTable, ino), 'every inode has a standing').parent as Ino;
  }
}

