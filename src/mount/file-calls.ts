// Requests about open files: opening, reading, writing, closing. Which version a program reads is settled when it opens the file: the newest there is.
// If that one is replaced while it reads, it stays with it, and later programs get a node of their own; a version that only grew is read on.

import { unreachable } from '../base/assert.ts';
import { ignoreOffshoreError, OffshoreError } from '../base/errors.ts';
import type { NodeInfo } from '../model/node-info.ts';
import { invalidateInode, programKindOf } from './core/answer.ts';
import type { KernelNode } from './core/node-table.ts';
import { directIo, keepCache } from './core/protocol.ts';
import type { KernelCall, OpenWish } from './core/request.ts';
import { isRemoved } from './locator.ts';
import type { MountContext } from './mount-context.ts';
import { OpenFile } from './open-file.ts';
import type { ReadBlocks } from './read-blocks.ts';
import { hasSameBeginning } from './same-beginning.ts';

interface Handle {
  readonly file: OpenFile;
  readonly wish: OpenWish;
  readonly io: HandleIo;
}

/** `direct`: its writes bypass the kernel's pages. */
type HandleIo = 'direct' | 'cached';

type Write = Pick<Extract<KernelCall, { kind: 'write' }>, 'offset' | 'data' | 'origin' | 'privileges'>;

interface Opened {
  readonly handle: number;
  readonly flags: number;
}

export class FileCalls {
  readonly #context: MountContext;
  readonly #blocks: ReadBlocks;
  readonly #files = new Map<KernelNode, OpenFile>();
  readonly #handles = new Map<number, Handle>();
  #last = 0;

  constructor(context: MountContext, blocks: ReadBlocks) {
    this.#context = context;
    this.#blocks = blocks;
  }

  /** What is open under this node, if something is. */
  of(node: KernelNode): OpenFile | undefined {
    return this.#files.get(node);
  }

  fileOf(handle: number): OpenFile {
    return this.#handle(handle).file;
  }

  get all(): Iterable<OpenFile> {
    return this.#files.values();
  }

