// What the leader heard from seeders since it leads: heartbeats, space and inventory reports. Memory only: a new leader starts
// empty and asks everybody for everything (docs/ARCHITECTURE.md, "Inventory"). Silence is counted from the later of the last heartbeat and the election.

import type { Clock } from '../../base/clock.ts';
import type { NodeName, SeederId, Term } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { InventoryReport } from '../../model/feed.ts';
import type { SeederInfo } from '../../model/layout.ts';
import { ReportSum } from '../../model/report-sum.ts';
import type { ClassCode } from '../../model/storage-class.ts';
import type { HeartbeatRequest, PartitionRef } from '../../protocol/heartbeat-api.ts';
import type { RepairQueue } from '../../protocol/status-api.ts';
import type { Leadership } from '../../raft/driver/raft-status.ts';
import { bytesToReclaim } from './core/low-space.ts';
import type { SeederEvent } from './duties/wake-ups.ts';
import { HeartbeatHolds } from './heartbeat-holds.ts';
import { measureSpeed, toRepairQueue, unknownSpeed, type RepairSpeed } from './core/repair-speed.ts';

export type SeederSpace = Omit<HeartbeatRequest, 'inventory' | 'seeder' | 'incarnation' | 'reportSum' | 'holdMs'>;

interface Heard {
  atMs: number;
  /** Its clock at that time. */
  wallMs?: number | undefined;
  space: SeederSpace;
  /** What the duties heard of its space last. */
  roomNews: SeederSpace;
  /** `left`: it said goodbye after its last heartbeat. */
  presence: 'here' | 'left';
  readonly reports: Map<string, Reported>;
  reportSum: ReportSum;
  speed: RepairSpeed;
  /** To be told with the next heartbeats. */
  readonly doubts: Map<string, PartitionRef>;
}

interface Reported {
  readonly report: InventoryReport;
  /** Since when every report of the partition wanted something. */
  readonly behindSinceMs?: number;
}

export class Roster {
  readonly holds: HeartbeatHolds;
  readonly #clock: Clock;
  readonly #tell: (news: SeederEvent) => void;
  #term: Term | undefined;
  #sinceMs = 0;
  #heard = new Map<SeederId, Heard>();
  /** When a wiped seeder last asked under its name. */
  readonly #asking = new Map<NodeName, number>();

  /** `tell` hears what may give the leader's duties something to do. */
  constructor(deps: { readonly clock: Clock; readonly tell?: (news: SeederEvent) => void }) {
    this.#clock = deps.clock;
    this.holds = new HeartbeatHolds(deps);
    this.#tell = deps.tell ?? (() => undefined);
  }

  /** Takes a heartbeat in; `full` when this leader lacks reports of the seeder, and needs all of them. */
  hear(leadership: Leadership, beat: HeartbeatRequest): 'changes' | 'full' {
    this.enter(leadership);
    const known = this.#heard.get(beat.seeder);
    const { inventory, seeder, incarnation: _, holdMs: _holdMs, reportSum, ...space } = beat;
    const heard: Heard = known ?? { atMs: 0, space, roomNews: space, presence: 'here', reports: new Map<string, Reported>(), reportSum: new ReportSum(), speed: unknownSpeed, doubts: new Map<string, PartitionRef>() };
    const nowMs = this.#clock.monotonicMs();
    const wasAlive = this.isAlive(seeder);
    const isRoomNews = !wasAlive || isOtherRoom(heard.roomNews, space);
    if (isRoomNews) heard.roomNews = space;
    this.holds.release(seeder);
    heard.atMs = nowMs;
    heard.wallMs = beat.wallMs;
    heard.speed = measureSpeed(heard.speed, { atMs: nowMs, fetchedBytes: beat.upkeep.fetchedBytes });
    heard.presence = 'here';
    heard.space = space;
    const before = inventory.map((report) => heard.reports.get(reportKey(report))?.report);
    const hasNewSums = inventory.some((report, i) => !hasSameSums(before[i], report));
    const hasNewReport = hasNewSums || inventory.some((report, i) => before[i]?.index !== report.index);
    for (const report of inventory) {
      const old = heard.reports.get(reportKey(report))?.report;
      if (old !== undefined) heard.reportSum.toggle(old);
      heard.reportSum.toggle(report);
      const since = report.wanted === undefined ? {} : { behindSinceMs: heard.reports.get(reportKey(report))?.behindSinceMs ?? nowMs };
      heard.reports.set(reportKey(report), { report, ...since });
    }
    this.#heard.set(seeder, heard);
    if (!wasAlive) this.#tell('presence');
    if (isRoomNews) this.#tell('space');
    if (hasNewReport) this.#tell('reports');
    if (hasNewSums) this.#tell('sums');
    if (reportSum === undefined) return known === undefined ? 'full' : 'changes';
    if (reportSum === heard.reportSum.text) return 'changes';
    // Some of what it has may be old by now, and nothing tells which.
    this.forgetReports(seeder);
    return 'full';
  }

