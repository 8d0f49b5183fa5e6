// Duty of the leader: keep the layout what the planner says it should be. Plans are pure (`storage/meta/core/placement/place.ts`); this duty
// only asks for one when seeders or lists changed, and proposes it. A class that nobody used gets its first layout when it is asked for.

import { sleep } from '../../../async/sleep.ts';
import type { Clock } from '../../../base/clock.ts';
import { OffshoreError } from '../../../base/errors.ts';
import type { SeederId } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import { countText } from '../../../base/human-format.ts';
import type { Layout } from '../../../model/layout.ts';
import { formatStorageClass, fromClassCode, widthOf, type ClassCode } from '../../../model/storage-class.ts';
import type { Logger } from '../../../observe/log.ts';
import type { Leadership } from '../../../raft/driver/raft-status.ts';
import { planLayout, type PlanOptions } from '../../../storage/meta/core/placement/place.ts';
import { isWritableMirror } from '../../../storage/meta/core/placement/short-lists.ts';
import { layoutFact, settingsFact } from '../../../storage/meta/core/records/records-facts.ts';
import { placesOf } from '../core/seeder-plan.ts';
import type { LayoutMemo } from '../layout-memo.ts';
import type { Proposer } from '../proposer.ts';
import type { Roster } from '../roster.ts';
import { readLocal, type TrackerRaft } from '../tracker-raft.ts';
import type { Duty } from './duty.ts';

export interface RebalancerDeps {
  readonly raft: TrackerRaft;
  readonly proposer: Proposer;
  readonly layouts: LayoutMemo;
  readonly roster: Roster;
  readonly clock: Clock;
  readonly log: Logger;
}

/** What the simulator has otherwise. Few partitions stay few unless it says when they are too few. */
export type RebalancerTuning = Pick<PlanOptions, 'partitions' | 'slotsMin'>;

/** Everything that a plan depends on. */
interface Conditions {
  readonly layout: Layout;
  /** Live bytes by class. */
  readonly bytes: ReadonlyMap<ClassCode, number>;
  readonly balance: 'on' | 'off';
  readonly full: ReadonlySet<SeederId>;
  readonly awaited: ReadonlySet<SeederId>;
  readonly level: number;
  readonly absent: SeederId | undefined;
}

export class Rebalancer implements Duty {
  readonly name = 'rebalance';
  readonly restMs = limits.dutyRestMs;
  readonly wokenBy = [layoutFact, settingsFact, 'space'] as const;
  readonly #deps: RebalancerDeps;
  readonly #tuning: RebalancerTuning;
  readonly #expectedSeeders: number;
  /** Conditions that the last complete round planned for, as text. */
  #seen: string | undefined;
  /** Seeders that this leader knows, and when the last of them joined. */
  #known: ReadonlySet<SeederId> | undefined;
  #joinedMs = Number.NEGATIVE_INFINITY;
  /** Seeders that were down when this leader last looked. */
  #down: ReadonlySet<SeederId> = new Set();
  /** Since when this leader knows of lost seeders that lists still name. */
  #lostSinceMs: ReadonlyMap<SeederId, number> = new Map();

  constructor(deps: RebalancerDeps, tuning: RebalancerTuning = {}, expectedSeeders = Infinity) {
    this.#expectedSeeders = expectedSeeders;
    this.#deps = deps;
    this.#tuning = tuning.partitions === undefined ? tuning : { slotsMin: 1, ...tuning };
  }

