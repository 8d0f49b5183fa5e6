// Manages this mount's leases. It acquires a lease where programs make changes, and releases it when it is idle or
// recalled. It also serializes local changes with the changes that are sent directly to the trackers.

import { onAbort } from '../../async/abort.ts';
import { Mutex } from '../../async/mutex.ts';
import type { CancelTimer, Clock } from '../../base/clock.ts';
import { ignoreOffshoreError, isOffshoreError, messageOf, type OffshoreError } from '../../base/errors.ts';
import type { Ino } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { HeldTree, TreeLeases } from '../../client/held-tree.ts';
import type { GroupedChange } from './core/change-group.ts';
import { LeaseRests } from './core/lease-rests.ts';
import { isWithin, parentOf, pathsOf } from './core/paths.ts';
import { RepeatedMisses } from './core/repeated-misses.ts';
import { LeasedTree, type LeasedTreeDeps } from './leased-tree.ts';

export interface OwnTreesDeps extends Omit<LeasedTreeDeps, 'refused' | 'lost' | 'claimed'> {
  readonly leases: TreeLeases;
  readonly clock: Clock;
  readonly warn: (text: string) => void;
  /** Called when acknowledged changes to these paths and nodes were lost. */
  readonly lost: (paths: readonly string[], inos: ReadonlySet<Ino>) => void;
}

/**
 * `node`: the nodes at the paths change. `name`: their directory entries change. `nothing`: they are only read, and
 * must not change meanwhile.
 */
export type ClaimedPart = 'node' | 'name' | 'nothing';

interface Claim {
  readonly paths: readonly string[];
  readonly over: Promise<void>;
}

export class OwnTrees {
  readonly #deps: OwnTreesDeps;
  readonly #trees = new Set<LeasedTree>();
  readonly #rests = new LeaseRests();
  readonly #misses = new RepeatedMisses();
  readonly #turns = new Mutex({ waitersMax: limits.mountWaitersMax });
  /** The direct requests to the trackers that are in flight. */
  readonly #claims = new Set<Claim>();
  readonly #idle = new Map<LeasedTree, CancelTimer>();
  readonly #forever = new AbortController().signal;

  constructor(deps: OwnTreesDeps) {
    this.#deps = deps;
  }

  get all(): Iterable<LeasedTree> {
    return this.#trees;
  }

