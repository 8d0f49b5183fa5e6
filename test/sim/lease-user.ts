// A simulated client that competes with others to replace the single entry of a directory. Like a mount, and through
// the same client code, it usually takes a lease, buffers several steps, and then flushes them. It may crash, be
// suspended, or ignore a recall.

import { onAbort } from '../../src/async/abort.ts';
import { assert, mustExist } from '../../src/base/assert.ts';
import { isOffshoreError, messageOf } from '../../src/base/errors.ts';
import type { Ino, WallMillis } from '../../src/base/ids.ts';
import { limits } from '../../src/base/limits.ts';
import { randomInt } from '../../src/base/rng.ts';
import type { TreeLeaseHandle } from '../../src/client/tree-leases.ts';
import type { GroupedOperation, Operation, Outcome } from '../../src/model/operation.ts';
import { type WriteBackInfo, leasedInos } from '../../src/model/tree-lease.ts';
import type { HeldLease, LeaseChecker, CounterStep } from './checkers/lease-checker.ts';
import { openClient } from './client.ts';
import { isUnsure, SimUser, type UserOptions } from './sim-user.ts';
import type { World } from './world.ts';

const paths = ['/leased/1', '/leased/2'] as const;
/** A directory that is never leased. */
const unleasedPath = '/beside';
/** Never aborted: only the timeouts of the client library apply. */
const { signal: never } = new AbortController();

/** An `uncooperative` client ignores recalls and keeps working for as long as its lease allows. */
type RecallBehaviour = 'well-behaved' | 'uncooperative';

export class LeaseUser extends SimUser {
  readonly #checker: LeaseChecker;
  /** The last step that this client observed in each directory. */
  readonly #seen = new Map<string, CounterStep>();
  /** Gives other clients time to use the same directories. */
  protected override readonly thinkMsMax = 500;

  constructor(options: UserOptions, world: World, checker: LeaseChecker) {
    super(options, world);
    this.#checker = checker;
  }

  protected async step(): Promise<void> {
    const path = paths[randomInt(this.rng, 0, paths.length - 1)] as string;
    const roll = this.rng();
    this.operations += 1;
    // Sometimes skip the read, which would recall the lease, so that a write arrives while another client holds it.
    const seen = this.#seen.get(path);
    if (seen !== undefined && roll < 0.15) return this.#stepWithoutLease(path, seen);
    const current = await this.#read(path);
    if (current === 'absent') await this.#initialize(path);
    else if (current !== 'failed' && roll < 0.3) await this.#stepWithoutLease(path, current);
    else if (roll > 0.5) await this.#runWithLease(path);
  }

  protected async lookBack(): Promise<void> {
    for (const path of paths) assert((await this.#read(path)) !== 'failed', `${path} must be readable without faults`);
    await this.#checkRecall();
  }

  /** Reads the directory and returns its current step. */
  async #read(
    path: string,
    reader = { client: this.name, files: this.client.files },
  ): Promise<CounterStep | 'absent' | 'failed'> {
    const { client, files } = reader;
    const requestedMs = this.world.nowMs;
    const names: string[] = [];
    try {
      for await (const { name } of files.list(path, never)) names.push(name);
    } catch (error) {
      if (!isOffshoreError(error)) throw error;
      this.note('read', path, messageOf(error));
      if (error.code !== 'not-found') return 'failed';
      this.#checker.checkRead({ client, path, requestedMs, name: undefined });
      return 'absent';
    }
    this.note('read', path, names.join(' and '));
    assert(names.length === 1, `atomicity violated: ${path} has ${names.length} entries: ${names.join(' and ')}`);
    const step = mustExist(
      this.#checker.checkRead({ client, path, requestedMs, name: names[0] }),
      'every entry belongs to a step',
    );
    this.#seen.set(path, step);
    return step;
  }

  /** Creates the directory and its first entry in one transaction, so that it is never seen empty. */
  async #initialize(path: string): Promise<void> {
    for (const each of ['/leased', unleasedPath]) await this.#run([makeDirectory(each, 'make')]);
    await this.#commit(this.#checker.next(path, undefined, this.name), [makeDirectory(path, 'must-exist')]);
  }

