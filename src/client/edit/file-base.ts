// A file as it is before an edit: its whole manifest, and the bytes of single chunks. A file that is missing is an empty one that must still be
// missing when the edit is published. Reads only.

import { mapLimit } from '../../async/for-each-limit.ts';
import { assert } from '../../base/assert.ts';
import { emptyBytes } from '../../base/bytes.ts';
import { fromBase64 } from '../../base/base64.ts';
import { ignoreOffshoreError, isOffshoreError, OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import type { Ino, LogIndex } from '../../base/ids.ts';
import type { ManifestEntry } from '../../model/manifest.ts';
import type { Expect } from '../../model/operation.ts';
import type { BundleReader } from '../read/bundle-reader.ts';
import { bundledLocationOf } from '../read/download.ts';
import type { ChunkedManifestContent } from '../read/manifest-pages.ts';
import { type ManifestAnswer, manifestAnswer, nodeAnswer } from '../../protocol/namespace-api.ts';
import type { ChunkReader } from '../read/chunk-reader.ts';
import { type ByteSpan, isRegularPage } from '../core/chunk-plan.ts';
import type { CachedManifest } from '../../model/stored-version.ts';
import { RechunkSource } from './rechunk-source.ts';
import type { UploadContext } from '../write/upload-context.ts';

export interface EditContext extends UploadContext {
  readonly reader: ChunkReader;
  readonly bundles: BundleReader;
}

interface BaseFacts {
  readonly expect: Expect;
  readonly bytes: number;
  readonly chunkBytes: number;
  readonly storageClass: string;
  readonly body: BaseBody;
  /** When the trackers had it so; now, if absent. */
  readonly knownMs?: number;
}

/** `rechunked`: the same bytes as another base has, in chunks of another size, none of which is stored yet. */
type BaseBody =
  | { readonly kind: 'inline'; readonly bytes: Uint8Array }
  | { readonly kind: 'chunked'; readonly entries: readonly ManifestEntry[] }
  | { readonly kind: 'rechunked'; readonly from: RechunkSource };

/** Undefined when the file changed while its manifest was read. `ino` takes precedence over the path. */
export async function openBase(path: string, context: EditContext, signal: AbortSignal, ino?: Ino): Promise<FileBase | undefined> {
  const { trackers } = context;
  const first = await trackers.read('manifest', { path, ino, page: 0, pages: limits.manifestPagesMax, bundled: 'too' }, manifestAnswer, signal).catch((error: unknown) => {
    if (isOffshoreError(error, 'not-found')) return undefined;
    throw error;
  });
  if (first?.content.kind === 'bundled') {
    const { node, content } = first;
    const bytes = await context.bundles.read(bundledLocationOf(path, node, content), signal);
    const expect: Expect = { kind: 'version', version: node.version, ino: node.ino };
    return new FileBase({ expect, bytes: node.bytes, chunkBytes: content.chunkBytes, storageClass: content.storageClass, body: { kind: 'inline', bytes } }, path, context);
  }
  if (first?.content.kind !== 'chunked') {
    const bytes = first === undefined ? emptyBytes : inlineBytes(first, path);
    const expect: Expect = first === undefined ? { kind: 'absent' } : { kind: 'version', version: first.node.version, ino: first.node.ino };
    const storageClass = await context.classes.of(path, signal);
    return new FileBase({ expect, bytes: bytes.length, chunkBytes: context.chunkBytes, storageClass, body: { kind: 'inline', bytes } }, path, context);
  }
  const { node, content } = first;
  const entries = await allEntries(path, { node, content, ino }, context, signal);
  if (entries === undefined) return undefined;
  const expect: Expect = { kind: 'version', version: node.version, ino: node.ino };
  return new FileBase({ expect, bytes: node.bytes, chunkBytes: content.chunkBytes, storageClass: content.storageClass, body: { kind: 'chunked', entries } }, path, context);
}

/** Of all pages, asked for a few at a time: those of a large file are many. */
async function allEntries(
  path: string, { node, content, ino }: { readonly node: ManifestAnswer['node']; readonly content: ChunkedManifestContent; readonly ino: Ino | undefined }, { trackers }: EditContext, signal: AbortSignal,
): Promise<readonly ManifestEntry[] | undefined> {
  const starts = Array.from({ length: Math.ceil((content.pageCount - content.pages.length) / limits.manifestPagesMax) }, (_, i) => content.pages.length + i * limits.manifestPagesMax);
  const rest = await mapLimit(starts, limits.manifestsInFlight, async (page, inner) => {
    const answer = await maybePages(trackers.read('manifest', { path, ino, version: node.version, page, pages: limits.manifestPagesMax }, manifestAnswer, inner));
    const isSame = answer?.content.kind === 'chunked' && answer.node.ino === node.ino && answer.node.version === node.version;
    return isSame && answer.content.kind === 'chunked' ? answer.content.pages : undefined;
  }, signal);
  const entries: ManifestEntry[] = [];
  let page = 0;
  for (const pages of [content.pages, ...rest]) {
    if (pages === undefined) return undefined;
    for (const each of pages) {
      if (!isRegularPage(each, { page, fileBytes: node.bytes, chunkBytes: content.chunkBytes })) throw new OffshoreError('bad-answer', { path, page, reason: 'malformed manifest page' });
      entries.push(...each);
      page += 1;
    }
  }
  if (page !== content.pageCount) throw new OffshoreError('bad-answer', { path, page, reason: 'missing manifest pages' });
  return entries;
}

function inlineBytes({ node, content }: ManifestAnswer, path: string): Uint8Array {
  const bytes = content.kind === 'inline' ? fromBase64(content.base64) : undefined;
  if (bytes?.length !== node.bytes) throw new OffshoreError('bad-answer', { path, reason: 'invalid inline content' });
  return bytes;
}

async function maybePages(read: Promise<ManifestAnswer>): Promise<ManifestAnswer | undefined> {
  try {
    return await read;
  } catch (error) {
    if (isOffshoreError(error) && ['changed', 'not-found', 'is-a-directory', 'not-a-directory', 'not-a-file'].includes(error.code)) return undefined;
    throw error;
  }
}

/** Of a file whose bytes are all to be replaced: nothing of it is read. */
export async function emptyBase(path: string, version: { readonly version: LogIndex; readonly ino: Ino }, context: EditContext, signal: AbortSignal): Promise<FileBase> {
  const storageClass = await context.classes.of(path, signal);
  return new FileBase({ expect: { kind: 'version', ...version }, bytes: 0, chunkBytes: context.chunkBytes, storageClass, body: { kind: 'inline', bytes: emptyBytes } }, path, context);
}

/** Of a version whose manifest the caller has. */
export function knownBase(path: string, version: { readonly version: LogIndex; readonly ino: Ino }, { entries, ...facts }: CachedManifest, context: EditContext): FileBase {
  return new FileBase({ ...facts, expect: { kind: 'version', ...version }, body: { kind: 'chunked', entries } }, path, context);
}

export class FileBase {
  /** What must hold when the new version is published. */
  readonly expect: Expect;
  readonly bytes: number;
  /** Size that the new version is cut at too: chunks that do not change stay the same chunks. */
  readonly chunkBytes: number;
  readonly storageClass: string;
  readonly #body: BaseFacts['body'];
  /** One for all: a sparse file has a million of them. */
  readonly #hole: ManifestEntry;
  readonly #facts: Required<BaseFacts>;
  readonly #path: string;
  readonly #context: EditContext;

  constructor(facts: BaseFacts, path: string, context: EditContext) {
    this.#facts = { knownMs: context.clock.wallMs(), ...facts };
    this.expect = facts.expect;
    this.bytes = facts.bytes;
    this.chunkBytes = facts.chunkBytes;
    this.storageClass = facts.storageClass;
    this.#hole = { kind: 'hole', bytes: facts.chunkBytes };
    this.#body = facts.body;
    this.#path = path;
    this.#context = context;
  }

  /** The version that was published over this one. */
  after(next: { readonly version: LogIndex; readonly ino: Ino }, bytes: number, body: BaseFacts['body']): FileBase {
    return new FileBase({ ...this.#facts, expect: { kind: 'version', ...next }, bytes, body, knownMs: this.#context.clock.wallMs() }, this.#path, this.#context);
  }

  /** The same in chunks of another size. */
  cutAnew(chunkBytes: number): FileBase {
    const body = this.#body.kind === 'inline' ? this.#body : { kind: 'rechunked', from: new RechunkSource(this) } as const;
    return new FileBase({ ...this.#facts, chunkBytes, body }, this.#path, this.#context);
  }

  /** Without holes. */
  get dataBytes(): number {
    if (this.#body.kind !== 'chunked') return this.bytes;
    return this.#body.entries.reduce((sum, entry) => (entry.kind === 'hole' ? sum : sum + entry.bytes), 0);
  }

  /** Whether a chunk is a hole, or behind the end. */
  isHole(number: number): boolean {
    return this.lengthOf(number) === 0 || this.kept(number, this.lengthOf(number))?.kind === 'hole';
  }

  /** The same without the bytes from there on. */
  cutTo(bytes: number): FileBase {
    return new FileBase({ ...this.#facts, bytes: Math.min(bytes, this.bytes) }, this.#path, this.#context);
  }

  /** The same to be published over another version, of which it has nothing. */
  over(expect: Expect): FileBase {
    assert(this.bytes === 0, 'what is shared with a version is published over that version');
    return new FileBase({ ...this.#facts, expect }, this.#path, this.#context);
  }

  /** The same version under another number. */
  renumbered(version: LogIndex): FileBase {
    assert(this.expect.kind === 'version', 'only a version has a number');
    return new FileBase({ ...this.#facts, expect: { ...this.expect, version } }, this.#path, this.#context);
  }

  /** How much of a chunk there is; 0 behind the end. */
  lengthOf(number: number): number {
    return Math.max(0, Math.min(this.chunkBytes, this.bytes - number * this.chunkBytes));
  }

  /** The entry for a chunk that is to be so long, if it takes no new bytes: as it was, or a hole. */
  kept(number: number, length: number): ManifestEntry | undefined {
    const entry = this.#body.kind === 'chunked' ? this.#body.entries[number] : undefined;
    if (entry?.bytes === length && this.lengthOf(number) === length) return entry;
    const isHole = this.#body.kind === 'rechunked' ? this.#body.from.isHole(this.#spanOf(number)) : entry?.kind === 'hole';
    if (!isHole && this.lengthOf(number) > 0) return undefined;
    return length === this.chunkBytes ? this.#hole : { kind: 'hole', bytes: length };
  }

  /** True when the page at this place of the new manifest is one that the old version has there, and so holds. */
  holds(page: readonly ManifestEntry[], number: number): boolean {
    if (this.#body.kind !== 'chunked') return false;
    const { entries } = this.#body;
    const first = number * limits.pageEntriesMax;
    return page.every((entry, at) => entry === entries[first + at]) && (page.length === limits.pageEntriesMax || first + page.length === entries.length);
  }

  /** The first bytes of a chunk, filled up with zeros behind its end. */
  async chunk(number: number, length: number, signal: AbortSignal): Promise<Uint8Array> {
    const bytes = new Uint8Array(length);
    const there = Math.min(length, this.lengthOf(number));
    if (there > 0) bytes.set((await this.#old(number, signal)).subarray(0, there));
    return bytes;
  }

  /** The first bytes of the file, filled up likewise; for files so short that they live at the trackers. */
  async head(length: number, signal: AbortSignal): Promise<Uint8Array> {
    assert(length <= limits.inlineBytesMax, 'a head fits a file that is inline');
    const bytes = new Uint8Array(length);
    for (let number = 0; number * this.chunkBytes < Math.min(length, this.bytes); number += 1) {
      const offset = number * this.chunkBytes;
      bytes.set(await this.chunk(number, Math.min(this.chunkBytes, length - offset), signal), offset);
    }
    return bytes;
  }

  /** Whether the path still leads to this version. */
  async isCurrent(path: string, signal: AbortSignal): Promise<boolean> {
    const { expect } = this;
    const node = await this.#nodeAt(path, signal);
    return expect.kind === 'absent' ? node === undefined : node?.version === expect.version && node.ino === expect.ino;
  }

  /** A conversion keeps the version, but the chunks of the old class are collected, so they must not be named again. */
  async wasConverted(path: string, signal: AbortSignal): Promise<boolean> {
    if (this.#isClassTrusted(this.#context.clock.wallMs())) return false;
    const node = await this.#nodeAt(path, signal);
    return (node?.storageClass ?? this.storageClass) !== this.storageClass;
  }

  /**
   * Whether its chunks were in use when a stamp was read at `stampMs`, so that the trackers refuse them if they went since.
   * They may know the file under another path, so false says nothing.
   */
  async wasLiveAt(stampMs: number, path: string, signal: AbortSignal): Promise<boolean> {
    if (this.#isClassTrusted(stampMs)) return true;
    const node = await this.#nodeAt(path, signal).catch(ignoreOffshoreError);
    return this.expect.kind === 'version' && node?.ino === this.expect.ino && node?.storageClass === this.storageClass;
  }

  #isClassTrusted(atMs: number): boolean {
    return this.#body.kind === 'inline' || this.bytes === 0 || atMs - this.#facts.knownMs < limits.editClassTrustedMs;
  }

  #nodeAt(path: string, signal: AbortSignal): Promise<ManifestAnswer['node'] | undefined> {
    return this.#context.trackers.read('node', { path, follow: 'final-symlink' }, nodeAnswer, signal).then((answer) => answer.node, (error: unknown) => {
      if (isOffshoreError(error, 'not-found')) return undefined;
      throw error;
    });
  }

  async #old(number: number, signal: AbortSignal): Promise<Uint8Array> {
    if (this.#body.kind === 'inline') return this.#body.bytes.subarray(number * this.chunkBytes, (number + 1) * this.chunkBytes);
    if (this.#body.kind === 'rechunked') return this.#body.from.read(this.#spanOf(number), signal);
    const entry = this.#body.entries[number];
    if (entry === undefined || entry.kind === 'hole') return emptyBytes;
    return this.#context.reader.read({ path: this.#path, storageClass: this.storageClass, chunk: entry.chunk, bytes: entry.bytes }, signal);
  }

  #spanOf(number: number): ByteSpan {
    const start = number * this.chunkBytes;
    return { start, end: start + this.lengthOf(number) };
  }
}
