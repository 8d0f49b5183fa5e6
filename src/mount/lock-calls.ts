// FUSE lock requests: tracks the local holders and waiters, and detects deadlocks. A waiting program may be interrupted
// by a signal, and then does not get the lock.

import { mustNotBeAborted, onAbort } from '../async/abort.ts';
import { OffshoreError } from '../base/errors.ts';
import type { Ino } from '../base/ids.ts';
import { limits } from '../base/limits.ts';
import type { KernelNode } from './core/node-table.ts';
import { isDeadlock, type LockOwner, type LockRange, type LockRequest, RangeLocks } from './core/range-locks.ts';
import type { KernelCall, KernelRequest } from './core/request.ts';
import { CachedLock } from './cached-lock.ts';
import type { FileCalls } from './file-calls.ts';
import { LockCoherence } from './lock-coherence.ts';
import type { MountContext } from './mount-context.ts';
import { ErrnoError } from './errno-error.ts';
import { mountLockFolder } from '../model/lock.ts';

type SetLock = Pick<Extract<KernelCall, { kind: 'set-lock' }>, 'lock' | 'conflict'>;

interface LockedFile {
  readonly ino: Ino;
  locks: RangeLocks;
  /** Locks that programs believe they hold, but that another machine may have acquired. */
  lost: RangeLocks;
  /** Processes that have not yet received an error for their lost writes. */
  readonly unnotified: Set<number>;
  readonly clusterLock: CachedLock;
  readonly waiters: Set<LockWaiter>;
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

interface LockWaiter {
  readonly request: LockRequest;
  readonly file: LockedFile;
  /** Called after an unlock, so that the waiter checks again. */
  readonly wake: () => void;
}

/** Calls that change a file's content or promise that it is stored. */
const writeCalls: ReadonlySet<KernelCall['kind']> = new Set(['write', 'sync', 'flush', 'allocate']);

export class LockCalls {
  readonly #context: MountContext;
  readonly #coherence: LockCoherence;
  readonly #openFiles: FileCalls;
  readonly #files = new Map<Ino, LockedFile>();

  constructor(context: MountContext, openFiles: FileCalls) {
    this.#context = context;
    this.#openFiles = openFiles;
    this.#coherence = new LockCoherence(context, openFiles);
  }

