// Contents: what the bytes of file versions are, shared by the versions that have them and counted by them.
// A content nobody has releases its pages; the only way there is history pruned, or a version that never was visible.

import { mustExist, unreachable } from '../../../../base/assert.ts';
import { toHex } from '../../../../base/bytes.ts';
import { ByteReader, ByteWriter } from '../../../../base/codec.ts';
import type { ChunkId, ContentId, PageId } from '../../../../base/ids.ts';
import { limits } from '../../../../base/limits.ts';
import { encodeUtf8 } from '../../../../base/utf8.ts';
import { contentIdOf, type ManifestEntry } from '../../../../model/manifest.ts';
import type { BundledContent, FileContent, PublishedPage } from '../../../../model/operation.ts';
import { type ClassCode, classCode, parseStorageClass } from '../../../../model/storage-class.ts';
import { allocate } from '../allocate.ts';
import { joinBundle, leaveBundle } from './bundles.ts';
import { checkStamp } from './chunk-refs.ts';
import { type Context, refusal } from '../context.ts';
import type { Draft } from '../draft.ts';
import { holdPage, holdStaged, maybeHoldAgain, releasePage } from './pages.ts';
import { type ClassPage, contentCountTable, contentTable, pageTable } from '../records/records-content.ts';
import { type FileBodyRef, hasContent } from '../records/records-names.ts';
import { releaseInSteps } from '../claims/release-in-steps.ts';
import { addLoggedBody, mustAcceptBody, removeLoggedBody } from './logged-bodies.ts';

export interface PreparedContent {
  readonly bytes: number;
  readonly contentId: ContentId;
  readonly body: FileBodyRef;
}

/** Checks everything about what a writer wants to publish, takes the references and makes the content row. */
export function prepareContent(context: Context, content: FileContent): PreparedContent {
  switch (content.kind) {
    case 'inline': return prepareInline(context, content);
    case 'chunked': return prepareChunked(context, content);
    case 'bundled': return prepareBundled(context, content);
    default: return unreachable(content);
  }
}

function prepareInline(context: Context, { bytes, storageClass }: Extract<FileContent, { kind: 'inline' }>): PreparedContent {
  const code = storageClass === undefined ? undefined : mustAcceptBody(context, bytes.length, storageClass);
  if (code === undefined && bytes.length > context.settings.inlineBytes) throw refusal('bad-request', { reason: 'too large to be inline', bytes: bytes.length });
  const entries: ManifestEntry[] = bytes.length === 0 ? [] : [{ kind: 'chunk', chunk: toHex(context.sha256([bytes])) as ChunkId, bytes: bytes.length }];
  const contentId = contentIdOf({ bytes: bytes.length, chunkBytes: limits.chunkBytesDefault, entries }, context.sha256);
  if (bytes.length === 0) return { bytes: 0, contentId, body: { kind: 'empty' } };
  const number = allocate(context.draft, 'content');
  context.draft.insert(contentTable, number, { kind: 'inline', bytes });
  if (code === undefined) return { bytes: bytes.length, contentId, body: { kind: 'inline', content: number } };
  addLoggedBody(context, number, { classCode: code, bytes: bytes.length });
  return { bytes: bytes.length, contentId, body: { kind: 'chunked', content: number, chunkBytes: limits.chunkBytesDefault, classCode: code } };
}

function prepareChunked(context: Context, content: Extract<FileContent, { kind: 'chunked' }>): PreparedContent {
  const storageClass = parseStorageClass(content.storageClass);
  if (storageClass === undefined) throw refusal('bad-request', { reason: 'unknown storage class', storageClass: content.storageClass });
  if (content.chunkBytes < 1 || content.chunkBytes > limits.chunkBytesMax) throw refusal('bad-request', { reason: 'chunk size', bytes: content.chunkBytes });
  if (content.pages.length > limits.uploadPagesMax) throw refusal('bad-request', { reason: 'too many pages', pages: content.pages.length });
  checkStamp(context, content.stamp);
  const code = classCode(storageClass);
  const pages: PageId[] = [];
  let bytes = 0;
  for (const [i, page] of content.pages.entries()) {
    const held = page.kind === 'staged'
      ? holdStaged(context, { classCode: code, page: page.page })
      : holdPage(context, { classCode: code, entries: page.entries, chunkBytes: content.chunkBytes, stamp: content.stamp });
    checkRegular(content, page, held.bytes, i === content.pages.length - 1 ? 'last' : 'full');
    pages.push(held.page);
    bytes += held.bytes;
  }
  if (bytes !== content.bytes) throw refusal('bad-request', { reason: 'length is not that of the pages', bytes: content.bytes, pages: bytes });
  const bodies = pages.length <= limits.contentCheckPagesMax ? pages.map((page) => mustExist(context.draft.get(pageTable, { classCode: code, page }), 'a counted page has a body')) : undefined;
  if (bodies !== undefined) checkContentId(context, content, bodies);
  const holeBytes = bodies !== undefined && context.level >= 6 ? bodies.reduce((sum, body) => sum + holeBytesOf(body), 0) : 0;
  if (pages.length === 0) return { bytes: 0, contentId: content.contentId, body: { kind: 'empty' } };
  const number = allocate(context.draft, 'content');
  context.draft.insert(contentTable, number, { kind: 'pages', classCode: code, pages });
  return { bytes, contentId: content.contentId, body: { kind: 'chunked', content: number, chunkBytes: content.chunkBytes, classCode: code, ...(holeBytes > 0 && { holeBytes }) } };
}

