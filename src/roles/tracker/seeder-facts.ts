// What a change of one seeder is judged by, as of one look at the state: lists, how much data they have, who holds it, what runs already.

import { OffshoreError } from '../../base/errors.ts';
import type { SeederId } from '../../base/ids.ts';
import { isOver, type Job } from '../../model/job.ts';
import type { ClassLayout, Layout, SeederInfo } from '../../model/layout.ts';
import type { ClassCode } from '../../model/storage-class.ts';
import { defaultSettings } from '../../storage/meta/core/settings.ts';
import type { MetaQueries } from '../../storage/meta/queries.ts';
import { namesSeeder, type HeldClass } from './core/seeder-plan.ts';
import { compareInventory } from './inventory-view.ts';
import type { LayoutMemo } from './layout-memo.ts';
import type { Roster } from './roster.ts';

export interface SeederFacts {
  readonly layout: Layout;
  readonly seeder: SeederInfo;
  /** The job that drains it and is not over. */
  readonly drain: Job | undefined;
  readonly restFactor: number;
  readonly bytesOf: (classCode: ClassCode, partition: number) => number;
  /** Partitions with data that name the seeder: by who answers, and by who has proved that it holds everything. */
  readonly answering: readonly HeldClass[];
  readonly proved: readonly HeldClass[];
  /** Another seeder of those partitions may be running, but has not reported them to this leader yet. */
  readonly awaitsReports: boolean;
}

/** Throws `not-found` for a seeder that was removed or never there. */
export async function readSeederFacts(id: SeederId, queries: MetaQueries, deps: { readonly layouts: LayoutMemo; readonly roster: Roster }): Promise<SeederFacts> {
  const layout = await deps.layouts.read(queries);
  const seeder = layout.seeders.find((each) => each.id === id);
  if (seeder === undefined || seeder.state === 'removed') throw new OffshoreError('not-found', { seeder: id }, { message: `Seeder ${seeder?.name ?? `#${id}`} is no longer in the cluster` });
  const sizes = new Map<ClassCode, readonly number[]>();
  for (const each of layout.classes) sizes.set(each.classCode, await bytesByPartition(queries, each));
  const bytesOf: SeederFacts['bytesOf'] = (classCode, partition) => sizes.get(classCode)?.[partition] ?? 0;
  const answering: HeldClass[] = [];
  const proved: HeldClass[] = [];
  let awaitsReports = false;
  for (const each of layout.classes) {
    const { classCode } = each;
    const own = each.partitions.flatMap((lists, partition) => (namesSeeder(lists, id) && bytesOf(classCode, partition) > 0 ? [partition] : []));
    const compared = await compareInventory(queries, deps.roster, each, own);
    awaitsReports ||= compared.some(({ seeders }) => seeders.some((other) => other.seeder !== id && other.comparison.kind === 'unknown'));
    answering.push({ classCode, partitions: compared.map(({ lists }) => ({ lists, holders: new Set([...lists.now, ...lists.before].filter((holder) => deps.roster.isAlive(holder))) })) });
    proved.push({ classCode, partitions: compared.map(({ lists, seeders }) => ({ lists, holders: new Set(seeders.filter(({ comparison }) => comparison.kind === 'equal').map((holder) => holder.seeder)) })) });
  }
  const drain = (await queries.jobs()).find((job) => !isOver(job.state) && job.spec.kind === 'drain' && job.spec.seeder === id);
  const { restFactor } = (await queries.facts())?.settings ?? defaultSettings;
  return { layout, seeder, drain, restFactor, bytesOf, answering, proved, awaitsReports };
}

async function bytesByPartition(queries: MetaQueries, { classCode, partitions }: ClassLayout): Promise<readonly number[]> {
  const atIndex = await queries.index();
  const digests = await queries.partitionDigests(partitions.map((_, partition) => ({ classCode, partition, atIndex })));
  return digests.map((digest) => (digest.kind === 'known' ? digest.bytes : 0));
}