  /** Performs the next step without a lease. */
  async #stepWithoutLease(path: string, current: CounterStep): Promise<void> {
    const step = this.#checker.next(path, current, this.name);
    const marker = makeDirectory(`${unleasedPath}/${step.name}`, 'must-exist');
    const [markerOutcome] = await this.#commit(step, [], [marker]);
    assert(
      markerOutcome === undefined || markerOutcome.ok || markerOutcome.code !== 'exists',
      `a deferred batch ran twice: ${step.name}`,
    );
  }

  /**
   * Commits a step. `first` runs inside its transaction. `before` runs earlier in the same batch, as independent
   * operations, and their outcomes are returned.
   */
  async #commit(
    step: CounterStep,
    first: readonly GroupedOperation[],
    before: readonly GroupedOperation[] = [],
  ): Promise<readonly Outcome[]> {
    const group = { kind: 'together', operations: [...first, ...operationsOf(step)] } as const;
    const outcomes = await this.#run([...before, group]);
    const outcome = outcomes?.at(-1);
    if (outcome?.ok === true) {
      this.#checker.acknowledged(step);
      this.#checker.committed(step);
    } else if (outcome !== undefined) {
      this.#checker.rejected([step]);
    }
    return outcomes?.slice(0, -1) ?? [];
  }

  async #runWithLease(path: string): Promise<void> {
    // Fence off this client's timed-out requests, which could otherwise arrive during its lease. The session rejects
    // them once a later request has completed.
    if ((await this.#run([makeDirectory('/leased', 'make')])) === undefined) return;
    const requestedMs = this.world.nowMs;
    const tree = await this.client.files.trees.take(path, never).catch((error: unknown) => {
      if (!isOffshoreError(error)) throw error;
      return undefined;
    });
    this.note('lease', path, tree === undefined ? 'denied' : 'granted');
    if (tree === undefined) return;
    const lease = { client: this.name, path, tree };
    this.#checker.acquired(lease, requestedMs);
    const current = await this.#read(path);
    if (typeof current === 'string' || (await this.#work(lease, current)) !== 'dead') await this.#release(lease);
  }

  async #release(lease: HeldLease): Promise<void> {
    this.#checker.released(lease);
    await lease.tree.release();
    this.note('release', lease.path, lease.tree.lost.aborted ? 'lease lost' : 'done');
  }

  async #work(lease: HeldLease, start: CounterStep): Promise<'alive' | 'dead'> {
    const { path, tree } = lease;
    const behaviour: RecallBehaviour = this.rng() < 0.15 ? 'uncooperative' : 'well-behaved';
    const mayCrash = this.rng() < 0.1;
    let last = start;
    for (let rounds = randomInt(this.rng, 1, 12); rounds > 0; rounds -= 1) {
      if (tree.lost.aborted || (behaviour === 'well-behaved' && tree.recalled.aborted)) break;
      // Simulates short-lived files, which consume inode numbers without ever being flushed.
      if (this.rng() < 0.005) await this.#exhaustInodes(tree);
      const group = await this.#bufferSteps(lease, last);
      const crashesNow = mayCrash && this.rng() < 0.3;
      if (crashesNow) return this.#crash(lease, group);
      if (this.rng() < 0.05) await this.#sleep();
      if (group.steps.length > 0 && !(await this.#flush(tree, group))) break;
      last = group.steps.at(-1) ?? last;
    }
    this.note('end', path, last.name);
    return 'alive';
  }

  /** Buffers a few steps locally. Stops early if a recall or a lost lease prevents allocating an inode number. */
  async #bufferSteps({ path, tree }: HeldLease, start: CounterStep): Promise<BufferedSteps> {
    const group: BufferedSteps = { steps: [], operations: [], done: [] };
    let last = start;
    for (let remaining = randomInt(this.rng, 1, 4); remaining > 0; remaining -= 1) {
      const ino = await nextIno(tree);
      if (ino === undefined) break;
      last = this.#checker.next(path, last, this.name);
      this.#checker.acknowledged(last);
      group.steps.push(last);
      const wallMs = this.client.process.wallMs() as WallMillis;
      for (const operation of operationsOf(last)) {
        group.operations.push(operation);
        group.done.push(operation.kind === 'make-directory' ? { wallMs, ino } : { wallMs });
      }
      await this.client.process.wait('works locally', this.rng() * 200);
    }
    return group;
  }

  /** Flushes the steps. Returns false if that fails, in which case no further step can build on them. */
  async #flush(tree: TreeLeaseHandle, { steps, operations, done }: BufferedSteps): Promise<boolean> {
    const last = mustExist(steps.at(-1), 'a group has steps');
    try {
      await tree.tell(operations, done, never);
      this.note('flush', last.path, last.name);
      this.#checker.committed(last);
      return true;
    } catch (error) {
      if (!isOffshoreError(error)) throw error;
      this.note('flush', last.path, messageOf(error));
      const hasConflict = isConflict(error.code);
      assert(
        !hasConflict,
        `a flush conflicted with another change in the leased tree: ${last.name}: ${messageOf(error)} ${JSON.stringify(error.details)}`,
      );
      if (!isUnsure(error)) this.#checker.rejected(steps);
      return false;
    }
  }

  /**
   * Crashes the client, sometimes with a flush in flight. That flush may still commit, unless another client has
   * accessed the tree first.
   */
  async #crash(lease: HeldLease, { steps, operations, done }: BufferedSteps): Promise<'dead'> {
    const isFlushing = steps.length > 0 && this.rng() < 0.6;
    if (isFlushing) {
      lease.tree.tell(operations, done, never).catch(() => undefined);
      await this.client.process.wait('dies', this.rng() * 20);
    } else {
      this.#checker.rejected(steps);
    }
    this.#checker.released(lease);
    this.startAnew();
    return 'dead';
  }

  /** Suspends or pauses the client, sometimes for longer than its lease, while wall-clock time advances. */
  async #sleep(): Promise<void> {
    const { process } = this.client;
    const ms = this.rng() * 2 * limits.treeLeaseMs;
    if (this.rng() < 0.5) process.suspend(ms);
    else process.pause(ms);
    await process.wait('wakes up', 0);
  }

  async #exhaustInodes(tree: TreeLeaseHandle): Promise<void> {
    for (let left = leasedInos; left > 0 && (await nextIno(tree)) !== undefined; ) left -= 1;
  }

  /** A liveness check without faults: a read by another client must recall the lease, and then see all changes. */
  async #checkRecall(): Promise<void> {
    const path = `/leased/${this.name}`;
    await this.#initialize(path);
    const requestedMs = this.world.nowMs;
    const tree = mustExist(await this.client.files.trees.take(path, never), 'an uncontended lease must be granted');
    const lease = { client: this.name, path, tree };
    this.#checker.acquired(lease, requestedMs);
    const first = await this.#read(path);
    assert(typeof first !== 'string', `${path} must be readable without faults`);
    const group = await this.#bufferSteps(lease, first);
    const guest = openClient(`${this.name}-guest`, { timeoutMs: 10_000 }, this.world);
    const reading = this.#read(path, { client: `${this.name}-guest`, files: guest.files });
    // Awaited below.
    reading.catch(() => undefined);
    const recalled = new Promise<void>((resolve) => {
      onAbort(tree.recalled, resolve);
    });
    await Promise.race([recalled, this.client.process.wait('waits for a recall', limits.treeLeaseMs)]);
    assert(tree.recalled.aborted, `the holder did not receive the recall: ${path}`);
    assert(await this.#flush(tree, group), `a flush must succeed without faults: ${path}`);
    await this.#release(lease);
    assert((await reading) === group.steps.at(-1), `another client must see all flushed changes: ${path}`);
  }

  /** Returns undefined if the request failed, leaving the outcomes unknown. */
  async #run(operations: readonly Operation[]): Promise<readonly Outcome[] | undefined> {
    const kinds = operations.map(({ kind }) => kind).join(', ');
    const outcomes = await this.client.files.run(operations, { signal: never }).catch((error: unknown) => {
      if (!isOffshoreError(error)) throw error;
      this.note(kinds, '', messageOf(error));
      return undefined;
    });
    if (outcomes !== undefined)
      this.note(kinds, '', outcomes.map((outcome) => (outcome.ok ? 'done' : outcome.code)).join(', '));
    return outcomes;
  }
}

