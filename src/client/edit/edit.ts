// Changes part of a file: stores the chunks that become different and publishes a new version that shares the rest with the old one, if nobody
// else was faster; otherwise it begins again with theirs. Readers see the old bytes or the new ones, never a mixture.

import { forEachLimit } from '../../async/for-each-limit.ts';
import { emptyBytes } from '../../base/bytes.ts';
import { limits } from '../../base/limits.ts';
import { isRefusal } from '../write/abandon.ts';
import { BudgetShare } from '../write/budget-share.ts';
import { splitIntoChunks, withFirst } from '../write/chunker.ts';
import { mustFit } from '../core/chunk-plan.ts';
import { EditPublisher, type PublishedEdit } from './edit-publisher.ts';
import { EditedChunks } from './edited-chunks.ts';
import { type EditContext, type FileBase, openBase } from './file-base.ts';
import { rechunkForChange, rechunkForLength } from './rechunk.ts';
import type { FileEdit, Receipt, UploadOptions, UploadSource } from '../remote-files.ts';
import { TakenBytes } from './taken-bytes.ts';
import { untilPublished } from '../write/until-published.ts';
import { UploadCheck } from '../write/upload-check.ts';

/** Throws `precondition-failed` when others are faster again and again, or when the caller named the version it wants. */
export async function editFile(path: string, edit: FileEdit, options: UploadOptions, context: EditContext): Promise<Receipt> {
  const round = new EditRound(path, options, context);
  return untilPublished(path, () => round.run(edit), context, options.signal);
}

class EditRound {
  readonly #path: string;
  readonly #options: UploadOptions;
  readonly #context: EditContext;
  readonly #taken: TakenBytes;
  readonly #publisher: EditPublisher;
  readonly #check: UploadCheck;

  constructor(path: string, options: UploadOptions, context: EditContext) {
    this.#path = path;
    this.#options = options;
    this.#context = context;
    this.#taken = new TakenBytes(path, context.reader);
    this.#publisher = new EditPublisher(path, options, context);
    this.#check = new UploadCheck({ ...options, path, scope: 'all' }, context);
  }

  /** `overtaken`: the file is not what it was when the edit began. */
  async run(edit: FileEdit): Promise<Receipt | 'overtaken'> {
    const base = await openBase(this.#path, this.#context, this.#options.signal);
    if (base === undefined) return 'overtaken';
    const budget = new BudgetShare(this.#context.budget);
    try {
      const published = edit.kind === 'write' ? await this.#write(base, edit, budget) : await this.#resize(base, lengthAfter(base.bytes, edit));
      return published === 'overtaken' ? published : published.receipt;
    } finally {
      budget[Symbol.dispose]();
      await this.#publisher.close();
    }
  }

  async #resize(old: FileBase, bytes: number): Promise<PublishedEdit | 'overtaken'> {
    const { signal } = this.#options;
    const base = rechunkForLength(this.#path, old, bytes, this.#context);
    if (bytes <= limits.inlineBytesMax) return this.#publisher.publishInline(base, await base.head(bytes, signal));
    return this.#publisher.publishChunks(base, await EditedChunks.begin(this.#path, base, this.#context, signal), bytes);
  }

  async #write(old: FileBase, edit: Extract<FileEdit, { kind: 'write' }>, budget: BudgetShare): Promise<PublishedEdit | 'overtaken'> {
    const { signal } = this.#options;
    const source = edit.source.kind === 'stream' ? this.#taken.source(signal) ?? edit.source : edit.source;
    const at = edit.at === 'end' ? old.bytes : edit.at;
    const base = rechunkForLength(this.#path, old, at + (source.kind === 'file' ? source.bytes : 0), this.#context);
    const { chunkBytes } = base;
    const skew = at % chunkBytes;
    await this.#mustAllow(at, source.bytes ?? 0, signal);
    const pieces = splitIntoChunks(source, { path: this.#path, chunkBytes, skew }, budget, signal);
    try {
      const first = await pieces.next();
      const head = first.done === true ? emptyBytes : first.value.bytes;
      const isAll = source.kind === 'file' ? head.length === source.bytes : head.length < chunkBytes - skew;
      // Nothing written makes nothing longer, wherever it was to go (pwrite(2)).
      const end = (written: number): number => (written === 0 ? base.bytes : Math.max(base.bytes, at + written));
      if (isAll && end(head.length) <= limits.inlineBytesMax) {
        if (source.kind === 'stream') this.#taken.keep(0, { kind: 'memory', bytes: head });
        const bytes = await base.head(end(head.length), signal);
        if (head.length > 0) bytes.set(head, at);
        return await this.#publisher.publishInline(base, bytes);
      }
      const finer = isAll ? rechunkForChange(base, { spans: [{ start: at, end: at + head.length }], fileBytes: end(head.length) }, this.#context) : base;
      if (finer !== base) {
        if (source.kind === 'stream') this.#taken.keep(0, { kind: 'memory', bytes: head });
        if (first.done !== true) first.value.release();
        return await this.#write(finer, { kind: 'write', at, source: { kind: 'file', bytes: head.length, read: async (offset, length) => head.subarray(offset, offset + length) } }, budget);
      }
      const chunks = await EditedChunks.begin(this.#path, base, this.#context, signal);
      try {
        const written = await this.#store(withFirst(first, pieces), { source, at, base, chunks });
        mustFit(this.#path, end(written), base.chunkBytes);
        return await this.#publisher.publishChunks(base, chunks, end(written));
      } catch (error) {
        if (isRefusal(error)) await chunks.abandon();
        throw error;
      }
    } finally {
      await pieces.return(undefined);
    }
  }

  /** Short writes are not checked, however long the file is. */
  async #mustAllow(at: number, bytes: number, signal: AbortSignal): Promise<void> {
    if (bytes > limits.uncheckedBytesMax) await this.#check.mustAllow(at + bytes, signal);
  }

  /** Answers how many bytes there were. */
  async #store(
    pieces: ReturnType<typeof splitIntoChunks>, to: { readonly source: UploadSource; readonly at: number; readonly base: FileBase; readonly chunks: EditedChunks },
  ): Promise<number> {
    const { signal, onProgress, chunksInFlight = limits.chunksInFlightDefault } = this.#options;
    const { source, at, base, chunks } = to;
    const total = source.kind === 'file' ? { bytesTotal: source.bytes } : {};
    let [bytesDone, chunksDone] = [0, 0];
    // Small chunks take as long as large ones on their way, so that more of them travel.
    const window = 2 * chunksInFlight * Math.max(1, Math.min(limits.fineWindowFactor, Math.floor(this.#context.chunkBytes / base.chunkBytes)));
    await forEachLimit(pieces, window, async ({ number, bytes, release }, inner) => {
      const from = number === 0 ? at % base.chunkBytes : 0;
      try {
        await this.#mustAllow(at, number * base.chunkBytes, inner);
        const entry = await chunks.write({ number: Math.floor(at / base.chunkBytes) + number, from, bytes }, inner);
        if (source.kind === 'stream') this.#taken.keep(number, { kind: 'stored', entry, storageClass: base.storageClass, from, length: bytes.length });
      } finally {
        release();
      }
      bytesDone += bytes.length;
      chunksDone += 1;
      onProgress?.({ path: this.#path, ...total, bytesDone, bytesShared: 0, chunksDone });
    }, signal);
    return bytesDone;
  }
}

function lengthAfter(bytes: number, { to, by }: { readonly to?: number; readonly by?: number }): number {
  return Math.max(0, to ?? bytes + (by ?? 0));
}