  open(node: KernelNode, wish: OpenWish, signal: AbortSignal, thread = 0): Promise<Opened> {
    const { locator } = this.#context;
    const openAt = (path: string): Promise<Opened> => this.#openAt(node, path, wish, signal);
    return locator.atName(node, thread, openAt, () => locator.at(node, openAt, signal).catch((error: unknown) => {
      // Without a name it can still be reached through /proc.
      if (!isRemoved(error)) throw error;
      const flags = this.#files.has(node) ? keepCache : 0;
      return this.#entered(node, wish, async (file) => {
        if (wish.content === 'dropped') await file.resize(0);
        return flags;
      });
    }));
  }

  async #openAt(node: KernelNode, path: string, wish: OpenWish, signal: AbortSignal): Promise<Opened> {
    if (wish.content === 'dropped') {
      const info = await this.#context.locator.statAt(node, path, signal);
      await this.#meetAtOpen(node, info, signal);
      return this.#entered(node, wish, async (file) => {
        await file.empty();
        node.cached = undefined;
        return 0;
      });
    }
    const newest = await this.#context.openAt(node, path, signal);
    // The kernel looks again when it hears that the node is not what the name leads to.
    if (!await this.#meetAtOpen(node, newest.node, signal)) throw new OffshoreError('changed', { path });
    return this.#entered(node, wish, async (file) => {
      await file.show(newest);
      return cacheFlagsOf(file);
    });
  }

  /** A shortcut of `open` for a file under a lease whose version the kernel knows. */
  maybeOpenAtOnce(node: KernelNode, wish: OpenWish): Opened | undefined {
    const { held, table } = this.#context;
    const path = table.pathOf(node);
    if (path === undefined || node.foundAt !== undefined || wish.content === 'dropped' || this.#files.get(node)?.isBusy === true) return undefined;
    const newest = held?.maybeOpenAtOnce(path);
    if (newest === undefined || !this.isCurrent(node, newest.node)) return undefined;
    const handle = this.#enter(node, wish, 'cached');
    const file = this.fileOf(handle);
    file.showAtOnce(newest);
    return { handle, flags: cacheFlagsOf(file) };
  }

  /** True if the node has this version already, so that `meet` would only take over the attributes. */
  isCurrent(node: KernelNode, { ino, version, contentId }: NodeInfo): boolean {
    const { info } = node;
    return ino === node.ino && version === info.version && contentId === info.contentId && !this.#context.table.hasSuccessor(node);
  }

  /**
   * Of a file that was made just now, and is empty. `direct` suits a handle that cannot read: through its pages the kernel splits every unaligned
   * write in two requests, and sends a third one before the first write.
   */
  openNew(node: KernelNode, wish: OpenWish, io: HandleIo = 'cached'): Opened {
    return { handle: this.#enter(node, wish, io), flags: io === 'direct' ? directIo : 0 };
  }

  /**
   * The kernel's node meets what is there now. False: it is another file, or another text than the one that somebody reads under this node. Then the
   * next look at the name gives another node.
   */
  async meet(node: KernelNode, info: NodeInfo, signal: AbortSignal): Promise<boolean> {
    if (info.ino !== node.ino || this.#context.table.hasSuccessor(node)) return false;
    const file = this.#files.get(node);
    const old = node.info;
    if (file?.isAhead === true && info.version >= old.version) node.info = withAccessOf(info, old);
    if (file?.isAhead === true || info.version < old.version) return true;
    // For the kernel a node has one type for good: it answers EIO ever after when a pipe became a file.
    if (programKindOf(info) !== programKindOf(old)) {
      this.#context.table.succeed(node);
      return false;
    }
    const isReplaced = info.kind === 'file' && info.contentId !== old.contentId;
    if (isReplaced && file !== undefined && file.readers > 0 && file.writers === 0 && file.shown !== undefined) {
      if (!await this.#readsOn(file, signal)) {
        this.#context.table.succeed(node);
        return false;
      }
      // The last page has zeros behind the old end.
      await this.#context.forgetPages(node, old.bytes);
      return true;
    }
    if (isReplaced && file !== undefined) {
      await file.renew();
      void this.#context.forgetPages(node, 0);
    }
    node.info = info;
    return true;
  }

  read(handle: number, range: { readonly start: number; readonly end: number }, signal: AbortSignal): Promise<readonly Uint8Array[]> {
    return this.#handle(handle).file.read(range, signal);
  }

  async write(handle: number, write: Write, writer: number): Promise<void> {
    const { file, wish, io } = this.#handle(handle);
    if (write.privileges === 'killed') await file.killPrivileges();
    const at = await file.write(placeOf(write, wish), write.data, writer);
    // The kernel thought that the file was shorter or longer, and has its pages accordingly.
    if (at !== write.offset) void this.#context.forgetPages(file.node, 0);
    // Not behind other notices: one of those may wait for a lock that this write holds.
    if (io === 'direct' && file.hasPages) await this.#context.deps.device.notify(invalidateInode(file.node.id, write.offset));
  }

  /** A shortcut of `write` where the kernel needs no notice. False: nothing was written. */
  writeAtOnce(handle: number, write: Write, writer: number): boolean {
    const { file, wish, io } = this.#handle(handle);
    if ((write.privileges === 'killed' && file.hasPrivileges) || (io === 'direct' && file.hasPages)) return false;
    return file.writeAtOnce(placeOf(write, wish), write.offset, write.data, writer);
  }

  async resize(node: KernelNode, bytes: number): Promise<void> {
    const { locator } = this.#context;
    // truncate(2) came by a name, which may belong to another file by now.
    if (!this.#files.has(node)) await locator.at(node, (path) => locator.statAt(node, path));
    // As a writer of its own: after truncate(2) nobody closes the file, and whoever has it open may be closing it just now.
    const { handle } = await this.#entered(node, { access: 'write', writes: 'placed', content: 'kept', existing: 'taken' }, async (file) => {
      await file.resize(bytes);
      return 0;
    }, 'direct');
    await this.release(handle);
  }

  async extend(handle: number, bytes: number): Promise<void> {
    await this.#handle(handle).file.extend(bytes);
  }

  async flush(handle: number, caller: number): Promise<void> {
    const { file } = this.#handle(handle);
    this.#context.held?.throwIfLost(file.node.ino);
    await file.flush(caller);
  }

  async sync(handle: number): Promise<void> {
    const { file } = this.#handle(handle);
    this.#context.held?.throwIfLost(file.node.ino);
    if (file.isAhead) this.#context.deps.onSync?.();
    await file.sync();
    await this.#context.held?.sync(file.node.ino);
  }

  async release(handle: number): Promise<void> {
    const { file, wish } = this.#handle(handle);
    this.#handles.delete(handle);
    try {
      if (wish.access === 'write') {
        // Another program may open or cut the file while this one's bytes are published: then that one is the last.
        file.writing -= 1;
        if (file.writing === 0) await file.endWriting();
      }
    } finally {
      this.#leave(file, wish);
    }
  }

  /** A shortcut of `release` where nothing has to be published. False: the handle is still open. */
  releaseAtOnce(handle: number): boolean {
    const { file, wish } = this.#handle(handle);
    const isLastWriter = wish.access === 'write' && file.writing === 1;
    if (isLastWriter && (file.isAhead || file.isBusy)) return false;
    this.#handles.delete(handle);
    if (wish.access === 'write') file.writing -= 1;
    if (isLastWriter) file.endDraft();
    this.#leave(file, wish);
    return true;
  }

  /** Publishes everything that is open; what cannot be is told. */
  async save(): Promise<void> {
    for (const file of this.#files.values()) {
      await file.save().catch(ignoreOffshoreError);
    }
  }

  /** The response to `open` has no attributes, so the kernel must request those of a new version. */
  async #meetAtOpen(node: KernelNode, info: NodeInfo, signal: AbortSignal): Promise<boolean> {
    const { version } = node.info;
    const isSameNode = await this.meet(node, info, signal);
    if (node.info.version !== version) await this.#context.attributes.invalidate(node);
    return isSameNode;
  }

  async #readsOn(file: OpenFile, signal: AbortSignal): Promise<boolean> {
    const older = file.shown;
    const newer = await this.#context.open(file.node, signal);
    if (older === undefined || !await hasSameBeginning(older, newer, this.#blocks, signal)) return false;
    await file.show(newer);
    file.node.cached = newer.node.contentId;
    return true;
  }

  async #entered(node: KernelNode, wish: OpenWish, enter: (file: OpenFile) => Promise<number>, io: HandleIo = 'cached'): Promise<Opened> {
    const handle = this.#enter(node, wish, io);
    try {
      return { handle, flags: await enter(this.fileOf(handle)) };
    } catch (error) {
      await this.release(handle).catch(() => undefined);
      throw error;
    }
  }

  #enter(node: KernelNode, wish: OpenWish, io: HandleIo): number {
    const file = this.#files.get(node) ?? new OpenFile(node, this.#context, this.#blocks);
    this.#files.set(node, file);
    count(file, wish, 1);
    if (wish.access === 'write') file.writing += 1;
    const handle = (this.#last += 1);
    this.#handles.set(handle, { file, wish, io });
    file.hasPages ||= io === 'cached';
    return handle;
  }

  #leave(file: OpenFile, wish: OpenWish): void {
    count(file, wish, -1);
    if (file.readers + file.writers > 0) return;
    file.close();
    this.#files.delete(file.node);
  }

  #handle(handle: number): Handle {
    const found = this.#handles.get(handle);
    if (found === undefined) throw new OffshoreError('bad-request', { handle });
    return found;
  }
}

/** A version that programs here hold on to, with the names and permissions that its inode has now. */
export function withAccessOf({ links, mode, uid, gid }: NodeInfo, held: NodeInfo): NodeInfo {
  return { ...held, links, mode, uid, gid };
}

function placeOf({ origin, offset }: Write, { writes }: OpenWish): number | 'end' {
  return writes === 'appended' && origin === 'program' ? 'end' : offset;
}

/** The kernel keeps its pages if they are of this version. From now on they are. */
function cacheFlagsOf({ node, isAhead }: OpenFile): number {
  if (isAhead) return keepCache;
  const isCached = node.cached !== undefined && node.cached === node.info.contentId;
  node.cached = node.info.contentId;
  return isCached ? keepCache : 0;
}

function count(file: OpenFile, { access }: OpenWish, by: 1 | -1): void {
  switch (access) {
    case 'read': file.readers += by; break;
    case 'write': file.writers += by; break;
    default: unreachable(access);
  }
}
