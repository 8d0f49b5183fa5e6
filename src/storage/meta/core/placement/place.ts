// The planner: from seeders and present lists to next lists (docs/ARCHITECTURE.md, "Placement"). Pure; the leader proposes what it says.
// Zones first, then hosts, then load; as few moves as that takes; a partition that is not settled is changed only out of need.

import { mustExist } from '../../../../base/assert.ts';
import type { SeederId } from '../../../../base/ids.ts';
import { limits } from '../../../../base/limits.ts';
import type { ClassLayout, Layout, SeederInfo } from '../../../../model/layout.ts';
import { type ClassCode, fromClassCode, type StorageClass, widthOf } from '../../../../model/storage-class.ts';
import { balance } from './balance.ts';
import type { LayoutMove } from '../command.ts';
import { quotas } from './quota.ts';
import { Rack } from './rack.ts';
import { attainableWidth } from './short-lists.ts';

export interface PlanOptions {
  /** Seeders that just came back: put where they were, if the partition has not settled without them. */
  readonly returned?: readonly SeederId[];
  /** Seeders too full for new places. */
  readonly full?: ReadonlySet<SeederId>;
  /** Removed seeders that an empty one of their name may follow any moment: their places wait for it. */
  readonly awaited?: ReadonlySet<SeederId>;
  /** The format level. From 6, a draining seeder leaves lists of copies even if there are too few seeders to replace it. */
  readonly level?: number;
  /** The absent disk of a mirror that goes on writing. It leaves the lists of copies. */
  readonly absent?: SeederId | undefined;
  /** Places that may change for balance alone. */
  readonly optionalMovesMax?: number;
  /** How many partitions a class begins with: a power of two. */
  readonly partitions?: number;
  /** Slots below which a seeder is too coarse to be balanced. */
  readonly slotsMin?: number;
}

export interface LayoutPlan {
  readonly partitions: number;
  /** Only lists that change; all of them for a class without a layout. */
  readonly moves: readonly LayoutMove[];
  /** `split`: some seeder has too few slots to be balanced by whole slots. `too-few-seeders`: nothing can be placed yet. */
  readonly advice: 'none' | 'split' | 'too-few-seeders';
}

interface PlanTask {
  readonly rack: Rack;
  readonly present: ClassLayout | undefined;
  readonly storageClass: StorageClass;
  /** Seeders that keep their places, by number. */
  readonly keeps: readonly boolean[];
  readonly returned: readonly SeederId[];
}

export function planLayout(layout: Layout, classCode: ClassCode, options: PlanOptions = {}): LayoutPlan {
  const storageClass = fromClassCode(classCode);
  const width = widthOf(storageClass);
  const present = layout.classes.find((each) => each.classCode === classCode);
  const partitions = present?.partitions.length ?? options.partitions ?? limits.partitionsInitial;
  const members = layout.seeders.filter((seeder) => isKept(seeder.state));
  const up = members.filter((seeder) => seeder.state === 'up');
  if (up.length === 0 || (storageClass.kind === 'ec' && present === undefined && up.length < width)) return { partitions, moves: [], advice: 'too-few-seeders' };
  const quota = quotas(members, partitions, width);
  const rack = new Rack({ seeders: layout.seeders, quota, lists: listsOf(present, partitions), movable: movableOf(present, partitions), full: fullOnes(present, up, width, options) });
  const keeps = layout.seeders.map((seeder) => isKept(seeder.state) || options.awaited?.has(seeder.id) === true);
  const task: PlanTask = { rack, present, storageClass, keeps, returned: options.returned ?? [] };
  putBack(task);
  fill(task);
  if (storageClass.kind === 'copies' && (options.level ?? 1) >= 6) shorten(task, options.absent);
  balance(rack, options.optionalMovesMax ?? Number.POSITIVE_INFINITY);
  return { partitions, moves: movesOf(task), advice: partitions < limits.partitionsMax && isCoarse([...quota.values()], options.slotsMin ?? limits.slotsPerSeederMin) ? 'split' : 'none' };
}

/** One in maintenance is expected back, a cordoned one stays for now: they keep what they have, and get nothing new. */
function isKept(state: SeederInfo['state']): boolean {
  return state === 'up' || state === 'maintenance' || state === 'cordoned';
}

/** A new class must be placed somewhere: when only full seeders are left, the first file that does not fit says so. */
function fullOnes(present: ClassLayout | undefined, up: readonly SeederInfo[], width: number, { full = new Set() }: PlanOptions): ReadonlySet<SeederId> {
  const room = up.filter((seeder) => !full.has(seeder.id)).length;
  return present === undefined && room < Math.min(width, up.length) ? new Set() : full;
}

function listsOf(present: ClassLayout | undefined, partitions: number): readonly (readonly SeederId[])[] {
  return present?.partitions.map((lists) => lists.now) ?? Array.from({ length: partitions }, () => []);
}

/** A partition with former seeders still in play is not moved for balance: `before` stays short. */
function movableOf(present: ClassLayout | undefined, partitions: number): boolean[] {
  return Array.from({ length: partitions }, (_, i) => (present?.partitions[i]?.before.length ?? 0) === 0);
}

/**
 * A seeder that is back takes the place of one that joined since the partition last settled: it has the chunks already. Of a class with shards it
 * has those of one place: `before` begins with the list that was last settled, in its order.
 */
