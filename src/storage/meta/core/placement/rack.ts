// The planner's working copy of all lists of a class, with loads kept beside them: who may take a place, and who does best. Mutable inside
// one plan only. Seeders are small numbers here (`numberOf`), and what is asked a hundred thousand times is in arrays of numbers.

import { mustExist } from '../../../../base/assert.ts';
import type { SeederId } from '../../../../base/ids.ts';
import { type SeederInfo, zoneOf } from '../../../../model/layout.ts';

/**
 * Places that luck may count for, as a share of the quota and at least one. Without it seeders would be dealt out in turns, and always the same
 * few would share their partitions: a lost one could only be repaired from those.
 */
const luckShare = 0.03;

/** More than any fullness differs. */
const holderBonus = 1e9;

/** Weight of two copies in one zone against two on one host. */
const zoneWeight = 1000;

export interface RackInput {
  readonly seeders: readonly SeederInfo[];
  readonly quota: ReadonlyMap<SeederId, number>;
  readonly lists: readonly (readonly SeederId[])[];
  readonly movable: readonly boolean[];
  /** Seeders that have no room for another place. */
  readonly full: ReadonlySet<SeederId>;
}

export class Rack {
  readonly seeders: readonly SeederInfo[];
  readonly movable: readonly boolean[];
  /** By seeder: how many lists name it, and how many should. */
  readonly load: Int32Array;
  readonly quota: Float64Array;
  readonly #numbers: ReadonlyMap<SeederId, number>;
  readonly #open: Uint8Array;
  readonly #zones: Int32Array;
  readonly #hosts: Int32Array;
  readonly #lists: number[][];
  /** Partitions of each seeder, so that relieving one does not look at all. Made when first asked for: most plans relieve nobody. */
  #held: readonly Set<number>[] | undefined;
  /** How often a list has each zone and host; all 0 between two questions. */
  readonly #zoneCounts: Int32Array;
  readonly #hostCounts: Int32Array;

