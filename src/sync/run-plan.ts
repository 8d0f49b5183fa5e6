// Carries out a plan, in an order that frees names before they are needed. It starts no further work once the round's
// time is up or the cluster is silent: the next plan has whatever is left.

import { forEachLimit } from '../async/for-each-limit.ts';
import { limits as generalLimits } from '../base/limits.ts';
import { syncLimits as limits } from '../base/limits/sync.ts';
import type { DeletionGuard } from './core/deletion-guard.ts';
import { isDirectory, type Item, lineOf, pathOf, type Side, sides } from './core/item.ts';
import { isCurrent, type Plan, type Removal, type Step } from './core/plan.ts';
import { makeLocalDirectory, moveLocal, removeLocal, renameConflict, setLocalExecutable } from './local-steps.ts';
import { isLackOfSpace } from './problems.ts';
import type { StateStore } from './state-store.ts';
import { bytesOf, jobNameOf, type TransferDeps, type TransferKind, Transfers } from './transfers.ts';

export interface PlanRunnerDeps extends TransferDeps {
  readonly store: StateStore;
  readonly guards: Readonly<Record<Side, DeletionGuard>>;
}

export class PlanRunner {
  readonly #deps: PlanRunnerDeps;
  readonly #transfers: Transfers;
  #endMs = 0;

  constructor(deps: PlanRunnerDeps) {
    this.#deps = deps;
    this.#transfers = new Transfers(deps);
  }

  /** `removals` are those of the plan that may run. */
  async run(
    plan: Plan,
    { removals, endMs }: { readonly removals: Readonly<Record<Side, readonly Removal[]>>; readonly endMs: number },
    signal: AbortSignal,
  ): Promise<void> {
    const { context, remote, jobs, store } = this.#deps;
    const { trees } = context;
    this.#endMs = endMs;
    jobs.keepOnly(largeOf(plan));
    this.#agree(plan.agree);
    // A move takes its base along, which releasing its old directory would remove.
    await this.#move(plan, signal);
    for (const { item } of plan.release) trees.release(item);
    await this.#hash(plan.hash, signal);
    await this.#separateConflicts(plan.conflict, signal);
    await this.#remove(removals, plan.evict, signal);

    const makes = (side: Side): readonly Step[] => byDepth(plan.makeDirectory[side].filter(isCurrent));
    for (const { item } of makes('local'))
      if (isDirectory(item.parent?.local))
        await context.attempt(item, 'local', () => makeLocalDirectory(item, context));
    await remote.makeDirectories(makes('remote'), signal);
    for (const { item } of plan.setExecutable.local.filter(isCurrent))
      await context.attempt(item, 'local', () => setLocalExecutable(item, context));
    await remote.setExecutable(plan.setExecutable.remote.filter(isCurrent), signal);
    await store.save();
    await forEachLimit(sides, sides.length, (side, inner) => this.#copy(plan.copy[side], side, inner), signal);
  }

  /** Only records what both sides have alike. It changes neither of them. */
  async record(plan: Plan, signal: AbortSignal): Promise<void> {
    const { trees, deps } = this.#deps.context;
    this.#endMs = deps.clock.monotonicMs() + limits.roundMs;
    this.#agree(plan.agree);
    for (const { item, to, side } of plan.moves) if (side === undefined) trees.moveBase(item, to);
    const small = plan.hash.filter((step) => bytesOf(step, 'hash') <= limits.foregroundBytesMax);
    await this.#hash(small, signal);
  }

  #agree(steps: readonly Step[]): void {
    const { trees, unflushed } = this.#deps.context;
    for (const { item } of steps) {
      // A process that was killed may have put it there.
      if (item.baseLocal?.id !== item.local?.id) unflushed.add(pathOf(item.parent ?? item, 'local'));
      trees.agree(item);
    }
  }

  #hash(steps: readonly Step[], signal: AbortSignal): Promise<void> {
    const hash = (step: Step, inner: AbortSignal): Promise<void> => this.#transfers.hash(step, inner);
    return forEachLimit(this.#inTime(steps), limits.listingsMax, hash, signal);
  }

