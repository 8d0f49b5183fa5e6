// Seeders and the lists of one class on paper: whatever the planner says takes effect and settles at once. Keeps account of how long plans
// took, how many places changed their seeder, and how many had to.

import type { Incarnation, LogIndex, NodeName, SeederId } from '../../src/base/ids.ts';
import type { ClassLayout, Layout, PartitionLists, SeederInfo } from '../../src/model/layout.ts';
import { classCode, type StorageClass, widthOf } from '../../src/model/storage-class.ts';
import { planLayout } from '../../src/storage/meta/core/placement/place.ts';
import { quotas } from '../../src/storage/meta/core/placement/quota.ts';

export interface Replanned {
  readonly plans: number;
  /** Processor time of the slowest plan: other programs do not count. */
  readonly planMsMax: number;
  readonly movedPlaces: number;
}

export class Fleet {
  readonly #storageClass: StorageClass;
  readonly #portion: number;
  seeders: SeederInfo[] = [];
  lists: readonly (readonly SeederId[])[] = [];

  constructor(options: { readonly storageClass: StorageClass; readonly portion: number }) {
    this.#storageClass = options.storageClass;
    this.#portion = options.portion;
  }

  get members(): readonly SeederInfo[] {
    return this.seeders.filter((seeder) => seeder.state === 'up');
  }

  join({ zone, capacityBytes }: { readonly zone: string; readonly capacityBytes: number }): SeederId {
    const id = (this.seeders.length + 1) as SeederId;
    this.seeders.push({ id, name: `s${id}` as NodeName, incarnation: '' as Incarnation, url: '', zone, host: `h${id}`, capacityBytes, state: 'up' });
    return id;
  }

  change(id: SeederId, to: Partial<SeederInfo>): void {
    this.seeders = this.seeders.map((seeder) => (seeder.id === id ? { ...seeder, ...to } : seeder));
  }

  /** Plans until there is nothing left to plan. */
  replan(): Replanned {
    let plans = 0;
    let planMsMax = 0;
    let movedPlaces = 0;
    for (;;) {
      const start = process.cpuUsage();
      const plan = planLayout(this.layout(), classCode(this.#storageClass), { optionalMovesMax: this.#portion });
      const { user, system } = process.cpuUsage(start);
      planMsMax = Math.max(planMsMax, (user + system) / 1000);
      plans += 1;
      if (plan.advice === 'split' && this.lists.length > 0) {
        this.lists = this.lists.flatMap((list) => [list, list]);
        continue;
      }
      if (plan.moves.length === 0) return { plans, planMsMax, movedPlaces };
      const next = Array.from({ length: plan.partitions }, (_, i) => this.lists[i] ?? []);
      for (const { partition, now } of plan.moves) {
        const old = next[partition] ?? [];
        movedPlaces += now.filter((seeder) => !old.includes(seeder)).length;
        next[partition] = now;
      }
      this.lists = next;
    }
  }

  loads(): ReadonlyMap<SeederId, number> {
    const loads = new Map<SeederId, number>(this.members.map((seeder) => [seeder.id, 0]));
    for (const list of this.lists) for (const seeder of list) loads.set(seeder, (loads.get(seeder) ?? 0) + 1);
    return loads;
  }

  quota(): ReadonlyMap<SeederId, number> {
    return quotas(this.members, this.lists.length, widthOf(this.#storageClass));
  }

  /** How far the seeder furthest from its quota is from it, in places and as a share of the quota; one place is no distance. */
  unevenness(): number {
    const loads = this.loads();
    return Math.max(0, ...[...this.quota()].map(([seeder, quota]) => (Math.abs((loads.get(seeder) ?? 0) - quota) < 1 ? 0 : Math.abs((loads.get(seeder) ?? 0) - quota) / quota)));
  }

  /** Lists with two copies in one zone. */
  crowded(): number {
    const zones = new Map(this.seeders.map((seeder) => [seeder.id, seeder.zone]));
    return this.lists.filter((list) => new Set(list.map((seeder) => zones.get(seeder))).size < list.length).length;
  }

  layout(): Layout {
    const partitions = this.lists.map((now): PartitionLists => ({ now, since: 1 as LogIndex, before: [] }));
    const classes: ClassLayout[] = partitions.length === 0 ? [] : [{ classCode: classCode(this.#storageClass), partitions }];
    return { version: 1 as LogIndex, seeders: this.seeders, classes };
  }
}
