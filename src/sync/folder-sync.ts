// Syncs one folder in rounds: observe both sides, plan, and carry the plan out. The caller decides when a round runs.
// A round throws if the folder as a whole cannot be synced, and has then changed nothing that it was unsure of.

import { mustNotBeAborted } from '../async/abort.ts';
import { ignoreOffshoreError, OffshoreError } from '../base/errors.ts';
import { syncLimits as limits } from '../base/limits/sync.ts';
import {
  emptyStatus,
  type FolderSettings,
  type FolderStatus,
  ignoreFileName,
  markerPath,
} from '../model/synced-folder.ts';
import type { Kv } from '../storage/kv/kv.ts';
import { BackgroundJobs } from './background-jobs.ts';
import { SyncContext, type SyncDeps } from './context.ts';
import { DeletionGuard } from './core/deletion-guard.ts';
import { isDirectory, type Item, pathOf, sides } from './core/item.ts';
import type { Judge } from './core/moves.ts';
import { Plan, planSync } from './core/plan.ts';
import type { Disk } from './disk.ts';
import { observe } from './observe.ts';
import { RemoteObserver } from './remote-observer.ts';
import { RemoteSteps } from './remote-steps.ts';
import { judgeOf } from './rules.ts';
import { PlanRunner } from './run-plan.ts';
import { StateStore } from './state-store.ts';
import { statusOf } from './status.ts';
import { draftsPath } from './transfers.ts';
import { Trash } from './trash.ts';

export interface FolderSyncDeps extends SyncDeps {
  readonly kv: Kv;
  readonly newOperationId: () => string;
  /** A background job has ended, so another round is due. */
  readonly wake: () => void;
}

export class FolderSync {
  status: FolderStatus = emptyStatus('syncing');
  /** How long the latest round took to observe the disk. */
  observingMs = 0;
  readonly #context: SyncContext;
  readonly #deps: FolderSyncDeps;
  readonly #store: StateStore;
  readonly #trash: Trash;
  readonly #jobs: BackgroundJobs;
  readonly #observer: RemoteObserver;
  readonly #remote: RemoteSteps;
  readonly #runner: PlanRunner;
  readonly #guards = { local: new DeletionGuard(), remote: new DeletionGuard() };
  #hasDrafts = true;
  #hasRecovered = false;

  static async open(settings: FolderSettings, deps: FolderSyncDeps): Promise<FolderSync> {
    const sync = new FolderSync(settings, deps);
    await sync.#store.load();
    return sync;
  }