interface BufferedSteps {
  readonly steps: CounterStep[];
  readonly operations: GroupedOperation[];
  readonly done: WriteBackInfo[];
}

/** Allocates an inode number while the lease is known to be valid. Undefined if a recall or loss prevents that. */
async function nextIno(tree: TreeLeaseHandle): Promise<Ino | undefined> {
  try {
    for (;;) {
      const ino = await tree.nextIno(tree.recalled);
      if (!tree.isSilent) return ino;
    }
  } catch (error) {
    if (!isOffshoreError(error)) throw error;
    return undefined;
  }
}

/** These operations fail if they are applied out of order or twice. */
function operationsOf({ path, name, previous }: CounterStep): readonly GroupedOperation[] {
  const next = makeDirectory(`${path}/${name}`, 'must-exist');
  return previous === undefined
    ? [next]
    : [next, { kind: 'remove', path: `${path}/${previous.name}`, what: 'empty-directory' }];
}

function makeDirectory(
  path: string,
  parents: 'must-exist' | 'make',
): GroupedOperation & { readonly kind: 'make-directory' } {
  return { kind: 'make-directory', path, mode: 0o755, parents };
}

/** Whether the error shows that the holder's view of its own tree is wrong. */
function isConflict(code: string): boolean {
  return ['not-found', 'exists', 'not-empty', 'not-a-directory', 'bad-request'].includes(code);
}
