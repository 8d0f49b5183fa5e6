// Decides what makes a folder and the cluster equal, by comparing each with the base. It changes nothing. Only what
// equals its base is ever replaced or deleted, and whatever is unknown, unreadable or still changing waits.

import { syncLimits as limits } from '../../base/limits/sync.ts';
import { isConflictName } from './conflict-name.ts';
import { childrenOf, isAgreed, isDirectory, type Item, type Nodes, otherSide, type Side, walk } from './item.ts';
import { findMoves, type Judge, type Move, type Moves } from './moves.ts';
import type { Trees } from './trees.ts';

/** With the nodes that it was planned for. It is void once the item has others. */
export interface Step extends Readonly<Nodes> {
  readonly item: Item;
}

export interface Removal extends Step {
  /** The ignored and special entries of a directory, which go with it. */
  readonly leftovers: readonly Item[];
}

export class Plan {
  /** Both sides have the same. */
  readonly agree: Step[] = [];
  /** Only the base is left, or the item is no longer synced. */
  readonly release: Step[] = [];
  readonly moves: Move[] = [];
  /** A move that waits in vain. */
  stuck: Move | undefined;
  /** Local files whose size does not tell whether they differ. */
  readonly hash: Step[] = [];
  /** The local node gets another name. */
  readonly conflict: Step[] = [];
  /** By the side that is changed. Entries come before their directories. */
  readonly remove: Readonly<Record<Side, Removal[]>> = { local: [], remote: [] };
  /** Local copies in excluded directories. */
  readonly evict: Removal[] = [];
  readonly makeDirectory: Readonly<Record<Side, Step[]>> = { local: [], remote: [] };
  readonly setExecutable: Readonly<Record<Side, Step[]>> = { local: [], remote: [] };
  readonly copy: Readonly<Record<Side, Step[]>> = { local: [], remote: [] };

  readonly conflicts: Item[] = [];
  readonly skipped: Item[] = [];
  readonly failed: Item[] = [];
  /** They have been changing for a long time. */
  readonly busy: Item[] = [];
  /** Files that have a base, and those of them whose local deletion is not quiet yet. */
  files = 0;
  comingDeletions = 0;
  /** Items that are not quiet yet, or not listed. */
  unsettled = 0;
  /** When the first item that waits is due. */
  dueAtMs = Infinity;

  /** Apart from deletions, which may need confirmation. */
  get changes(): number {
    const { agree, release, moves, hash, conflict, evict, makeDirectory, setExecutable, copy } = this;
    const sided = [makeDirectory, setExecutable, copy].flatMap(({ local, remote }) => [local, remote]);
    const lists = [agree, release, moves, hash, conflict, evict, ...sided];
    return lists.reduce((sum, { length }) => sum + length, this.stuck === undefined ? 0 : 1);
  }
}

/**
 * What an item means for its directory, if that is deleted on one side. `leftover`: it is not synced, and goes with it.
 * `undecided`: the directory must wait. `stays`: it is new or changed, so the directory is restored.
 */
type Fate = 'gone' | 'leftover' | 'undecided' | 'stays';

export function planSync(trees: Trees, judge: Judge, nowMs: number): Plan {
  return new Planner(trees, judge, nowMs).run();
}

class Planner {
  readonly #plan = new Plan();
  readonly #trees: Trees;
  readonly #judge: Judge;
  readonly #nowMs: number;
  readonly #moves: Moves;

  constructor(trees: Trees, judge: Judge, nowMs: number) {
    this.#trees = trees;
    this.#judge = judge;
    this.#nowMs = nowMs;
    this.#moves = findMoves(trees, judge, nowMs);
  }

  run(): Plan {
    const plan = this.#plan;
    for (const move of this.#moves.ready) plan.moves.push(move);
    this.#visitChildren(this.#trees.root, 'synced');
    if (plan.changes + plan.unsettled + plan.remove.local.length + plan.remove.remote.length === 0)
      plan.stuck = this.#moves.waiting;
    return plan;
  }

  #visitChildren(item: Item, rule: 'synced' | 'excluded'): { readonly fate: Fate; readonly leftovers: Item[] } {
    const leftovers: Item[] = [];
    let fate: Fate = 'gone';
    for (const child of childrenOf(item)) {
      const own = this.#visit(child, rule);
      if (own === 'leftover') leftovers.push(child);
      else if (own === 'stays' || fate === 'gone') fate = own;
    }
    return { fate, leftovers };
  }

  #visit(item: Item, inherited: 'synced' | 'excluded'): Fate {
    const plan = this.#plan;
    const { key, local, remote, baseLocal, children } = item;
    if (local !== undefined && isConflictName(key)) plan.conflicts.push(item);
    if (baseLocal?.kind === 'file') plan.files += 1;
    if (local?.kind === 'file' && inherited === 'synced' && isAgreed(item)) return 'stays';

