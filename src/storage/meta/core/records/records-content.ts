// Records of file contents: what a version's bytes are, manifest pages, chunks and who references them.
// Versions (present or in history) reference contents, contents and staged uploads reference pages, pages reference chunks.

import { type ByteReader, DecodeError } from '../../../../base/codec.ts';
import type { ChunkId, ClusterAge, LogIndex, PageId } from '../../../../base/ids.ts';
import { limits } from '../../../../base/limits.ts';
import type { ClassCode } from '../../../../model/storage-class.ts';
import { hex, u16, u64 } from './key.ts';
import { openRecord, readClassCode, readHexField, readVariant, record, writeHex } from './record-parts.ts';
import type { ContentNumber } from './records-names.ts';
import { type Table, tableNumbers } from './tables.ts';

/** Immutable; beside the inode, so that a chmod copies none of it to history. */
export type Content =
  | { readonly kind: 'inline'; readonly bytes: Uint8Array }
  | { readonly kind: 'pages'; readonly classCode: ClassCode; readonly pages: readonly PageId[] }
  /** Part of the one chunk that the page names. */
  | { readonly kind: 'bundled'; readonly classCode: ClassCode; readonly page: PageId; readonly offset: number; readonly bytes: number };

export const contentTable: Table<ContentNumber, Content> = {
  number: tableNumbers.content,
  key: (content) => u64(content),
  encode: (row) => {
    if (row.kind === 'inline') return record(row.bytes.length + 2).u8(0).raw(row.bytes).finishIfSound();
    if (row.kind === 'bundled') {
      const writer = record(44).u8(2).u16(row.classCode);
      writeHex(writer, row.page);
      return writer.varint(row.offset).varint(row.bytes).finishIfSound();
    }
    const writer = record(8 + 32 * row.pages.length).u8(1).u16(row.classCode).varint(row.pages.length);
    for (const page of row.pages) writeHex(writer, page);
    return writer.finishIfSound();
  },
  decode: (bytes) => {
    const reader = openRecord(bytes);
    const kind = readVariant(reader, ['inline', 'pages', 'bundled'] as const);
    if (kind === 'inline') return { kind, bytes: reader.raw(reader.remaining) };
    const classCode = readClassCode(reader);
    if (kind === 'bundled') {
      const row = { kind, classCode, page: readHexField(reader, 32) as PageId, offset: reader.varint(), bytes: reader.varint() };
      reader.end();
      return row;
    }
    const pages: PageId[] = [];
    for (let left = reader.count(32); left > 0; left -= 1) pages.push(readHexField(reader, 32) as PageId);
    reader.end();
    return { kind, classCode, pages };
  },
};

/** Of an encoded content row. */
export function isInlineContent(bytes: Uint8Array): boolean {
  return bytes[1] === 0;
}

/** Versions that have the content. No row means one, which spares a row a file. */
export const contentCountTable: Table<ContentNumber, number> = {
  number: tableNumbers.contentCount,
  key: (content) => u64(content),
  encode: (count) => record(4).varint(count).finishIfSound(),
  decode: (bytes) => decodeCount(bytes),
};

export interface ClassPage {
  readonly classCode: ClassCode;
  readonly page: PageId;
}

/** Bodies of pages, as `model/manifest.ts` encodes them. A page used in two classes has a row in each. */
export const pageTable: Table<ClassPage, Uint8Array> = {
  number: tableNumbers.page,
  key: (name) => u16(name.classCode) + hex(name.page),
  encode: (body) => body,
  decode: (body) => body,
};

/** A row apart from the body, so that counting reads little. `bytes`: length of what the page describes. */
export interface PageCount {
  readonly count: number;
  readonly bytes: number;
  /** Of a bundle: how many of those that hold the page are files in it. */
  readonly files?: number;
  /** Of a bundle that lost a file. Present exactly while a row of `gap` names it. */
  readonly gap?: Gap;
}

/** Since when a bundle has bytes that no file needs; `for-good`: one of these files was not to be kept by anybody. */
export interface Gap {
  readonly since: ClusterAge;
  readonly why: 'aged' | 'for-good';
}

const gapReasons = ['aged', 'for-good'] as const satisfies readonly Gap['why'][];

