// Records of the namespace: directory entries, inodes, where each inode stands, and what versions replaced.
// Dirents and inodes are versioned (`since`, history); standings are not (docs/ARCHITECTURE.md, "Tree").

import { unreachable } from '../../../../base/assert.ts';
import { ByteReader, type ByteWriter, DecodeError } from '../../../../base/codec.ts';
import type { ContentId, Ino, LogIndex, WallMillis } from '../../../../base/ids.ts';
import type { ExtendedAttribute } from '../../../../model/extended-attribute.ts';
import type { NodeKind } from '../../../../model/node-info.ts';
import type { ClassCode } from '../../../../model/storage-class.ts';
import type { Retention } from '../../../../model/retention.ts';
import type { TreeQuota } from '../../../../model/tree-quota.ts';
import { hex, u32, u64, utf8 } from './key.ts';
import {
  openRecord, readClassCode, readHexField, readQuota, readRetention, readSigned, readSince, readVariant, record, writeHex, writeQuota, writeRetention, writeSigned, writeSince, type Since,
} from './record-parts.ts';
import { type Table, tableNumbers } from './tables.ts';

export interface DirentName {
  readonly parent: Ino;
  readonly name: string;
}

export interface Dirent {
  readonly since: Since;
  /** Nodes that had the name before this one, each replaced by the next; history may have forgotten them. */
  readonly ordinal: number;
  readonly ino: Ino;
  readonly kind: NodeKind;
  /** The file was moved here by a user who could not read it, so older links do not serve it. Level 5. */
  readonly movedUnread?: true;
  /** In `/s3`: when the node got this name or, for a file, its bytes, whichever is later. Lifecycle rules count from it. Level 5. From level 6 also elsewhere, if the node existed before. */
  readonly arrivedMs?: WallMillis;
}

/** Number of a content row; drawn from one counter, never reused. */
export type ContentNumber = number;

export type FileBodyRef =
  | { readonly kind: 'empty' }
  | { readonly kind: 'inline'; readonly content: ContentNumber }
  /** Of a version that history remembers without its bytes. */
  | { readonly kind: 'given-up' }
  /** `holeBytes`: from level 6, for a file that has holes and at most `contentCheckPagesMax` pages. */
  | { readonly kind: 'chunked'; readonly content: ContentNumber; readonly chunkBytes: number; readonly classCode: ClassCode; readonly holeBytes?: number };

export function hasContent(body: FileBodyRef): body is Extract<FileBodyRef, { readonly content: ContentNumber }> {
  return body.kind === 'inline' || body.kind === 'chunked';
}

/** A file version that history, or the list of what was removed, remembers without its bytes. */
export function isGivenUp(inode: Inode): boolean {
  return inode.kind === 'file' && inode.body.kind === 'given-up';
}

interface InodeHead {
  readonly since: Since;
  /** Versions of the node before this one that could be seen, whether or not history still has them. */
  readonly ordinal: number;
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
  /** Directories: at creation or as last set; the time of the last change of entries is in the standing. */
  readonly mtimeMs: WallMillis;
  readonly ctimeMs: WallMillis;
  /** 1: it never had more than one name. Otherwise `namesTable` may list several; this is no matter of versions. */
  readonly links: number;
  /** In order of names; absent when there are none. */
  readonly extended?: readonly ExtendedAttribute[];
}

export type FileInode = InodeHead & { readonly kind: 'file'; readonly bytes: number; readonly contentId: ContentId; readonly body: FileBodyRef };
export type DirectoryInode = InodeHead & { readonly kind: 'directory'; readonly policy?: ClassCode; readonly quota?: TreeQuota; readonly retention?: Retention } & {
  /** Of a copy: the number of the first directory that it descends from. Keys and links recognize a restored directory by it. Level 5. */
  readonly origin?: Ino;
};
export type SymlinkInode = InodeHead & { readonly kind: 'symlink'; readonly target: string };
export type Inode = FileInode | DirectoryInode | SymlinkInode;