  /** Over all reports of the seeder. */
  reportSum(seeder: SeederId): string | undefined {
    return this.#heard.get(seeder)?.reportSum.text;
  }

  /** A seeder with an empty disk asks to be let in under a name that belongs to another one. */
  hearAsking(name: NodeName): void {
    // Who asks has its place in the cluster under that name: there are never more of them than seeders.
    this.#asking.set(name, this.#clock.monotonicMs());
  }

  /** The empty disk has been admitted, so it must not be offered for replacement again. */
  forgetAsking(name: NodeName): void {
    this.#asking.delete(name);
  }

  isAsking(name: NodeName): boolean {
    const askedMs = this.#asking.get(name);
    return askedMs !== undefined && this.#clock.monotonicMs() - askedMs < limits.suspectMs;
  }

  /** It stops cleanly: what it said before is no sign of life any more. */
  signOff(seeder: SeederId): void {
    const heard = this.#heard.get(seeder);
    if (heard !== undefined) heard.presence = 'left';
  }

  /** It starts again: what an earlier process of it held is to be reported anew. */
  forgetReports(seeder: SeederId): void {
    const heard = this.#heard.get(seeder);
    if (heard === undefined) return;
    heard.reports.clear();
    heard.reportSum = new ReportSum();
  }

  /** Whoever does not lead hears nothing, and what it heard when it led is old. */
  leave(): void {
    this.#term = undefined;
    this.#heard = new Map();
  }

