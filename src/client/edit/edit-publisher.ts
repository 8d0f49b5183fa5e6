// Publishes the new version of a file that differs from an old one in part: names the pages that stay, stages those that are new, and renews what the
// trackers want again. It publishes over exactly the version that was edited; whoever was faster is told as `overtaken`.

import { mustExist } from '../../base/assert.ts';
import { OffshoreError } from '../../base/errors.ts';
import type { Ino, LogIndex, PageId } from '../../base/ids.ts';
import type { Sha256 } from '../../model/chunk.ts';
import { contentIdOf, holesOf, encodePage, type ManifestEntry, pageIdOf, toPages } from '../../model/manifest.ts';
import type { FileContent, Operation, OperationId, Outcome, PublishedPage } from '../../model/operation.ts';
import { closeUpload } from '../write/close-upload.ts';
import type { Reach } from '../core/reach.ts';
import type { EditedChunks } from './edited-chunks.ts';
import { type EditContext, FileBase } from './file-base.ts';
import { orderedId, randomId } from '../../base/random-id.ts';
import type { Receipt, UploadOptions } from '../remote-files.ts';
import { mustBeDone } from '../wire/session.ts';
import { publishFiles } from '../write/publish-file.ts';
import { publishOperation } from '../write/upload.ts';

/** `base`: what was published, to be edited further. */
export interface PublishedEdit {
  readonly receipt: Receipt;
  readonly base: FileBase;
}

interface NewContent {
  readonly content: FileContent;
  readonly reach: Reach;
  readonly bytesSent: number;
}

/** `labels`: whether extended attributes that do not fit decide about the file. */
export type EditPublishOptions = UploadOptions & { readonly labels?: 'must-fit' | 'may-fail' };

export class EditPublisher {
  readonly #path: string;
  readonly #options: EditPublishOptions;
  readonly #context: EditContext;
  readonly #operationId: OperationId;
  /** The user's own attributes take all the room. */
  #areLabelsLeftOut = false;
  /** Upload session that holds staged pages. */
  #upload: string | undefined;

  constructor(path: string, options: EditPublishOptions, context: EditContext) {
    this.#path = path;
    this.#options = options;
    this.#context = context;
    this.#operationId = (options.operationId ?? orderedId(context.rng, context.clock)) as OperationId;
  }