  /** The leased tree that covers a path. */
  over(path: string): LeasedTree | undefined {
    for (const tree of this.#trees) if (tree.standing !== 'closed' && isWithin(path, tree.path)) return tree;
    return undefined;
  }

  /** Like `covering`, but undefined for the root of a tree, which only the trackers can change. */
  above(path: string): LeasedTree | undefined {
    const tree = this.over(path);
    return tree?.path === path ? undefined : tree;
  }

  /** The tree in which all these paths can be changed. Tries to acquire a lease if necessary. */
  async toChange(paths: readonly string[]): Promise<LeasedTree | undefined> {
    for (;;) {
      const tree = [...this.#trees].find(({ path: top }) => paths.every((path) => path !== top && isWithin(path, top)));
      if (tree?.standing === 'held') return tree;
      if (tree !== undefined) {
        await this.#end(tree);
        continue;
      }
      const [directory, ...others] = new Set(paths.map(parentOf));
      if (directory === undefined || others.length > 0 || paths.includes('/')) return undefined;
      if (!(await this.#take(directory))) return undefined;
    }
  }

  /** The trackers did not find this path. Never widens a lease: the program may only be reading. */
  async noteMissing(path: string): Promise<void> {
    const isRepeated = this.#misses.note(path, this.#deps.clock.monotonicMs());
    if (isRepeated && this.#trees.size === 0) await this.#take(parentOf(path)).catch(ignoreOffshoreError);
  }

  /**
   * Runs a direct request to the trackers. Earlier local changes are flushed first, and overlapping local changes wait
   * until it completes.
   */
  async claiming<T>(paths: readonly string[], part: ClaimedPart, work: () => Promise<T>): Promise<T> {
    let settle = (): void => undefined;
    const over = new Promise<void>((resolve) => {
      settle = resolve;
    });
    const claim = { paths, over };
    this.#claims.add(claim);
    const changesTop = (tree: LeasedTree): boolean =>
      part !== 'nothing' && paths.some((path) => path === tree.path || (part === 'name' && isWithin(tree.path, path)));
    try {
      for (const tree of [...this.#trees]) {
        if (changesTop(tree)) await this.#end(tree);
        else if (paths.some((path) => isWithin(path, tree.path))) {
          // A file with journal records must not leave the tree, nor may a directory whose negative entries the kernel
          // has cached.
          if (part === 'name') await Promise.all([tree.files.flush(), tree.lease.kept()]);
          // A caller that only reads needs just these paths committed.
          if (part !== 'nothing') await this.#settle(tree);
          else for (const path of paths) await this.#settle(tree, tree.settleNode(path, this.#forever));
        }
      }
      return await work();
    } finally {
      if (part !== 'nothing') for (const tree of this.#trees) for (const path of paths) tree.doubt(path, part);
      this.#claims.delete(claim);
      settle();
      // A lease that was acquired meanwhile may have cached stale attributes of its root.
      for (const tree of [...this.#trees]) if (changesTop(tree)) await this.#end(tree);
    }
  }

  /** Waits until all local changes are committed. Throws if a commit fails. */
  async settle(): Promise<void> {
    await Promise.all([...this.#trees].map((tree) => tree.files.flush().then(() => this.#settle(tree))));
  }

  /**
   * Like `flush`, but skips the journaled writes of large files, so the caller may be in the middle of writing one.
   */
  async settleGroups(): Promise<void> {
    await Promise.all([...this.#trees].map((tree) => this.#settle(tree)));
  }

  /** Waits until all local changes are durable. */
  async sync(): Promise<void> {
    await Promise.all([...this.#trees].map((tree) => this.#settle(tree, tree.sync(this.#forever))));
  }

  /** Resolves when the trackers have finished a change at, above or below one of the paths; undefined if there is none. */
  claimed(paths: readonly string[]): Promise<void> | undefined {
    for (const claim of this.#claims) {
      if (claim.paths.some((taken) => paths.some((path) => isWithin(path, taken) || isWithin(taken, path))))
        return claim.over;
    }
    return undefined;
  }

  /** Releases all leases for unmounting. Waits at most one request timeout for unreachable trackers. */
  async end(): Promise<void> {
    await Promise.all(
      [...this.#trees].map(async (tree) => {
        await tree.endForGood();
        await this.#end(tree);
      }),
    );
  }

  async #settle(tree: LeasedTree, settling = tree.settle(this.#forever)): Promise<void> {
    await settling.catch((error: unknown) => {
      // Lost changes are reported separately, on the affected nodes.
      if (!tree.lost.aborted) throw error;
    });
  }

  async #end(tree: LeasedTree): Promise<void> {
    this.#idle.get(tree)?.();
    this.#idle.delete(tree);
    await tree.end();
    this.#trees.delete(tree);
  }

  async #take(directory: string): Promise<boolean> {
    const { clock, leases } = this.#deps;
    return this.#turns.run(this.#forever, async () => {
      if ([...this.#trees].some(({ path }) => isWithin(directory, path))) return true;
      if (this.#trees.size >= limits.mountLeasesMax) return false;
      const held = [...this.#trees].map(({ path }) => path);
      for (const top of this.#rests.wishes(directory, held, clock.monotonicMs())) {
        const lease = await leases.take(top, this.#forever).catch((error: unknown) => {
          // For example, the directory does not exist. The change itself will get the same error.
          if (isOffshoreError(error) && error.row.retry === 'never' && error.code !== 'no-tracker')
            return 'impossible' as const;
          throw error;
        });
        if (lease === 'impossible') continue;
        if (lease === undefined) this.#rests.note(top, 'refused', clock.monotonicMs());
        else if (await this.#enter(top, lease)) return true;
      }
      return false;
    });
  }

  /** Returns false if the path has come to refer to another directory. */
  async #enter(path: string, lease: HeldTree): Promise<boolean> {
    const { remote, clock } = this.#deps;
    try {
      // The new lease absorbs the leases below it.
      for (const tree of [...this.#trees]) if (isWithin(tree.path, path)) await this.#end(tree);
      const top = await remote.stat(path, 'never', lease.lost);
      if (top.ino !== lease.top) {
        await lease.release();
        return false;
      }
      const tree = new LeasedTree(path, top, lease, {
        ...this.#deps,
        refused: (change, error) => this.#refuse(tree, change, error),
        lost: (changes) => this.#lose(tree, changes),
        claimed: (operation) => (this.#claims.size === 0 ? undefined : this.claimed(pathsOf(operation))),
      });
      this.#trees.add(tree);
      onAbort(lease.recalled, () => {
        this.#rests.note(path, 'recalled', clock.monotonicMs());
        void this.#end(tree);
      });
      this.#endIdle(tree);
      return true;
    } catch (error) {
      await lease.release().catch(() => undefined);
      throw error;
    }
  }

  #endIdle(tree: LeasedTree): void {
    const { clock } = this.#deps;
    const restMs = tree.usedMs + limits.mountLeaseIdleMs - clock.monotonicMs();
    if (tree.standing !== 'held') return;
    if (restMs <= 0) void this.#end(tree);
    else
      this.#idle.set(
        tree,
        clock.schedule(restMs, () => this.#endIdle(tree)),
      );
  }

  #lose(tree: LeasedTree, changes: readonly GroupedChange[]): void {
    void this.#end(tree);
    if (changes.length === 0) return;
    const count = changes.length === 1 ? 'the last change' : `the last ${changes.length} changes`;
    this.#deps.warn(`could not save ${count} in ${tree.path}: ${messageOf(tree.lost.reason)}`);
    this.#forget(changes);
  }

  /**
   * The change was already acknowledged to a program. State that depends on it may be wrong too, so the whole cache is
   * dropped.
   */
  #refuse(tree: LeasedTree, change: GroupedChange, error: OffshoreError): void {
    const [path] = pathsOf(change.operation);
    this.#deps.warn(`could not save a change to ${path ?? tree.path}: ${messageOf(error)}`);
    this.#forget([change]);
    void this.#end(tree);
  }

  #forget(changes: readonly GroupedChange[]): void {
    const inos = new Set(changes.flatMap(({ node, directories }) => [node.ino, ...directories.map(({ ino }) => ino)]));
    this.#deps.lost(
      changes.flatMap(({ operation }) => pathsOf(operation)),
      inos,
    );
  }
}
