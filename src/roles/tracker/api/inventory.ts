// The inventory route: per partition who has proved that it holds everything. What a loss would mean follows from it without asking a seeder.

import type { Context, Hono } from 'hono';
import { OffshoreError } from '../../../base/errors.ts';
import { formatStorageClass, fromClassCode } from '../../../model/storage-class.ts';
import type { PartitionHolders } from '../../../model/survival.ts';
import { type InventoryAnswer, inventoryQuery } from '../../../protocol/inventory-api.ts';
import { answerJson, mount, readQuery } from '../../http/exchange.ts';
import type { PartitionInventory } from '../core/partition-health.ts';
import { compareInventory } from '../inventory-view.ts';
import type { LayoutMemo } from '../layout-memo.ts';
import { mustLead } from '../must-lead.ts';
import type { Roster } from '../roster.ts';
import { readLocal, type TrackerRaft } from '../tracker-raft.ts';

export interface InventoryApiDeps {
  readonly raft: TrackerRaft;
  readonly roster: Roster;
  readonly layouts: LayoutMemo;
}

export function mountInventoryApi(app: Hono, deps: InventoryApiDeps): void {
  mount(app, 'inventory', (c) => inventory(c, deps));
}

async function inventory(c: Context, { raft, roster, layouts }: InventoryApiDeps): Promise<Response> {
  const asked = readQuery(c, inventoryQuery);
  roster.enter(mustLead(raft));
  return answerJson(c, await readLocal(raft, async (queries): Promise<InventoryAnswer> => {
    const layout = await layouts.read(queries);
    const each = layout.classes.find(({ classCode }) => formatStorageClass(fromClassCode(classCode)) === asked.class);
    if (each === undefined) throw new OffshoreError('not-found', { class: asked.class }, { message: 'No data is stored in this storage class' });
    const compared = await compareInventory(queries, roster, each, each.partitions.map((_, partition) => partition));
    const { restFactor } = await queries.upkeepOrders();
    return { index: await queries.index(), layout: layout.version, restFactor, partitions: compared.map(toHolders) };
  }));
}

function toHolders({ live, seeders, former }: PartitionInventory): PartitionHolders {
  const all = [...seeders, ...former];
  const holders = all.filter(({ comparison }) => comparison.kind === 'equal');
  const doubtful = all.filter(({ comparison }) => comparison.kind !== 'equal' && comparison.kind !== 'away');
  return { ...live, holders: holders.map(({ seeder }) => seeder), doubtful: doubtful.map(({ seeder }) => seeder) };
}
