// A draft at the cluster, on a mount that takes leases. It remembers the writes since the last `fsync`, so that the
// next one only has to append them to the journal. Once the lease is lost, a draft with records is never published.

import { ignoreOffshoreError, isOffshoreError, OffshoreError } from '../../../base/errors.ts';
import type { Ino, LogIndex } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import type {
  DraftPublishOptions,
  DraftStart,
  FileDraft,
  QueueVersion,
  Receipt,
} from '../../../client/remote-files.ts';
import type { PatchStep } from '../../../model/patch.ts';
import { journalFileBytesMax } from '../../../model/tree-lease.ts';
import { fileRecord } from '../../../protocol/journal-record.ts';
import { isInBuckets } from '../core/paths.ts';
import type { Versions } from '../core/versions.ts';
import type { ByteSpan } from '../core/written-part.ts';
import type { DraftHome } from '../held-draft.ts';
import type { LeasedTree } from '../leased-tree.ts';
import type { MountDraft, MountPublishOptions, SyncRequest } from '../mount-draft.ts';
import type { OwnTrees } from '../own-trees.ts';

export interface JournaledDraftDeps {
  readonly trees: OwnTrees;
  readonly versions: Versions;
  readonly signal: AbortSignal;
  /** Publishes a version as a change of the leased tree, if there is one. */
  readonly publishHere: DraftHome['publish'];
  /** Called when unsynced writes were lost with the lease. */
  readonly lost: () => void;
}

/** An upper bound on the size of a step in a record, excluding its data. */
const stepBytes = 32;
const noVersion = 0 as LogIndex;

export class JournaledDraft implements MountDraft {
  readonly #draft: FileDraft;
  readonly #ino: Ino;
  readonly #deps: JournaledDraftDeps;
  #base: FileDraft['base'];
  /** The steps since the last record. Undefined if the next `fsync` must publish. */
  #unsynced: { readonly steps: PatchStep[]; bytes: number } | undefined = { steps: [], bytes: 0 };
  /** The number of steps since the last publish. */
  #steps = 0;
  #stepsSynced = 0;
  /** The tree whose journal may have records of this draft. */
  #tree: LeasedTree | undefined;

  constructor(draft: FileDraft, { ino, from }: DraftStart, deps: JournaledDraftDeps) {
    this.#draft = draft;
    this.#ino = ino;
    this.#deps = deps;
    this.#noteBase();
    if (from.kind === 'nothing') this.#remember({ kind: 'resize', bytes: 0 });
  }

  get bytes(): number {
    return this.#draft.bytes;
  }

  get merges(): number {
    return this.#draft.merges;
  }

  get hasRecords(): boolean {
    return this.#tree !== undefined;
  }

  read(range: ByteSpan): Promise<Uint8Array> {
    return this.#draft.read(range);
  }

  write(at: number | 'end', bytes: Uint8Array): Promise<void> {
    if (bytes.length > 0) this.#remember({ kind: 'write', offset: at === 'end' ? this.bytes : at, bytes });
    return this.#untilFailure(this.#writeWithinQuota(at, bytes));
  }

