// A draft of a file on the cluster. It records the writes since the last publish, so that they can be replayed on top
// of a concurrent writer's version. `DraftBody` holds its bytes, and `EditPublisher` commits them.

import { joinSignals } from '../../async/join-signals.ts';
import { within } from '../../async/deadline.ts';
import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import type { Ino, LogIndex } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { ByteSpan } from '../core/chunk-plan.ts';
import { spansBefore, withSpan } from '../core/written-spans.ts';
import { DraftBody, type DraftBodyDeps, type DraftMemory } from './draft-body.ts';
import { EditPublisher, type PublishedEdit } from './edit-publisher.ts';
import { emptyBase, type EditContext, type FileBase, knownBase, openBase } from './file-base.ts';
import { rechunkForChange, rechunkForLength } from './rechunk.ts';
import type { DraftPublishOptions, DraftStart, FileDraft, QueueVersion, Receipt } from '../remote-files.ts';
import { fitsOnePage, handOver } from './hand-over.ts';
import { untilPublished } from '../write/until-published.ts';
import { UploadCheck } from '../write/upload-check.ts';

export interface DraftDeps {
  readonly context: EditContext;
  readonly memory: DraftMemory;
}

/** The changes since the last publish. */
interface PendingChanges {
  readonly spans: readonly ByteSpan[];
  /** The shortest length it was truncated to; no data beyond it comes from the base version. Absent if it only grew. */
  readonly truncatedTo?: number;
  /** The file was resized to at least this length. The resulting hole does not overwrite another writer's data. */
  readonly bytesMin: number;
  /** `appended`: every write was an append, so it follows the end of the file. */
  readonly mode: 'nothing' | 'appended' | 'positioned';
}

const noChanges: PendingChanges = { spans: [], bytesMin: 0, mode: 'nothing' };

export class ClusterDraft implements FileDraft {
  readonly #ino: Ino;
  readonly #deps: DraftDeps;
  readonly #lifetime = new AbortController();
  #body: DraftBody;
  #pending: PendingChanges = noChanges;
  #rechunkDecidedFor: PendingChanges | undefined;
  #merges = 0;
  #check: UploadCheck | undefined;
  /** Bytes written since the last publish. */
  #writtenBytes = 0;

  static async begin(
    path: string,
    { ino, from, allowedBytes = 0 }: DraftStart,
    deps: DraftDeps,
    signal: AbortSignal,
  ): Promise<ClusterDraft> {
    const base = await baseOf(path, { ino, from }, deps.context, signal);
    const draft = new ClusterDraft(path, ino, base, deps);
    draft.#check?.allow(allowedBytes);
    if (from.kind === 'nothing') draft.#pending = { ...noChanges, truncatedTo: 0, mode: 'positioned' };
    return draft;
  }

  private constructor(path: string, ino: Ino, base: FileBase, deps: DraftDeps) {
    this.#ino = ino;
    this.#deps = deps;
    this.#body = new DraftBody(path, base, this.#bodyDeps);
    this.#check = new UploadCheck({ path, ino, storageClass: base.storageClass, scope: 'space' }, deps.context);
  }

  get bytes(): number {
    return this.#body.bytes;
  }

  get merges(): number {
    return this.#merges;
  }

  get base(): FileDraft['base'] {
    const { expect, chunkBytes } = this.#body.base;
    return expect.kind === 'version' ? { version: expect.version, chunkBytes } : undefined;
  }

  read(range: ByteSpan): Promise<Uint8Array> {
    return this.#body.read(range);
  }