  private constructor(settings: FolderSettings, deps: FolderSyncDeps) {
    const context = new SyncContext(settings, deps);
    this.#context = context;
    this.#deps = deps;
    this.#store = new StateStore(deps.kv, context);
    this.#trash = new Trash(context);
    this.#jobs = new BackgroundJobs(deps.wake);
    this.#observer = new RemoteObserver(context, this.#store.progress);
    this.#remote = new RemoteSteps(context, this.#store);
    const parts = { jobs: this.#jobs, remote: this.#remote, trash: this.#trash, store: this.#store };
    this.#runner = new PlanRunner({ context, guards: this.#guards, ...parts });
  }

  get progress(): Readonly<StateStore['progress']> {
    return this.#store.progress;
  }

  hint(path: string): void {
    this.#context.hints.local.add(path);
  }

  /** The calls from here to `round` must not overlap with a round. */
  scan(): void {
    const { trees } = this.#context;
    trees.setStale(trees.root, 'local');
  }

  /** For a cluster that may have hidden changes from this user. */
  relist(): void {
    this.#observer.relist();
  }

  retryFailures(): void {
    this.#context.trees.failures.clear();
  }

  /** For the deletions that wait for confirmation. `keep` copies the files back from the side that still has them. */
  decide(decision: 'confirm' | 'keep'): void {
    for (const guard of Object.values(this.#guards))
      if (decision === 'confirm') guard.confirm();
      else for (const { item } of guard.dismiss()) this.#context.trees.forget(item);
  }

  /** Whether this is one of the folder's local directories. */
  hasDirectory(path: string): boolean {
    const item = this.#context.trees.find(path);
    return item !== undefined && isDirectory(item.local) && pathOf(item, 'local') === path;
  }

  /** Returns when the next round is due on the monotonic clock, even if nothing happens. */
  async round(signal: AbortSignal): Promise<number> {
    const [context, { progress }] = [this.#context, this.#store];
    const { trees, settings, deps } = context;
    const { disk, clock } = deps;
    mustNotBeAborted(signal);
    context.hasOutage = false;
    await mustHaveMarker(disk, settings);
    this.#trash.recoverLateWrites();
    const judge = judgeOf((await disk.readText(ignoreFileName, limits.ignoreBytesMax)) ?? '', settings.excluded);
    const startMs = clock.monotonicMs();
    await this.#observeDisk(judge, signal);
    this.observingMs = clock.monotonicMs() - startMs;
    if (!this.#hasRecovered) await this.#recover(judge, signal);
    await this.#observer.catchUp(judge, signal);
    // The disk may have been removed during the scan.
    await mustHaveMarker(disk, settings);
    trees.settleAnnouncements();
    progress.days = await this.#trash.expire(progress.days);
    await this.#store.save();

    const nowMs = clock.monotonicMs();
    trees.prune();
    for (const [item, { quietAtMs }] of trees.changing) if (quietAtMs <= nowMs) trees.changing.delete(item);
    const plan = withRulesFirst(planSync(trees, judge, nowMs));
    const { files, comingDeletions } = plan;
    const removals = {
      local: this.#guards.local.admit(plan.remove.local, { files, coming: 0, nowMs }),
      remote: this.#guards.remote.admit(plan.remove.remote, { files, coming: comingDeletions, nowMs }),
    };
    const changes = plan.changes + removals.local.length + removals.remote.length;
    const facts = { plan, changes, guards: this.#guards, context, operation: this.#remote.lastOperationId };
    const status = statusOf(facts);
    if (status.state === 'up-to-date') progress.upToDateMs = clock.wallMs();
    this.status = { ...status, upToDateMs: progress.upToDateMs };

    // One operation id lasts until the folder has nothing left to do.
    if (changes === 0) this.#remote.operationId = '';
    else this.#remote.operationId ||= this.#deps.newOperationId();
    const revision = trees.revision;
    if (plan.copy.local.length > 0) this.#prepareDrafts();
    // Planning a large folder must take only a small part of the time.
    const endMs = clock.monotonicMs() + Math.max(limits.roundMs, 10 * (clock.monotonicMs() - nowMs));
    await this.#runner.run(plan, { removals, endMs }, signal);
    await this.#store.save();
    if (status.state === 'up-to-date') this.#dropDrafts();
    if (changes === 0) return plan.dueAtMs;
    if (trees.revision !== revision || sides.some((side) => !context.hints[side].isEmpty)) return nowMs;
    return Math.min(plan.dueAtMs, this.#jobs.isBusy ? Infinity : nowMs + limits.quietMs);
  }

  /** Cancels the background jobs. The caller closes the store and the client. A later round starts them again. */
  async interrupt(): Promise<void> {
    await this.#jobs.close();
    await this.#store.save().catch(ignoreOffshoreError);
  }

  /**
   * A killed process has not saved its last downloads and moves. They are recognized by the saved side of the cluster,
   * because once that has changed again they look like the user's changes.
   */
  async #recover(judge: Judge, signal: AbortSignal): Promise<void> {
    const { trees } = this.#context;
    // After a restore, the saved side has what the cluster has lost.
    if (!trees.stale.remote.has(trees.root)) {
      const plan = planSync(trees, judge, Infinity);
      await this.#runner.record(plan, signal);
      if (plan.hash.length + plan.moves.length > 0) await this.#runner.record(planSync(trees, judge, Infinity), signal);
    }
    this.#hasRecovered = true;
  }

  #observeDisk(judge: Judge, signal: AbortSignal): Promise<void> {
    const { trees, deps } = this.#context;
    const { disk, clock } = deps;
    trees.root.local = disk.stat('');
    const onChanged = (item: Item): void => {
      // The kernel's times come from this machine's clock. One in the future says nothing.
      const ageMs = item.local === undefined ? 0 : Math.max(0, clock.wallMs() - item.local.ctimeMs);
      const [nowMs, sinceMs] = [clock.monotonicMs(), trees.changing.get(item)?.sinceMs];
      if (ageMs < limits.quietMs)
        trees.changing.set(item, { sinceMs: sinceMs ?? nowMs, quietAtMs: nowMs + limits.quietMs - ageMs });
    };
    const list = (directory: Item, names: ReadonlySet<string> | undefined) =>
      disk.list(pathOf(directory, 'local'), names);
    return observe({ side: 'local', list, onChanged }, { context: this.#context, judge }, signal);
  }

  #prepareDrafts(): void {
    const { disk } = this.#deps;
    this.#hasDrafts = true;
    if (disk.stat(draftsPath) === undefined) disk.makeDirectory(draftsPath);
  }

  #dropDrafts(): void {
    if (!this.#hasDrafts || this.#jobs.isBusy) return;
    this.#deps.disk.erase(draftsPath);
    this.#hasDrafts = false;
  }
}

/** Without it, a disk that is not mounted would look like a folder in which everything was deleted. */
export async function mustHaveMarker(disk: Disk, { id, local }: FolderSettings): Promise<void> {
  if ((await disk.readText(markerPath, limits.ignoreBytesMax))?.trim() === id) return;
  throw new OffshoreError(
    'not-found',
    { marker: markerPath },
    { message: `${local} is missing, or is not the folder that was added` },
  );
}

/** New rules are downloaded before the files that they are about are uploaded. */
function withRulesFirst(plan: Plan): Plan {
  const rules = plan.copy.local.find(({ item }) => item.key === ignoreFileName && item.parent?.parent === undefined);
  if (rules === undefined) return plan;
  const first = new Plan();
  first.copy.local.push(rules);
  return first;
}
