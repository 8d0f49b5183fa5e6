// What the parts of one mount share, and the little that all of them decide alike.

import { sleep } from '../async/sleep.ts';
import type { Clock } from '../base/clock.ts';
import { isOffshoreError, OffshoreError } from '../base/errors.ts';
import type { Ino, LogIndex, WallMillis } from '../base/ids.ts';
import { limits } from '../base/limits.ts';
import type { Rng } from '../base/rng.ts';
import type { BlockCache } from '../client/read/block-cache.ts';
import type { RemoteFile, RemoteFiles } from '../client/remote-files.ts';
import type { Operation, Outcome } from '../model/operation.ts';
import { AttributeCache } from './attribute-cache.ts';
import { dropName, invalidateInode, invalidateName } from './core/answer.ts';
import type { KernelNode, NodeTable, Place } from './core/node-table.ts';
import type { KernelRequest } from './core/request.ts';
import type { KernelDevice } from './device.ts';
import { FormerNames } from './former-names.ts';
import type { OperationOfKind } from './leased/core/validation.ts';
import { LeasedFiles, type MountFiles } from './leased/leased-files.ts';
import type { CommittedChange } from './leased/leased-tree-deps.ts';
import { isRemoved, Locator, type LocatorDeps } from './locator.ts';
import { ProgramRuns } from './program-runs.ts';
import { type MountUser, toLocalIds } from './core/id-mapping.ts';
import type { NodeInfo } from '../model/node-info.ts';

export interface MountOptions {
  /** How long the kernel may believe names and attributes at most; 0: it asks every time. */
  readonly cacheMs: number;
  /** Among whom locks of programs hold: those of this machine, or of every mount. */
  readonly locks?: 'here' | 'cluster';
  /**
   * `behind`: what programs change where no other client works is answered from memory, and durable within a second or by fsync(2); as is usual. `synced`: every
   * change is durable when it is answered.
   */
  readonly writes?: 'synced' | 'behind';
  /** Of a mount with the key of a user other than root. */
  readonly own?: MountUser | undefined;
  /** `by-cluster`: the trackers give new nodes their owner, and take none from the mount. */
  readonly owners?: 'named' | 'by-cluster';
}

export interface MountDeps {
  readonly remote: RemoteFiles;
  readonly device: KernelDevice;
  /** Verified bytes of files on this machine. */
  readonly cache?: BlockCache;
  readonly clock: Clock;
  readonly rng: Rng;
  /** Names a user on this machine, as the shell does (model/operation-origin.ts). */
  readonly machineOf: (uid: number) => string;
  /** One line for whoever looks after this mount. */
  readonly warn: (text: string) => void;
  /** Called for each `fsync` of a file with unpublished writes. */
  readonly onSync?: () => void;
  /** Called for each removal that is answered from memory. */
  readonly onRemove?: () => void;
}

type Done = Extract<Outcome, { ok: true }>;

export class MountContext {
  /** Of work that nobody may give up. Making a signal for each takes as long as the work. */
  readonly forever = new AbortController().signal;
  readonly table: NodeTable;
  readonly attributes: AttributeCache;
  readonly formerNames: FormerNames;
  readonly locator: Locator;
  readonly deps: Omit<MountDeps, 'remote'> & { readonly remote: MountFiles };
  /** Bypasses the leases, for files that are in no tree. */
  readonly direct: RemoteFiles;
  /** Absent: the trackers know every change. */
  readonly held: LeasedFiles | undefined;
  readonly #options: MountOptions;
  /** `index/ino` of changes that were made here. */
  readonly #own = new Set<string>();
  readonly #runs: ProgramRuns;
  /** A notice about a name waits for lookups in its directory, and a lookup can wait for one about pages. So each kind has its own queue. */
  readonly #notices = { names: Promise.resolve(), pages: Promise.resolve() };
  /** Of the protocol that the kernel speaks; it says so first. */
  kernelMinor = 0;
  /** `deaf`: nobody says what others change, so the kernel has to ask. */
  hearing: 'well' | 'deaf' = 'deaf';
  /** The kernel was told of all changes up to here, or is being told. */
  heardTo = 0;

  constructor(options: MountOptions, table: NodeTable, deps: MountDeps) {
    this.#options = options;
    this.table = table;
    table.onEvicted = (place) => void this.forgetName(place);
    this.formerNames = new FormerNames(table, deps.clock, options.cacheMs);
    table.onDirectoryLeft = (place, directory) => this.formerNames.add(place, directory);
    this.attributes = new AttributeCache(deps.device);
    this.held = options.writes === 'synced' ? undefined : this.#hold(deps);
    this.deps = this.held === undefined ? deps : { ...deps, remote: this.held };
    this.direct = deps.remote;
    const locate: LocatorDeps['locate'] = async (node, signal) => {
      // The trackers must know this mount's own moves first.
      await this.held?.flushGroups();
      const found = await deps.remote.inodes?.locate(node.info, table.rootPath, signal) ?? {};
      if (found !== 'unsupported') return found;
      // With old trackers, only the watch knows of a move.
      await this.waitForWatch(signal);
      return { path: table.lastPathOf(node) };
    };
    this.locator = new Locator({ table, remote: this.deps.remote, locate, signal: this.forever });
    this.#runs = new ProgramRuns(deps);
  }

