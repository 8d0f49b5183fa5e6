// FUSE lock requests: tracks the local holders and waiters, and detects deadlocks. A waiting program may be interrupted
// by a signal, and then does not get the lock.

import { mustNotBeAborted, onAbort } from '../async/abort.ts';
import { OffshoreError } from '../base/errors.ts';
import type { Ino } from '../base/ids.ts';
import { limits } from '../base/limits.ts';
import type { KernelNode } from './core/node-table.ts';
import { isDeadlock, type LockOwner, type LockPlace, type LockRequest, RangeLocks } from './core/range-locks.ts';
import type { KernelCall, KernelRequest } from './core/request.ts';
import { ClusterLease } from './cluster-lease.ts';
import type { FileCalls } from './file-calls.ts';
import { LockSight } from './lock-sight.ts';
import type { MountContext } from './mount-context.ts';
import { Refused } from './refused.ts';
import { mountLockFolder } from '../model/lock.ts';

type SetLock = Pick<Extract<KernelCall, { kind: 'set-lock' }>, 'lock' | 'conflict'>;

interface LockedFile {
  readonly ino: Ino;
  locks: RangeLocks;
  /** Locks that programs believe they hold, but that another machine may have acquired. */
  lost: RangeLocks;
  /** Processes that have not yet received an error for their lost writes. */
  readonly untold: Set<number>;
  readonly lease: ClusterLease;
  readonly waits: Set<Wait>;
  /**
   * The nodes through which the file was locked since the cluster granted the lock. There are several if its content
   * was replaced while it was being read.
   */
  readonly nodes: Set<KernelNode>;
  /** The processes that have locked the file since then. */
  readonly processes: Set<number>;
  /** The number of `set` and `test` calls in progress. */
  callers: number;
}

interface Wait {
  readonly wish: LockRequest;
  readonly file: LockedFile;
  /** Called after an unlock, so that the waiter checks again. */
  readonly wake: () => void;
}

/** Calls that change a file's content or promise that it is stored. */
const writing: ReadonlySet<KernelCall['kind']> = new Set(['write', 'sync', 'flush', 'allocate']);

export class LockCalls {
  readonly #context: MountContext;
  readonly #sight: LockSight;
  readonly #opened: FileCalls;
  readonly #files = new Map<Ino, LockedFile>();

  constructor(context: MountContext, opened: FileCalls) {
    this.#context = context;
    this.#opened = opened;
    this.#sight = new LockSight(context, opened);
  }