  /** Forgets everything that an earlier leadership heard. */
  enter(leadership: Leadership): void {
    if (this.#term === leadership.term) return;
    this.#term = leadership.term;
    this.#sinceMs = leadership.sinceMs;
    this.#heard = new Map();
  }

  /** Milliseconds of silence, by the monotonic clock. The time for which its heartbeat was held does not count. */
  silentMs(seeder: SeederId): number {
    return Math.min(this.sinceHeartbeatMs(seeder), this.#clock.monotonicMs() - this.holds.heldUntilMs(seeder));
  }

  sinceHeartbeatMs(seeder: SeederId): number {
    return this.#clock.monotonicMs() - Math.max(this.#heard.get(seeder)?.atMs ?? 0, this.#sinceMs);
  }

  /** A heartbeat came lately, and no goodbye after it. */
  isAlive(seeder: SeederId): boolean {
    return this.#heard.get(seeder)?.presence === 'here' && this.silentMs(seeder) < limits.suspectMs;
  }

  /** The same, and also of one that was up when this leader was elected and has had no time to be heard yet. */
  mayBeAlive({ id, state }: Pick<SeederInfo, 'id' | 'state'>): boolean {
    return this.isAlive(id) || (state === 'up' && !this.#heard.has(id) && this.silentMs(id) < limits.suspectMs);
  }

  /** Whether enough seeders are alive to store a chunk, and they are not short of space. */
  canStore(): boolean {
    const spaces = [...this.#heard].filter(([id]) => this.isAlive(id)).map(([, { space }]) => space);
    return spaces.length >= (this.#heard.size > 1 ? 2 : 1) && bytesToReclaim(spaces) === 0;
  }

  /** What the clock of a seeder that is alive says now. */
  wallMsOf(seeder: SeederId): number | undefined {
    const wallMs = this.isAlive(seeder) ? this.#heard.get(seeder)?.wallMs : undefined;
    return wallMs === undefined ? undefined : wallMs + this.sinceHeartbeatMs(seeder);
  }

  space(seeder: SeederId): SeederSpace | undefined {
    return this.#heard.get(seeder)?.space;
  }

  /** How much of what it could hold it holds, or would with `more` bytes: 0 to 1 and above. A disk that others fill counts as small, not as full. */
  fullness(seeder: Pick<SeederInfo, 'id' | 'capacityBytes'>, more = 0): number {
    const space = this.space(seeder.id);
    if (space === undefined) return 0;
    const usedBytes = space.chunkBytes - (space.savedBytes ?? 0);
    return (usedBytes + more) / Math.max(1, Math.min(seeder.capacityBytes, usedBytes + space.freeBytes));
  }

  /** Those that get no new places. */
  full(seeders: readonly Pick<SeederInfo, 'id' | 'capacityBytes'>[]): ReadonlySet<SeederId> {
    return new Set(seeders.flatMap((seeder) => (this.fullness(seeder) > limits.fullShare ? [seeder.id] : [])));
  }

  /** Only of a seeder that is alive and follows the feed: nobody knows what a silent one, or one with a closed store, has missed since. */
  report(seeder: SeederId, ref: { readonly classCode: ClassCode; readonly partition: number; readonly of: number }): InventoryReport | undefined {
    const heard = this.#heard.get(seeder);
    if (heard === undefined || heard.space.condition === 'closed' || !this.isAlive(seeder)) return undefined;
    const report = heard.reports.get(reportKey(ref))?.report;
    return report?.of === ref.of ? report : undefined;
  }

  /** How long the seeder has lacked chunks of the partition without a break; 0 when it lacks none. */
  behindMs(seeder: SeederId, ref: { readonly classCode: ClassCode; readonly partition: number }): number {
    const since = this.#heard.get(seeder)?.reports.get(reportKey(ref))?.behindSinceMs;
    return since === undefined ? 0 : this.#clock.monotonicMs() - since;
  }

  /** `unheard`: this leader cannot say yet. */
  presence(seeder: SeederId): 'here' | 'away' | 'unheard' {
    const heard = this.#heard.get(seeder);
    if (this.#term === undefined) return 'unheard';
    if (heard?.presence === 'left' || heard?.space.condition === 'closed' || this.silentMs(seeder) >= limits.suspectMs) return 'away';
    return heard === undefined ? 'unheard' : 'here';
  }

  /** Its sums of the partition contradict the state: it is to compare them slice by slice. */
  doubt(seeder: SeederId, { classCode, partition }: PartitionRef): void {
    this.#heard.get(seeder)?.doubts.set(reportKey({ classCode, partition }), { classCode, partition });
    this.holds.release(seeder);
  }

  hasDoubts(seeder: SeederId): boolean {
    return (this.#heard.get(seeder)?.doubts.size ?? 0) > 0;
  }

  /** As many as one answer carries; a lost answer is made up for by the next comparison. */
  takeDoubts(seeder: SeederId): readonly PartitionRef[] {
    const doubts = this.#heard.get(seeder)?.doubts;
    const taken = [...(doubts ?? [])].slice(0, limits.doubtsPerHeartbeat);
    for (const [key] of taken) doubts?.delete(key);
    return taken.map(([, ref]) => ref);
  }

  /** What seeders that are here still have to fetch. */
  repairQueue(): RepairQueue {
    const here = [...this.#heard].filter(([seeder]) => this.presence(seeder) === 'here');
    return toRepairQueue(here.map(([, { space, speed }]) => ({ chunks: space.upkeep.wantedChunks, bytes: space.upkeep.wantedBytes, speed })));
  }
}

/** Small changes of a disk's space change no plan. */
function isOtherRoom(old: SeederSpace, next: SeederSpace): boolean {
  const step = next.totalBytes * limits.spaceNewsShare;
  const isFar = (one: number, other: number): boolean => Math.abs(one - other) > step;
  return old.condition !== next.condition || old.totalBytes !== next.totalBytes || isFar(old.freeBytes, next.freeBytes) || isFar(old.chunkBytes, next.chunkBytes);
}

function hasSameSums(old: InventoryReport | undefined, next: InventoryReport): boolean {
  if (old === undefined || old.of !== next.of) return false;
  return old.digest === next.digest && old.count === next.count && old.wanted?.sum === next.wanted?.sum && old.deletionsPending === next.deletionsPending;
}

function reportKey(ref: { readonly classCode: ClassCode; readonly partition: number }): string {
  return `${ref.classCode}/${ref.partition}`;
}