  async write(at: number | 'end', bytes: Uint8Array): Promise<void> {
    if (bytes.length === 0) return;
    const start = at === 'end' ? this.#body.bytes : at;
    this.#writtenBytes += bytes.length;
    if (this.#writtenBytes > limits.uncheckedBytesMax) await this.#mustBeInQuota(start + bytes.length);
    await this.#ensureCapacity(start + bytes.length);
    await this.#body.write(start, bytes, () => this.#recordWrite(at, { start, end: start + bytes.length }));
  }

  writeAtOnce(at: number | 'end', bytes: Uint8Array): boolean {
    const { base, path } = this.#body;
    const start = at === 'end' ? this.#body.bytes : at;
    const end = start + bytes.length;
    const isUnchecked =
      this.#writtenBytes + bytes.length > limits.uncheckedBytesMax && this.#check?.allows(end) === false;
    if (bytes.length === 0 || isUnchecked || rechunkForLength(path, base, end, this.#deps.context) !== base)
      return false;
    if (!this.#body.writeAtOnce(start, bytes)) return false;
    this.#writtenBytes += bytes.length;
    this.#recordWrite(at, { start, end });
    return true;
  }

  async resize(bytes: number): Promise<void> {
    const before = this.#body.bytes;
    await this.#ensureCapacity(bytes);
    await this.#body.resize(bytes);
    const { spans, truncatedTo = Number.POSITIVE_INFINITY } = this.#pending;
    this.#pending =
      bytes < before
        ? {
            spans: spansBefore(spans, bytes),
            truncatedTo: Math.min(truncatedTo, bytes),
            bytesMin: bytes,
            mode: 'positioned',
          }
        : { ...this.#pending, bytesMin: bytes, mode: 'positioned' };
  }

  async store(): Promise<void> {
    const { base, bytes } = this.#body;
    // Rechunking is randomized, so it is decided once per change.
    if (this.#rechunkDecidedFor !== this.#pending)
      await this.#rebase(
        rechunkForChange(base, { spans: this.#pending.spans, fileBytes: bytes }, this.#deps.context),
        0,
      );
    this.#rechunkDecidedFor = this.#pending;
    if (bytes > limits.inlineBytesMax) await this.#body.flush();
  }

  async publish(path: string, options: DraftPublishOptions): Promise<Receipt> {
    const { context } = this.#deps;
    // A draft that is dropped meanwhile, with a lost lock for example, must not reach the trackers later.
    const { signal, off } = joinSignals(options.signal, this.#lifetime.signal);
    const publisher = new EditPublisher(path, { ...options, signal, labels: 'may-fail' }, context);
    try {
      const published = await untilPublished(
        path,
        async (conflicts) => {
          if (conflicts > 0) await this.#rebaseOnLatest(path, signal);
          await this.store();
          return this.#publish(publisher, this.#body);
        },
        context,
        signal,
      );
      return this.#adoptPublished(path, published);
    } finally {
      off();
      await publisher.close();
    }
  }

  async handOver(path: string, queue: QueueVersion, signal: AbortSignal): Promise<Receipt | undefined> {
    if (!fitsOnePage(this.#body)) return undefined;
    await this.store();
    // Storing may have rechunked the file.
    if (!fitsOnePage(this.#body)) return undefined;
    const published = await handOver({ path, ino: this.#ino, body: this.#body }, queue, this.#deps.context, signal);
    return published === undefined ? undefined : this.#adoptPublished(path, published);
  }

  renumber(version: LogIndex): void {
    this.#body.renumber(version);
  }

  drop(): void {
    this.#lifetime.abort(new OffshoreError('aborted', { reason: 'draft discarded' }));
    this.#body.drop();
    void this.#body.abandon();
  }

  #recordWrite(at: number | 'end', span: ByteSpan): void {
    const mode = at === 'end' && this.#pending.mode !== 'positioned' ? 'appended' : 'positioned';
    this.#pending = { ...this.#pending, spans: withSpan(this.#pending.spans, span), mode };
  }

  /**
   * Reports an exceeded quota at the write that exceeds it. An unresponsive leader does not block writes: the publish
   * enforces the quota.
   */
  async #mustBeInQuota(bytes: number): Promise<void> {
    const check = this.#check;
    if (check === undefined || check.allows(bytes)) return;
    try {
      await within(this.#lifetime.signal, limits.layoutPatienceMs, this.#deps.context.clock, (signal) =>
        check.mustAllow(bytes, signal),
      );
    } catch (error) {
      if (!isOffshoreError(error) || error.code === 'quota-exceeded') throw error;
      this.#check = undefined;
    }
  }

  async #publish(publisher: EditPublisher, body: DraftBody): Promise<PublishedEdit | 'overtaken'> {
    if (body.bytes <= limits.inlineBytesMax)
      return publisher.publishInline(body.base, await body.read({ start: 0, end: body.bytes }));
    return publisher.publishChunks(body.base, await body.chunks(), body.bytes);
  }

  /** Continues with the published version as the base. */
  #adoptPublished(path: string, { receipt, base }: PublishedEdit): Receipt {
    const old = this.#body;
    this.#body = new DraftBody(path, base, this.#bodyDeps, old);
    old.drop();
    this.#pending = noChanges;
    this.#writtenBytes = 0;
    return receipt;
  }

  /** Replays the uncommitted changes on the newest version. */
  async #rebaseOnLatest(path: string, signal: AbortSignal): Promise<void> {
    const base = await mustOpenInode(path, { ino: this.#ino }, this.#deps.context, signal);
    const { truncatedTo, mode, spans } = this.#pending;
    const old = this.#body;
    if (truncatedTo === 0) return old.retarget(base.expect);
    const shift = mode === 'appended' ? base.bytes - old.base.bytes : 0;
    await this.#rebase(base, shift);
    this.#merges += 1;
    this.#pending = {
      ...this.#pending,
      spans: spans.map(({ start, end }) => ({ start: start + shift, end: end + shift })),
    };
  }

  async #ensureCapacity(bytes: number): Promise<void> {
    const { base, path } = this.#body;
    await this.#rebase(rechunkForLength(path, base, bytes, this.#deps.context), 0);
  }

  /** Replays the uncommitted changes on another base. */
  async #rebase(base: FileBase, shift: number): Promise<void> {
    if (base === this.#body.base) return;
    const next = new DraftBody(this.#body.path, base, this.#bodyDeps);
    try {
      await this.#replay(next, shift);
    } catch (error) {
      next.drop();
      throw error;
    }
    this.#body.drop();
    this.#body = next;
  }

  async #replay(next: DraftBody, shift: number): Promise<void> {
    const { spans, truncatedTo, bytesMin } = this.#pending;
    const partBytes = this.#deps.context.chunkBytes;
    if (truncatedTo !== undefined && truncatedTo < next.bytes) await next.resize(truncatedTo);
    for (const { start, end } of spans) {
      for (let at = start; at < end; at += partBytes)
        await next.write(at + shift, await this.#body.read({ start: at, end: Math.min(end, at + partBytes) }));
    }
    if (next.bytes < bytesMin) await next.resize(bytesMin);
  }

  get #bodyDeps(): DraftBodyDeps {
    return { ...this.#deps, signal: this.#lifetime.signal };
  }
}

async function baseOf(
  path: string,
  { ino, from }: DraftStart,
  context: EditContext,
  signal: AbortSignal,
): Promise<FileBase> {
  if (from.kind === 'present') return mustOpenInode(path, { ino, ...from }, context, signal);
  const version = { ino, version: from.version };
  return from.kind === 'known'
    ? knownBase(path, version, from.manifest, context)
    : emptyBase(path, version, context, signal);
}

/** Throws `changed` if the path no longer refers to this inode. */
async function mustOpenInode(
  path: string,
  { ino, removed }: { readonly ino: Ino; readonly removed?: true },
  context: EditContext,
  signal: AbortSignal,
): Promise<FileBase> {
  for (let conflicts = 0; conflicts < limits.editConflictsMax; conflicts += 1) {
    const base = await openBase(path, context, signal, removed && ino);
    if (base === undefined) continue;
    if (base.expect.kind === 'absent' || base.expect.ino !== ino) break;
    return base;
  }
  throw new OffshoreError('changed', { path });
}