function putBack({ rack, present, storageClass, returned }: PlanTask): void {
  if (returned.length === 0) return;
  const back = new Set(returned);
  present?.partitions.forEach(({ before }, partition) => {
    for (const id of before) {
      const seeder = rack.numberOf(id);
      if (!back.has(id) || !rack.isUp(seeder) || rack.list(partition).includes(seeder)) continue;
      const now = rack.idsIn(partition);
      const position = storageClass.kind === 'ec' ? before.indexOf(id) : now.findIndex((each) => !before.includes(each));
      const there = now[position];
      if (there !== undefined && !before.includes(there)) rack.replace(partition, position, seeder);
    }
  });
}

/** Need: every place of a seeder that is gone or going gets another, and short lists grow. Without a candidate a list stays as it is. */
function fill(task: PlanTask): void {
  const { rack, present, storageClass, keeps } = task;
  const width = widthOf(storageClass);
  const heirs = heirsOf(rack.seeders);
  for (let partition = 0; partition < rack.partitions; partition += 1) {
    const list = rack.list(partition);
    if (list.length === width && list.every((seeder) => keeps[seeder] === true)) continue;
    const before = (present?.partitions[partition]?.before ?? []).map((id) => rack.numberOf(id));
    const holdersOf = (position: number): readonly number[] => (storageClass.kind === 'ec' ? before.slice(position, position + 1) : before);
    for (let position = 0; position < list.length; position += 1) {
      const seeder = list[position] as number;
      if (keeps[seeder] === true) continue;
      const target = heirFor(rack, { partition, position, heir: heirs.get(seeder) }) ?? rack.bestTarget(partition, position, holdersOf(position));
      if (target !== undefined) rack.replace(partition, position, target);
    }
    // Positions are shard numbers for ec, so only lists of copies close a gap.
    if (storageClass.kind === 'copies') dropRemoved(task, partition);
    while (list.length < width) {
      const target = rack.bestTarget(partition, list.length, holdersOf(list.length));
      if (target === undefined) break;
      rack.replace(partition, list.length, target);
    }
  }
}

/** An empty seeder under the name of a removed one, as `seeder replace` makes it: the places of the old one are its own, and nothing else moves. */
function heirsOf(seeders: readonly SeederInfo[]): ReadonlyMap<number, number> {
  const present = new Map(seeders.flatMap((seeder, i) => (seeder.state === 'removed' ? [] : [[seeder.name, i] as const])));
  return new Map(seeders.flatMap((seeder, i) => {
    const heir = seeder.state === 'removed' ? present.get(seeder.name) : undefined;
    return heir === undefined ? [] : [[i, heir] as const];
  }));
}

function heirFor(rack: Rack, { partition, position, heir }: { readonly partition: number; readonly position: number; readonly heir: number | undefined }): number | undefined {
  if (heir === undefined || !rack.isOpen(heir) || rack.list(partition).includes(heir)) return undefined;
  const hasRoom = (rack.load[heir] as number) < (rack.quota[heir] as number);
  const old = rack.list(partition)[position] as number;
  return hasRoom && rack.clash(partition, position, heir) <= rack.clash(partition, position, old) ? heir : undefined;
}

function dropRemoved({ rack, keeps }: PlanTask, partition: number): void {
  for (let position = rack.list(partition).length - 1; position >= 0 && rack.list(partition).length > 1; position -= 1) {
    const seeder = rack.list(partition)[position] as number;
    if (rack.seeders[seeder]?.state === 'removed' && keeps[seeder] !== true) rack.drop(partition, position);
  }
}

function shorten({ rack, storageClass }: PlanTask, absent: SeederId | undefined): void {
  const width = attainableWidth(storageClass, rack.seeders);
  for (let partition = 0; partition < rack.partitions; partition += 1) {
    const list = rack.list(partition);
    for (let position = list.length - 1; position >= 0; position -= 1) {
      const seeder = rack.seeders[list[position] as number];
      if (list.length > (seeder?.id === absent ? 1 : seeder?.state === 'draining' ? width : Infinity)) rack.drop(partition, position);
    }
  }
}

function movesOf({ rack, present, storageClass }: PlanTask): LayoutMove[] {
  const moves: LayoutMove[] = [];
  for (let partition = 0; partition < rack.partitions; partition += 1) {
    const old = present?.partitions[partition]?.now;
    const planned = rack.idsIn(partition);
    const now = storageClass.kind === 'ec' && old?.length === planned.length ? keepPlaces(old, planned) : planned;
    const same = old !== undefined && old.length === now.length && old.every((seeder, i) => seeder === now[i]);
    if (!same && (storageClass.kind === 'copies' || now.length === widthOf(storageClass))) moves.push({ partition, now });
  }
  return moves;
}

/** A place is a shard number: one change may free what another fills, but nobody who stays gets another shard. The same seeders, each where it was. */
function keepPlaces(old: readonly SeederId[], planned: readonly SeederId[]): SeederId[] {
  const displaced = planned.filter((id, place) => !old.includes(id) && planned.includes(old[place] as SeederId));
  return old.map((id, place) => {
    if (planned.includes(id)) return id;
    const next = planned[place] as SeederId;
    return old.includes(next) ? mustExist(displaced.shift(), 'as many come as go') : next;
  });
}

/** A seeder much smaller than the others is no reason: splitting until it is balanced too would never end. */
function isCoarse(quota: readonly number[], slotsMin: number): boolean {
  const mean = quota.reduce((sum, each) => sum + each, 0) / quota.length;
  return quota.some((each) => each < slotsMin && each >= mean / 4);
}
