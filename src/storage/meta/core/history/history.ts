// Writes of versioned records: the old version goes to history with its end, the new one gets its beginning (docs/ARCHITECTURE.md, "History").
// A version that begins and ends in one entry was never visible at any index and is dropped.

import { mustExist } from '../../../../base/assert.ts';
import type { Ino } from '../../../../base/ids.ts';
import type { NodeKind } from '../../../../model/node-info.ts';
import { countVersion } from '../accounts/owned-bytes.ts';
import { type Context, now } from '../context.ts';
import { releaseContent, retainContent } from '../content/contents.ts';
import { countsFact } from '../records/records-facts.ts';
import {
  contentIndexTable, type DirectoryInode, type Dirent, type DirentName, direntTable, type FileInode, historyPrefix, historyTable, inodeTable, type Inode, quotaTable, type RecordName,
  retentionTable, type SymlinkInode,
} from '../records/records-names.ts';
import type { Since } from '../records/record-parts.ts';
import type { Table } from '../records/tables.ts';

/** A record without its place among the versions of its node, which `putInode` knows. */
export type InodeDraft = Omit<FileInode, VersionField> | Omit<DirectoryInode, VersionField> | Omit<SymlinkInode, VersionField>;
type VersionField = 'since' | 'ordinal';

export function putDirent(context: Context, name: DirentName, row: { readonly ino: Ino; readonly kind: NodeKind }): void {
  const made = madeVacant(context, name);
  const old = archiveDirent(context, name) ?? made;
  context.draft.put(direntTable, name, { since: now(context), ordinal: ordinalAfter(context, old), ino: row.ino, kind: row.kind });
}

export function dropDirent(context: Context, name: DirentName): void {
  const old = archiveDirent(context, name);
  if (old !== undefined) (context.moved ??= []).push({ ino: old.ino, from: name.parent });
  context.draft.remove(direntTable, name);
}

/** `fresh`: the content row was made for this version. `shared`: this version is one more that has it. */
export function putInode(context: Context, ino: Ino, row: InodeDraft, content: 'fresh' | 'shared'): void {
  const { draft } = context;
  const old = draft.get(inodeTable, ino);
  if (row.kind === 'file' && content === 'shared') retainContent(draft, row.body);
  if (old !== undefined) archiveInode(context, ino, old);
  touch(context, { kind: 'inode', ino });
  draft.put(inodeTable, ino, versionOf(row, now(context), ordinalAfter(context, old)));
  indexContent(context, { ino, old, row });
  if (old?.kind === 'file' && row.kind === 'file') countVersion(context, ino, { before: old, after: row });
  if (row.kind === 'directory') indexRules(context, ino, { before: old?.kind === 'directory' ? old : {}, after: row });
}

/** First version of an inode whose number was just handed out. */
export function insertInode(context: Context, ino: Ino, row: InodeDraft, content: 'fresh' | 'shared'): void {
  const { draft } = context;
  if (row.kind === 'file' && content === 'shared') retainContent(draft, row.body);
  touch(context, { kind: 'inode', ino });
  draft.insert(inodeTable, ino, versionOf(row, now(context), 0));
  if (row.kind === 'file') draft.insert(contentIndexTable, { contentId: row.contentId, ino }, true);
  if (row.kind === 'directory') indexRules(context, ino, { before: {}, after: row });
}

/** Files field by field: V8 finds no lasting shape for an object that is spread and then added to, and every later look at it is slow. */
function versionOf(row: InodeDraft, since: Since, ordinal: number): Inode {
  if (row.kind !== 'file' || row.extended !== undefined) return { ...row, since, ordinal };
  const { kind, mode, uid, gid, mtimeMs, ctimeMs, links, bytes, contentId, body } = row;
  return { kind, since, ordinal, mode, uid, gid, mtimeMs, ctimeMs, links, bytes, contentId, body };
}

/** What had the name until the running operation took it away, to give it to another node. */
function madeVacant(context: Context, { parent, name }: DirentName): Dirent | undefined {
  const of: RecordName = { kind: 'dirent', parent, name };
  // Only then is there a row to look for.
  const stored = context.touched.has(historyPrefix(of)) ? context.draft.get(historyTable, { of, until: now(context) }) : undefined;
  return stored === undefined ? undefined : direntTable.decode(stored);
}

/** Answers what it replaces. */
function archiveDirent(context: Context, name: DirentName): Dirent | undefined {
  const old = context.draft.get(direntTable, name);
  const of: RecordName = { kind: 'dirent', parent: name.parent, name: name.name };
  touch(context, of);
  if (old !== undefined && old.since.index !== context.index) context.draft.insert(historyTable, { of, until: now(context) }, storedForm(direntTable, old));
  return old;
}

function archiveInode(context: Context, ino: Ino, old: Inode): void {
  if (old.since.index !== context.index) context.draft.insert(historyTable, { of: { kind: 'inode', ino }, until: now(context) }, storedForm(inodeTable, old));
  else if (old.kind === 'file') releaseContent(context, old.body);
}

/** A version that ends in the entry that made it was never seen, and does not count. */
function ordinalAfter(context: Context, old: Inode | Dirent | undefined): number {
  if (old === undefined) return 0;
  return old.since.index === context.index ? old.ordinal : old.ordinal + 1;
}

/** The bytes of a row that an earlier entry wrote. */
function storedForm<K, V>(table: Table<K, V>, row: V): Uint8Array {
  return mustExist(table.encode(row), 'a row that was read has a stored form');
}

function indexContent(context: Context, change: { readonly ino: Ino; readonly old: Inode | undefined; readonly row: InodeDraft }): void {
  const { ino, old, row } = change;
  const before = old?.kind === 'file' ? old.contentId : undefined;
  const after = row.kind === 'file' ? row.contentId : undefined;
  if (before === after) return;
  if (before !== undefined) context.draft.remove(contentIndexTable, { contentId: before, ino });
  if (after !== undefined) context.draft.put(contentIndexTable, { contentId: after, ino }, true);
}

type Rules = Pick<DirectoryInode, 'quota' | 'retention'>;

/** Directories with a quota, and those that say what is kept, are listed; most changes of a directory are about neither. */
export function indexRules({ draft }: Context, ino: Ino, { before, after }: { readonly before: Rules; readonly after: Rules }): void {
  if (before.quota !== undefined && after.quota === undefined) draft.remove(quotaTable, ino);
  if (before.quota === undefined && after.quota !== undefined) draft.put(quotaTable, ino, true);
  if ((before.retention === undefined) === (after.retention === undefined)) return;
  if (after.retention === undefined) draft.remove(retentionTable, ino);
  else draft.put(retentionTable, ino, true);
  draft.update(countsFact, 'only', (counts) => ({ ...counts, retentions: counts.retentions + (after.retention === undefined ? -1 : 1) }));
}

function touch(context: Context, of: RecordName): void {
  context.touched.set(historyPrefix(of), of);
}

export function mustInode(context: Context, ino: Ino): Inode {
  return mustExist(context.draft.get(inodeTable, ino), 'a directory entry names an inode');
}