/** Of a directory: its entries and everything below it (itself excluded). */
export interface Tally {
  readonly children: number;
  readonly mtimeMs: WallMillis;
  readonly treeBytes: number;
  readonly treeInodes: number;
  /** Entry that changed any of these last: as of that entry and later, they are what they are now. */
  readonly changed: LogIndex;
  /** Names that were in the directory before this entry may be forgotten. */
  readonly namesSince: LogIndex;
}

/** Where an inode hangs. `parent` 0: the root itself, or the top of a removed tree. */
export interface Standing {
  readonly parent: number;
  readonly name: string;
  readonly tally?: Tally;
  /** Of the top of a tree that is not in the namespace: since when. Names its row in `detached`. */
  readonly removed?: Since;
}

const nodeKinds = ['file', 'directory', 'symlink'] as const satisfies readonly NodeKind[];

export const direntTable: Table<DirentName, Dirent> = {
  number: tableNumbers.dirent,
  key: (name) => u64(name.parent) + utf8(name.name),
  encode: (row) => {
    const writer = record(20);
    writeSince(writer, row.since);
    writer.varint(row.ordinal).varint(row.ino).u8(nodeKinds.indexOf(row.kind));
    const parts = (row.movedUnread === true ? 1 : 0) + (row.arrivedMs === undefined ? 0 : 2);
    if (parts !== 0) writer.u8(parts);
    if (row.arrivedMs !== undefined) writeSigned(writer, row.arrivedMs);
    return writer.finishIfSound();
  },
  decode: (bytes) => {
    const reader = openRecord(bytes);
    const row = { since: readSince(reader), ordinal: reader.varint(), ino: reader.varint() as Ino, kind: readVariant(reader, nodeKinds) };
    const whole = reader.remaining === 0 ? row : { ...row, ...readDirentParts(reader) };
    reader.end();
    return whole;
  },
};

function readDirentParts(reader: ByteReader): Pick<Dirent, 'movedUnread' | 'arrivedMs'> {
  const parts = reader.u8();
  if (parts === 0 || parts > 3) throw new DecodeError('unknown flags in a directory entry');
  return { ...((parts & 1) === 0 ? {} : { movedUnread: true }), ...((parts & 2) === 0 ? {} : { arrivedMs: readSigned(reader) as WallMillis }) };
}

export const inodeTable: Table<Ino, Inode> = {
  number: tableNumbers.inode,
  key: (ino) => u64(ino),
  encode: encodeInode,
  decode: decodeInode,
};

export const standingTable: Table<Ino, Standing> = {
  number: tableNumbers.standing,
  key: (ino) => u64(ino),
  encode: (row) => {
    const writer = record(48).varint(row.parent).text(row.name).u8((row.tally === undefined ? 0 : 1) + (row.removed === undefined ? 0 : 2));
    if (row.removed !== undefined) writeSince(writer, row.removed);
    if (row.tally !== undefined) {
      writer.varint(row.tally.children).varint(row.tally.treeBytes).varint(row.tally.treeInodes).varint(row.tally.changed).varint(row.tally.namesSince);
      writeSigned(writer, row.tally.mtimeMs);
    }
    return writer.finishIfSound();
  },
  decode: (bytes) => {
    const reader = openRecord(bytes);
    const parent = reader.varint();
    const name = reader.text();
    const parts = reader.u8();
    if (parts > 3) throw new DecodeError('unknown flags in an inode location row');
    const removed = (parts & 2) === 0 ? {} : { removed: readSince(reader) };
    const tally = (parts & 1) === 0 ? undefined : {
      children: reader.varint(), treeBytes: reader.varint(), treeInodes: reader.varint(), changed: reader.varint() as LogIndex,
      namesSince: reader.varint() as LogIndex, mtimeMs: readSigned(reader) as WallMillis,
    };
    reader.end();
    return { parent, name, ...(tally === undefined ? {} : { tally }), ...removed };
  },
};

/** The record a history row is about, as versioned records are named. */
export type RecordName = ({ readonly kind: 'dirent' } & DirentName) | { readonly kind: 'inode'; readonly ino: Ino };

export interface HistoryName {
  readonly of: RecordName;
  readonly until: Since;
}

