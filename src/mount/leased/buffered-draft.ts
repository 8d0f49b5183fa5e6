// An in-memory draft of a small file. It publishes into the leased tree. If the file grows too large, or another client
// works in the tree, the draft moves to the cluster together with its unpublished writes.

import type { ContentId } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { DraftPublishOptions, DraftStart, Receipt } from '../../client/remote-files.ts';
import { afterResize, afterWrite, noDirtyRanges, type DirtyRanges } from './core/dirty-ranges.ts';
import type { PendingContent } from './core/write-nodes.ts';
import type { MountDraft, MountPublishOptions, PlainPublishOptions, SyncRequest } from './mount-draft.ts';

export interface DraftBackend {
  /** The memory that all drafts use. */
  readonly memory: { bytes: number };
  contentIdOf(bytes: Uint8Array): Promise<ContentId>;
  /** `remote`: other clients work in the tree, or have changed the file. */
  publish(path: string, content: PendingContent, options: DraftPublishOptions): Promise<Receipt | 'remote'>;
  /** The fast path of `contentIdOf` and `publish`. Undefined means that nothing was changed. */
  maybePublishAtOnce(draft: BufferedDraftStart, options: PlainPublishOptions): Receipt | undefined;
  /** Starts a draft at the cluster, with the file's current content unless that is being replaced. */
  begin(origin: DraftOrigin): Promise<BegunDraft>;
  /** The same, wherever the file is now. The draft is empty if the file has no name. */
  beginAnywhere(origin: DraftOrigin): Promise<BegunDraft>;
}

export type DraftOrigin = Omit<BufferedDraftStart, 'bytes'>;

export interface BegunDraft {
  readonly draft: MountDraft;
  readonly has: 'same' | 'other' | 'nothing';
}

export interface BufferedDraftStart {
  readonly ino: DraftStart['ino'];
  readonly path: string;
  readonly bytes: Uint8Array;
  /** The content that the bytes are based on; absent if they replace the file's content entirely. */
  readonly baseContentId?: ContentId | undefined;
}

export class BufferedDraft implements MountDraft {
  readonly #ino: DraftStart['ino'];
  readonly #backend: DraftBackend;
  #buffer: Uint8Array;
  #length: number;
  /** A `shared` buffer must be copied before a write. */
  #ownership: 'owned' | 'shared' = 'shared';
  #baseContentId: ContentId | undefined;
  #dirty: DirtyRanges = noDirtyRanges;
  /** The last known path of the file. */
  #path: string;
  #merges = 0;
  /** Added to `#merges` at the next publish: 1 if the writes were reapplied to another client's version. */
  #pendingMerges = 0;
  /** Once set, all calls are permanently delegated to this draft. */
  #cluster: MountDraft | undefined;

  constructor({ ino, path, bytes, baseContentId }: BufferedDraftStart, backend: DraftBackend) {
    this.#ino = ino;
    this.#path = path;
    this.#backend = backend;
    this.#buffer = bytes;
    this.#length = bytes.length;
    this.#baseContentId = baseContentId;
  }

  get bytes(): number {
    return this.#cluster?.bytes ?? this.#length;
  }

  get merges(): number {
    return this.#merges + (this.#cluster?.merges ?? 0);
  }

  get hasRecords(): boolean {
    return this.#cluster?.hasRecords === true;
  }

  reserve(bytes: number): boolean {
    return this.#cluster?.reserve?.(bytes) !== false;
  }