  async round(leadership: Leadership, signal: AbortSignal): Promise<number | undefined> {
    this.#deps.roster.enter(leadership);
    const conditions = await this.#look();
    const { layout, balance, full, awaited, level, absent } = conditions;
    const seen = [layout.version, balance, level, absent, ...full, 'and', ...awaited].join();
    if (seen === this.#seen) return this.#nextMs();
    const returned = layout.seeders.filter((seeder) => seeder.state === 'up' && this.#down.has(seeder.id)).map((seeder) => seeder.id);
    for (const { classCode } of layout.classes) await this.#improve(conditions, classCode, returned, signal);
    this.#seen = seen;
    this.#down = new Set(layout.seeders.filter((seeder) => seeder.state === 'down').map((seeder) => seeder.id));
    return this.#nextMs();
  }

  /** When time alone changes what is planned for. */
  #nextMs(): number | undefined {
    const nowMs = this.#deps.clock.monotonicMs();
    const dates = [this.#joinedMs + limits.joinCalmMs, ...[...this.#lostSinceMs.values()].map((sinceMs) => sinceMs + limits.downMs)];
    const ahead = dates.filter((atMs) => atMs > nowMs);
    return ahead.length === 0 ? undefined : Math.min(...ahead) - nowMs;
  }

  /** Makes the first layout of a class; waits a moment for more seeders than are there, so that its first lists are full ones. */
  async layOut(classCode: ClassCode, signal: AbortSignal): Promise<void> {
    const { clock } = this.#deps;
    const deadlineMs = clock.monotonicMs() + limits.gatherSeedersMs;
    for (;;) {
      const conditions = await this.#look();
      const { classes, seeders } = conditions.layout;
      if (classes.some((each) => each.classCode === classCode)) return;
      const up = seeders.filter((seeder) => seeder.state === 'up').length;
      if (up >= Math.min(widthOf(fromClassCode(classCode)), Math.max(this.#expectedSeeders, seeders.length)) || (up > 0 && clock.monotonicMs() >= deadlineMs)) {
        await this.#improve(conditions, classCode, [], signal);
        return;
      }
      if (clock.monotonicMs() >= deadlineMs) {
        const storageClass = formatStorageClass(fromClassCode(classCode));
        throw new OffshoreError('too-few-copies', { storageClass, seeders: up }, { message: `${storageClass} requires ${countText(widthOf(fromClassCode(classCode)), 'seeder')}, but ${countText(up, 'is', 'are')} up` });
      }
      await sleep(limits.foundRestMs, clock, signal);
    }
  }

  async #look(): Promise<Conditions> {
    const { raft, layouts, roster } = this.#deps;
    const { layout, facts, totals } = await readLocal(raft, async (queries) => ({ layout: await layouts.read(queries), facts: await queries.facts(), totals: await queries.totals() }));
    const balance = this.#joinedLately(layout) ? 'off' : (facts?.settings.balance ?? 'on');
    const absent = facts !== undefined && isWritableMirror(layout.seeders, facts.settings) ? this.#absentHalf(layout) : undefined;
    return { layout, bytes: new Map(totals.classes.map((each) => [each.classCode, each.bytes])), balance, full: roster.full(layout.seeders), awaited: this.#awaited(layout), level: facts?.level ?? 1, absent };
  }

  /** The disk of a mirror that cannot write, provided that the other one can. */
  #absentHalf({ seeders }: Layout): SeederId | undefined {
    const { roster } = this.#deps;
    const isClosed = (id: SeederId): boolean => roster.space(id)?.condition === 'closed';
    if (!seeders.some(({ id, state }) => state === 'up' && !isClosed(id))) return undefined;
    return seeders.find(({ id, state }) => state === 'down' || state === 'maintenance' || (state === 'up' && isClosed(id)))?.id;
  }

  #joinedLately({ seeders }: Layout): boolean {
    const known = this.#known;
    const nowMs = this.#deps.clock.monotonicMs();
    if (known !== undefined && seeders.some(({ id }) => !known.has(id))) this.#joinedMs = nowMs;
    this.#known = new Set(seeders.map(({ id }) => id));
    return nowMs - this.#joinedMs < limits.joinCalmMs;
  }

  /** Lost seeders whose successor has as long to come as a silent seeder has to come back. */
  #awaited(layout: Layout): ReadonlySet<SeederId> {
    const nowMs = this.#deps.clock.monotonicMs();
    const names = new Set(layout.seeders.flatMap((seeder) => (seeder.state === 'removed' ? [] : [seeder.name])));
    const lost = layout.seeders.filter((seeder) => seeder.state === 'removed' && !names.has(seeder.name) && placesOf(layout.classes, seeder.id).partitions > 0);
    this.#lostSinceMs = new Map(lost.map(({ id }) => [id, this.#lostSinceMs.get(id) ?? nowMs]));
    return new Set([...this.#lostSinceMs].flatMap(([id, sinceMs]) => (nowMs - sinceMs < limits.downMs ? [id] : [])));
  }

  async #improve({ layout, bytes, balance, full, awaited, level, absent }: Conditions, classCode: ClassCode, returned: readonly SeederId[], signal: AbortSignal): Promise<void> {
    const present = layout.classes.find((each) => each.classCode === classCode)?.partitions;
    // Moves for balance come in portions, so that a change of seeders meanwhile finds most lists as they were.
    const unsettled = present?.filter((lists) => lists.before.length > 0).length ?? 0;
    const partitions = present?.length ?? 0;
    const portion = Math.floor(partitions * Math.max(limits.balancePortionShare, limits.balancePortionBytes / Math.max(1, bytes.get(classCode) ?? 0)));
    const optionalMovesMax = present === undefined ? Number.POSITIVE_INFINITY : balance === 'off' ? 0 : Math.max(0, portion - unsettled);
    const plan = planLayout(layout, classCode, { ...this.#tuning, returned, full, awaited, level, absent, optionalMovesMax });
    const storageClass = formatStorageClass(fromClassCode(classCode));
    if (plan.advice === 'split' && present !== undefined) {
      const { index } = await this.#deps.proposer.one({ kind: 'split', classCode, partitions: plan.partitions }, signal, 'frees');
      this.#deps.log.info('layout.split', { storageClass, version: index, partitions: 2 * plan.partitions });
      return;
    }
    // A first layout names every partition at once; it has few.
    const movesMax = present === undefined ? Math.max(1, plan.moves.length) : limits.layoutMovesMax;
    for (let at = 0; at < plan.moves.length; at += movesMax) {
      const moves = plan.moves.slice(at, at + movesMax);
      const { index } = await this.#deps.proposer.one({ kind: 'set-layout', classCode, partitions: plan.partitions, basedOn: layout.version, moves }, signal, 'frees');
      this.#deps.log.info('layout.changed', { storageClass, version: index, moves: moves.length, partitions: plan.partitions });
    }
  }
}
