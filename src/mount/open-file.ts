// What all handles of one node share: the version that is read, and the draft that is written. Readers here see what was written here at once;
// everybody else sees it when it is published, which closing the file does, and `WriteBack`. After fsync(2) it is published before another client can look.

import { Mutex } from '../async/mutex.ts';
import { isOffshoreError } from '../base/errors.ts';
import type { WallMillis } from '../base/ids.ts';
import { limits } from '../base/limits.ts';
import type { DraftStart, Receipt, RemoteFile } from '../client/remote-files.ts';
import type { NodeInfo } from '../model/node-info.ts';
import type { AttributeChange } from '../model/operation.ts';
import type { KernelNode } from './core/node-table.ts';
import { storedPosixMetadata } from './core/posix-metadata.ts';
import { withoutSetIds } from '../model/permission.ts';
import { FileWriters } from './file-writers.ts';
import type { DraftOwner, MountDraft } from './leased/mount-draft.ts';
import { ignoreRemoved, isRemoved } from './locator.ts';
import type { MountContext } from './mount-context.ts';
import type { ReadBlocks } from './read-blocks.ts';
import { WriteBack } from './write-back.ts';

/** `extended`: all of them, of which those of the system are published. */
export type HeldChange = AttributeChange & Pick<NodeInfo, 'extended'>;

/** `emptied`: opening it dropped its bytes, and nothing was written yet. */
type Standing = 'published' | 'emptied' | 'written';

export class OpenFile implements DraftOwner {
  readonly node: KernelNode;
  readonly #context: MountContext;
  readonly #blocks: ReadBlocks;
  readonly #writeBack: WriteBack;
  /** Most files never need one. */
  #turns: Mutex | undefined;
  #shown: RemoteFile | undefined;
  #draft: MountDraft | undefined;
  #standing: Standing = 'published';
  #changedMs = 0 as WallMillis;
  /** When its bytes or attributes changed last. */
  #touchedMs = 0 as WallMillis;
  /** Attributes that are published together with the bytes. */
  #held: HeldChange = {};
  readonly #writers: FileWriters;
  /** Since the last publish. */
  #isResized = false;
  readers = 0;
  writers = 0;
  /** Writers that have not closed it yet; the others are having their bytes published. */
  writing = 0;
  /** It was opened by a handle that uses the kernel's pages. */
  hasPages = false;

  constructor(node: KernelNode, context: MountContext, blocks: ReadBlocks) {
    this.node = node;
    this.#context = context;
    this.#blocks = blocks;
    this.#writers = new FileWriters(context.deps.device);
    this.#writeBack = new WriteBack(this, context);
  }

  get shown(): RemoteFile | undefined {
    return this.#shown;
  }

  /** True while there is something here that nobody else has. */
  get isAhead(): boolean {
    return this.#standing !== 'published';
  }

  /** A call has its turn, so no shortcut may be taken. */
  get isBusy(): boolean {
    return this.#turns?.locked === true;
  }

  get isRemoved(): boolean {
    return this.node.info.links === 0 && this.#context.table.pathOf(this.node) === undefined;
  }

  /** True while a thread has unpublished writes in a file that it did not make or cut. */
  isEditedBy(thread: number): boolean {
    return this.#standing === 'written' && this.#writers.last?.thread === thread && this.node.info.bytes > 0 && !this.#isResized;
  }

  /** The process that wrote last. */
  get writer(): number | undefined {
    return this.#writers.last?.process;
  }

