// Duty of the leader: settle partitions (docs/ARCHITECTURE.md, "Placement"). A partition whose `before` is not empty is settled once every
// seeder of `now` proved, at an index at or after `since`, that it holds exactly the live chunks, and only when its list is complete.

import { limits } from '../../../base/limits.ts';
import { fromClassCode } from '../../../model/storage-class.ts';
import type { ClassLayout } from '../../../model/layout.ts';
import type { Leadership } from '../../../raft/driver/raft-status.ts';
import type { SettleItem, SettleProof } from '../../../storage/meta/core/command.ts';
import { isCompleteList } from '../../../storage/meta/core/placement/short-lists.ts';
import type { MetaQueries } from '../../../storage/meta/queries.ts';
import type { PartitionInventory } from '../core/partition-health.ts';
import { compareInventory } from '../inventory-view.ts';
import type { LayoutMemo } from '../layout-memo.ts';
import type { Proposer } from '../proposer.ts';
import type { Roster } from '../roster.ts';
import { readLocal, readStored, type TrackerRaft, metaMachine } from '../tracker-raft.ts';
import type { Duty } from './duty.ts';

export class Settler implements Duty {
  readonly name = 'settle';
  readonly restMs = limits.settleRestMs;
  /** A seeder may report sums of an entry that this tracker applies only then. */
  readonly wokenBy = ['any-entry', 'reports', 'presence'] as const;
  readonly #deps: { readonly raft: TrackerRaft; readonly proposer: Proposer; readonly roster: Roster; readonly layouts: LayoutMemo };

  constructor(deps: { readonly raft: TrackerRaft; readonly proposer: Proposer; readonly roster: Roster; readonly layouts: LayoutMemo }) {
    this.#deps = deps;
  }

  async round(leadership: Leadership, signal: AbortSignal): Promise<undefined> {
    this.#deps.roster.enter(leadership);
    const items = await readLocal(this.#deps.raft, (queries) => this.#provable(queries));
    for (let at = 0; at < items.length; at += limits.settleItemsMax) {
      await this.#deps.proposer.one({ kind: 'settle', items: items.slice(at, at + limits.settleItemsMax) }, signal, 'frees');
    }
  }

  async #provable(queries: MetaQueries): Promise<SettleItem[]> {
    const items: SettleItem[] = [];
    const { classes, seeders } = await readStored(this.#deps.raft, (stored) => this.#deps.layouts.read(stored));
    const cluster = { seeders: () => seeders, level: metaMachine(this.#deps.raft).level() };
    for (const each of classes) {
      const storageClass = fromClassCode(each.classCode);
      const unsettled = each.partitions.flatMap(({ now, before }, partition) => (before.length > 0 && isCompleteList(storageClass, now, cluster) ? [partition] : []));
      const inventory = unsettled.length === 0 ? [] : await compareInventory(queries, this.#deps.roster, each, unsettled);
      for (const partition of inventory) items.push(...toItem(each, partition));
    }
    return items;
  }
}

function toItem(each: ClassLayout, { partition, lists, seeders }: PartitionInventory): SettleItem[] {
  const proofs: SettleProof[] = [];
  for (const { seeder, comparison } of seeders) {
    const proof = comparison.kind === 'equal' ? comparison.proof : undefined;
    if (proof === undefined || proof.deletionsPending > 0) return [];
    proofs.push({ seeder, index: proof.index, deletionsPending: proof.deletionsPending });
  }
  return [{ classCode: each.classCode, partition, since: lists.since, proofs }];
}