/** How the history keys of all entries of a directory begin; their names follow. */
export function historyOfDirectory(parent: Ino): string {
  return String.fromCharCode(tableNumbers.dirent) + u64(parent);
}

/** How the history keys of all inodes begin; their numbers follow. */
export const historyOfInodes = String.fromCharCode(tableNumbers.inode);

/** Body of a history key up to `until`: all versions of one record lie together, in order of their ends. */
export function historyPrefix(of: RecordName): string {
  switch (of.kind) {
    // Names hold no NUL, so the mark keeps one name from running into the next.
    case 'dirent': return `${historyOfDirectory(of.parent)}${utf8(of.name)}\0`;
    case 'inode': return historyOfInodes + inodeTable.key(of.ino);
    default: return unreachable(of);
  }
}

/** Values are the replaced record's bytes as they were. */
export const historyTable: Table<HistoryName, Uint8Array> = {
  number: tableNumbers.history,
  key: (name) => historyPrefix(name.of) + u64(name.until.index) + u32(name.until.position),
  encode: (row) => row,
  decode: (bytes) => bytes,
};

export interface Detached {
  readonly bytes: number;
  readonly inodes: number;
  /** `name`: it is being taken apart, and cannot come back. `purged`: the same, because a user deleted it permanently (level 5). */
  readonly left: 'all' | 'name' | 'purged';
}

const leftovers = ['all', 'name', 'purged'] as const;

/** Tops of removed trees and removed files, in order of removal, for pruning. */
export const detachedTable: Table<{ readonly since: Since; readonly ino: Ino }, Detached> = {
  number: tableNumbers.detached,
  key: (name) => u64(name.since.index) + u32(name.since.position) + u64(name.ino),
  encode: (row) => record(16).varint(row.bytes).varint(row.inodes).u8(leftovers.indexOf(row.left)).finishIfSound(),
  decode: (bytes) => {
    const reader = openRecord(bytes);
    const row = { bytes: reader.varint(), inodes: reader.varint(), left: readVariant(reader, leftovers) };
    reader.end();
    return row;
  },
};

/** Files by content id: one empty row a file that is in the tree or in a removed tree. */
export const contentIndexTable: Table<{ readonly contentId: ContentId; readonly ino: Ino }, true> = {
  number: tableNumbers.contentIndex,
  key: (name) => hex(name.contentId) + u64(name.ino),
  encode: () => record(1).finishIfSound(),
  decode: (bytes) => {
    openRecord(bytes).end();
    return true;
  },
};

/** All names of a node that has several, or one besides being the top of a removed tree. */
export const namesTable: Table<Ino, readonly DirentName[]> = {
  number: tableNumbers.names,
  key: (ino) => u64(ino),
  encode: (row) => {
    const writer = record(16 + 24 * row.length).varint(row.length);
    for (const { parent, name } of row) writer.varint(parent).text(name);
    return writer.finishIfSound();
  },
  decode: (bytes) => {
    const reader = openRecord(bytes);
    const row = reader.list(2, () => ({ parent: reader.varint() as Ino, name: reader.text() }));
    reader.end();
    return row;
  },
};

/** Directories with a quota: one empty row each, also in a removed tree. */
export const quotaTable: Table<Ino, true> = {
  number: tableNumbers.quota,
  key: (ino) => u64(ino),
  encode: () => record(1).finishIfSound(),
  decode: (bytes) => {
    openRecord(bytes).end();
    return true;
  },
};

/** Directories that say what is kept below them, as `quotaTable`. */
export const retentionTable: Table<Ino, true> = { ...quotaTable, number: tableNumbers.retention };

/** Whether an encoded inode has neither a link target nor extended attributes. */
export function isBareInode(bytes: Uint8Array): boolean {
  // Eleven varints and sign bytes lie between the kind and the number of attributes.
  let at = 2;
  for (let fields = 0; fields < 11 && at < bytes.length; at += 1) if ((bytes[at] as number) < 0x80) fields += 1;
  return nodeKinds[bytes[1] as number] !== 'symlink' && bytes[at] === 0;
}