    const own = this.#judge(item);
    const release = (fate: Fate): Fate =>
      baseLocal === undefined && !children?.size ? fate : this.#add(plan.release, item, fate);
    if (own === 'ignored') return release('leftover');
    const odd = [local, remote].find((node) => node?.kind === 'special' || node?.kind === 'foreign');
    if (odd !== undefined || key.endsWith('\0')) {
      plan.skipped.push(item);
      if (local !== undefined && remote !== undefined) return 'undecided';
      return release(odd?.kind === 'special' ? 'leftover' : 'undecided');
    }
    const held = this.#moves.held.get(item);
    if (this.#isWaiting(item) || held !== undefined) return held === 'target' ? 'stays' : 'undecided';
    const rule = own === 'excluded' ? own : inherited;
    if (rule === 'excluded' && local === undefined) return release(remote === undefined ? 'gone' : 'stays');
    if (this.#trees.stale.local.has(item) || this.#trees.stale.remote.has(item)) {
      plan.unsettled += 1;
      plan.dueAtMs = this.#nowMs;
      return 'undecided';
    }
    if (isDirectory(local) && isDirectory(remote)) return this.#visitDirectories(item, rule);
    if (isDirectory(local) || isDirectory(remote))
      return this.#visitDirectory(item, isDirectory(local) ? 'local' : 'remote', rule);
    if (isDirectory(baseLocal) || (local ?? remote) === undefined) return release((local ?? remote) ? 'stays' : 'gone');
    return this.#visitFile(item, rule);
  }

  #isWaiting(item: Item): boolean {
    const plan = this.#plan;
    const retryAtMs = this.#trees.failures.get(item)?.retryAtMs ?? 0;
    const { quietAtMs = 0, sinceMs = 0 } = this.#trees.changing.get(item) ?? {};
    const dueAtMs = Math.max(retryAtMs, quietAtMs);
    if (dueAtMs <= this.#nowMs) return false;
    plan.dueAtMs = Math.min(plan.dueAtMs, dueAtMs);
    if (retryAtMs > this.#nowMs) plan.failed.push(item);
    else if (this.#nowMs - sinceMs > limits.busyMs) plan.busy.push(item);
    else plan.unsettled += 1;
    if (item.local === undefined && retryAtMs <= this.#nowMs && !this.#moves.held.has(item))
      walk(item, ({ baseLocal }) => (plan.comingDeletions += baseLocal?.kind === 'file' ? 1 : 0));
    return true;
  }

  #visitDirectories(item: Item, rule: 'synced' | 'excluded'): Fate {
    const { leftovers } = this.#visitChildren(item, rule);
    if (rule === 'excluded') {
      const kept = [...childrenOf(item)].filter(({ local }) => local !== undefined);
      if (kept.every((child) => leftovers.includes(child))) this.#plan.evict.push({ ...stepOf(item), leftovers });
    } else if (!isAgreed(item)) this.#plan.agree.push(stepOf(item));
    return 'stays';
  }

  /** `side` has a directory, and the other side has a file or nothing. */
  #visitDirectory(item: Item, side: Side, rule: 'synced' | 'excluded'): Fate {
    const plan = this.#plan;
    const other = otherSide(side);
    const [file, base] = [item[other], item.baseLocal];
    if (file !== undefined && base?.kind !== 'directory') {
      if (other === 'local' && needsHash(item)) return this.#add(plan.hash, item, 'stays');
      if (base === undefined || file.contentId !== base.contentId) return this.#add(plan.conflict, item, 'stays');
      plan.remove[other].push({ ...stepOf(item), leftovers: [] });
      return 'stays';
    }
    const { fate, leftovers } = this.#visitChildren(item, rule);
    if (fate === 'stays' || base?.kind !== 'directory')
      return this.#add(file === undefined ? plan.makeDirectory[other] : plan.conflict, item, 'stays');
    if (fate === 'gone') plan.remove[side].push({ ...stepOf(item), leftovers });
    return file === undefined ? fate : 'stays';
  }

  #visitFile(item: Item, rule: 'synced' | 'excluded'): Fate {
    const plan = this.#plan;
    const { local, remote, baseLocal: base, baseRemote } = item;
    if (needsHash(item)) return this.#add(plan.hash, item, 'undecided');
    const isLocalSame = base !== undefined && local?.contentId === base.contentId;
    const isRemoteSame = base !== undefined && remote?.contentId === base.contentId;
    if (local === undefined || remote === undefined) {
      const side = local === undefined ? 'remote' : 'local';
      // A change wins over a deletion.
      if (!isLocalSame && !isRemoteSame) return this.#add(plan.copy[otherSide(side)], item, 'stays');
      plan.remove[side].push({ ...stepOf(item), leftovers: [] });
      return 'gone';
    }
    const isAlike = local.contentId === remote.contentId;
    if (rule === 'excluded' && (isAlike || isLocalSame)) plan.evict.push({ ...stepOf(item), leftovers: [] });
    else if (!isAlike) this.#add(isLocalSame ? plan.copy.local : isRemoteSame ? plan.copy.remote : plan.conflict, item);
    else if ((local.isExecutable ?? remote.isExecutable) === remote.isExecutable) this.#add(plan.agree, item);
    else
      this.#add(
        plan.setExecutable[remote.isExecutable === (baseRemote?.isExecutable ?? false) ? 'remote' : 'local'],
        item,
      );
    return 'stays';
  }

  #add(steps: Step[], item: Item, fate: Fate = 'stays'): Fate {
    steps.push(stepOf(item));
    return fate;
  }
}

export function isCurrent({ item, local, remote }: Step): boolean {
  return item.local === local && item.remote === remote;
}

function stepOf(item: Item): Step {
  return { item, local: item.local, remote: item.remote };
}

function needsHash({ local, remote, baseLocal }: Item): boolean {
  if (local === undefined || local.contentId !== undefined) return false;
  return [remote, baseLocal].some((node) => node?.kind === 'file' && node.bytes === local.bytes);
}
