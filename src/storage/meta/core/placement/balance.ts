// The optional part of a plan: lists spread better, then seeders hold what their capacity says, with as few moves as that takes. Nobody is
// moved for a few percent; who is further off is brought to its quota, by taking from those above theirs or giving to those below.

import { mustExist } from '../../../../base/assert.ts';
import type { Rack } from './rack.ts';

/** Loads may differ from the quota by this share, or by one place, before anything moves. */
const tolerance = 0.03;

/** Looks at a pair of seeders while detours are searched, over a whole plan: some tens of milliseconds. */
const detourLooksMax = 2_000_000;

interface Step {
  readonly from: number;
  readonly to: number;
  readonly partition: number;
}

/** At most `movesMax` places change their seeder. */
export function balance(rack: Rack, movesMax: number): void {
  let left = movesMax;
  for (let partition = 0; partition < rack.partitions && left > 0; partition += 1) {
    while (left > 0 && improveSpread(rack, partition)) left -= 1;
  }
  level(rack, left);
}

/** One replacement that spreads a settled list better, if there is one. */
function improveSpread(rack: Rack, partition: number): boolean {
  if (rack.movable[partition] !== true) return false;
  const list = rack.list(partition);
  for (let position = list.length - 1; position >= 0; position -= 1) {
    const clash = rack.clash(partition, position, list[position] as number);
    const target = clash === 0 ? undefined : rack.bestTarget(partition, position);
    if (target === undefined || rack.clash(partition, position, target) >= clash) continue;
    rack.replace(partition, position, target);
    return true;
  }
  return false;
}

function level(rack: Rack, movesMax: number): void {
  const pending = new Set<number>();
  for (let seeder = 0; seeder < rack.seeders.length; seeder += 1) if (Math.abs(offBy(rack, seeder)) > tolerated(rack, seeder)) pending.add(seeder);
  const detours = { looksLeft: detourLooksMax };
  /** Pairs between which no list can change hands. */
  const barred = new Set<number>();
  let left = movesMax;
  while (left > 0 && pending.size > 0) {
    const worst = mustExist(furthestOff(rack, pending), 'somebody is pending');
    const steps = offBy(rack, worst) === 0 ? [] : directStep(rack, worst, barred) ?? detour(rack, worst, detours);
    if (steps.length === 0) pending.delete(worst);
    for (const { from, to, partition } of steps) rack.replace(partition, rack.list(partition).indexOf(from), to);
    left -= steps.length;
  }
}

/** Places above (or, negative, below) the whole numbers next to its quota. What stands still, or takes nothing, is never off that way. */
function offBy(rack: Rack, seeder: number): number {
  const load = rack.load[seeder] as number;
  const above = load - ceiling(rack, seeder);
  if (above > 0) return rack.isUp(seeder) ? above : 0;
  return rack.isOpen(seeder) ? Math.min(0, load - floor(rack, seeder)) : 0;
}

function tolerated(rack: Rack, seeder: number): number {
  return Math.floor((rack.quota[seeder] as number) * tolerance);
}

function ceiling(rack: Rack, seeder: number): number {
  return Math.ceil((rack.quota[seeder] as number) - 1e-6);
}

function floor(rack: Rack, seeder: number): number {
  return Math.floor((rack.quota[seeder] as number) + 1e-6);
}

function furthestOff(rack: Rack, pending: ReadonlySet<number>): number | undefined {
  let worst: number | undefined;
  let worstBy = -1;
  for (const seeder of pending) {
    const by = Math.abs(offBy(rack, seeder));
    if (by <= worstBy) continue;
    worst = seeder;
    worstBy = by;
  }
  return worst;
}

/** A place given to whoever is furthest below its quota, or taken from whoever is furthest above. */
function directStep(rack: Rack, seeder: number, barred: Set<number>): readonly Step[] | undefined {
  const gives = offBy(rack, seeder) > 0;
  for (;;) {
    const partner = bestPartner(rack, seeder, { gives, barred });
    if (partner === undefined) return undefined;
    const [from, to] = gives ? [seeder, partner] : [partner, seeder];
    for (const partition of rack.held(from)) if (rack.mayFollow(partition, from, to)) return [{ from, to, partition }];
    barred.add(pairName(rack, from, to));
  }
}

function bestPartner(rack: Rack, seeder: number, { gives, barred }: { readonly gives: boolean; readonly barred: ReadonlySet<number> }): number | undefined {
  let best: number | undefined;
  let bestFullness = gives ? Number.POSITIVE_INFINITY : Number.NEGATIVE_INFINITY;
  for (let other = 0; other < rack.seeders.length; other += 1) {
    if (other === seeder || !(gives ? hasRoom(rack, other) : hasSpare(rack, other))) continue;
    const fullness = rack.fullness(other);
    if (gives ? fullness >= bestFullness : fullness <= bestFullness) continue;
    if (barred.has(gives ? pairName(rack, seeder, other) : pairName(rack, other, seeder))) continue;
    best = other;
    bestFullness = fullness;
  }
  return best;
}

/** With one place more it is not above its quota. */
function hasRoom(rack: Rack, seeder: number): boolean {
  return rack.isOpen(seeder) && (rack.load[seeder] as number) + 1 <= ceiling(rack, seeder);
}

/** With one place less it is not below its quota. */
function hasSpare(rack: Rack, seeder: number): boolean {
  return rack.isUp(seeder) && (rack.load[seeder] as number) - 1 >= floor(rack, seeder);
}

function pairName(rack: Rack, from: number, to: number): number {
  return from * rack.seeders.length + to;
}

/** Where zones stand between giver and taker: the shortest chain of replacements by way of others, each no worse for its list (breadth first). */
function detour(rack: Rack, seeder: number, budget: { looksLeft: number }): readonly Step[] {
  const gives = offBy(rack, seeder) > 0;
  const sources = gives ? [seeder] : rack.seeders.flatMap((_, other) => (other !== seeder && hasSpare(rack, other) ? [other] : []));
  const cameBy = new Map<number, Step | undefined>(sources.map((source) => [source, undefined]));
  const queue = [...sources].sort((left, right) => rack.fullness(right) - rack.fullness(left));
  let unseen = rack.seeders.flatMap((_, other) => (rack.isOpen(other) && !cameBy.has(other) ? [other] : []));
  for (const from of queue) {
    for (const partition of rack.held(from)) {
      // Two steps in one list were each looked at without the other.
      if (unseen.length === 0 || rack.movable[partition] !== true || chain(cameBy, from).some((step) => step.partition === partition)) continue;
      budget.looksLeft -= unseen.length;
      if (budget.looksLeft < 0) return [];
      const reached = unseen.filter((to) => rack.mayFollow(partition, from, to));
      if (reached.length === 0) continue;
      for (const to of reached) {
        cameBy.set(to, { from, to, partition });
        if (gives ? hasRoom(rack, to) : to === seeder) return chain(cameBy, to);
        queue.push(to);
      }
      unseen = unseen.filter((to) => !cameBy.has(to));
    }
  }
  return [];
}

function chain(cameBy: ReadonlyMap<number, Step | undefined>, end: number): Step[] {
  const steps: Step[] = [];
  for (let step = cameBy.get(end); step !== undefined; step = cameBy.get(step.from)) steps.push(step);
  return steps;
}
