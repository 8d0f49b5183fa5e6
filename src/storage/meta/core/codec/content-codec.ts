// The encoding of a file's content in log entries. The format is frozen, like the operations that contain it.

import { type ByteReader, type ByteWriter, DecodeError } from '../../../../base/codec.ts';
import type { ChunkId, ContentId, LogIndex, PageId } from '../../../../base/ids.ts';
import { limits } from '../../../../base/limits.ts';
import type { ManifestEntry } from '../../../../model/manifest.ts';
import type { FileContent, PublishedPage } from '../../../../model/operation.ts';
import { readHexField, readVariant, writeHex } from '../records/record-parts.ts';

const pageKinds = ['carried', 'staged'] as const;
const entryKinds = ['hole', 'chunk'] as const;
const contentKinds = ['inline', 'chunked', 'bundled', 'logged'] as const;

export function writeContent(writer: ByteWriter, content: FileContent): void {
  const isLogged = content.kind === 'inline' && content.storageClass !== undefined;
  writer.u8(contentKinds.indexOf(isLogged ? 'logged' : content.kind));
  if (content.kind === 'inline') {
    writer.bytes(content.bytes);
    if (content.storageClass !== undefined) writer.text(content.storageClass);
    return;
  }
  writer.varint(content.bytes).varint(content.chunkBytes).text(content.storageClass);
  writeHex(writer, content.contentId);
  if (content.kind === 'bundled') {
    writeHex(writer.varint(content.stamp).varint(content.offset).varint(content.bundle.bytes), content.bundle.chunk);
    return;
  }
  writer.varint(content.stamp).u8(content.upload === undefined ? 0 : 1);
  if (content.upload !== undefined) writeHex(writer, content.upload);
  writer.varint(content.pages.length);
  for (const page of content.pages) writePage(writer, page);
}

export function readContent(reader: ByteReader): FileContent {
  const kind = readVariant(reader, contentKinds);
  if (kind === 'inline') return { kind, bytes: reader.bytes() };
  if (kind === 'logged') return { kind: 'inline', bytes: reader.bytes(), storageClass: reader.text() };
  const head = {
    bytes: reader.varint(),
    chunkBytes: reader.varint(),
    storageClass: reader.text(),
    contentId: readHexField(reader, 32) as ContentId,
    stamp: reader.varint() as LogIndex,
  };
  if (kind === 'bundled') {
    const offset = reader.varint();
    const bytes = reader.varint();
    return { kind, ...head, offset, bundle: { bytes, chunk: readHexField(reader, 32) as ChunkId } };
  }
  const upload =
    readVariant(reader, ['none', 'named'] as const) === 'named' ? { upload: readHexField(reader, 16) } : {};
  const pages = reader.list(2, () => readPage(reader));
  return { kind, ...head, ...upload, pages };
}

function writePage(writer: ByteWriter, page: PublishedPage): void {
  writer.u8(pageKinds.indexOf(page.kind));
  if (page.kind === 'carried') writeEntries(writer, page.entries);
  else writeHex(writer, page.page);
}

function readPage(reader: ByteReader): PublishedPage {
  const kind = readVariant(reader, pageKinds);
  return kind === 'carried'
    ? { kind, entries: readEntries(reader) }
    : { kind, page: readHexField(reader, 32) as PageId };
}

export function writeEntries(writer: ByteWriter, entries: readonly ManifestEntry[]): void {
  writer.varint(entries.length);
  for (const entry of entries) {
    writer.u8(entryKinds.indexOf(entry.kind)).varint(entry.bytes);
    if (entry.kind === 'chunk') writeHex(writer, entry.chunk);
  }
}

export function readEntries(reader: ByteReader): ManifestEntry[] {
  const count = reader.count(2);
  if (count > limits.pageEntriesMax) throw new DecodeError('page has too many entries');
  return Array.from({ length: count }, (): ManifestEntry => {
    const kind = readVariant(reader, entryKinds);
    const bytes = reader.varint();
    return kind === 'hole' ? { kind, bytes } : { kind, bytes, chunk: readHexField(reader, 32) as ChunkId };
  });
}