  /** Returns the first conflicting lock. For a lock on another machine, only its existence is known. */
  async test(node: number, wish: LockRequest, signal: AbortSignal): Promise<LockRequest | undefined> {
    return this.#while(node, async (file) => {
      const [first] = file.locks.conflicts(wish);
      if (first !== undefined || file.lease.covers('shared')) return first;
      try {
        await file.lease.gain('shared', 'refuse', signal);
        return undefined;
      } catch (error) {
        if (error instanceof Refused && error.errno === 'EAGAIN') return { ...wish, mode: 'exclusive', process: 0 };
        throw error;
      }
    });
  }

  /** The signal interrupts a wait for the lock. */
  async set(node: number, call: SetLock, signal: AbortSignal): Promise<void> {
    await this.#while(node, async (file, at) => {
      const isNew = !file.nodes.has(at);
      file.nodes.add(at);
      await this.#take(file, call, signal);
      // An exclusive lock may have been downgraded to shared.
      this.#changed(file);
      if (isNew && file.nodes.size > 1) await this.#meet(file, at, signal);
    });
  }

  unlock(node: number, place: LockPlace): void {
    this.#change(node, (locks) => locks.clear(place));
  }

  /** The owner closed a descriptor of the file. */
  closed(node: number, owner: LockOwner): void {
    this.#change(node, (locks) => locks.clearRecords(owner));
  }

  /** The last descriptor of this handle was closed. */
  released(node: number, handle: number): void {
    this.#change(node, (locks) => locks.clearHandle(handle));
  }

  isLocked(node: number): boolean {
    return this.#fileOf(node)?.locks.mode !== undefined;
  }

  /** A program that lost its lock gets EIO at least once, and until it unlocks or closes the file. */
  mustNotBeLost({ node, thread, call }: Pick<KernelRequest, 'node' | 'thread' | 'call'>): void {
    if (!writing.has(call.kind)) return;
    const file = this.#fileOf(node);
    if (file === undefined || (file.lost.mode === undefined && file.untold.size === 0)) return;
    const process = this.#context.deps.device.processOf(thread);
    const isLost = file.untold.delete(process) || (call.kind !== 'flush' && file.lost.processes.has(process));
    if (!isLost) return;
    // The descriptor is closed regardless of the response.
    if (call.kind === 'flush') this.closed(node, call.owner);
    throw new Refused('EIO');
  }

  /** Releases all cluster locks, so that other mounts need not wait for them to expire. */
  async end(): Promise<void> {
    await Promise.all([...this.#files.values()].map(({ lease }) => lease.end()));
  }

  async #take(file: LockedFile, { lock, conflict }: SetLock, signal: AbortSignal): Promise<void> {
    for (;;) {
      mustNotBeAborted(signal);
      const blockers = file.locks.conflicts(lock);
      // Nothing may be awaited between the check and taking the lock.
      if (blockers.length === 0 && file.lease.covers(lock.mode)) {
        file.processes.add(lock.process);
        return file.locks.set(lock);
      }
      // flock(2) releases the old lock before it waits for the new one.
      if (lock.family === 'flock') this.#clear(file, (locks) => locks.clear(lock));
      if (blockers.length === 0) {
        await file.lease.gain(lock.mode, conflict, signal);
        continue;
      }
      if (conflict === 'refuse') throw new Refused('EAGAIN');
      if (lock.family === 'record' && this.#wouldWaitForItself(lock, blockers)) throw new Refused('EDEADLK');
      await unlocked(file, lock, signal);
    }
  }

  /** The file has several kernel nodes, and each may have unpublished writes. */
  async #meet(file: LockedFile, node: KernelNode, signal: AbortSignal): Promise<void> {
    for (const other of file.nodes) if (other !== node) await this.#opened.of(other)?.publish();
    await this.#sight.renew(node, signal);
  }

  #change(node: number, change: (locks: RangeLocks) => void): void {
    const file = this.#fileOf(node);
    if (file !== undefined) this.#clear(file, change);
  }

  #clear(file: LockedFile, change: (locks: RangeLocks) => void): void {
    change(file.lost);
    if (file.locks.mode === undefined) {
      this.#settle(file);
      return;
    }
    change(file.locks);
    this.#changed(file);
  }

  #changed(file: LockedFile): void {
    for (const wait of [...file.waits]) wait.wake();
    const unneeded = [...this.#files.values()].filter(({ locks }) => locks.mode === undefined);
    file.lease.free(unneeded.length > limits.mountLocksIdleMax ? 'now' : 'later');
    this.#settle(file);
  }

  #fileOf(node: number): LockedFile | undefined {
    const ino = this.#context.table.get(node)?.ino;
    return ino === undefined ? undefined : this.#files.get(ino);
  }

  async #while<T>(id: number, work: (file: LockedFile, node: KernelNode) => Promise<T>): Promise<T> {
    const node = this.#context.table.get(id);
    if (node === undefined) throw new OffshoreError('changed', { node: id });
    const file = this.#files.get(node.ino) ?? this.#newFile(node.ino);
    this.#files.set(node.ino, file);
    file.callers += 1;
    try {
      return await work(file, node);
    } finally {
      file.callers -= 1;
      this.#settle(file);
    }
  }

  #newFile(ino: Ino): LockedFile {
    const { remote, clock, warn } = this.#context.deps;
    // Drop the entries that were kept only to remember a recent refusal.
    for (const other of this.#files.values()) this.#settle(other);
    const lease = new ClusterLease(
      `${mountLockFolder}/${ino}`,
      {
        needed: () => file.locks.mode,
        begin: (signal) => this.#sight.catchUp(file.nodes, signal),
        publish: async () => {
          await this.#sight.publish(file.nodes, file.processes);
          // The next holder waits only for changes that the cluster knows of.
          await this.#context.held?.settle();
          file.processes.clear();
        },
        lose: () => this.#lose(file),
        ended: () => this.#settle(file),
      },
      { locks: remote.locks, clock, warn },
    );
    const file: LockedFile = {
      ino,
      locks: new RangeLocks(),
      lost: new RangeLocks(),
      untold: new Set(),
      lease,
      waits: new Set(),
      nodes: new Set(),
      processes: new Set(),
      callers: 0,
    };
    return file;
  }

  /** Unpublished writes made under the lock must not overwrite what other clients have written since. */
  #lose(file: LockedFile): void {
    this.#context.deps.warn(`lost the locks on ${this.#pathOf(file)}: they could not be renewed in time`);
    file.lost = file.locks;
    file.locks = new RangeLocks();
    for (const node of file.nodes) {
      const open = this.#opened.of(node);
      if (open?.isAhead === true && open.writer !== undefined) file.untold.add(open.writer);
      open?.close();
      void this.#context.forgetPages(node, 0);
    }
    this.#settle(file);
  }

  #pathOf({ nodes, ino }: LockedFile): string {
    const [node] = nodes;
    return (node === undefined ? undefined : this.#context.table.pathOf(node)) ?? `file ${ino}`;
  }

  #settle(file: LockedFile): void {
    const isLocked = file.locks.mode !== undefined || file.lost.mode !== undefined;
    if (!isLocked && file.callers === 0 && file.untold.size === 0 && file.lease.isOver) this.#files.delete(file.ino);
  }

  #wouldWaitForItself(wish: LockRequest, blockers: readonly LockRequest[]): boolean {
    const waits = [...this.#files.values()].flatMap((file) => [...file.waits]);
    return isDeadlock(
      wish.owner,
      blockers.map(({ owner }) => owner),
      (owner) =>
        waits
          .filter((wait) => wait.wish.owner === owner)
          .flatMap((wait) => wait.file.locks.conflicts(wait.wish).map((each) => each.owner)),
    );
  }
}

/** Resolves when a lock on the file is released, or the signal aborts. */
function unlocked(file: LockedFile, wish: LockRequest, signal: AbortSignal): Promise<void> {
  return new Promise((settle) => {
    const end = (): void => {
      off();
      file.waits.delete(wait);
      settle();
    };
    const wait: Wait = { wish, file, wake: end };
    const off = onAbort(signal, end);
    file.waits.add(wait);
  });
}