function encodeInode(row: Inode): Uint8Array | undefined {
  const writer = record(80).u8(nodeKinds.indexOf(row.kind));
  writeSince(writer, row.since);
  writer.varint(row.ordinal).varint(row.mode).varint(row.uid).varint(row.gid);
  writeSigned(writer, row.mtimeMs);
  writeSigned(writer, row.ctimeMs);
  writer.varint(row.links).varint(row.extended?.length ?? 0);
  for (const { name, value } of row.extended ?? []) writer.text(name).text(value);
  switch (row.kind) {
    case 'file':
      writer.varint(row.bytes);
      writeHex(writer, row.contentId);
      writeBody(writer, row.body);
      return writer.finishIfSound();
    case 'directory':
      writeQuota(writer.u16(row.policy ?? 0), row.quota);
      writeRetention(writer, row.retention);
      if (row.origin !== undefined) writer.varint(row.origin);
      return writer.finishIfSound();
    case 'symlink':
      return writer.text(row.target).finishIfSound();
    default: return unreachable(row);
  }
}

function decodeInode(bytes: Uint8Array): Inode {
  const reader = openRecord(bytes);
  const kind = readVariant(reader, nodeKinds);
  const head: InodeHead = {
    since: readSince(reader), ordinal: reader.varint(), mode: reader.varint(), uid: reader.varint(), gid: reader.varint(),
    mtimeMs: readSigned(reader) as WallMillis, ctimeMs: readSigned(reader) as WallMillis, links: reader.varint(),
  };
  const extended = reader.list(2, (): ExtendedAttribute => ({ name: reader.text(), value: reader.text() }));
  const row = readTail(reader, kind, head);
  reader.end();
  return extended.length === 0 ? row : Object.assign(row, { extended });
}

function readTail(reader: ByteReader, kind: NodeKind, head: InodeHead): Inode {
  switch (kind) {
    case 'file': return readFileTail(reader, head);
    case 'directory': return { ...head, kind, ...readPolicy(reader), ...readQuota(reader), ...readRetention(reader), ...(reader.remaining === 0 ? {} : { origin: reader.varint() as Ino }) };
    case 'symlink': return { ...head, kind, target: reader.text() };
    default: return unreachable(kind);
  }
}

/** Field by field: directories are listed by the thousand, and spreading the head takes longer than all the rest. */
function readFileTail(reader: ByteReader, { since, ordinal, mode, uid, gid, mtimeMs, ctimeMs, links }: InodeHead): FileInode {
  return { kind: 'file', since, ordinal, mode, uid, gid, mtimeMs, ctimeMs, links, bytes: reader.varint(), contentId: readHexField(reader, 32) as ContentId, body: readBody(reader) };
}

function readPolicy(reader: ByteReader): { readonly policy?: ClassCode } {
  const code = reader.u16();
  if (code === 0) return {};
  return { policy: readClassCode(new ByteReader(Uint8Array.of(code >> 8, code & 255))) };
}

const bodyKinds = ['empty', 'inline', 'chunked', 'given-up', 'sparse'] as const;

function writeBody(writer: ByteWriter, body: FileBodyRef): void {
  const holeBytes = body.kind === 'chunked' ? body.holeBytes : undefined;
  writer.u8(bodyKinds.indexOf(holeBytes === undefined ? body.kind : 'sparse'));
  if (!hasContent(body)) return;
  writer.varint(body.content);
  if (body.kind === 'chunked') writer.varint(body.chunkBytes).u16(body.classCode);
  if (holeBytes !== undefined) writer.varint(holeBytes);
}

function readBody(reader: ByteReader): FileBodyRef {
  const kind = readVariant(reader, bodyKinds);
  if (kind === 'empty' || kind === 'given-up') return { kind };
  const content = reader.varint();
  if (content === 0) throw new DecodeError('content number must be at least 1');
  if (kind === 'inline') return { kind, content };
  const body = { kind: 'chunked', content, chunkBytes: reader.varint(), classCode: readClassCode(reader) } as const;
  if (kind === 'chunked') return body;
  const holeBytes = reader.varint();
  if (holeBytes === 0) throw new DecodeError('a sparse file must have a hole');
  return { ...body, holeBytes };
}