  get nowMs(): WallMillis {
    return Math.floor(this.deps.clock.wallMs()) as WallMillis;
  }

  get locks(): 'here' | 'cluster' {
    return this.#options.locks ?? 'here';
  }

  get own(): MountUser | undefined {
    return this.#options.own;
  }

  get namesOwners(): boolean {
    return this.#options.owners !== 'by-cluster';
  }

  /** With the ids that the kernel is told. */
  shown<Seen extends { readonly info: NodeInfo }>(seen: Seen): Seen {
    return this.own === undefined ? seen : { ...seen, info: toLocalIds(seen.info, this.own) };
  }

  /** With the ids of the mount's key. */
  asUser(request: KernelRequest): KernelRequest {
    const user = this.own?.user;
    return user === undefined ? request : { ...request, uid: user.uid, gid: user.gid };
  }

  get cacheMs(): number {
    return this.hearing === 'well' ? this.#options.cacheMs : 0;
  }

  /** Throws `changed` for a number that the kernel has forgotten. */
  nodeOf(id: number): KernelNode {
    const node = this.table.get(id);
    if (node === undefined) throw new OffshoreError('changed', { node: id });
    return node;
  }

  /** For a directory within `Locator.at`. Throws `changed` if it has lost its path meanwhile. */
  pathOf(node: KernelNode): string {
    const path = this.table.pathOf(node);
    if (path === undefined) throw new OffshoreError('changed', { ino: node.ino });
    return path;
  }

  /** The newest version of a file, wherever it is. */
  open(node: KernelNode, signal: AbortSignal): Promise<RemoteFile> {
    return this.locator.at(node, (path) => this.openAt(node, path, signal), signal).catch((error: unknown) => (isRemoved(error) ? this.openInode(node, undefined, signal) : Promise.reject(error)));
  }

  /** Needs no name. Throws `changed` if the trackers cannot give the version. */
  async openInode(node: KernelNode, version: LogIndex | undefined, signal: AbortSignal): Promise<RemoteFile> {
    const { ino } = node;
    await this.held?.flushGroups();
    const file = await this.direct.inodes?.open({ path: this.table.lastPathOf(node), ino, version }, signal).catch((error: unknown) => (isOffshoreError(error, 'not-found') ? undefined : Promise.reject(error)));
    if (file === undefined) throw new OffshoreError('changed', { ino });
    return file;
  }

  /** Throws `changed` if the path leads to another file. */
  async openAt(node: KernelNode, path: string, signal: AbortSignal): Promise<RemoteFile> {
    const file = await this.deps.remote.open(path, signal);
    if (file.node.ino !== node.ino) throw new OffshoreError('changed', { path });
    return file;
  }