/** The content id is the writer's word: it says something about a part of the chunk. Whoever reads the file finds out. */
function prepareBundled(context: Context, content: BundledContent): PreparedContent {
  const { bytes, chunkBytes, contentId, bundle, offset } = content;
  const storageClass = parseStorageClass(content.storageClass);
  if (storageClass === undefined) throw refusal('bad-request', { reason: 'unknown storage class', storageClass: content.storageClass });
  const isSmall = bytes >= 1 && bytes <= Math.min(chunkBytes, limits.bundledBytesMax) && chunkBytes <= limits.chunkBytesMax;
  if (!isSmall || offset + bytes > bundle.bytes) throw refusal('bad-request', { reason: 'place in a bundle', bytes, offset });
  const code = classCode(storageClass);
  const name = holdBundle(context, code, content);
  const number = allocate(context.draft, 'content');
  context.draft.insert(contentTable, number, { kind: 'bundled', classCode: code, page: name.page, offset, bytes });
  joinBundle(context.draft, name, { content: number, bytes });
  return { bytes, contentId, body: { kind: 'chunked', content: number, chunkBytes, classCode: code } };
}

/** The files of a bundle arrive together, and only the first is validated: no batch condemns chunks or changes a layout. */
function holdBundle(context: Context, code: ClassCode, content: BundledContent): ClassPage {
  const { bundle, stamp } = content;
  const last = context.lastBundle;
  const isSame = last?.name.classCode === code && last.content.stamp === stamp && last.content.bundle.chunk === bundle.chunk && last.content.bundle.bytes === bundle.bytes;
  if (isSame && maybeHoldAgain(context, last.name) !== undefined) return last.name;
  const { page } = holdPage(context, { classCode: code, entries: [{ kind: 'chunk', ...bundle }], chunkBytes: limits.chunkBytesMax, stamp });
  context.lastBundle = { content, name: { classCode: code, page } };
  return context.lastBundle.name;
}

/** Every entry but the file's last is one chunk size long and every page but its last is full, so that readers can compute where an offset is. */
function checkRegular(content: Extract<FileContent, { kind: 'chunked' }>, page: PublishedPage, bytes: number, place: 'full' | 'last'): void {
  const fullBytes = limits.pageEntriesMax * content.chunkBytes;
  const entries = page.kind === 'carried' ? page.entries : [];
  const regular = entries.every((entry, i) => entry.bytes === content.chunkBytes || (i === entries.length - 1 && entry.bytes < content.chunkBytes));
  if (!regular || (place === 'full' ? bytes !== fullBytes : bytes > fullBytes)) throw refusal('bad-request', { reason: 'only the last chunk of a file may be shorter than the others' });
}

function checkContentId(context: Context, content: Extract<FileContent, { kind: 'chunked' }>, bodies: readonly Uint8Array[]): void {
  const computed = toHex(context.sha256([contentHead(content), ...bodies.map(contentPart)]));
  if (computed !== content.contentId) throw refusal('bad-request', { reason: 'content id is not that of the pages', contentId: content.contentId });
}

function holeBytesOf(page: Uint8Array): number {
  const reader = new ByteReader(page);
  reader.u8();
  let bytes = 0;
  for (let left = reader.varint(); left > 0; left -= 1) {
    const [tag, length] = [reader.u8(), reader.varint()];
    if (tag === 0) bytes += length;
    else reader.raw(32);
  }
  return bytes;
}

/** The bytes that `contentIdOf` hashes, made from page bodies directly: no hex in between, ten times as fast. */
function contentHead(content: { readonly bytes: number; readonly chunkBytes: number }): Uint8Array {
  return new ByteWriter(64).raw(encodeUtf8('offshore/content/1')).u64(content.bytes).u32(content.chunkBytes).finish();
}

function contentPart(page: Uint8Array): Uint8Array {
  const reader = new ByteReader(page);
  reader.u8();
  const count = reader.varint();
  const writer = new ByteWriter(count * 41);
  for (let i = 0; i < count; i += 1) {
    const tag = reader.u8();
    writer.u8(tag).u64(reader.varint());
    if (tag === 1) writer.raw(reader.raw(32));
  }
  return writer.finish();
}

export function retainContent(draft: Draft, body: FileBodyRef): void {
  if (!hasContent(body)) return;
  draft.put(contentCountTable, body.content, (draft.get(contentCountTable, body.content) ?? 1) + 1);
}

/** Answers how much work it was, in chunk references. A content of many pages gives them back in steps. */
export function releaseContent(context: Context, body: FileBodyRef): number {
  if (!hasContent(body)) return 0;
  const { draft } = context;
  const count = draft.get(contentCountTable, body.content) ?? 1;
  if (count > 2) draft.put(contentCountTable, body.content, count - 1);
  else draft.remove(contentCountTable, body.content);
  if (count > 1) return 0;
  const content = mustExist(draft.get(contentTable, body.content), 'a counted content exists');
  draft.remove(contentTable, body.content);
  if (content.kind === 'inline' && body.kind === 'chunked') removeLoggedBody(context, body.content);
  if (content.kind === 'inline') return 0;
  if (content.kind === 'bundled') {
    leaveBundle(context, content, { content: body.content, bytes: content.bytes });
    return 1 + releasePage(context, content);
  }
  const pages = content.pages.map((page) => ({ classCode: content.classCode, page }));
  if (pages.length <= limits.contentPagesAtOnceMax) return pages.reduce((sum, page) => sum + 1 + releasePage(context, page), 0);
  releaseInSteps(context, body.content, pages);
  return pages.length;
}