export const pageCountTable: Table<ClassPage, PageCount> = {
  number: tableNumbers.pageCount,
  key: (name) => u16(name.classCode) + hex(name.page),
  encode: (row) => {
    const writer = record(24).varint(row.count).varint(row.bytes);
    if (row.files === undefined) return writer.finishIfSound();
    writer.varint(row.files).varint(row.gap === undefined ? 0 : row.gap.since + 1);
    if (row.gap !== undefined) writer.u8(gapReasons.indexOf(row.gap.why));
    return writer.finishIfSound();
  },
  decode: (bytes) => {
    const reader = openRecord(bytes);
    const row = { count: reader.varint(), bytes: reader.varint() };
    const bundle = reader.remaining === 0 ? {} : readBundle(reader);
    reader.end();
    return { ...row, ...bundle };
  },
};

function readBundle(reader: ByteReader): Pick<PageCount, 'files' | 'gap'> {
  const files = reader.varint();
  const since = reader.varint();
  return since === 0 ? { files } : { files, gap: { since: (since - 1) as ClusterAge, why: readVariant(reader, gapReasons) } };
}

/** Files of a bundle whose contents have neighbouring numbers (`bundles.ts`), and their bytes: so its files can be found, and one batch makes a row or two. */
export interface BundleSpan {
  readonly files: number;
  readonly bytes: number;
}

export const bundleTable: Table<ClassPage & { readonly span: number }, BundleSpan> = {
  number: tableNumbers.bundle,
  key: (name) => pageTable.key(name) + u64(name.span),
  encode: (row) => record(16).varint(row.files).varint(row.bytes).finishIfSound(),
  decode: (bytes) => {
    const reader = openRecord(bytes);
    const row = { files: reader.varint(), bytes: reader.varint() };
    reader.end();
    return row;
  },
};

/** Bundles that lost a file, by why and since when. */
export const gapTable: Table<ClassPage & Gap, true> = {
  number: tableNumbers.gap,
  key: (name) => gapPrefix(name.why) + u64(name.since) + pageTable.key(name),
  encode: () => record(1).finishIfSound(),
  decode: decodeMark,
};

export function gapPrefix(why: Gap['why']): string {
  return String.fromCharCode(gapReasons.indexOf(why));
}

export interface ClassChunk {
  readonly classCode: ClassCode;
  readonly chunk: ChunkId;
}

/**
 * `live`: its last feed event says live; it counts in slice digests. Between losing its last reference and being condemned a chunk is
 * live with count 0 and has `idle`. `condemned` is remembered for the horizon even when the chunk is live again.
 */
export interface ChunkRow {
  readonly count: number;
  readonly bytes: number;
  readonly feed: 'live' | 'not-live';
  /** When the last reference went. Present exactly while a row of `unreferenced` names it. */
  readonly idle?: ClusterAge;
  readonly condemned?: LogIndex;
}

export const chunkTable: Table<ClassChunk, ChunkRow> = {
  number: tableNumbers.chunk,
  key: (name) => u16(name.classCode) + hex(name.chunk),
  encode: (row) => {
    const writer = record(20).varint(row.count).varint(row.bytes).u8(row.feed === 'live' ? 1 : 0);
    writer.varint(row.idle === undefined ? 0 : row.idle + 1);
    return writer.varint(row.condemned ?? 0).finishIfSound();
  },
  decode: (bytes) => {
    const reader = openRecord(bytes);
    const head = { count: reader.varint(), bytes: reader.varint(), feed: readVariant(reader, ['not-live', 'live'] as const) };
    const idle = reader.varint();
    const condemned = reader.varint();
    reader.end();
    if (head.bytes > limits.chunkBytesMax) throw new DecodeError('chunk is larger than the limit');
    return {
      ...head,
      ...(idle === 0 ? {} : { idle: (idle - 1) as ClusterAge }),
      ...(condemned === 0 ? {} : { condemned: condemned as LogIndex }),
    };
  },
};

/** Chunks without a reference, by the age at which the last one went. */
export const unreferencedTable: Table<ClassChunk & { readonly idle: ClusterAge }, true> = {
  number: tableNumbers.unreferenced,
  key: (name) => u64(name.idle) + chunkTable.key(name),
  encode: () => record(1).finishIfSound(),
  decode: decodeMark,
};

/** Remembered condemnations, by index. */
export const condemnedTable: Table<ClassChunk & { readonly index: LogIndex }, true> = {
  number: tableNumbers.condemned,
  key: (name) => u64(name.index) + chunkTable.key(name),
  encode: () => record(1).finishIfSound(),
  decode: decodeMark,
};

function decodeMark(bytes: Uint8Array): true {
  openRecord(bytes).end();
  return true;
}

function decodeCount(bytes: Uint8Array): number {
  const reader = openRecord(bytes);
  const count = reader.varint();
  reader.end();
  return count;
}
