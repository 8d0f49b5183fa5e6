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
import { isInBuckets, isWithin, isWrongPath } from '../core/paths.ts';
import type { ProvisionalVersions } from '../core/provisional-versions.ts';
import type { DirtySpan } from '../core/dirty-ranges.ts';
import type { DraftBackend } from '../buffered-draft.ts';
import type { LeasedTree } from '../leased-tree.ts';
import type { MountDraft, MountPublishOptions, SyncRequest } from '../mount-draft.ts';
import type { LeaseManager } from '../lease-manager.ts';

export interface JournaledDraftDeps {
  readonly trees: LeaseManager;
  readonly versions: ProvisionalVersions;
  readonly signal: AbortSignal;
  /** Publishes a version as a change of the leased tree, if there is one. */
  readonly publishLocally: DraftBackend['publish'];
  /** Called when unsynced writes were lost with the lease. */
  readonly onLost: () => void;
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
  /** Beyond this length the trackers check the quota, for which they must know the file. */
  #uncheckedBytes: number;

  constructor(draft: FileDraft, { ino, from, allowedBytes = Infinity }: DraftStart, deps: JournaledDraftDeps) {
    this.#uncheckedBytes = allowedBytes;
    this.#draft = draft;
    this.#ino = ino;
    this.#deps = deps;
    this.#updateBase();
    if (from.kind === 'nothing') this.#recordStep({ kind: 'resize', bytes: 0 });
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

  reserve(bytes: number): boolean {
    return this.#tree?.budget?.reserveLength({ ino: this.#ino, bytes: this.bytes, links: 1 }, bytes) !== false;
  }

  read(range: DirtySpan): Promise<Uint8Array> {
    return this.#draft.read(range);
  }

  write(at: number | 'end', bytes: Uint8Array): Promise<void> {
    if (bytes.length > 0) this.#recordStep({ kind: 'write', offset: at === 'end' ? this.bytes : at, bytes });
    return this.#invalidateOnFailure(this.#writeWithinQuota(at, bytes));
  }

  writeAtOnce(at: number | 'end', bytes: Uint8Array): boolean {
    const offset = at === 'end' ? this.bytes : at;
    if (!this.reserve(offset + bytes.length) || this.#draft.writeAtOnce?.(at, bytes) !== true) return false;
    this.#recordStep({ kind: 'write', offset, bytes });
    return true;
  }

  resize(bytes: number): Promise<void> {
    this.#recordStep({ kind: 'resize', bytes });
    return this.#invalidateOnFailure(this.#draft.resize(bytes));
  }

  async journal({ path, mtimeMs, owner }: SyncRequest): Promise<boolean> {
    const { trees, versions, signal } = this.#deps;
    const [base, steps, ino] = [this.#base, this.#unsynced?.steps, this.#ino];
    if (steps?.length === 0) return this.hasRecords;
    // Commit the tree's other changes while the chunks are uploaded. The same `fsync` reports their failure later.
    if (steps === undefined) trees.covering(path)?.flush(signal).catch(ignoreOffshoreError);
    if (steps === undefined || base === undefined || isInBuckets(path)) return false;
    if (this.bytes > journalFileBytesMax(base.chunkBytes)) return false;
    const tree = this.#tree ?? (await trees.acquireFor([path]));
    if (tree?.files.isUsable !== true) return false;
    const node = await tree.flushAndStat(path, signal).catch((error: unknown) => {
      if (!isWrongPath(error)) throw error;
    });
    // Nothing may be awaited between these checks and the append.
    const version = versions.maybeCommittedOf(base.version);
    if (node?.ino !== ino || node.links > 1 || node.version !== version || tree.state !== 'held') return false;
    if (trees.claimed([path]) !== undefined || tree.files.has(ino) !== this.hasRecords) return false;
    if (tree.budget?.reserveLength(node, this.bytes) === false) return false;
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
    // A file with records cannot leave its tree, so the path is outdated. A claim on the root would wait for this file.
    if (this.#tree?.contains(path) === false && this.#tree.state !== 'closed')
      throw new OffshoreError('changed', { path });
    const publishing = async (): Promise<Receipt> =>
      (await this.#maybePublishLocally(path, options)) ?? this.#publishAtTrackers(path, options);
    const receipt = await this.#invalidateOnFailure(publishing());
    this.#tree?.files.remove(this.#ino);
    this.#tree = undefined;
    this.#updateBase();
    this.#unsynced = { steps: [], bytes: 0 };
    this.#steps = 0;
    this.#stepsSynced = 0;
    return receipt;
  }

  drop(): void {
    if (this.#tree?.lost.aborted === true && this.#stepsSynced < this.#steps) this.#deps.onLost();
    this.#tree?.files.abandon(this.#ino);
    this.#deps.versions.setBase(this, undefined);
    this.#draft.drop();
  }

  #updateBase(): void {
    this.#base = this.#draft.base;
    this.#deps.versions.setBase(this, this.#base?.version);
  }

  /** Waits only until the chunks are durable. The version is committed in its order, like that of a small file. */
  async #maybePublishLocally(path: string, { doneMs, ...options }: MountPublishOptions): Promise<Receipt | undefined> {
    const { trees, publishLocally } = this.#deps;
    if (this.hasRecords || isInBuckets(path) || trees.covering(path)?.state !== 'held') return undefined;
    const queue: QueueVersion = async (body, expect) => {
      const content = { body, contentId: body.content.contentId, ino: this.#ino, doneMs };
      const receipt = await publishLocally(path, content, { ...options, expect });
      return receipt === 'remote' ? undefined : receipt.index;
    };
    return this.#draft.handOver?.(path, queue, options.signal);
  }

  async #publishAtTrackers(path: string, { links = 1, ...options }: MountPublishOptions): Promise<Receipt> {
    const { trees, versions } = this.#deps;
    // Upload the chunks while earlier changes are being committed.
    const storing = this.#draft.store?.();
    const settled = storing?.catch(() => undefined);
    const publishing = trees.withClaim([path], 'node', async () => {
      await storing;
      // Any publish supersedes the records of the file, including the records of another draft.
      if (!this.hasRecords) await trees.covering(path)?.files.flushOne(this.#ino);
      // A base that was lost must match no version, because its chunks may have been collected.
      const { base } = this.#draft;
      if (base !== undefined) this.#draft.renumber?.(versions.maybeCommittedOf(base.version) ?? noVersion);
      if (!this.hasRecords && !(await this.#reserveForPublish(path)))
        await trees.releaseBudgets((tree) => links > 1 || isWithin(path, tree.path));
      return this.#draft.publish(path, { ...options, ...(await this.#fence(path)) });
    });
    const receipt = await publishing.finally(() => settled);
    versions.observe(receipt.index);
    return receipt;
  }

  /** False if no budget covers the publish. */
  async #reserveForPublish(path: string): Promise<boolean> {
    const tree = this.#deps.trees.covering(path);
    const node = tree?.budget && (await tree.flushAndStat(path, this.#deps.signal).catch(ignoreOffshoreError));
    if (tree?.budget === undefined || node?.ino !== this.#ino) return false;
    // If the file has changed, appended bytes go behind its new end.
    const isRebased = node.version !== this.#draft.base?.version;
    return tree.budget.reserveLength(node, this.bytes + (isRebased ? node.bytes : 0));
  }

  /** The trackers enforce the quota, and may not yet know about files that were removed locally. */
  async #writeWithinQuota(at: number | 'end', bytes: Uint8Array): Promise<void> {
    if ((at === 'end' ? this.bytes : at) + bytes.length > this.#uncheckedBytes) {
      await this.#deps.trees.flushGroups();
      this.#uncheckedBytes = Infinity;
    }
    try {
      await this.#draft.write(at, bytes);
    } catch (error) {
      if (!isOffshoreError(error, 'quota-exceeded')) throw error;
      await this.#deps.trees.flushGroups();
      await this.#draft.write(at, bytes);
    }
  }

  /** A replay changes the version, so a publish that expects this one cannot apply the records a second time. */
  async #fence(path: string): Promise<Pick<DraftPublishOptions, 'expect'>> {
    if (this.#tree === undefined) return {};
    const node = await this.#tree.flushAndStat(path, this.#deps.signal);
    const code = node === undefined && this.#tree.state === 'closed' ? 'lease-lost' : 'changed';
    if (node?.ino !== this.#ino) throw new OffshoreError(code, { path });
    return { expect: { kind: 'version', ino: node.ino, version: node.version } };
  }

  #recordStep(step: PatchStep): void {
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
  #invalidateOnFailure<T>(work: Promise<T>): Promise<T> {
    return work.catch((error: unknown) => {
      this.#unsynced = undefined;
      throw error;
    });
  }
}