  /** A draft in memory is published instead, which sends nothing. */
  async journal(request: SyncRequest): Promise<boolean> {
    return (await this.#cluster?.journal?.(request)) === true;
  }

  async read(range: { readonly start: number; readonly end: number }): Promise<Uint8Array> {
    return this.#cluster?.read(range) ?? this.#buffer.slice(range.start, Math.min(range.end, this.#length));
  }

  async write(at: number | 'end', bytes: Uint8Array): Promise<void> {
    if (this.#cluster !== undefined) return this.#cluster.write(at, bytes);
    if (!this.writeAtOnce(at, bytes)) await (await this.#moveToCluster('beginAnywhere')).write(at, bytes);
  }

  writeAtOnce(at: number | 'end', bytes: Uint8Array): boolean {
    if (this.#cluster !== undefined) return this.#cluster.writeAtOnce?.(at, bytes) === true;
    const start = at === 'end' ? this.#length : at;
    const end = start + bytes.length;
    if (!this.#fits(end)) return false;
    if (bytes.length === 0) return true;
    this.#ensureWritable(end);
    this.#buffer.set(bytes, start);
    this.#length = Math.max(this.#length, end);
    this.#dirty = afterWrite(this.#dirty, { start, end }, at);
    return true;
  }

  async resize(bytes: number): Promise<void> {
    const cluster = this.#cluster ?? (this.#fits(bytes) ? undefined : await this.#moveToCluster('beginAnywhere'));
    if (cluster !== undefined) return cluster.resize(bytes);
    this.#ensureWritable(bytes);
    // Bytes beyond the end must read as zeros if the file grows again.
    if (bytes < this.#length) this.#buffer.fill(0, bytes, this.#length);
    this.#dirty = afterResize(this.#dirty, this.#length, bytes);
    this.#length = bytes;
  }

  async publish(path: string, options: MountPublishOptions): Promise<Receipt> {
    if (this.#cluster !== undefined) return this.#publishToCluster(this.#cluster, path, options);
    this.#path = path;
    const bytes = this.#buffer.subarray(0, this.#length);
    this.#free();
    const contentId = await this.#backend.contentIdOf(bytes);
    const { doneMs, ...plain } = options;
    const content: PendingContent = {
      body: bytes,
      contentId,
      ino: this.#ino,
      baseContentId: this.#baseContentId,
      doneMs,
    };
    const receipt = await this.#backend.publish(path, content, plain);
    if (receipt === 'remote') return this.#publishToCluster(await this.#moveToCluster('begin'), path, options);
    this.#baseContentId = contentId;
    this.#dirty = noDirtyRanges;
    return receipt;
  }

  maybePublishAtOnce(path: string, options: PlainPublishOptions): Receipt | undefined {
    if (this.#cluster !== undefined) return undefined;
    const bytes = this.#buffer.subarray(0, this.#length);
    const receipt = this.#backend.maybePublishAtOnce(
      { ino: this.#ino, path, bytes, baseContentId: this.#baseContentId },
      options,
    );
    if (receipt === undefined) return undefined;
    this.#path = path;
    this.#free();
    this.#baseContentId = receipt.contentId;
    this.#dirty = noDirtyRanges;
    return receipt;
  }

  drop(): void {
    this.#cluster?.drop();
    this.#free();
  }

  async #publishToCluster(cluster: MountDraft, path: string, options: DraftPublishOptions): Promise<Receipt> {
    const receipt = await cluster.publish(path, options);
    this.#merges += this.#pendingMerges;
    this.#pendingMerges = 0;
    return receipt;
  }

  #fits(bytes: number): boolean {
    return bytes <= limits.mountHeldFileBytesMax && this.#backend.memory.bytes + bytes <= limits.mountDraftBytesMax;
  }

  /** Ensures that the buffer is writable and holds at least `bytes`. */
  #ensureWritable(bytes: number): void {
    if (this.#ownership === 'owned' && bytes <= this.#buffer.length) return;
    const capacity =
      bytes <= this.#buffer.length
        ? this.#buffer.length
        : Math.min(limits.mountHeldFileBytesMax, Math.max(bytes, 2 * this.#buffer.length));
    const buffer = new Uint8Array(Math.max(capacity, bytes));
    buffer.set(this.#buffer.subarray(0, this.#length));
    this.#free();
    this.#backend.memory.bytes += buffer.length;
    this.#buffer = buffer;
    this.#ownership = 'owned';
  }

  #free(): void {
    if (this.#ownership === 'owned') this.#backend.memory.bytes -= this.#buffer.length;
    this.#ownership = 'shared';
  }

  async #moveToCluster(begin: 'begin' | 'beginAnywhere'): Promise<MountDraft> {
    const { draft, has } = await this.#backend[begin]({
      ino: this.#ino,
      path: this.#path,
      baseContentId: this.#baseContentId,
    });
    try {
      if (has === 'nothing') {
        await draft.write(0, this.#buffer.subarray(0, this.#length));
        if (draft.bytes < this.#length) await draft.resize(this.#length);
      } else {
        await this.#replay(draft);
      }
      if (has === 'other') this.#pendingMerges = 1;
    } catch (error) {
      draft.drop();
      throw error;
    }
    this.#free();
    this.#buffer = new Uint8Array(0);
    this.#cluster = draft;
    return draft;
  }

  async #replay(draft: MountDraft): Promise<void> {
    const { spans, truncatedTo, bytesMin, at } = this.#dirty;
    if (truncatedTo !== undefined && truncatedTo < draft.bytes) await draft.resize(truncatedTo);
    for (const { start, end } of spans)
      await draft.write(at === 'end' ? 'end' : start, this.#buffer.subarray(start, end));
    if (draft.bytes < bytesMin) await draft.resize(bytesMin);
  }
}
