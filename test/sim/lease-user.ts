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
import type { HeldLease, LeaseBook, Step } from './checkers/lease-book.ts';
import { openClient } from './client.ts';
import { isUnsure, SimUser, type UserOptions } from './sim-user.ts';
import type { World } from './world.ts';

const paths = ['/leased/1', '/leased/2'] as const;
/** A directory that is never leased. */
const beside = '/beside';
/** Never aborted: only the timeouts of the client library apply. */
const { signal: never } = new AbortController();

/** An `uncooperative` client ignores recalls and keeps working for as long as its lease allows. */
type Manner = 'well-behaved' | 'uncooperative';

export class LeaseUser extends SimUser {
  readonly #book: LeaseBook;
  /** The last step that this client observed in each directory. */
  readonly #seen = new Map<string, Step>();
  /** Gives other clients time to use the same directories. */
  protected override readonly thinkMsMax = 500;

  constructor(options: UserOptions, world: World, book: LeaseBook) {
    super(options, world);
    this.#book = book;
  }

  protected async step(): Promise<void> {
    const path = paths[randomInt(this.rng, 0, paths.length - 1)] as string;
    const dice = this.rng();
    this.operations += 1;
    // Sometimes skip the read, which would recall the lease, so that a write arrives while another client holds it.
    const seen = this.#seen.get(path);
    if (seen !== undefined && dice < 0.15) return this.#follow(path, seen);
    const present = await this.#read(path);
    if (present === 'absent') await this.#begin(path);
    else if (present !== 'failed' && dice < 0.3) await this.#follow(path, present);
    else if (dice > 0.5) await this.#hold(path);
  }

  protected async lookBack(): Promise<void> {
    for (const path of paths) assert((await this.#read(path)) !== 'failed', `${path} must be readable without faults`);
    await this.#checkRecall();
  }

  /** Reads the directory and returns its current step. */
  async #read(
    path: string,
    as = { client: this.name, files: this.client.files },
  ): Promise<Step | 'absent' | 'failed'> {
    const { client, files } = as;
    const askedMs = this.world.nowMs;
    const names: string[] = [];
    try {
      for await (const { name } of files.list(path, never)) names.push(name);
    } catch (error) {
      if (!isOffshoreError(error)) throw error;
      this.note('read', path, messageOf(error));
      if (error.code !== 'not-found') return 'failed';
      this.#book.saw({ client, path, askedMs, name: undefined });
      return 'absent';
    }
    this.note('read', path, names.join(' and '));
    assert(names.length === 1, `atomicity violated: ${path} has ${names.length} entries: ${names.join(' and ')}`);
    const step = mustExist(this.#book.saw({ client, path, askedMs, name: names[0] }), 'every entry belongs to a step');
    this.#seen.set(path, step);
    return step;
  }

  /** Creates the directory and its first entry in one transaction, so that it is never seen empty. */
  async #begin(path: string): Promise<void> {
    for (const each of ['/leased', beside]) await this.#run([makeDirectory(each, 'make')]);
    await this.#do(this.#book.next(path, undefined, this.name), [makeDirectory(path, 'must-exist')]);
  }

  /** Performs the next step without a lease. */
  async #follow(path: string, present: Step): Promise<void> {
    const step = this.#book.next(path, present, this.name);
    const mark = makeDirectory(`${beside}/${step.name}`, 'must-exist');
    const [marked] = await this.#do(step, [], [mark]);
    assert(marked === undefined || marked.ok || marked.code !== 'exists', `a deferred batch ran twice: ${step.name}`);
  }