  /** Returns the first conflicting lock. For a lock on another machine, only its existence is known. */
  async test(node: number, request: LockRequest, signal: AbortSignal): Promise<LockRequest | undefined> {
    return this.#withFile(node, async (file) => {
      const [first] = file.locks.conflicts(request);
      if (first !== undefined || file.clusterLock.covers('shared')) return first;
      try {
        await file.clusterLock.acquire('shared', 'refuse', signal);
        return undefined;
      } catch (error) {
        if (error instanceof ErrnoError && error.errno === 'EAGAIN')
          return { ...request, mode: 'exclusive', process: 0 };
        throw error;
      }
    });
  }

  /** The signal interrupts a wait for the lock. */
  async set(node: number, call: SetLock, signal: AbortSignal): Promise<void> {
    await this.#withFile(node, async (file, kernelNode) => {
      const isNew = !file.nodes.has(kernelNode);
      file.nodes.add(kernelNode);
      await this.#acquire(file, call, signal);
      // An exclusive lock may have been downgraded to shared.
      this.#onLocksChanged(file);
      if (isNew && file.nodes.size > 1) await this.#syncNodes(file, kernelNode, signal);
    });
  }

  unlock(node: number, range: LockRange): void {
    this.#change(node, (locks) => locks.clear(range));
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
    if (!writeCalls.has(call.kind)) return;
    const file = this.#fileOf(node);
    if (file === undefined || (file.lost.mode === undefined && file.unnotified.size === 0)) return;
    const process = this.#context.deps.device.processOf(thread);
    const isLost = file.unnotified.delete(process) || (call.kind !== 'flush' && file.lost.processes.has(process));
    if (!isLost) return;
    // The descriptor is closed regardless of the response.
    if (call.kind === 'flush') this.closed(node, call.owner);
    throw new ErrnoError('EIO');
  }

  /** Releases all cluster locks, so that other mounts need not wait for them to expire. */
  async close(): Promise<void> {
    await Promise.all([...this.#files.values()].map(({ clusterLock }) => clusterLock.close()));
  }

  async #acquire(file: LockedFile, { lock, conflict }: SetLock, signal: AbortSignal): Promise<void> {
    for (;;) {
      mustNotBeAborted(signal);
      const blockers = file.locks.conflicts(lock);
      // Nothing may be awaited between the check and taking the lock.
      if (blockers.length === 0 && file.clusterLock.covers(lock.mode)) {
        file.processes.add(lock.process);
        return file.locks.set(lock);
      }
      // flock(2) releases the old lock before it waits for the new one.
      if (lock.family === 'flock') this.#clear(file, (locks) => locks.clear(lock));
      if (blockers.length === 0) {
        await file.clusterLock.acquire(lock.mode, conflict, signal);
        continue;
      }
      if (conflict === 'refuse') throw new ErrnoError('EAGAIN');
      if (lock.family === 'record' && this.#wouldDeadlock(lock, blockers)) throw new ErrnoError('EDEADLK');
      await waitForUnlock(file, lock, signal);
    }
  }

  /** The file has several kernel nodes, and each may have unpublished writes. */
  async #syncNodes(file: LockedFile, node: KernelNode, signal: AbortSignal): Promise<void> {
    for (const other of file.nodes) if (other !== node) await this.#openFiles.of(other)?.publish();
    await this.#coherence.refresh(node, signal);
  }

  #change(node: number, change: (locks: RangeLocks) => void): void {
    const file = this.#fileOf(node);
    if (file !== undefined) this.#clear(file, change);
  }

  #clear(file: LockedFile, change: (locks: RangeLocks) => void): void {
    change(file.lost);
    if (file.locks.mode === undefined) {
      this.#maybeEvict(file);
      return;
    }
    change(file.locks);
    this.#onLocksChanged(file);
  }

  #onLocksChanged(file: LockedFile): void {
    for (const waiter of [...file.waiters]) waiter.wake();
    const unneeded = [...this.#files.values()].filter(({ locks }) => locks.mode === undefined);
    file.clusterLock.onUnlock(unneeded.length > limits.mountLocksIdleMax ? 'now' : 'later');
    this.#maybeEvict(file);
  }

  #fileOf(node: number): LockedFile | undefined {
    const ino = this.#context.table.get(node)?.ino;
    return ino === undefined ? undefined : this.#files.get(ino);
  }

  async #withFile<T>(id: number, work: (file: LockedFile, node: KernelNode) => Promise<T>): Promise<T> {
    const node = this.#context.table.get(id);
    if (node === undefined) throw new OffshoreError('changed', { node: id });
    const file = this.#files.get(node.ino) ?? this.#newFile(node.ino);
    this.#files.set(node.ino, file);
    file.callers += 1;
    try {
      return await work(file, node);
    } finally {
      file.callers -= 1;
      this.#maybeEvict(file);
    }
  }

  #newFile(ino: Ino): LockedFile {
    const { remote, clock, warn } = this.#context.deps;
    // Drop the entries that were kept only to remember a recent refusal.
    for (const other of this.#files.values()) this.#maybeEvict(other);
    const clusterLock = new CachedLock(
      `${mountLockFolder}/${ino}`,
      {
        neededMode: () => file.locks.mode,
        onAcquired: (signal) => this.#coherence.catchUp(file.nodes, signal),
        publish: async () => {
          await this.#coherence.publish(file.nodes, file.processes);
          // The next holder waits only for changes that the cluster knows of.
          await this.#context.held?.flush();
          file.processes.clear();
        },
        onLost: () => this.#onLockLost(file),
        onReleased: () => this.#maybeEvict(file),
      },
      { locks: remote.locks, clock, warn },
    );
    const file: LockedFile = {
      ino,
      locks: new RangeLocks(),
      lost: new RangeLocks(),
      unnotified: new Set(),
      clusterLock,
      waiters: new Set(),
      nodes: new Set(),
      processes: new Set(),
      callers: 0,
    };
    return file;
  }

  /** Unpublished writes made under the lock must not overwrite what other clients have written since. */
  #onLockLost(file: LockedFile): void {
    this.#context.deps.warn(`lost the locks on ${this.#pathOf(file)}: they could not be renewed in time`);
    file.lost = file.locks;
    file.locks = new RangeLocks();
    for (const node of file.nodes) {
      const open = this.#openFiles.of(node);
      if (open?.isAhead === true && open.writer !== undefined) file.unnotified.add(open.writer);
      open?.close();
      void this.#context.forgetPages(node, 0);
    }
    this.#maybeEvict(file);
  }

  #pathOf({ nodes, ino }: LockedFile): string {
    const [node] = nodes;
    return (node === undefined ? undefined : this.#context.table.pathOf(node)) ?? `file ${ino}`;
  }

  #maybeEvict(file: LockedFile): void {
    const isLocked = file.locks.mode !== undefined || file.lost.mode !== undefined;
    if (!isLocked && file.callers === 0 && file.unnotified.size === 0 && file.clusterLock.isUnused)
      this.#files.delete(file.ino);
  }

  #wouldDeadlock(request: LockRequest, blockers: readonly LockRequest[]): boolean {
    const waiters = [...this.#files.values()].flatMap((file) => [...file.waiters]);
    return isDeadlock(
      request.owner,
      blockers.map(({ owner }) => owner),
      (owner) =>
        waiters
          .filter((waiter) => waiter.request.owner === owner)
          .flatMap((waiter) => waiter.file.locks.conflicts(waiter.request).map((each) => each.owner)),
    );
  }
}

/** Resolves when a lock on the file is released, or the signal aborts. */
function waitForUnlock(file: LockedFile, request: LockRequest, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const finish = (): void => {
      stopListening();
      file.waiters.delete(waiter);
      resolve();
    };
    const waiter: LockWaiter = { request, file, wake: finish };
    const stopListening = onAbort(signal, finish);
    file.waiters.add(waiter);
  });
}