  constructor({ seeders, quota, lists, movable, full }: RackInput) {
    this.seeders = seeders;
    this.movable = movable;
    this.#numbers = new Map(seeders.map((seeder, i) => [seeder.id, i]));
    this.load = new Int32Array(seeders.length);
    this.quota = Float64Array.from(seeders, (seeder) => quota.get(seeder.id) ?? 0);
    this.#open = Uint8Array.from(seeders, (seeder) => (seeder.state === 'up' && !full.has(seeder.id) ? 1 : 0));
    this.#zones = numbered(seeders.map(zoneOf));
    this.#hosts = numbered(seeders.map((seeder) => JSON.stringify([zoneOf(seeder), seeder.host])));
    this.#zoneCounts = new Int32Array(seeders.length);
    this.#hostCounts = new Int32Array(seeders.length);
    this.#lists = lists.map((list) => list.map((id) => this.numberOf(id)));
    for (const list of this.#lists) for (const seeder of list) (this.load[seeder] as number) += 1;
  }

  get partitions(): number {
    return this.#lists.length;
  }

  numberOf(id: SeederId): number {
    return mustExist(this.#numbers.get(id), 'lists name seeders of the layout');
  }

  list(partition: number): readonly number[] {
    return mustExist(this.#lists[partition], 'partition inside the layout');
  }

  idsIn(partition: number): SeederId[] {
    return this.list(partition).map((seeder) => mustExist(this.seeders[seeder], 'a known seeder').id);
  }

  held(seeder: number): ReadonlySet<number> {
    this.#held ??= this.#findHeld();
    return mustExist(this.#held[seeder], 'a known seeder');
  }

  isUp(seeder: number): boolean {
    return this.seeders[seeder]?.state === 'up';
  }

  /** It may get new places. */
  isOpen(seeder: number): boolean {
    return this.#open[seeder] === 1;
  }

  /** Share of its quota that it has. */
  fullness(seeder: number): number {
    return (this.load[seeder] as number) / Math.max(this.quota[seeder] as number, 1e-9);
  }

  /** Puts a seeder at a position; one past the end makes the list longer. */
  replace(partition: number, position: number, seeder: number): void {
    const list = mustExist(this.#lists[partition], 'partition inside the layout');
    const old = list[position];
    if (old !== undefined) this.#give(old, partition);
    list[position] = seeder;
    this.#take(seeder, partition);
  }

  drop(partition: number, position: number): void {
    const [gone] = mustExist(this.#lists[partition], 'partition inside the layout').splice(position, 1);
    if (gone !== undefined) this.#give(gone, partition);
  }

  /** Who should take the position: best spread, then one of `holders` (it has the chunks), then one far below its quota. */
  bestTarget(partition: number, position: number, holders: readonly number[] = []): number | undefined {
    const list = this.list(partition);
    this.#count(list, position, 1);
    let best: number | undefined;
    let bestClash = Number.POSITIVE_INFINITY;
    let bestRank = Number.POSITIVE_INFINITY;
    for (let seeder = 0; seeder < this.#open.length; seeder += 1) {
      if (this.#open[seeder] === 0) continue;
      const clash = this.#counted(seeder);
      if (clash > bestClash || list.includes(seeder)) continue;
      const rank = this.#rank(partition, seeder) - (holders.length > 0 && holders.includes(seeder) ? holderBonus : 0);
      if (clash === bestClash && rank >= bestRank) continue;
      best = seeder;
      bestClash = clash;
      bestRank = rank;
    }
    this.#count(list, position, -1);
    return best;
  }

  /** How badly `seeder` at `position` shares zone or host with the rest of the list. */
  clash(partition: number, position: number, seeder: number): number {
    const list = this.list(partition);
    this.#count(list, position, 1);
    const clash = this.#counted(seeder);
    this.#count(list, position, -1);
    return clash;
  }

  /** Whether `to` may follow `from` in a list for the sake of balance: settled, and spread no worse than before. */
  mayFollow(partition: number, from: number, to: number): boolean {
    const list = this.list(partition);
    if (this.movable[partition] !== true || list.includes(to)) return false;
    const position = list.indexOf(from);
    return this.clash(partition, position, to) <= this.clash(partition, position, from);
  }

  #rank(partition: number, seeder: number): number {
    const quota = Math.max(this.quota[seeder] as number, 1e-9);
    return ((this.load[seeder] as number) + luck(partition, seeder) * Math.max(1, luckShare * quota)) / quota;
  }

  #counted(seeder: number): number {
    return (this.#zoneCounts[this.#zones[seeder] as number] as number) * zoneWeight + (this.#hostCounts[this.#hosts[seeder] as number] as number);
  }

  #count(list: readonly number[], position: number, by: 1 | -1): void {
    for (let i = 0; i < list.length; i += 1) {
      if (i === position) continue;
      const seeder = list[i] as number;
      (this.#zoneCounts[this.#zones[seeder] as number] as number) += by;
      (this.#hostCounts[this.#hosts[seeder] as number] as number) += by;
    }
  }

  #findHeld(): readonly Set<number>[] {
    const held = this.seeders.map(() => new Set<number>());
    this.#lists.forEach((list, partition) => {
      for (const seeder of list) held[seeder]?.add(partition);
    });
    return held;
  }

  #take(seeder: number, partition: number): void {
    (this.load[seeder] as number) += 1;
    this.#held?.[seeder]?.add(partition);
  }

  #give(seeder: number, partition: number): void {
    (this.load[seeder] as number) -= 1;
    this.#held?.[seeder]?.delete(partition);
  }
}

/** The same for the same two numbers, from 0 up to 1 (the finalizer of MurmurHash3). */
function luck(partition: number, seeder: number): number {
  let mixed = Math.imul(partition + 1, 0x9e3779b1) ^ Math.imul(seeder + 1, 0x85ebca77);
  mixed = Math.imul(mixed ^ (mixed >>> 16), 0x85ebca6b);
  mixed = Math.imul(mixed ^ (mixed >>> 13), 0xc2b2ae35);
  return ((mixed ^ (mixed >>> 16)) >>> 0) / 0x1_0000_0000;
}

/** Equal texts get equal numbers, from 0. */
function numbered(texts: readonly string[]): Int32Array {
  const numbers = new Map<string, number>();
  return Int32Array.from(texts, (text) => {
    const number = numbers.get(text) ?? numbers.size;
    numbers.set(text, number);
    return number;
  });
}