  /**
   * Commits a step. `first` runs inside its transaction. `before` runs earlier in the same batch, as independent
   * operations, and their outcomes are returned.
   */
  async #do(
    step: Step,
    first: readonly GroupedOperation[],
    before: readonly GroupedOperation[] = [],
  ): Promise<readonly Outcome[]> {
    const group = { kind: 'together', operations: [...first, ...operationsOf(step)] } as const;
    const outcomes = await this.#run([...before, group]);
    const outcome = outcomes?.at(-1);
    if (outcome?.ok === true) {
      this.#book.done(step);
      this.#book.committed(step);
    } else if (outcome !== undefined) {
      this.#book.refused([step]);
    }
    return outcomes?.slice(0, -1) ?? [];
  }

  async #hold(path: string): Promise<void> {
    // Fence off this client's timed-out requests, which could otherwise arrive during its lease. The session rejects
    // them once a later request has completed.
    if ((await this.#run([makeDirectory('/leased', 'make')])) === undefined) return;
    const askedMs = this.world.nowMs;
    const tree = await this.client.files.trees.take(path, never).catch((error: unknown) => {
      if (!isOffshoreError(error)) throw error;
      return undefined;
    });
    this.note('lease', path, tree === undefined ? 'denied' : 'granted');
    if (tree === undefined) return;
    const holding = { client: this.name, path, tree };
    this.#book.took(holding, askedMs);
    const present = await this.#read(path);
    if (typeof present === 'string' || (await this.#work(holding, present)) !== 'dead') await this.#release(holding);
  }

  async #release(holding: HeldLease): Promise<void> {
    this.#book.ended(holding);
    await holding.tree.release();
    this.note('release', holding.path, holding.tree.lost.aborted ? 'lease lost' : 'done');
  }

  async #work(holding: HeldLease, start: Step): Promise<'alive' | 'dead'> {
    const { path, tree } = holding;
    const manner: Manner = this.rng() < 0.15 ? 'uncooperative' : 'well-behaved';
    const mayCrash = this.rng() < 0.1;
    let last = start;
    for (let rounds = randomInt(this.rng, 1, 12); rounds > 0; rounds -= 1) {
      if (tree.lost.aborted || (manner === 'well-behaved' && tree.recalled.aborted)) break;
      // Simulates short-lived files, which consume inode numbers without ever being flushed.
      if (this.rng() < 0.005) await this.#exhaustInodes(tree);
      const group = await this.#bufferSteps(holding, last);
      const isLast = mayCrash && this.rng() < 0.3;
      if (isLast) return this.#dieWith(holding, group);
      if (this.rng() < 0.05) await this.#sleep();
      if (group.steps.length > 0 && !(await this.#flush(tree, group))) break;
      last = group.steps.at(-1) ?? last;
    }
    this.note('end', path, last.name);
    return 'alive';
  }

  /** Buffers a few steps locally. Stops early if a recall or a lost lease prevents allocating an inode number. */
  async #bufferSteps({ path, tree }: HeldLease, start: Step): Promise<Group> {
    const group: Group = { steps: [], operations: [], done: [] };
    let last = start;
    for (let more = randomInt(this.rng, 1, 4); more > 0; more -= 1) {
      const ino = await nextIno(tree);
      if (ino === undefined) break;
      last = this.#book.next(path, last, this.name);
      this.#book.done(last);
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
  async #flush(tree: TreeLeaseHandle, { steps, operations, done }: Group): Promise<boolean> {
    const last = mustExist(steps.at(-1), 'a group has steps');
    try {
      await tree.tell(operations, done, never);
      this.note('flush', last.path, last.name);
      this.#book.committed(last);
      return true;
    } catch (error) {
      if (!isOffshoreError(error)) throw error;
      this.note('flush', last.path, messageOf(error));
      const isWrong = isRefusal(error.code);
      assert(
        !isWrong,
        `a flush conflicted with another change in the leased tree: ${last.name}: ${messageOf(error)} ${JSON.stringify(error.details)}`,
      );
      if (!isUnsure(error)) this.#book.refused(steps);
      return false;
    }
  }

  /**
   * Crashes the client, sometimes with a flush in flight. That flush may still commit, unless another client has
   * accessed the tree first.
   */
  async #dieWith(holding: HeldLease, { steps, operations, done }: Group): Promise<'dead'> {
    const isFlushing = steps.length > 0 && this.rng() < 0.6;
    if (isFlushing) {
      holding.tree.tell(operations, done, never).catch(() => undefined);
      await this.client.process.wait('dies', this.rng() * 20);
    } else {
      this.#book.refused(steps);
    }
    this.#book.ended(holding);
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
    await this.#begin(path);
    const askedMs = this.world.nowMs;
    const tree = mustExist(await this.client.files.trees.take(path, never), 'an uncontended lease must be granted');
    const holding = { client: this.name, path, tree };
    this.#book.took(holding, askedMs);
    const first = await this.#read(path);
    assert(typeof first !== 'string', `${path} must be readable without faults`);
    const group = await this.#bufferSteps(holding, first);
    const guest = openClient(`${this.name}-guest`, { timeoutMs: 10_000 }, this.world);
    const looking = this.#read(path, { client: `${this.name}-guest`, files: guest.files });
    // Awaited below.
    looking.catch(() => undefined);
    const recalled = new Promise<void>((resolve) => {
      onAbort(tree.recalled, resolve);
    });
    await Promise.race([recalled, this.client.process.wait('waits for a recall', limits.treeLeaseMs)]);
    assert(tree.recalled.aborted, `the holder did not receive the recall: ${path}`);
    assert(await this.#flush(tree, group), `a flush must succeed without faults: ${path}`);
    await this.#release(holding);
    assert((await looking) === group.steps.at(-1), `another client must see all flushed changes: ${path}`);
  }

  /** Returns undefined if the request failed, leaving the outcomes unknown. */
  async #run(operations: readonly Operation[]): Promise<readonly Outcome[] | undefined> {
    const what = operations.map(({ kind }) => kind).join(', ');
    const outcomes = await this.client.files.run(operations, { signal: never }).catch((error: unknown) => {
      if (!isOffshoreError(error)) throw error;
      this.note(what, '', messageOf(error));
      return undefined;
    });
    if (outcomes !== undefined)
      this.note(what, '', outcomes.map((outcome) => (outcome.ok ? 'done' : outcome.code)).join(', '));
    return outcomes;
  }
}

interface Group {
  readonly steps: Step[];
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
function operationsOf({ path, name, before }: Step): readonly GroupedOperation[] {
  const next = makeDirectory(`${path}/${name}`, 'must-exist');
  return before === undefined
    ? [next]
    : [next, { kind: 'remove', path: `${path}/${before.name}`, what: 'empty-directory' }];
}

function makeDirectory(
  path: string,
  parents: 'must-exist' | 'make',
): GroupedOperation & { readonly kind: 'make-directory' } {
  return { kind: 'make-directory', path, mode: 0o755, parents };
}

/** Whether the error shows that the holder's view of its own tree is wrong. */
function isRefusal(code: string): boolean {
  return ['not-found', 'exists', 'not-empty', 'not-a-directory', 'bad-request'].includes(code);
}
