// Holds back the deletions of one side when there are so many that they may be an accident. Recent ones count too, or a
// slow `rm -r` would pass in small parts.

import { syncLimits as limits } from '../../base/limits/sync.ts';
import type { Item } from './item.ts';
import type { Removal } from './plan.ts';

export class DeletionGuard {
  /** What the latest call has held back. */
  held: readonly Removal[] = [];
  #recent: { readonly atMs: number; readonly count: number }[] = [];
  readonly #confirmed = new Set<Item>();

  /** Returns the removals that may run. `files`: the size of the folder. `coming`: deletions that will follow. */
  admit(
    removals: readonly Removal[],
    { files, coming, nowMs }: { readonly files: number; readonly coming: number; readonly nowMs: number },
  ): readonly Removal[] {
    if (removals.length === 0) this.#confirmed.clear();
    this.#recent = this.#recent.filter(({ atMs }) => nowMs - atMs < limits.deletionWindowMs);
    const recent = this.#recent.reduce((sum, { count }) => sum + count, 0);
    const unconfirmed = removals.filter(({ item }) => !this.#confirmed.has(item));
    const total = filesAmong(unconfirmed) + coming + recent;
    const isTooMany = total > limits.unconfirmedDeletionsMax && total > (files + recent) * limits.unconfirmedShareMax;
    // Time alone must not release them, and neither must further deletions that make the folder smaller.
    const wasHeld = new Set(this.held.map(({ item }) => item));
    const isHeld = isTooMany || unconfirmed.some(({ item }) => wasHeld.has(item));
    this.held = isHeld && filesAmong(unconfirmed) > 0 ? unconfirmed : [];
    return this.held.length === 0 ? removals : removals.filter(({ item }) => this.#confirmed.has(item));
  }

  noteDeleted(item: Item, nowMs: number): void {
    if (this.#confirmed.has(item)) return;
    const last = this.#recent.at(-1)?.atMs === nowMs ? this.#recent.pop() : undefined;
    this.#recent.push({ atMs: nowMs, count: (last?.count ?? 0) + 1 });
  }

  confirm(): void {
    for (const { item } of this.dismiss()) this.#confirmed.add(item);
  }

  /** Returns what was held, and starts counting again. */
  dismiss(): readonly Removal[] {
    const { held } = this;
    this.held = [];
    if (held.length > 0) this.#recent = [];
    return held;
  }
}

export function filesAmong(removals: readonly Removal[]): number {
  return removals.filter(({ item }) => item.baseLocal?.kind === 'file').length;
}
