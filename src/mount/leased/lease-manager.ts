// Manages this mount's leases. It acquires a lease where programs make changes, and releases it when it is idle or
// recalled. It also serializes local changes with the changes that are sent directly to the trackers.

import { onAbort } from '../../async/abort.ts';
import { Mutex } from '../../async/mutex.ts';
import type { CancelTimer, Clock } from '../../base/clock.ts';
import { ignoreOffshoreError, isOffshoreError, messageOf, type OffshoreError } from '../../base/errors.ts';
import type { Ino } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { TreeLeaseHandle, TreeLeases } from '../../client/tree-leases.ts';
import type { GroupedChange } from './core/change-group.ts';
import { LeaseBackoff } from './core/lease-backoff.ts';
import { isWithin, overlaps, parentOf, pathsOf } from './core/paths.ts';
import { QuotaBudget } from './core/quota-budget.ts';
import { RepeatedMisses } from './core/repeated-misses.ts';
import type { SharedTreeDeps } from './leased-tree-deps.ts';
import { LeasedTree } from './leased-tree.ts';

export interface LeaseManagerDeps extends SharedTreeDeps {
  readonly leases: TreeLeases;
  readonly clock: Clock;
  readonly warn: (text: string) => void;
  /** Called when acknowledged changes to these paths and nodes were lost. */
  readonly onLost: (paths: readonly string[], inos: ReadonlySet<Ino>) => void;
}

/**
 * `node`: the nodes at the paths change. `name`: their directory entries change. `nothing`: they are only read, and
 * must not change meanwhile.
 */
export type ClaimedPart = 'node' | 'name' | 'nothing';

interface Claim {
  readonly paths: readonly string[];
  readonly released: Promise<void>;
  /** Whether the request changes this directory, or what its path leads to. */
  readonly changesRoot: (root: string) => boolean;
}

export class LeaseManager {
  readonly #deps: LeaseManagerDeps;
  readonly #trees = new Set<LeasedTree>();
  readonly #backoff = new LeaseBackoff();
  /** Directories that are known to have a quota. Below one, only that directory can be leased. */
  readonly #quotaRoots = new Set<string>();
  /** The root whose usage is being read. An overlapping direct request clears it, because it may change the usage. */
  #measuredRoot: string | undefined;
  /** The lease that is being acquired. It is found by its path, which must not change until it is registered. */
  #acquiring: { readonly root: string; readonly settled: Promise<unknown> } | undefined;
  readonly #misses = new RepeatedMisses();
  readonly #mutex = new Mutex({ waitersMax: limits.mountWaitersMax });
  /** The direct requests to the trackers that are in flight. */
  readonly #claims = new Set<Claim>();
  readonly #idleTimers = new Map<LeasedTree, CancelTimer>();
  readonly #neverAborted = new AbortController().signal;

  constructor(deps: LeaseManagerDeps) {
    this.#deps = deps;
  }

  get all(): Iterable<LeasedTree> {
    return this.#trees;
  }

