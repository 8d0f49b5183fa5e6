// The cluster as a directory of this machine: takes the kernel's requests, has them done, answers. It has many under way at once; each is answered
// exactly once, with an error number if need be, and none ends the mount.

import { Canceller } from '../async/canceller.ts';
import { sleep } from '../async/sleep.ts';
import { AssertionError, unreachable } from '../base/assert.ts';
import { isOffshoreError, messageOf, OffshoreError } from '../base/errors.ts';
import { limits } from '../base/limits.ts';
import type { NodeInfo } from '../model/node-info.ts';
import { AttributeCalls, isUserAttribute } from './attribute-calls.ts';
import { followChanges } from './change-follower.ts';
import { answerHead, attributesAnswer, countAnswer, initAnswer, lockAnswer, offsetAnswer, openAnswer, programKindOf, refusal, specialFileOf, type Sight, sightAnswer, spaceAnswer } from './core/answer.ts';
import { type Errno, errnoOfCode } from './core/errno.ts';
import { type KernelNode, NodeTable } from './core/node-table.ts';
import { allocateKeepsSize, renameFlags, version } from './core/protocol.ts';
import { type AttributeWish, parseRequest, type KernelCall, type KernelRequest } from './core/request.ts';
import type { KernelMessage } from './device.ts';
import { ExchangeGate } from './exchange-gate.ts';
import { FileCalls } from './file-calls.ts';
import { ImmediateCalls } from './immediate-calls.ts';
import { LockCalls } from './lock-calls.ts';
import { MountContext, type MountDeps, type MountOptions } from './mount-context.ts';
import { NameCalls } from './name-calls.ts';
import { ReadBlocks } from './read-blocks.ts';
import { ErrnoError } from './errno-error.ts';
import { SyncBatcher } from './sync-batcher.ts';
import { mayChange, owns, permits } from '../model/permission.ts';
import { toClusterIds } from './core/id-mapping.ts';
import type { WallMillis } from '../base/ids.ts';
import { extentsOf, seek } from './seek.ts';

type Parts = readonly Uint8Array[];

/** Calls that change nothing: a program that is being killed need not wait for their answers. */
const interruptible: ReadonlySet<KernelCall['kind']> = new Set(['lookup', 'get-attributes', 'open', 'read', 'space', 'get-extended', 'list-extended']);

const inDirectory: ReadonlySet<KernelCall['kind']> = new Set(['lookup', 'make-symlink', 'make-directory', 'make-node', 'remove', 'rename', 'link', 'create', 'read-directory']);

export class ClusterMount {
  readonly #context: MountContext;
  readonly #files: FileCalls;
  readonly #attributes: AttributeCalls;
  readonly #names: NameCalls;
  readonly #locks: LockCalls;
  readonly #syncRuns: SyncBatcher;
  readonly #immediate: ImmediateCalls;
  readonly #gate = new ExchangeGate();
  readonly #ending = new AbortController();
  /** Requests that can be given up, by their id. */
  readonly #waits = new Map<number, { readonly thread: number; readonly stop: Canceller; readonly endsBy: 'any-signal' | 'death' }>();
  #explainedMs = Number.NEGATIVE_INFINITY;
  #running = 0;
  #onIdle: (() => void) | undefined;

  constructor({ root, rootPath, ...options }: MountOptions & { readonly root: NodeInfo; readonly rootPath?: string | undefined }, deps: MountDeps) {
    this.#context = new MountContext(options, new NodeTable(root, rootPath), deps);
    this.#files = new FileCalls(this.#context, new ReadBlocks(this.#ending.signal, deps.cache));
    this.#attributes = new AttributeCalls(this.#context, this.#files);
    this.#names = new NameCalls(this.#context, this.#files, this.#attributes);
    this.#locks = new LockCalls(this.#context, this.#files);
    this.#syncRuns = new SyncBatcher({ files: () => this.#files.all, isLocked: ({ node }) => this.#locks.isLocked(node.id) });
    this.#immediate = new ImmediateCalls({ context: this.#context, files: this.#files, names: this.#names, locks: this.#locks });
  }