  writeAtOnce(at: number | 'end', bytes: Uint8Array): boolean {
    const offset = at === 'end' ? this.bytes : at;
    if (this.#draft.writeAtOnce?.(at, bytes) !== true) return false;
    this.#remember({ kind: 'write', offset, bytes });
    return true;
  }

  resize(bytes: number): Promise<void> {
    this.#remember({ kind: 'resize', bytes });
    return this.#untilFailure(this.#draft.resize(bytes));
  }

  async journal({ path, mtimeMs, owner }: SyncRequest): Promise<boolean> {
    const { trees, versions, signal } = this.#deps;
    const [base, steps, ino] = [this.#base, this.#unsynced?.steps, this.#ino];
    if (steps?.length === 0) return this.hasRecords;
    // Commit the tree's other changes while the chunks are uploaded. The same `fsync` reports their failure later.
    if (steps === undefined) trees.over(path)?.settle(signal).catch(ignoreOffshoreError);
    if (steps === undefined || base === undefined || isInBuckets(path)) return false;
    if (this.bytes > journalFileBytesMax(base.chunkBytes)) return false;
    const tree = this.#tree ?? (await trees.toChange([path]));
    if (tree?.files.isUsable !== true) return false;
    const node = await tree.committed(path, signal).catch((error: unknown) => {
      if (!isOffshoreError(error, 'not-found')) throw error;
    });
    // Nothing may be awaited between these checks and the append.
    const version = versions.maybeRealOf(base.version);
    if (node?.ino !== ino || node.links > 1 || node.version !== version || tree.standing !== 'held') return false;
    if (trees.claimed([path]) !== undefined || tree.files.has(ino) !== this.hasRecords) return false;
    this.#tree = tree;
    this.#unsynced = undefined;
    // The same `fsync` needs the other changes of the tree next, and reports their failure then.
    tree.sync(signal).catch(ignoreOffshoreError);
    try {
      await tree.files.append({ path, ino, version }, fileRecord.encode({ mtimeMs, steps }), owner);
    } catch (error) {
      if (!isOffshoreError(error) || error.code === 'timeout') throw error;
      return false;
    }
    this.#unsynced = { steps: [], bytes: 0 };
    this.#stepsSynced = this.#steps;
    return true;
  }

  async publish(path: string, options: MountPublishOptions): Promise<Receipt> {
    const publishing = async (): Promise<Receipt> =>
      (await this.#maybePublishHere(path, options)) ?? this.#publishAtTrackers(path, options);
    const receipt = await this.#untilFailure(publishing());
    this.#tree?.files.remove(this.#ino);
    this.#tree = undefined;
    this.#noteBase();
    this.#unsynced = { steps: [], bytes: 0 };
    this.#steps = 0;
    this.#stepsSynced = 0;
    return receipt;
  }

  drop(): void {
    if (this.#tree?.lost.aborted === true && this.#stepsSynced < this.#steps) this.#deps.lost();
    this.#tree?.files.abandon(this.#ino);
    this.#deps.versions.noteBase(this, undefined);
    this.#draft.drop();
  }

  #noteBase(): void {
    this.#base = this.#draft.base;
    this.#deps.versions.noteBase(this, this.#base?.version);
  }

  /** Waits only until the chunks are durable. The version is committed in its order, like that of a small file. */
  async #maybePublishHere(path: string, { doneMs, ...options }: MountPublishOptions): Promise<Receipt | undefined> {
    const { trees, publishHere } = this.#deps;
    if (this.hasRecords || isInBuckets(path) || trees.over(path)?.standing !== 'held') return undefined;
    const queue: QueueVersion = async (body, expect) => {
      const content = { body, contentId: body.content.contentId, ino: this.#ino, doneMs };
      const receipt = await publishHere(path, content, { ...options, expect });
      return receipt === 'remote' ? undefined : receipt.index;
    };
    return this.#draft.handOver?.(path, queue, options.signal);
  }

  async #publishAtTrackers(path: string, options: DraftPublishOptions): Promise<Receipt> {
    const { trees, versions } = this.#deps;
    // Upload the chunks while earlier changes are being committed.
    const storing = this.#draft.store?.();
    const settled = storing?.catch(() => undefined);
    const publishing = trees.claiming([path], 'node', async () => {
      await storing;
      // Any publish supersedes the records of the file, including the records of another draft.
      if (!this.hasRecords) await trees.over(path)?.files.flushOne(this.#ino);
      // A base that was lost must match no version, because its chunks may have been collected.
      const { base } = this.#draft;
      if (base !== undefined) this.#draft.renumber?.(versions.maybeRealOf(base.version) ?? noVersion);
      return this.#draft.publish(path, { ...options, ...(await this.#fence(path)) });
    });
    const receipt = await publishing.finally(() => settled);
    versions.heard(receipt.index);
    return receipt;
  }

  /** The trackers enforce the quota, and may not yet know about files that were removed locally. */
  async #writeWithinQuota(at: number | 'end', bytes: Uint8Array): Promise<void> {
    try {
      await this.#draft.write(at, bytes);
    } catch (error) {
      if (!isOffshoreError(error, 'quota-exceeded')) throw error;
      await this.#deps.trees.settleGroups();
      await this.#draft.write(at, bytes);
    }
  }

  /** A replay changes the version, so a publish that expects this one cannot apply the records a second time. */
  async #fence(path: string): Promise<Pick<DraftPublishOptions, 'expect'>> {
    if (this.#tree === undefined) return {};
    const node = await this.#tree.committed(path, this.#deps.signal);
    if (node?.ino !== this.#ino) throw new OffshoreError(node === undefined ? 'lease-lost' : 'changed', { path });
    return { expect: { kind: 'version', ino: node.ino, version: node.version } };
  }

  #remember(step: PatchStep): void {
    const unsynced = this.#unsynced;
    this.#steps += 1;
    if (unsynced === undefined) return;
    unsynced.bytes += stepBytes + (step.kind === 'write' ? step.bytes.length : 0);
    if (unsynced.bytes > limits.journalRecordBytesMax || this.#steps > limits.journalStepsMax)
      this.#unsynced = undefined;
    // Copy the bytes, because the request buffer is reused.
    else unsynced.steps.push(step.kind === 'write' ? { ...step, bytes: new Uint8Array(step.bytes) } : step);
  }

  /** After a failure the draft may differ from its steps, and the next `fsync` must find out whether it can be stored. */
  #untilFailure<T>(work: Promise<T>): Promise<T> {
    return work.catch((error: unknown) => {
      this.#unsynced = undefined;
      throw error;
    });
  }
}