  /** Runs operations that must all work; answers the last outcome. They are never interrupted: whether they took effect would not be known. */
  async run(...operations: readonly Operation[]): Promise<Done> {
    return mustBeDone((await this.#outcomes(operations, {})).at(-1));
  }

  /**
   * A part of what the calling program does: `undo` takes all of that back together. Only the first operation must work, and is answered: the others are
   * about nodes that may not be what they were.
   */
  async runFor(caller: { readonly thread: number; readonly uid: number }, first: Operation, ...others: readonly Operation[]): Promise<Done> {
    return mustBeDone((await this.#outcomes([first, ...others], { needed: 1, operationId: this.#runs.operationOf(caller) }))[0]);
  }

  /** A shortcut of `runFor`. False: nothing was changed. */
  removeAtOnce(caller: { readonly thread: number; readonly uid: number }, removal: OperationOfKind<'remove'>): boolean {
    const outcome = this.held?.maybeRemoveAtOnce(removal, this.#runs.operationOf(caller));
    if (outcome === undefined) return false;
    if (!outcome.ok) throw new OffshoreError(outcome.code, outcome.details);
    this.deps.onRemove?.();
    return true;
  }

  async #outcomes(operations: readonly Operation[], { needed = operations.length, ...options }: { readonly needed?: number; readonly operationId?: string }): Promise<readonly Outcome[]> {
    const outcomes = await this.deps.remote.run(operations, { signal: this.forever, ...options });
    for (const [i, outcome] of outcomes.entries()) {
      if (outcome.ok) this.noteOwn(outcome.index, outcome.ino);
      else if (i < needed) throw new OffshoreError(outcome.code, outcome.details);
    }
    return outcomes;
  }

  /** Waits until the kernel has been notified of every change committed so far. */
  async waitForWatch(signal: AbortSignal): Promise<void> {
    const { remote, clock } = this.deps;
    let newest = 0;
    for await (const { index } of remote.history.log({ each: 'change' }, signal)) {
      newest = index;
      break;
    }
    const deadlineMs = clock.monotonicMs() + limits.mountHearMsMax;
    while (this.heardTo < newest) {
      if (clock.monotonicMs() >= deadlineMs)
        throw new OffshoreError('timeout', { heardTo: this.heardTo, newest });
      await sleep(limits.watchPollMs, clock, signal);
    }
  }

  /** What was not told yet has no index. */
  noteOwn(index: number, ino: number | undefined): void {
    if (ino === undefined || !Number.isInteger(index)) return;
    if (this.#own.size >= limits.mountOwnChangesMax) this.#own.clear();
    this.#own.add(`${index}/${ino}`);
  }

  isOwn(index: number, ino: number): boolean {
    return this.#own.delete(`${index}/${ino}`);
  }

  /** How long the kernel may cache attributes that were read at an epoch of `attributes`. */
  attributesMs(node: KernelNode, epoch: number): number {
    const { grant, links } = node.info;
    const cacheMs = Math.min(this.cacheMs, grant === undefined ? Infinity : limits.grantCacheMs, links > 1 ? limits.mountLinkedCacheMs : Infinity);
    return cacheMs > 0 && this.attributes.admit(node, epoch) ? cacheMs : 0;
  }

  /** The kernel lets go of its pages from an offset on. Waits for requests about them: whoever is needed for those must not wait for this. */
  forgetPages(node: KernelNode, from: number): Promise<void> {
    return this.#tell('pages', invalidateInode(node.id, from));
  }

  /** Likewise for a name, and requests about its directory. */
  forgetName({ parent, name }: Place): Promise<void> {
    const named = parent.children.get(name);
    if (named?.info.kind === 'directory') named.expiredAt ??= { parent, name };
    return this.#tell('names', invalidateName(parent.id, name, this.kernelMinor));
  }

  /**
   * Call before a lookup finds a directory in another parent. The kernel keeps the expired name, and cannot move it
   * during rename(2), which would fail with ESTALE.
   */
  async dropOldName({ parent, name }: Place): Promise<void> {
    if (parent.children.has(name)) return;
    // If the rename has locked that parent, the notice takes effect before the kernel's second attempt.
    const patience = sleep(limits.mountDropNameMs, this.deps.clock, this.forever);
    await Promise.race([this.#tell('names', dropName(parent.id, name)), patience]);
  }

  /** What the kernel has been told to forget until now is forgotten. No answer that a notice may wait for can wait for this. */
  get told(): Promise<unknown> {
    return Promise.all(Object.values(this.#notices));
  }

  #hold({ remote, clock, warn }: MountDeps): LeasedFiles {
    const { trees: leases, contents } = remote;
    const at = async <T>(ino: Ino, work: (path: string) => Promise<T>): Promise<T> => {
      const node = this.table.ofIno(ino);
      if (node === undefined) throw new OffshoreError('changed', { ino });
      return this.locator.at(node, work);
    };
    return new LeasedFiles({ user: this.own?.user, remote, leases, contents, clock, warn, at, onCommitted: (changes, index) => this.#told(changes, index), onLost: (paths, inos) => this.#lose(paths, inos) });
  }

  #told(changes: readonly CommittedChange[], index: LogIndex): void {
    for (const { ino, before } of changes) {
      const node = this.table.ofIno(ino);
      if (node?.info.version === before) node.info = { ...node.info, version: index };
    }
  }

  /** Names and nodes are not what programs were told. */
  #lose(paths: readonly string[], inos: ReadonlySet<Ino>): void {
    for (const path of paths) {
      const place = this.table.placeOf(path);
      if (place?.parent.children.has(place.name) === true) void this.forgetName(place);
    }
    for (const ino of inos) {
      const node = this.table.ofIno(ino);
      if (node === undefined) continue;
      node.cached = undefined;
      // The trackers have an older version, and that is the one that counts.
      node.info = { ...node.info, version: 0 as LogIndex };
      void this.forgetPages(node, 0);
    }
  }

  /** One after the other: each may hold a thread. */
  #tell(queue: 'names' | 'pages', notice: Uint8Array): Promise<void> {
    this.#notices[queue] = this.#notices[queue].then(() => this.deps.device.notify(notice));
    return this.#notices[queue];
  }
}

function mustBeDone(outcome: Outcome | undefined): Done {
  if (outcome?.ok !== true) throw new OffshoreError('bad-answer');
  return outcome;
}