  async #move({ moves, stuck }: Plan, signal: AbortSignal): Promise<void> {
    const { context, remote } = this.#deps;
    const { trees } = context;
    if (stuck !== undefined) trees.unmovable.add(stuck.item);
    for (const move of moves)
      if (move.side === undefined) trees.moveBase(move.item, move.to);
      else if (move.side === 'local') {
        const isRetry = trees.failures.has(move.item);
        await context.attempt(move.item, 'local', () => moveLocal(move, context));
        if (isRetry && trees.failures.delete(move.item)) trees.unmovable.add(move.item);
      }
    await remote.move(
      moves.filter(({ side }) => side === 'remote'),
      signal,
    );
  }

  async #separateConflicts(steps: readonly Step[], signal: AbortSignal): Promise<void> {
    const { context, store } = this.#deps;
    const conflicts: Step[] = [];
    for (const step of this.#inTime(steps)) {
      const isSame = await context.attempt(step.item, 'remote', () =>
        this.#transfers.isSameInOtherChunks(step, signal),
      );
      if (isSame === false) conflicts.push(step);
    }
    // After a crash, a file that has got another name must not look deleted.
    for (const { item } of conflicts) context.trees.forget(item);
    if (conflicts.length > 0) await store.save('synced');
    for (const step of conflicts)
      if (isCurrent(step)) await context.attempt(step.item, 'local', () => renameConflict(step.item, context));
  }

  async #remove(
    removals: Readonly<Record<Side, readonly Removal[]>>,
    evictions: readonly Removal[],
    signal: AbortSignal,
  ): Promise<void> {
    const { context, remote, trash, guards, store } = this.#deps;
    const count = (side: Side, item: Item, wasFile = item.baseLocal?.kind === 'file'): void =>
      wasFile ? guards[side].noteDeleted(item, this.#endMs) : undefined;
    // A conflict of a directory has removed the base below it.
    const isDue = (step: Removal): boolean => isCurrent(step) && step.item.baseLocal !== undefined;
    for (const side of sides) for (const { item } of removals[side]) context.trees.announceRemoval(item, side);
    for (const { item } of evictions) context.trees.announceRemoval(item, 'local');
    if (removals.local.length + removals.remote.length + evictions.length > 0) await store.save('synced');
    for (const step of removals.local.filter(isDue))
      await context.attempt(step.item, 'local', () => {
        removeLocal(step, context, trash);
        count('local', step.item, step.local?.kind === 'file');
      });
    for (const step of evictions)
      if (isCurrent(step)) await context.attempt(step.item, 'local', () => removeLocal(step, context, trash));
    await remote.remove(removals.remote.filter(isDue), (item) => count('remote', item), signal);
  }

  async #copy(steps: readonly Step[], to: Side, signal: AbortSignal): Promise<void> {
    const { context, store } = this.#deps;
    const kind = to === 'local' ? 'download' : 'upload';
    const ready = steps.filter((step) => isCurrent(step) && isDirectory(step.item.parent?.[to]));
    /** Once a whole group has found no space, the next ones are not sent in vain. */
    let noSpace: unknown;
    const copy = async (group: readonly Step[], inner: AbortSignal): Promise<void> => {
      if (noSpace !== undefined) for (const { item } of group) context.fail(item, to, noSpace);
      else await this.#transfers[kind](group, inner);
      const errors = group.map(({ item }) => context.trees.failures.get(item)?.error);
      if (group.length > 1 && errors.every(isLackOfSpace)) [noSpace] = errors;
      await store.save();
    };
    await forEachLimit(this.#inTime(groupsOf(ready, kind)), limits.transfersMax, copy, signal);
  }

  /** The first is always yielded, so that every round makes progress. */
  *#inTime<T>(work: Iterable<T>): Generator<T> {
    const { context } = this.#deps;
    for (const each of work) {
      if (context.hasOutage) return;
      yield each;
      if (context.deps.clock.monotonicMs() > this.#endMs) return;
    }
  }
}

function* largeOf({ hash, copy }: Plan): Generator<ReturnType<typeof jobNameOf>> {
  const lists = [
    ['hash', hash],
    ['upload', copy.remote],
    ['download', copy.local],
  ] as const;
  for (const [kind, steps] of lists)
    for (const step of steps) if (bytesOf(step, kind) > limits.foregroundBytesMax) yield jobNameOf(step, kind);
}

/** Large files come first, because they only start or finish a job. Then the small ones in groups, and then the rest. */
function* groupsOf(steps: readonly Step[], kind: TransferKind): Generator<readonly Step[]> {
  const isSmall = (step: Step): boolean => bytesOf(step, kind) <= generalLimits.smallFileBytes;
  const isLarge = (step: Step): boolean => bytesOf(step, kind) > limits.foregroundBytesMax;
  for (const step of steps) if (isLarge(step)) yield [step];
  const bytesMax = kind === 'upload' ? generalLimits.treeGroupBytesMax : generalLimits.readGroupBytesMax;
  let [group, bytes] = [[] as Step[], 0];
  for (const step of steps) {
    if (!isSmall(step)) continue;
    if (group.length >= generalLimits.treeGroupFilesMax || bytes + bytesOf(step, kind) > bytesMax) {
      yield group;
      [group, bytes] = [[], 0];
    }
    group.push(step);
    bytes += bytesOf(step, kind);
  }
  if (group.length > 0) yield group;
  for (const step of steps) if (!isSmall(step) && !isLarge(step)) yield [step];
}

function byDepth(steps: readonly Step[]): readonly Step[] {
  const depths = new Map(steps.map((step) => [step, lineOf(step.item).length]));
  return [...steps].sort((left, right) => (depths.get(left) ?? 0) - (depths.get(right) ?? 0));
}