  /** Serves until the directory is not mounted any more. */
  async run(): Promise<void> {
    const following = followChanges(this.#context, this.#ending.signal);
    await this.#serveAll();
    await this.save();
    await this.#locks.close();
    for (const file of this.#files.all) file.close();
    this.#ending.abort(new OffshoreError('aborted', { reason: 'unmounted' }));
    await following;
  }

  /** Publishes what is written and still open. Afterwards everything is durable, or lost. */
  async save(): Promise<void> {
    await this.#files.save();
    await this.#context.held?.close();
  }

  /** Until the directory is unmounted and every request has its answer. */
  async #serveAll(): Promise<void> {
    await this.#context.deps.device.receive((message) => this.#serve(message));
    if (this.#running > 0) await new Promise<void>((resolve) => (this.#onIdle = resolve));
  }

  #serve(message: KernelMessage): void {
    const request = parseRequest(message.bytes);
    try {
      this.#locks.mustNotBeLost(request);
      if (request.call.kind === 'forget') {
        for (const { node, lookups } of request.call.nodes) this.#context.table.forget(node, lookups);
        return message.release();
      }
      if (request.call.kind === 'write') this.#syncRuns.recordWrite(request.thread);
      const answer = this.#immediate.maybeHandle(request);
      if (answer === undefined) return void this.#serveLater(request, message);
      this.#context.deps.device.answer(typeof answer === 'string' ? [refusal(request.id, answer)] : [answerHead(request.id, answer), ...answer]);
    } catch (error) {
      this.#refuse(request, error);
    }
    message.release();
  }

  async #serveLater(request: KernelRequest, message: KernelMessage): Promise<void> {
    const { id } = request;
    this.#running += 1;
    try {
      const parts = await this.#call(request, this.#signalFor(request));
      if (parts !== undefined) this.#context.deps.device.answer([answerHead(id, parts), ...parts]);
    } catch (error) {
      this.#refuse(request, error);
    } finally {
      this.#waits.delete(id);
      message.release();
      this.#running -= 1;
      if (this.#running === 0) this.#onIdle?.();
    }
  }

  #refuse(request: KernelRequest, error: unknown): void {
    const { device, warn } = this.#context.deps;
    device.answer([refusal(request.id, errnoOfError(error))]);
    // A bug ends the mount before it damages data.
    if (error instanceof AssertionError) throw error;
    if (!isOffshoreError(error) && !(error instanceof ErrnoError)) warn(`${request.call.kind} failed: ${messageOf(error)}`);
    else if (isOffshoreError(error) && errnoOfCode(error.code) === 'EIO') this.#explain(request, error);
  }

  /** EIO tells a program nothing, so the mount's log has the cause. */
  #explain({ node, call }: KernelRequest, error: OffshoreError): void {
    const { table, deps } = this.#context;
    const nowMs = deps.clock.monotonicMs();
    if (error.code === 'aborted' || nowMs < this.#explainedMs + limits.mountFailureToldMs) return;
    this.#explainedMs = nowMs;
    const known = table.get(node);
    deps.warn(`returned an I/O error to a program (${call.kind}, ${(known && table.pathOf(known)) ?? 'deleted file'}): ${error.message}`);
  }