  async publishInline(base: FileBase, bytes: Uint8Array): Promise<PublishedEdit | 'overtaken'> {
    const outcome = await this.#publish(base, { kind: 'inline', bytes });
    if (this.#isOvertaken(outcome)) return 'overtaken';
    const receipt = this.#receipt(outcome, { content: { kind: 'inline', bytes }, reach: this.#context.trackerReach(), bytesSent: bytes.length });
    return { receipt, base: base.after(this.#versionOf(outcome), bytes.length, { kind: 'inline', bytes }) };
  }

  async publishChunks(base: FileBase, chunks: EditedChunks, bytes: number): Promise<PublishedEdit | 'overtaken'> {
    const { signal } = this.#options;
    const { chunkBytes, storageClass } = base;
    const entries = await chunks.entries(bytes, signal);
    const contentId = contentIdOf({ bytes, chunkBytes, entries }, this.#context.sha256);
    for (let round = 0; ; round += 1) {
      const { stamp } = chunks.grant;
      if (await base.wasConverted(this.#path, signal)) return 'overtaken';
      const pages = await this.#hold(base, entries, chunks);
      if (pages === 'overtaken') return pages;
      if (pages !== 'reupload') {
        const upload = this.#upload === undefined ? {} : { upload: this.#upload };
        const content = { kind: 'chunked', bytes, chunkBytes, storageClass, contentId, pages, stamp, ...upload } as const;
        const outcome = await this.#publish(base, content);
        if (this.#isOvertaken(outcome)) return 'overtaken';
        if (outcome.ok || outcome.code !== 'reupload' || round >= this.#context.retries) {
          const receipt = this.#receipt(outcome, { content, reach: chunks.reach ?? this.#context.trackerReach(), bytesSent: chunks.bytesSent });
          return { receipt: { ...receipt, ...holesOf(entries) }, base: base.after(this.#versionOf(outcome), bytes, { kind: 'chunked', entries }) };
        }
      } else if (round >= this.#context.retries) {
        throw new OffshoreError('reupload', { path: this.#path });
      }
      await chunks.renew(signal);
    }
  }

  /** Gives back what was staged for nothing. */
  async close(): Promise<void> {
    if (this.#upload !== undefined) await closeUpload(this.#upload, this.#operationId, this.#context);
    this.#upload = undefined;
  }

  /** The pages of the new version: a single one travels with it, those that the old version has are named, the others are staged before. */
  async #hold(base: FileBase, entries: readonly ManifestEntry[], chunks: EditedChunks): Promise<readonly PublishedPage[] | 'overtaken' | 'reupload'> {
    const { sha256, session, rng } = this.#context;
    const { signal } = this.#options;
    const pages = toPages(entries);
    if (pages.length <= 1) return pages.map((page) => ({ kind: 'carried', entries: page }));
    const named = namesOf(pages, sha256);
    const fresh = new Map(pages.flatMap((page, number) => (base.holds(page, number) ? [] : [[named[number], page] as const])));
    if (fresh.size > 0) {
      // The stamp is older than this look. So whatever chunks of the old version the pages name were there under it, and are refused if they went since.
      if (!await base.isCurrent(this.#path, signal)) return 'overtaken';
      const upload = (this.#upload ??= randomId(rng));
      const { storageClass, stamp } = chunks.grant;
      const stages = [...fresh.values()].map((page): Operation => ({ kind: 'stage', upload, storageClass, entries: page, stamp }));
      const outcomes = await session.run([{ kind: 'open-upload', upload }, ...stages], { operationId: this.#operationId, signal });
      for (const outcome of outcomes) {
        if (!outcome.ok && outcome.code === 'reupload') return 'reupload';
        mustBeDone(outcome, { path: this.#path });
      }
    }
    return named.map((page) => ({ kind: 'staged', page }));
  }

  async #publish(base: FileBase, content: FileContent): Promise<Outcome> {
    const { signal, labels = 'must-fit' } = this.#options;
    const extended = this.#areLabelsLeftOut ? undefined : await this.#options.extended;
    const closing: Operation[] = this.#upload === undefined ? [] : [{ kind: 'close-upload', upload: this.#upload }];
    const operation = publishOperation(this.#path, content, { expect: base.expect, ...this.#options, extended });
    const [outcome] = await publishFiles([operation], { operationId: this.#operationId, signal, after: closing, labels }, this.#context);
    this.#upload = undefined;
    if (labels === 'may-fail' && extended !== undefined && outcome?.ok === false && outcome.code === 'attributes-full') {
      this.#areLabelsLeftOut = true;
      // With the upload that was closed went the pages that it had staged.
      return closing.length === 0 ? this.#publish(base, content) : { ok: false, code: 'reupload', details: {} };
    }
    return mustExist(outcome, 'every operation has an outcome');
  }

  /** Who names the version to be changed wants to hear of another one. */
  #isOvertaken(outcome: Outcome): boolean {
    return this.#options.expect === undefined && !outcome.ok && (outcome.code === 'precondition-failed' || outcome.code === 'exists');
  }

  #receipt(outcome: Outcome, { content, reach, bytesSent }: NewContent): Receipt {
    const { index, contentId } = mustBeDone(outcome, { path: this.#path });
    if (contentId === undefined) throw new OffshoreError('bad-answer', { path: this.#path, reason: 'missing content id' });
    const bytes = content.kind === 'inline' ? content.bytes.length : content.bytes;
    return { path: this.#path, bytes, contentId, index, ...reach, bytesShared: Math.max(0, bytes - bytesSent) };
  }

  #versionOf(outcome: Outcome): { readonly version: LogIndex; readonly ino: Ino } {
    const { version, ino } = mustBeDone(outcome, { path: this.#path });
    if (version === undefined || ino === undefined) throw new OffshoreError('bad-answer', { path: this.#path, reason: 'missing version or inode' });
    return { version, ino };
  }
}

/** Pages of a sparse file are mostly one hole again and again: such a page is named once. */
function namesOf(pages: readonly (readonly ManifestEntry[])[], sha256: Sha256): readonly PageId[] {
  const known = new Map<string, PageId>();
  return pages.map((page) => {
    const [first] = page;
    const key = first?.kind === 'hole' && page.every((entry) => entry.kind === 'hole' && entry.bytes === first.bytes) ? `${first.bytes}/${page.length}` : undefined;
    const name = (key === undefined ? undefined : known.get(key)) ?? pageIdOf(encodePage(page), sha256);
    if (key !== undefined) known.set(key, name);
    return name;
  });
}
