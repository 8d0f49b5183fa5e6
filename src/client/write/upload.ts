// Uploads one file: cut, hash, touch, send, stage, publish (docs/ARCHITECTURE.md, "Write"). Until the publish nobody sees anything;
// after it everybody sees all of it. It holds a bounded number of chunks in memory and never publishes one that is not durable.

import { forEachLimit } from '../../async/for-each-limit.ts';
import { mustExist } from '../../base/assert.ts';
import { emptyBytes } from '../../base/bytes.ts';
import { OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { contentIdOf, type ManifestEntry } from '../../model/manifest.ts';
import type { ExtendedChange, FileContent, Operation, OperationId, Outcome } from '../../model/operation.ts';
import { abandonChunks, isRefusal } from './abandon.ts';
import { BudgetShare } from './budget-share.ts';
import { splitIntoChunks, readExactly, type SourceChunk, withFirst } from './chunker.ts';
import type { Holders, NamedChunk } from './chunk-writer.ts';
import { closeUpload } from './close-upload.ts';
import { chunkCount, pageOfChunk } from '../core/chunk-plan.ts';
import { weakest } from '../core/reach.ts';
import { heldChunks } from './known-chunks.ts';
import { measureNewBytes } from './new-bytes.ts';
import type { WriteGrant } from '../wire/layout-cache.ts';
import { orderedId, randomId } from '../../base/random-id.ts';
import type { Receipt, UploadOptions, UploadSource } from '../remote-files.ts';
import { type PublishFileOperation, publishFiles } from './publish-file.ts';
import { mustBeDone } from '../wire/session.ts';
import { sendChunk, storeChunk, type StoredEntry } from './store-chunk.ts';
import { TouchQueue } from './touch-queue.ts';
import { UploadCheck } from './upload-check.ts';
import type { UploadContext } from './upload-context.ts';
import { UploadPage } from './upload-page.ts';

export async function upload(source: UploadSource, path: string, options: UploadOptions, shared: UploadContext): Promise<Receipt> {
  const context = options.chunkBytes === undefined ? shared : { ...shared, chunkBytes: Math.min(options.chunkBytes, shared.chunkBytes) };
  const quick = await uploadShared(source, path, options, context);
  if (quick !== undefined) return quick;
  const budget = new BudgetShare(context.budget);
  const settled = new Set<number>();
  const pieces = splitIntoChunks(source, { path, chunkBytes: context.chunkBytes, settled, memory: context.memory }, budget, options.signal);
  try {
    // All of its chunks may be known, and then none is read.
    const isJoined = source.kind === 'file' && source.memory !== undefined && source.bytes > limits.inlineBytesMax && options.publish !== undefined;
    // Its pieces may count against the quota until the same step removes them.
    if (isJoined) return await new Upload(source, path, options, context).run(pieces, settled, budget);
    const check = new UploadCheck({ ...options, path, scope: options.publish === undefined ? 'all' : options.precheck ?? 'space' }, context);
    await mustBeStorable(source, { path, options, check, budget }, context);
    const first = await pieces.next();
    const bytes = first.done === true ? emptyBytes : first.value.bytes;
    const whole = source.kind === 'file' ? bytes.length === source.bytes : bytes.length < context.chunkBytes;
    if (whole && bytes.length <= limits.inlineBytesMax) return await publishInline(bytes, path, options, context);
    return await new Upload(source, path, options, context).run(checked(withFirst(first, pieces, settled), check, options.signal), settled, budget);
  } finally {
    await pieces.return(undefined);
    budget[Symbol.dispose]();
  }
}

/** A small file in a bundle with concurrent uploads. Undefined when it must take the usual way. */
async function uploadShared(source: UploadSource, path: string, options: UploadOptions, context: UploadContext): Promise<Receipt | undefined> {
  const { signal, chunkBytes, durability } = options;
  if (source.kind !== 'file' || source.memory !== undefined || context.bodies?.takes(source.bytes) !== true || (chunkBytes ?? durability) !== undefined) return undefined;
  const bytes = await readExactly(source, { path, offset: 0, bytes: source.bytes });
  const stored = await context.bodies.store(bytes, options.storageClass ?? await context.classes.of(path, signal), signal);
  if (stored === undefined) return undefined;
  const { content, reach, abandon } = stored;
  try {
    const outcome = await publishOnce(content, path, options, context);
    if (outcome?.ok === false && outcome.code === 'reupload') return undefined;
    const { index, contentId = content.kind === 'inline' ? undefined : content.contentId } = mustBeDone(outcome, { path });
    if (contentId === undefined) throw new OffshoreError('bad-answer', { path, reason: 'missing content id' });
    options.onProgress?.({ path, bytesTotal: bytes.length, bytesDone: bytes.length, bytesShared: 0, chunksDone: 1 });
    return { path, bytes: bytes.length, contentId, index, ...reach, bytesShared: 0 };
  } catch (error) {
    if (isRefusal(error)) await abandon();
    throw error;
  }
}

async function publishOnce(content: FileContent, path: string, options: UploadOptions, context: UploadContext): Promise<Outcome | undefined> {
  if (options.publish !== undefined) return options.publish(content);
  const operation = publishOperation(path, content, { ...options, extended: await options.extended });
  const operationId = (options.operationId ?? orderedId(context.rng, context.clock)) as OperationId;
  return (await publishFiles([operation], { operationId, signal: options.signal }, context))[0];
}

/** Before a byte is sent, and before a byte of a stream is read. */
async function mustBeStorable(
  source: UploadSource, { path, options, check, budget }: { readonly path: string; readonly options: UploadOptions; readonly check: UploadCheck; readonly budget: BudgetShare }, context: UploadContext,
): Promise<void> {
  const { signal } = options;
  const { bytes = 0 } = source;
  await check.mustAllow(bytes, signal);
  if (source.kind === 'stream' || bytes <= check.freeBytes) return check.mustFit(bytes);
  const grant = await context.layouts.grant(options.storageClass ?? await context.classes.of(path, signal), signal);
  const pieces = splitIntoChunks(source, { path, chunkBytes: context.chunkBytes, memory: context.memory }, budget, signal);
  await measureNewBytes(pieces, { grant, mustFit: (newBytes) => check.mustFit(newBytes) }, context, signal);
}

/** Stops a stream of unknown length at its quota. */
async function* checked(pieces: AsyncGenerator<SourceChunk>, check: UploadCheck, signal: AbortSignal): AsyncGenerator<SourceChunk> {
  let bytes = 0;
  for await (const piece of pieces) {
    bytes += piece.bytes.length;
    await check.mustAllow(bytes, signal);
    yield piece;
  }
}

/** The operation that makes a file of this content visible. */
export function publishOperation(
  path: string, content: FileContent, options: Pick<UploadOptions, 'attributes' | 'parents' | 'expect' | 'follow'> & { readonly extended?: readonly ExtendedChange[] | undefined },
): PublishFileOperation {
  const { attributes = {}, parents = 'must-exist', expect, follow, extended = [] } = options;
  return {
    kind: 'publish', path, content, attributes, parents,
    ...(expect === undefined ? {} : { expect }), ...(follow === undefined ? {} : { follow }), ...(extended.length === 0 ? {} : { extended }),
  };
}

async function publishInline(bytes: Uint8Array, path: string, options: UploadOptions, context: UploadContext): Promise<Receipt> {
  const outcome = await publishOnce({ kind: 'inline', bytes }, path, options, context);
  const { index, contentId } = mustBeDone(outcome, { path });
  if (contentId === undefined) throw new OffshoreError('bad-answer', { path, reason: 'missing content id' });
  options.onProgress?.({ path, bytesTotal: bytes.length, bytesDone: bytes.length, bytesShared: 0, chunksDone: 0 });
  return { path, bytes: bytes.length, contentId, index, ...context.trackerReach(), bytesShared: 0 };
}

class Upload {
  readonly #source: UploadSource;
  readonly #path: string;
  readonly #options: UploadOptions;
  readonly #context: UploadContext;
  readonly #operationId: OperationId;
  readonly #pages: UploadPage[] = [];
  readonly #touches: TouchQueue;
  readonly #sent: NamedChunk[] = [];
  #grant: WriteGrant | undefined;
  /** Upload session that holds staged pages. */
  #upload: string | undefined;
  #bytes = 0;
  #bytesShared = 0;
  #chunks = 0;

  constructor(source: UploadSource, path: string, options: UploadOptions, context: UploadContext) {
    this.#source = source;
    this.#path = path;
    this.#options = options;
    this.#context = context;
    this.#operationId = (options.operationId ?? orderedId(context.rng, context.clock)) as OperationId;
    this.#touches = new TouchQueue({ writer: context.writer, grant: () => this.#granted() });
  }

  /** `settled` is told which chunks need not be read, before the first piece is asked for. */
  async run(pieces: AsyncGenerator<SourceChunk>, settled: Set<number>, budget: BudgetShare): Promise<Receipt> {
    const { signal } = this.#options;
    try {
      const storageClass = this.#options.storageClass ?? await this.#context.classes.of(this.#path, signal);
      this.#grant = await this.#context.layouts.grant(storageClass, signal);
      await this.#recall(settled, budget, signal);
      // Twice the chunks in flight: as many wait for hash and touch as travel.
      await forEachLimit(pieces, 2 * this.#window(), (piece, inner) => this.#take(piece, budget, inner), signal);
      return await this.#publish(budget, signal);
    } catch (error) {
      if (this.#upload !== undefined) await closeUpload(this.#upload, this.#operationId, this.#context);
      // An interrupted file can be resumed, a stream cannot.
      if (this.#grant !== undefined && (this.#source.kind === 'stream' || isRefusal(error))) await abandonChunks(this.#sent, this.#grant, this.#context);
      throw error;
    }
  }

  /** Takes over what an earlier try of this file stored. */
  async #recall(settled: Set<number>, budget: BudgetShare, signal: AbortSignal): Promise<void> {
    if (this.#source.kind === 'stream' || this.#source.memory === undefined) return;
    const { chunkBytes, writer } = this.#context;
    const entries = await this.#source.memory.recall(chunkBytes);
    for await (const { number, ...stored } of heldChunks({ bytes: this.#source.bytes, chunkBytes, entries }, this.#granted(), writer, signal)) {
      settled.add(number);
      if (stored.entry.kind === 'chunk') this.#bytesShared += stored.entry.bytes;
      await this.#add(number, stored, budget, signal);
    }
  }

  /** One chunk from bytes to durable. */
  async #take(piece: SourceChunk, budget: BudgetShare, signal: AbortSignal): Promise<void> {
    const { bytes, number } = piece;
    let stored: Awaited<ReturnType<typeof storeChunk>>;
    try {
      stored = await storeChunk(bytes, { isOwned: this.#source.kind === 'stream', touches: this.#touches, grant: () => this.#granted(), sent: this.#sent }, this.#context, signal);
    } finally {
      piece.release();
    }
    if (stored.entry.kind === 'chunk' && stored.bytesSent === 0) this.#bytesShared += stored.entry.bytes;
    if (this.#source.kind === 'file') this.#source.memory?.note(number, stored.entry);
    await this.#add(number, stored, budget, signal);
  }

  /** The last chunk of a full page stages it. */
  async #add(number: number, { entry, reach }: StoredEntry, budget: BudgetShare, signal: AbortSignal): Promise<void> {
    const { page: pageNumber, entry: at } = pageOfChunk(number);
    const page = (this.#pages[pageNumber] ??= new UploadPage(pageNumber));
    const state = page.set(at, entry, reach);
    this.#bytes += entry.bytes;
    this.#chunks += 1;
    this.#report();
    if (state === 'full' && this.#hasPages()) await this.#stage(page, budget, signal);
  }

  /** Stages what is left, publishes, and starts again from the touches when the trackers want the chunks again. */
  async #publish(budget: BudgetShare, signal: AbortSignal): Promise<Receipt> {
    for (let round = 0; ; round += 1) {
      if (this.#hasPages()) for (const page of this.#pages) if (page.staged === undefined) await this.#stage(page, budget, signal);
      const content = this.#content();
      const outcome = await this.#commit(content, signal);
      if (outcome?.ok === true) return this.#receipt(content, outcome);
      if (outcome?.code !== 'reupload' || round >= this.#context.retries) mustBeDone(outcome, { path: this.#path });
      await this.#renewGrant(signal);
      // The batch closed the upload session, and what was staged in it is gone.
      this.#upload = undefined;
      for (const page of this.#pages) await this.#redo(page, budget, signal);
    }
  }

  /** Closes the upload session too. */
  async #commit(content: FileContent, signal: AbortSignal): Promise<Outcome | undefined> {
    const { publish } = this.#options;
    if (publish !== undefined) {
      const outcome = await publish(content);
      if (this.#upload !== undefined) await closeUpload(this.#upload, this.#operationId, this.#context);
      return outcome;
    }
    const closing: Operation[] = this.#upload === undefined ? [] : [{ kind: 'close-upload', upload: this.#upload }];
    const operation = publishOperation(this.#path, content, { ...this.#options, extended: await this.#options.extended });
    return (await publishFiles([operation], { operationId: this.#operationId, signal, after: closing }, this.#context))[0];
  }

  /** Hands a page to the trackers ahead of the publish; each one opens the upload session or renews its lease. */
  async #stage(page: UploadPage, budget: BudgetShare, signal: AbortSignal): Promise<void> {
    for (let round = 0; ; round += 1) {
      const upload = (this.#upload ??= randomId(this.#context.rng));
      const { storageClass, stamp } = this.#granted();
      const operations: Operation[] = [{ kind: 'open-upload', upload }, { kind: 'stage', upload, storageClass, entries: page.entries, stamp }];
      const [opened, outcome] = await this.#context.session.run(operations, { operationId: this.#operationId, signal });
      mustBeDone(opened, { path: this.#path });
      if (outcome?.ok === true) {
        page.staged = mustExist(outcome.page, 'a staged page has a name');
        return;
      }
      if (outcome?.code !== 'reupload' || round >= this.#context.retries) mustBeDone(outcome, { path: this.#path });
      if (this.#granted().stamp === stamp) await this.#renewGrant(signal);
      await this.#redo(page, budget, signal);
    }
  }

  /** Renews the stamps of a page's chunks under the present grant and sends again what too few hold. */
  async #redo(page: UploadPage, budget: BudgetShare, signal: AbortSignal): Promise<void> {
    page.staged = undefined;
    const { entries } = page;
    const chunks = entries.filter((entry) => entry.kind === 'chunk');
    if (chunks.length === 0) return;
    const grant = this.#granted();
    const held = await this.#context.writer.touch(chunks, grant, signal);
    await forEachLimit(entries.entries(), this.#window(), async ([at, entry], inner) => {
      if (entry.kind === 'hole') return;
      const touched = held.get(entry.chunk) ?? new Set();
      const enough = this.#context.writer.judge(entry, touched, grant).enough;
      const holders = enough ? touched : union(touched, await this.#sendAgain(entry, page.number * limits.pageEntriesMax + at, { grant, budget }, inner));
      page.set(at, entry, this.#context.writer.judge(entry, holders, grant).reach);
    }, signal);
  }

  /** Only a file can be read again; a stream's bytes are gone. */
  async #sendAgain(
    entry: Extract<ManifestEntry, { kind: 'chunk' }>, number: number, under: { readonly grant: WriteGrant; readonly budget: BudgetShare }, signal: AbortSignal,
  ): Promise<Holders> {
    if (this.#source.kind === 'stream') throw new OffshoreError('reupload', { path: this.#path, chunk: entry.chunk });
    const release = await under.budget.acquire(entry.bytes, signal);
    try {
      const offset = number * this.#context.chunkBytes;
      const bytes = await readExactly(this.#source, { path: this.#path, offset, bytes: entry.bytes });
      const chunk = await this.#context.hasher.name(bytes);
      if (chunk !== entry.chunk) throw new OffshoreError('changed', { path: this.#path, offset });
      return await sendChunk({ chunk, bytes }, under.grant, this.#context, signal);
    } finally {
      release();
    }
  }

  /** More than one page: known at once of a file, of a stream when its second page begins. */
  #hasPages(): boolean {
    if (this.#source.kind === 'file') return chunkCount(this.#source.bytes, this.#context.chunkBytes) > limits.pageEntriesMax;
    return this.#pages.length > 1;
  }

  #content(): Extract<FileContent, { kind: 'chunked' }> {
    const entries = this.#pages.flatMap((page) => page.entries);
    const { chunkBytes, sha256 } = this.#context;
    const { storageClass, stamp } = this.#granted();
    const pages = this.#pages.map((page) => (page.staged === undefined
      ? { kind: 'carried', entries: page.entries } as const
      : { kind: 'staged', page: page.staged } as const));
    const contentId = contentIdOf({ bytes: this.#bytes, chunkBytes, entries }, sha256);
    const upload = this.#upload === undefined ? {} : { upload: this.#upload };
    return { kind: 'chunked', bytes: this.#bytes, chunkBytes, storageClass, contentId, pages, stamp, ...upload };
  }

  #receipt(content: Extract<FileContent, { kind: 'chunked' }>, outcome: Extract<Outcome, { ok: true }>): Receipt {
    const reach = weakest(this.#pages.flatMap((page) => page.reach ?? [])) ?? this.#context.trackerReach();
    const { bytes, contentId } = content;
    return { path: this.#path, bytes, contentId, index: outcome.index, ...reach, bytesShared: this.#bytesShared };
  }

  async #renewGrant(signal: AbortSignal): Promise<void> {
    this.#grant = await this.#context.layouts.grant(this.#granted().storageClass, signal);
  }

  #granted(): WriteGrant {
    return mustExist(this.#grant, 'the grant comes before the first chunk');
  }

  #window(): number {
    return this.#options.chunksInFlight ?? limits.chunksInFlightDefault;
  }

  #report(): void {
    const total = this.#source.kind === 'file' ? { bytesTotal: this.#source.bytes } : {};
    this.#options.onProgress?.({ path: this.#path, ...total, bytesDone: this.#bytes, bytesShared: this.#bytesShared, chunksDone: this.#chunks });
  }
}

function union(left: Holders, right: Holders): Holders {
  return new Set([...left, ...right]);
}