  /** Only calls that can be given up have their own. */
  #signalFor({ id, thread, call }: KernelRequest): AbortSignal {
    if (!interruptible.has(call.kind) && call.kind !== 'set-lock') return this.#context.forever;
    const stop = new Canceller();
    this.#waits.set(id, { thread, stop, endsBy: call.kind === 'set-lock' ? 'any-signal' : 'death' });
    return stop.signal;
  }

  /**
   * The kernel tells of any signal, once. On a disk none interrupts `open` or `stat`, and programs with timers rely on that. So the call is given up only
   * when a signal ends the program, which may come later than the first one. Waiting for a lock ends by any signal, as on a disk.
   */
  async #giveUpIfKilled(request: number): Promise<void> {
    const { clock, device } = this.#context.deps;
    const wait = this.#waits.get(request);
    while (wait !== undefined && this.#waits.get(request) === wait) {
      if (wait.endsBy === 'any-signal' || device.isDying(wait.thread)) return wait.stop.abort(new OffshoreError('aborted'));
      await sleep(limits.mountSignalRestMs, clock, this.#ending.signal);
    }
  }

  /** Undefined for what has no answer. */
  async #call(request: KernelRequest, signal: AbortSignal): Promise<Parts | undefined> {
    const { call } = request;
    const names = this.#names;
    const files = this.#files;
    switch (call.kind) {
      case 'init':
        if (call.major !== version.major || call.minor < version.minorMin) throw new ErrnoError('EIO');
        this.#context.kernelMinor = call.minor;
        return [initAnswer(call, { writeBytesMax: limits.mountRequestBytesMax, backgroundMax: limits.mountBackgroundMax, locks: this.#context.locks })];
      case 'forget': return undefined; // `#serve` takes it first.
      case 'interrupt':
        await this.#giveUpIfKilled(call.request);
        return undefined;
      case 'destroy': return [];
      case 'bad-name': throw new ErrnoError(call.wish === 'find' ? 'ENOENT' : 'EILSEQ');
      case 'unknown': throw new ErrnoError('ENOSYS');
      case 'space': return [spaceAnswer(await names.space(this.#context.table.get(request.node) ?? this.#context.table.root, signal))];
      case 'read': return await files.read(call.handle, { start: call.offset, end: call.offset + call.bytes }, signal);
      case 'write': await files.write(call.handle, call, request.thread); return [countAnswer(call.data.length)];
      case 'flush': await files.flush(call.handle, request.thread).finally(() => this.#locks.closed(request.node, call.owner)); return [];
      case 'sync': await this.#syncRuns.maybeSyncOthers(files.fileOf(call.handle), request.thread); await files.sync(call.handle); return [];
      case 'release': await this.#release(request.node, call.handle).finally(() => this.#locks.released(request.node, call.handle)); return [];
      case 'test-lock': return [lockAnswer(await this.#locks.test(request.node, call.lock, signal))];
      case 'set-lock': await this.#locks.set(request.node, call, signal); return [];
      case 'unlock': this.#locks.unlock(request.node, call.lock); return [];
      case 'seek': {
        const offset = await seek(await extentsOf(files.fileOf(call.handle), call.offset, this.#context, signal), call.offset, call.target);
        if (offset === undefined) throw new ErrnoError('ENXIO');
        return [offsetAnswer(offset)];
      }
      case 'allocate':
        if ((call.mode & ~allocateKeepsSize) !== 0) throw new ErrnoError('EOPNOTSUPP');
        if (call.mode === 0) await files.extend(call.handle, call.offset + call.bytes);
        return [];
      case 'sync-directory': await this.#context.held?.sync(this.#context.nodeOf(request.node).ino); return [];
      case 'release-directory': await names.closeDirectory(call.handle); return [];
      default: return await this.#callLocated(this.#context.nodeOf(request.node), call, this.#context.asUser(request), signal);
    }
  }

  /** A call about the names in a directory follows that directory. Such a call has changed nothing if it fails. */
  #callLocated(node: KernelNode, call: NodeCall, caller: KernelRequest, signal: AbortSignal): Promise<Parts> {
    const { locator } = this.#context;
    const work = (): Promise<Parts> => this.#callNode(node, call, caller, signal);
    if (!inDirectory.has(call.kind)) return work();
    const located = (): Promise<Parts> => locator.at(node, call.kind === 'rename' ? () => locator.at(this.#context.nodeOf(call.newParent), work) : work, signal);
    if (call.kind === 'lookup' || call.kind === 'read-directory') return located();
    const exchanged = call.kind === 'rename' && call.flags === renameFlags.exchange ? [node.children.get(call.name), this.#context.nodeOf(call.newParent).children.get(call.newName)] : [];
    return exchanged.some((each) => each?.info.kind === 'directory') ? this.#gate.exchange(located) : this.#gate.change(located);
  }

  async #callNode(node: KernelNode, call: NodeCall, caller: KernelRequest, signal: AbortSignal): Promise<Parts> {
    const names = this.#names;
    switch (call.kind) {
      case 'lookup': return [this.#sightAnswer(await names.lookup(node, call.name, signal).catch(refuseIfAbsent))];
      case 'get-attributes': return [this.#attributesAnswer(await names.attributes(node, signal))];
      case 'set-attributes': return [this.#attributesAnswer(await this.#attributes.set(node, this.#allowed(node, call.change), caller))];
      case 'read-link': return [names.readLink(node)];
      case 'make-symlink': return [this.#sightAnswer(await names.makeSymlink(node, call, caller))];
      case 'make-directory': return [this.#sightAnswer(await names.makeDirectory(node, call, caller))];
      case 'make-node': {
        const special = specialFileOf(call.mode, call.device);
        return [this.#sightAnswer(await names.makeFile(node, { ...call, ...(special === undefined ? {} : { special }) }, caller))];
      }
      case 'remove': await names.remove({ parent: node, name: call.name }, call.what, caller); return [];
      case 'rename': await names.rename({ parent: node, name: call.name }, { parent: this.#context.nodeOf(call.newParent), name: call.newName }, call.flags, caller); return [];
      case 'link': return [this.#sightAnswer(await names.link(this.#context.nodeOf(call.target), { parent: node, name: call.name }))];
      case 'open': return [await this.#open(node, call, caller, signal)];
      case 'create': return this.#create(node, call, caller, signal);
      case 'open-directory': return [openAnswer({ handle: names.openDirectory(node), flags: 0 })];
      case 'read-directory': return [await names.list(node, call)];
      case 'get-extended': return [sized(await this.#attributes.extended(node, call.name, signal), call.bytes)];
      case 'list-extended': return [sized(await this.#attributes.extendedNames(node, signal), call.bytes)];
      case 'set-extended':
        if (!isUserAttribute(call.name)) throw new ErrnoError('EOPNOTSUPP');
        await this.#attributes.setExtended(node, call, signal);
        return [];
      case 'remove-extended': await this.#attributes.setExtended(node, { name: call.name, value: undefined, flags: 0 }, signal); return [];
      default: return unreachable(call);
    }
  }

  /** A file that a program made and could not write goes with its last writer. */
  async #release(id: number, handle: number): Promise<void> {
    const node = this.#context.table.get(id);
    let written: 'well' | 'failed' = 'failed';
    try {
      await this.#files.release(handle);
      written = 'well';
    } finally {
      if (node !== undefined && (this.#files.of(node)?.writers ?? 0) === 0) await this.#names.settleNew(node, written);
    }
  }

  /** Somebody may have been faster to make it: then it is theirs, unless the program wants to be the first. */
  async #create(parent: KernelNode, call: Extract<KernelCall, { kind: 'create' }>, caller: KernelRequest, signal: AbortSignal): Promise<Parts> {
    try {
      const sight = await this.#names.makeFile(parent, call, caller);
      return [this.#sightAnswer(sight), openAnswer(this.#files.openNew(this.#context.nodeOf(sight.node), call.open, call.isWriteOnly ? 'direct' : 'cached'))];
    } catch (error) {
      if (!isOffshoreError(error, 'exists') || call.open.existing === 'refused') throw error;
      const sight = await this.#names.lookup(parent, call.name, signal);
      // Only files are opened here: the kernel looks again, and does what belongs to the others.
      if (programKindOf(sight.info) !== 'file') throw new ErrnoError('ESTALE');
      return [this.#sightAnswer(sight), await this.#open(this.#context.nodeOf(sight.node), call, caller, signal)];
    }
  }

  async #open(node: KernelNode, { open, privileges }: Pick<Extract<KernelCall, { kind: 'open' }>, 'open' | 'privileges'>, { thread }: KernelRequest, signal: AbortSignal): Promise<Uint8Array> {
    const user = this.#context.own?.user;
    if (user !== undefined && open.access === 'write' && !permits(user, this.#attributes.infoOf(node), 'w')) throw new ErrnoError('EACCES');
    const opened = await this.#files.open(node, open, signal, thread);
    if (privileges === 'killed') await this.#files.of(node)?.killPrivileges();
    return openAnswer(opened);
  }

  #sightAnswer(sight: Sight): Uint8Array {
    return sightAnswer(this.#context.shown(sight));
  }

  #attributesAnswer(sight: Pick<Sight, 'info' | 'attributesMs'>): Uint8Array {
    return attributesAnswer(this.#context.shown(sight));
  }

  /** The kernel lets the root of this machine do anything, and changes of an open file reach the trackers only later. */
  #allowed(node: KernelNode, asked: AttributeWish): AttributeWish {
    const { own, nowMs } = this.#context;
    if (own === undefined) return asked;
    const wish = toClusterIds(asked, own);
    const info = this.#attributes.infoOf(node);
    if (wish.bytes !== undefined && !owns(own.user, info) && !permits(own.user, info, 'w')) throw new ErrnoError('EACCES');
    const { mode, uid, gid, mtime } = wish;
    const change = { ...(mode === undefined ? {} : { mode }), ...(uid === undefined ? {} : { uid }), ...(gid === undefined ? {} : { gid }), ...(typeof mtime === 'object' ? { mtimeMs: mtime.ms as WallMillis } : {}) };
    if (!mayChange(own.user, info, change, nowMs)) throw new ErrnoError('EPERM');
    return wish;
  }
}

type NodeCall = Exclude<KernelCall, { kind: 'init' | 'forget' | 'interrupt' | 'destroy' | 'bad-name' | 'unknown' | 'space' | 'read' | 'write' | 'flush' | 'sync' | 'release' | 'test-lock' | 'set-lock' | 'unlock' | 'seek' | 'allocate' | 'sync-directory' | 'release-directory' }>;

function errnoOfError(error: unknown): Errno {
  if (!isOffshoreError(error)) return error instanceof ErrnoError ? error.errno : 'EIO';
  // Programs then copy, as between two file systems.
  return error.code === 'permission-denied' && error.details['reason'] === 'boundary' ? 'EXDEV' : errnoOfCode(error.code);
}

/** The lookup has checked the directory, so `Locator` need not search for it. */
function refuseIfAbsent(error: unknown): never {
  throw isOffshoreError(error, 'not-found') ? new ErrnoError('ENOENT') : error;
}

/** With a size of 0 only the length is asked for. */
function sized(value: Uint8Array, bytes: number): Uint8Array {
  if (bytes === 0) return countAnswer(value.length);
  if (value.length > bytes) throw new ErrnoError('ERANGE');
  return value;
}