  /** What there is to see of it from here. */
  get info(): NodeInfo {
    const { info } = this.node;
    if (this.#draft === undefined || !this.isAhead) return info;
    // The clock of the tracker that told the last time may be ahead of ours.
    const ctimeMs = Math.max(info.ctimeMs, this.#touchedMs) as WallMillis;
    return { ...info, bytes: this.#draft.bytes, mtimeMs: this.#changedMs, ctimeMs, ...this.#held };
  }

  /** Readers get this version from now on; what was written here stands before it. */
  async show(file: RemoteFile): Promise<void> {
    await this.#turn(async () => this.showAtOnce(file));
  }

  /** Not while it `isBusy`. */
  showAtOnce(file: RemoteFile): void {
    // What was published here while the cluster was asked is newer than its answer.
    if (this.isAhead || file.node.version < this.node.info.version) return;
    // The next write starts from the current version.
    if (this.#draft !== undefined && file.node.contentId !== this.node.info.contentId) this.#dropDraft();
    this.#shown = file;
    this.node.info = file.node;
  }

  /** Somebody else's version took the place of the one that is open for writing here. */
  async renew(): Promise<void> {
    await this.#turn(async () => {
      if (this.isAhead) return;
      this.#dropDraft();
      this.#shown = undefined;
    });
  }

  read(range: { readonly start: number; readonly end: number }, signal: AbortSignal): Promise<readonly Uint8Array[]> {
    if (this.#draft !== undefined) return this.#turn(async () => (this.#draft === undefined ? this.#readShown(range, signal) : [await this.#draft.read(range)]));
    return this.#readShown(range, signal);
  }

  /** Answers where the bytes went. */
  async write(at: number | 'end', data: Uint8Array, writer: number): Promise<number> {
    return this.#turn(async () => {
      if (this.#writeBack.isRefused) await this.#publish();
      this.#writers.add(writer);
      const draft = this.#draft ?? await this.#writable({ kind: 'present' });
      const start = at === 'end' ? draft.bytes : at;
      if (draft.reserve?.(start + data.length) === false) await this.#publish();
      this.#note('written');
      await draft.write(at, data);
      return start;
    });
  }

  /** A shortcut of `write` for bytes that go where the kernel expects them. False: nothing was written. */
  writeAtOnce(at: number | 'end', offset: number, data: Uint8Array, writer: number): boolean {
    if (this.isBusy || this.#writeBack.isRefused) return false;
    if (this.#draft === undefined) {
      const path = this.#context.table.pathOf(this.node);
      if (path !== undefined) this.#draft = this.#context.held?.maybeDraftAtOnce(path, this.node.ino);
    }
    const draft = this.#draft;
    if ((at === 'end' && draft?.bytes !== offset) || draft?.writeAtOnce?.(at, data) !== true) return false;
    this.#writers.add(writer);
    this.#note('written');
    return true;
  }

  async resize(bytes: number): Promise<void> {
    await this.#turn(async () => {
      const draft = await this.#writable(bytes === 0 ? { kind: 'nothing', version: this.node.info.version } : { kind: 'present' });
      if (draft.reserve?.(bytes) === false) await this.#publish();
      this.#note('written');
      this.#isResized = true;
      await draft.resize(bytes);
    });
  }

  /** At least so long: what there is stays. */
  async extend(bytes: number): Promise<void> {
    await this.#turn(async () => {
      const draft = await this.#writable({ kind: 'present' });
      if (draft.bytes >= bytes) return;
      if (draft.reserve?.(bytes) === false) await this.#publish();
      this.#note('written');
      await draft.resize(bytes);
    });
  }

  /** Opened to be written anew: others keep the old bytes until there are new ones. */
  async empty(): Promise<void> {
    await this.#turn(async () => {
      await this.#publishSynced();
      this.#dropDraft();
      const draft = await this.#writable({ kind: 'nothing', version: this.node.info.version });
      if (draft.bytes > 0) await draft.resize(0);
      this.#note('emptied');
      this.#isResized = true;
    });
  }

  /** Its last name is about to go: what is open stays usable, and is nobody else's. */
  async keepWithoutName(): Promise<void> {
    // For the trash. Removing must work without it, on full disks for example.
    await this.publishSynced().catch(() => undefined);
    if (this.writers > 0) await this.#turn(async () => void await this.#writable({ kind: 'present' }));
    else this.#shown ??= await this.#context.open(this.node, this.#context.forever);
  }

  /**
   * Whoever writes a file and sets its attributes before closing it gets both at once: copying and unpacking take a third of the time. False: somebody else
   * asks, who cannot wait for that.
   */
  hold(change: HeldChange, caller: number): boolean {
    if (!this.isAhead || !this.#writers.has(caller)) return false;
    this.#held = { ...this.#held, ...change };
    this.#touchedMs = this.#context.nowMs;
    return true;
  }

  /** The version that is published next must not have an earlier ctime than the rename. */
  noteRenamed(): void {
    this.#touchedMs = this.#context.nowMs;
  }

  /** Set-id bits go when a program writes that may not keep them. The kernel leaves that to us, and believes the old mode until it is told. */
  async killPrivileges(): Promise<void> {
    if (!this.hasPrivileges) return;
    this.#held = { ...this.#held, mode: withoutSetIds(this.info.mode) };
    await this.#context.attributes.invalidate(this.node);
  }

  get hasPrivileges(): boolean {
    const mode = (this.isAhead ? this.#held.mode : undefined) ?? this.node.info.mode;
    return withoutSetIds(mode) !== mode;
  }

  /**
   * Closing a descriptor publishes what the same program wrote: others close theirs because they were started by it and inherited them. Nor is a
   * file published that was only emptied: shells close one descriptor before they write to another.
   */
  isFlushedBy(caller: number): boolean {
    return this.#standing === 'written' && this.#writers.has(caller);
  }

  async flush(caller: number): Promise<void> {
    if (this.isFlushedBy(caller)) await this.publish();
  }

  async publish(): Promise<void> {
    await this.#turn(() => this.#publish());
  }

  /** The fast path of `publish`, for a small file under a lease. False means that nothing was changed. */
  publishAtOnce(): boolean {
    const path = this.#context.table.pathOf(this.node);
    if (path === undefined || this.isBusy || !this.isAhead || 'extended' in this.#held) return false;
    const receipt = this.#draft?.maybePublishAtOnce?.(path, { doneMs: this.#touchedMs, attributes: { mtimeMs: this.#changedMs, ...this.#held } });
    if (receipt === undefined) return false;
    this.#notePublished(this.info, receipt);
    this.#markClean();
    return true;
  }

  /** For fsync(2): journals what was written, or else publishes it. */
  async sync(): Promise<void> {
    await this.#turn(async () => {
      const path = this.#context.table.pathOf(this.node);
      const hasOnlyBytes = this.isAhead && path !== undefined && Object.keys(this.#held).length === 0;
      if (!hasOnlyBytes || await this.#draft?.journal?.({ path, mtimeMs: this.#changedMs, owner: this }) !== true) await this.#publish();
    });
  }

  async publishSynced(): Promise<void> {
    if (this.#draft?.hasRecords === true) await this.#turn(() => this.#publishSynced());
  }

  async discardSynced(): Promise<void> {
    await this.#turn(async () => {
      if (this.#draft?.hasRecords !== true) return;
      this.#dropDraft();
      this.#shown = undefined;
      this.node.cached = undefined;
      void this.#context.forgetPages(this.node, 0);
    });
  }

  /**
   * The last writer is gone. In one turn: what the next one writes or cuts meanwhile belongs to a draft of its own. Without a name the draft lives as long as
   * somebody has it open.
   */
  async endWriting(): Promise<void> {
    await this.#turn(() => this.#save().finally(() => this.endDraft()));
  }

  /** The last chance for what was written. */
  async save(): Promise<void> {
    await this.#turn(() => this.#save());
  }

  /** All that `endWriting` does to a file that is neither ahead nor busy. */
  endDraft(): void {
    if (this.#context.table.pathOf(this.node) === undefined) return;
    const isLost = this.isAhead;
    this.#dropDraft();
    if (!isLost) return;
    // The kernel has pages of what could not be stored.
    this.node.cached = undefined;
    void this.#context.forgetPages(this.node, 0);
  }

  close(): void {
    this.#dropDraft();
  }

  async #save(): Promise<void> {
    try {
      await this.#publish();
      if (this.isAhead) await this.#publish();
      if (this.isAhead && this.#draft !== undefined) await this.#writeBack.maybeSalvage(this.#draft, this.info);
    } catch (error) {
      this.#writeBack.warn(error, 'its last writes are lost');
      throw error;
    }
  }

  async #publishSynced(): Promise<void> {
    if (this.#draft?.hasRecords === true) await this.#publish();
  }

  async #publish(): Promise<void> {
    const draft = this.#draft;
    if (draft === undefined || !this.isAhead || this.isRemoved) return;
    const { merges } = draft;
    const before = this.info;
    const taken = this.#held;
    const { extended: held, ...attributes } = { mtimeMs: this.#changedMs, ...this.#held };
    const { name, value } = storedPosixMetadata(held);
    const options = { signal: this.#context.forever, doneMs: this.#touchedMs, links: before.links, attributes, ...(value === undefined ? {} : { extended: [{ name, value }] }) };
    const receipt = await this.#context.locator.at(this.node, (path) => draft.publish(path, options)).catch(ignoreRemoved);
    if (receipt === undefined) return;
    this.#notePublished(before, receipt);
    if (draft.merges !== merges) {
      this.node.cached = undefined;
      void this.#context.forgetPages(this.node, 0);
    }
    // Attributes that a program set meanwhile are still to be published.
    if (this.#held === taken) this.#markClean();
  }

  #notePublished(before: NodeInfo, { index, contentId, bytes, holeBytes = 0 }: Receipt): void {
    this.#context.noteOwn(index, this.node.ino);
    this.node.info = { ...before, links: this.node.info.links, bytes, holeBytes, contentId, version: index };
    this.node.cached = contentId;
    this.#shown = undefined;
  }

  #markClean(): void {
    this.#standing = 'published';
    this.#isResized = false;
    this.#held = {};
    this.#writeBack.reset();
    this.#writers.onPublished();
  }

  async #readShown(range: { readonly start: number; readonly end: number }, signal: AbortSignal): Promise<readonly Uint8Array[]> {
    const file = (this.#shown ??= await this.#context.open(this.node, signal));
    try {
      return await this.#blocks.read(file, range, signal);
    } catch (error) {
      // Its pages were asked for by a path that it does not have any more.
      if (!isOffshoreError(error, 'changed')) throw error;
      const { version, contentId } = file.node;
      const again = await this.#context.openInode(this.node, version, signal).catch(() => this.#context.open(this.node, signal));
      if (again.node.contentId !== contentId) throw error;
      if (this.#shown === file) this.#shown = again;
      return this.#blocks.read(again, range, signal);
    }
  }

  async #writable(from: DraftStart['from']): Promise<MountDraft> {
    if (this.#draft !== undefined) return this.#draft;
    const { deps, locator, table, forever } = this.#context;
    const begin = (start: DraftStart['from']): Promise<MountDraft> => locator.at(this.node, (path) => deps.remote.draft(path, { ino: this.node.ino, from: start }, forever));
    return (this.#draft = await begin(from).catch((error: unknown) => {
      if (isRemoved(error)) return deps.remote.draft(table.lastPathOf(this.node), { ino: this.node.ino, from: { kind: 'present', removed: true } }, forever);
      // A user who may write but not read can still fill an empty file.
      if (!isOffshoreError(error, 'permission-denied') || this.node.info.bytes > 0) throw error;
      return begin({ kind: 'nothing', version: this.node.info.version });
    }));
  }

  #note(standing: 'emptied' | 'written'): void {
    this.#standing = standing;
    this.#writeBack.schedule();
    this.#changedMs = this.#context.nowMs;
    this.#touchedMs = this.#changedMs;
    if (this.#held.mtimeMs === undefined) return;
    const { mtimeMs: _, ...rest } = this.#held;
    this.#held = rest;
  }

  #dropDraft(): void {
    this.#draft?.drop();
    this.#draft = undefined;
    this.#markClean();
  }

  #turn<T>(work: () => Promise<T>): Promise<T> {
    this.#turns ??= new Mutex({ waitersMax: limits.mountWaitersMax });
    return this.#turns.run(this.#context.forever, work);
  }
}