  /** The leased tree that covers a path. */
  covering(path: string): LeasedTree | undefined {
    for (const tree of this.#trees) if (tree.state !== 'closed' && isWithin(path, tree.path)) return tree;
    return undefined;
  }

  /** Like `covering`, but undefined for the root of a tree, which only the trackers can change. */
  strictlyCovering(path: string): LeasedTree | undefined {
    const tree = this.covering(path);
    return tree?.path === path ? undefined : tree;
  }

  /** The tree in which all these paths can be changed. Tries to acquire a lease if necessary. */
  async acquireFor(paths: readonly string[]): Promise<LeasedTree | undefined> {
    for (;;) {
      const tree = [...this.#trees].find((each) => paths.every((path) => each.contains(path)));
      if (tree?.state === 'held') return tree;
      if (tree !== undefined) {
        await this.#release(tree);
        continue;
      }
      const [directory, ...others] = new Set(paths.map(parentOf));
      if (directory === undefined || others.length > 0 || paths.includes('/')) return undefined;
      if (!(await this.#acquire(directory))) return undefined;
    }
  }

  /** The trackers did not find this path. Never widens a lease: the program may only be reading. */
  async recordMiss(path: string): Promise<void> {
    const isRepeated = this.#misses.record(path, this.#deps.clock.monotonicMs());
    if (isRepeated && this.#trees.size === 0) await this.#acquire(parentOf(path)).catch(ignoreOffshoreError);
  }

  /**
   * Runs a direct request to the trackers. Earlier local changes are flushed first, and overlapping local changes wait
   * until it completes.
   */
  async withClaim<T>(paths: readonly string[], part: ClaimedPart, work: () => Promise<T>): Promise<T> {
    let releaseClaim = (): void => undefined;
    const released = new Promise<void>((resolve) => {
      releaseClaim = resolve;
    });
    const changesRoot = (root: string): boolean =>
      part !== 'nothing' && paths.some((path) => path === root || (part === 'name' && isWithin(root, path)));
    const claim: Claim = { paths, released, changesRoot };
    this.#claims.add(claim);
    if (this.#measuredRoot !== undefined && this.claimed([this.#measuredRoot])) this.#measuredRoot = undefined;
    try {
      if (this.#acquiring !== undefined && changesRoot(this.#acquiring.root)) await this.#acquiring.settled;
      for (const tree of [...this.#trees]) {
        if (changesRoot(tree.path)) await this.#release(tree);
        else if (paths.some((path) => isWithin(path, tree.path))) {
          // A file with journal records must not leave the tree, nor may a directory whose negative entries the kernel
          // has cached.
          if (part === 'name') await Promise.all([tree.files.flush(), tree.lease.kept()]);
          // A caller that only reads needs just these paths committed.
          if (part !== 'nothing') await this.#flush(tree);
          else for (const path of paths) await this.#flush(tree, tree.flushNode(path, this.#neverAborted));
        }
      }
      return await work();
    } finally {
      if (part !== 'nothing') for (const tree of this.#trees) for (const path of paths) tree.invalidate(path, part);
      this.#claims.delete(claim);
      releaseClaim();
    }
  }

  /** Call under a claim, before a direct request that may exceed the budgets of these trees. */
  async releaseBudgets(isAffected: (tree: LeasedTree) => boolean): Promise<void> {
    for (const tree of [...this.#trees]) {
      if (tree.budget === undefined || !isAffected(tree)) continue;
      this.#backoff.record(tree.path, 'recalled', this.#deps.clock.monotonicMs());
      await this.#release(tree);
    }
  }

  /** Waits until all local changes are committed. Throws if a commit fails. */
  async flush(): Promise<void> {
    await Promise.all([...this.#trees].map((tree) => tree.files.flush().then(() => this.#flush(tree))));
  }

  /**
   * Like `flush`, but skips the journaled writes of large files, so the caller may be in the middle of writing one.
   */
  async flushGroups(): Promise<void> {
    await Promise.all([...this.#trees].map((tree) => this.#flush(tree)));
  }

  /** Waits until all local changes are durable. */
  async sync(): Promise<void> {
    await Promise.all([...this.#trees].map((tree) => this.#flush(tree, tree.sync(this.#neverAborted))));
  }

  /** Resolves when the trackers have finished a change at, above or below one of the paths; undefined if there is none. */
  claimed(paths: readonly string[]): Promise<void> | undefined {
    for (const claim of this.#claims) {
      if (claim.paths.some((claimedPath) => paths.some((path) => overlaps(path, claimedPath)))) return claim.released;
    }
    return undefined;
  }

  /** Releases all leases for unmounting. Waits at most one request timeout for unreachable trackers. */
  async close(): Promise<void> {
    await Promise.all(
      [...this.#trees].map(async (tree) => {
        await tree.releaseForUnmount();
        await this.#release(tree);
      }),
    );
  }

  async #flush(tree: LeasedTree, flushing = tree.flush(this.#neverAborted)): Promise<void> {
    await flushing.catch((error: unknown) => {
      // Lost changes are reported separately, on the affected nodes.
      if (!tree.lost.aborted) throw error;
    });
  }

  async #release(tree: LeasedTree): Promise<void> {
    this.#idleTimers.get(tree)?.();
    this.#idleTimers.delete(tree);
    await tree.release();
    this.#trees.delete(tree);
  }

  async #acquire(directory: string): Promise<boolean> {
    return this.#mutex.run(this.#neverAborted, async () => {
      if ([...this.#trees].some(({ path }) => isWithin(directory, path))) return true;
      if (this.#trees.size >= limits.mountLeasesMax) return false;
      const quotaRoot = [...this.#quotaRoots].find((root) => isWithin(directory, root));
      if (quotaRoot !== undefined) return this.#take(quotaRoot, []);
      return this.#take(
        directory,
        [...this.#trees].flatMap(({ path, budget }) => (budget === undefined ? [path] : [])),
      );
    });
  }

  /** `widenable`: the leased trees that a lease on a common ancestor may replace. */
  async #take(directory: string, widenable: readonly string[]): Promise<boolean> {
    const { clock } = this.#deps;
    for (const root of this.#backoff.candidates(directory, widenable, clock.monotonicMs())) {
      if ([...this.#claims].some((claim) => claim.changesRoot(root))) continue;
      this.#quotaRoots.delete(root);
      const taking = this.#takeAt(root);
      this.#acquiring = { root, settled: taking.catch(() => undefined) };
      const outcome = await taking.finally(() => {
        this.#acquiring = undefined;
      });
      if (outcome === 'held') return true;
      if (outcome === 'impossible') continue;
      const quotaRoot = root === directory ? await this.#findQuotaRoot(root) : undefined;
      if (quotaRoot !== undefined && quotaRoot !== root && (await this.#take(quotaRoot, []))) return true;
      this.#backoff.record(root, 'refused', clock.monotonicMs());
    }
    return false;
  }

  async #takeAt(root: string): Promise<'held' | 'refused' | 'impossible'> {
    const lease = await this.#deps.leases.take(root, this.#neverAborted, 'enforced').catch((error: unknown) => {
      // For example, the directory does not exist. The change itself will get the same error.
      if (isOffshoreError(error) && error.row.retry === 'never' && error.code !== 'no-tracker')
        return 'impossible' as const;
      throw error;
    });
    if (lease === undefined) return 'refused';
    return lease !== 'impossible' && (await this.#register(root, lease)) ? 'held' : 'impossible';
  }

  /** Undefined unless exactly one quota applies. */
  async #findQuotaRoot(directory: string): Promise<string | undefined> {
    const [nearest, outer] =
      (await this.#deps.remote.quotas(directory, this.#neverAborted).catch(ignoreOffshoreError)) ?? [];
    if (nearest === undefined || outer !== undefined || !isWithin(directory, nearest.path)) return undefined;
    this.#addQuotaRoot(nearest.path);
    return nearest.path;
  }

  #addQuotaRoot(path: string): void {
    if (this.#quotaRoots.size >= limits.mountLeaseRestsMax) this.#quotaRoots.clear();
    this.#quotaRoots.add(path);
  }

  /** Returns false if the path has come to refer to another directory, or its quota cannot be enforced locally. */
  async #register(path: string, lease: TreeLeaseHandle): Promise<boolean> {
    const { remote, clock } = this.#deps;
    try {
      // The new lease absorbs the leases below it.
      for (const tree of [...this.#trees]) if (isWithin(tree.path, path)) await this.#release(tree);
      this.#measuredRoot = this.claimed([path]) === undefined ? path : undefined;
      const root = await remote.stat(path, 'never', lease.lost);
      const lacksBudget = root.quota !== undefined && (this.#measuredRoot !== path || new QuotaBudget(root).isExceeded);
      if (root.quota !== undefined) this.#addQuotaRoot(path);
      if (lacksBudget) this.#backoff.record(path, 'recalled', clock.monotonicMs());
      if (root.ino !== lease.top || lacksBudget) {
        await lease.release();
        return false;
      }
      const tree = new LeasedTree(path, root, lease, {
        ...this.#deps,
        onRejected: (change, error) => this.#onRejected(tree, change, error),
        onLost: (changes) => this.#onLost(tree, changes),
        claimed: (operation) => (this.#claims.size === 0 ? undefined : this.claimed(pathsOf(operation))),
      });
      this.#trees.add(tree);
      onAbort(lease.recalled, () => {
        this.#backoff.record(path, 'recalled', clock.monotonicMs());
        void this.#release(tree);
      });
      this.#releaseWhenIdle(tree);
      return true;
    } catch (error) {
      await lease.release().catch(() => undefined);
      throw error;
    }
  }

  #releaseWhenIdle(tree: LeasedTree): void {
    const { clock } = this.#deps;
    const remainingMs = tree.usedMs + limits.mountLeaseIdleMs - clock.monotonicMs();
    if (tree.state !== 'held') return;
    if (remainingMs <= 0) void this.#release(tree);
    else
      this.#idleTimers.set(
        tree,
        clock.schedule(remainingMs, () => this.#releaseWhenIdle(tree)),
      );
  }

  #onLost(tree: LeasedTree, changes: readonly GroupedChange[]): void {
    void this.#release(tree);
    if (changes.length === 0) return;
    const count = changes.length === 1 ? 'the last change' : `the last ${changes.length} changes`;
    this.#deps.warn(`could not save ${count} in ${tree.path}: ${messageOf(tree.lost.reason)}`);
    this.#reportLost(changes);
  }

  /**
   * The change was already acknowledged to a program. State that depends on it may be wrong too, so the whole cache is
   * dropped.
   */
  #onRejected(tree: LeasedTree, change: GroupedChange, error: OffshoreError): void {
    const [path] = pathsOf(change.operation);
    this.#deps.warn(`could not save a change to ${path ?? tree.path}: ${messageOf(error)}`);
    this.#reportLost([change]);
    void this.#release(tree);
  }

  #reportLost(changes: readonly GroupedChange[]): void {
    const inos = new Set(changes.flatMap(({ node, directories }) => [node.ino, ...directories.map(({ ino }) => ino)]));
    this.#deps.onLost(
      changes.flatMap(({ operation }) => pathsOf(operation)),
      inos,
    );
  }
}
