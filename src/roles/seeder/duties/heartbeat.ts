// Duty: tell the leader once a second that this seeder lives, how much space it has, and what it holds of its partitions.
// Reports are sent when they changed, with one sum over all that the leader should have. When its own sum differs it asks for all of them.

import { mustExist } from '../../../base/assert.ts';
import type { Clock } from '../../../base/clock.ts';
import type { Incarnation, LogIndex, SeederId } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import type { InventoryReport } from '../../../model/feed.ts';
import { ReportSum } from '../../../model/report-sum.ts';
import type { HeartbeatAnswer } from '../../../protocol/heartbeat-api.ts';
import type { ChunkStore } from '../../../storage/chunks/chunk-store.ts';
import { partitionKey } from '../partition-ledger.ts';
import type { Trackers } from '../trackers.ts';
import type { Upkeep } from '../upkeep.ts';
import type { FeedFollower, ReportableRow } from './follow-feed.ts';

type Follower = Pick<FeedFollower, 'reportable' | 'doubt' | 'version'>;

interface HeartbeatOptions {
  readonly self: () => SeederId;
  readonly incarnation: Incarnation;
}

interface HeartbeatDeps {
  readonly clock?: Pick<Clock, 'wallMs'>;
  readonly store: ChunkStore;
  readonly follower: Follower;
  readonly trackers: Pick<Trackers, 'heartbeat'>;
  readonly upkeep: Upkeep;
}

interface Marked {
  readonly report: InventoryReport;
  readonly row: ReportableRow;
}

/** Partitions whose reports the leader has, though as of an older index; `place` decides when each has its turn. */
interface Aged {
  /** Of the store and the follower, as long as which they are all that is left to tell. */
  readonly version: string;
  readonly rows: readonly { readonly row: ReportableRow; readonly place: number }[];
}

export class Heartbeat {
  readonly #options: HeartbeatOptions;
  readonly #deps: HeartbeatDeps;
  /** What the leader has, by partition. */
  readonly #told = new Map<number, Marked>();
  #sum = new ReportSum();
  /** Leaders of the first release do not compare sums, and get every report again and again. */
  #leader: 'compares' | 'only-hears' = 'only-hears';
  /** Of the store and the follower, when the leader had everything as it was. */
  #toldAll: string | undefined;
  #aged: Aged | undefined;
  #beats = 0;
  /** How many beats the present one stands for. */
  #step = 1;
  /** The trackers' index, if their last response said that they are in quiet mode. */
  #quietAt: LogIndex | undefined;

  constructor(options: HeartbeatOptions, deps: HeartbeatDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  /** The trackers are in quiet mode, and this seeder has followed the feed to its end. */
  get isQuiet(): boolean {
    return this.#quietAt !== undefined && this.#quietAt <= this.#deps.store.cursor();
  }

  /** Another text whenever the leader has to hear something. */
  news(): string {
    const { store, follower, upkeep } = this.#deps;
    return [store.version(), store.condition(), follower.version(), ...Object.values(upkeep.report)].join(' ');
  }

  /** One heartbeat; answers the newest layout version. With `held` the leader may hold its response; `beats` have passed since the last one. */
  async round(signal: AbortSignal, held?: { readonly beats: number }): Promise<LogIndex> {
    const { store, follower, upkeep } = this.#deps;
    this.#step = held?.beats ?? 1;
    // Read first: what changes from now on counts as not told.
    const version = `${store.version()} ${follower.version()}`;
    const { due, aged } = version === this.#toldAll ? { due: [], aged: [] } : await this.#due(version);
    this.#toldAll = undefined;
    this.#aged = undefined;
    for (const marked of due) this.#tell(marked);
    let answer: HeartbeatAnswer;
    try {
      answer = await this.#beat(due.map(({ report }) => report), held !== undefined && aged !== undefined ? { holdMs: limits.heartbeatHoldMs } : {}, signal);
    } catch (error) {
      this.#quietAt = undefined;
      // The leader may have them or not: they are told again.
      for (const { report } of due) this.#untell(report);
      throw error;
    }
    this.#quietAt = answer.quiet === true && answer.doubts === undefined && answer.resend === 'changes' ? answer.index : undefined;
    this.#leader = answer.reportSum === undefined ? 'only-hears' : 'compares';
    if (answer.resend === 'full') {
      this.#told.clear();
      this.#sum = new ReportSum();
    } else if (this.#leader === 'compares' && aged !== undefined) {
      if (aged.length === 0) this.#toldAll = version;
      else this.#aged = { version, rows: aged };
    }
    upkeep.obey(answer.orders);
    follower.doubt(answer.doubts ?? []);
    return answer.layout;
  }

  /**
   * What goes with this heartbeat, and which reports are aged afterwards; no answer to that while there is news that has to wait.
   * While nothing changes, only the aged ones that have their turn are looked at: summing up a thousand partitions takes milliseconds.
   */
  async #due(version: string): Promise<{ readonly due: readonly Marked[]; readonly aged?: Aged['rows'] }> {
    this.#beats += this.#step;
    const known = this.#aged?.version === version ? this.#aged.rows : undefined;
    const rows = known ?? this.#deps.follower.reportable().map((row, place) => ({ row, place }));
    const asked = known === undefined ? rows : rows.filter((each) => this.#hasTurn(each));
    const reports = await this.#deps.store.inventory(asked.map(({ row }) => row));
    const news: Marked[] = [];
    const renewed: Marked[] = [];
    const aged = known === undefined ? [] : rows.filter((each) => !this.#hasTurn(each));
    reports.forEach((report, i) => {
      const each = mustExist(asked[i], 'a report for each partition that was asked about');
      const marked = { report, row: each.row };
      const told = this.#told.get(partitionKey(report));
      if (told === undefined || isNews(marked, told)) return void news.push(marked);
      if (this.#leader === 'compares' && told.report.index === report.index) return;
      if (this.#hasTurn(each)) renewed.push(marked);
      else aged.push(each);
    });
    const all = [...news, ...renewed];
    const due = all.slice(0, limits.reportsPerHeartbeat);
    return due.length < all.length ? { due } : { due, aged };
  }

  /** In turns all of them are told again: a leader can compare only recent reports. */
  #hasTurn({ row, place }: Aged['rows'][number]): boolean {
    const isQuiet = this.#leader === 'compares' && row.lists === 'settled';
    return (place + this.#beats) % (isQuiet ? limits.quietRenewalBeats : limits.reportRenewalBeats) < this.#step;
  }

  #tell(marked: Marked): void {
    this.#untell(marked.report);
    this.#told.set(partitionKey(marked.report), marked);
    this.#sum.toggle(marked.report);
  }

  #untell(report: InventoryReport): void {
    const told = this.#told.get(partitionKey(report));
    if (told === undefined) return;
    this.#told.delete(partitionKey(report));
    this.#sum.toggle(told.report);
  }

  async #beat(inventory: readonly InventoryReport[], hold: { readonly holdMs?: number }, signal: AbortSignal): Promise<HeartbeatAnswer> {
    const space = await this.#deps.store.space();
    return this.#deps.trackers.heartbeat({
      seeder: this.#options.self(), incarnation: this.#options.incarnation, ...space, ...hold, ...(this.#deps.clock && { wallMs: this.#deps.clock.wallMs() }),
      condition: this.#deps.store.condition(), cursor: this.#deps.store.cursor(), upkeep: this.#deps.upkeep.report, inventory, reportSum: this.#sum.text,
    }, signal);
  }
}

/**
 * Compares everything but the index: an unchanged report stays true while the feed moves on without touching the partition. An event of
 * the partition is news even when what is held stays as it was: a chunk that is live and not held shows in no count. So is a new
 * listing, because settling wants a report from after the list changed.
 */
function isNews({ report, row }: Marked, { report: told, row: toldRow }: Marked): boolean {
  return report.count !== told.count || report.digest !== told.digest || report.others !== told.others || report.deletionsPending !== told.deletionsPending
    || report.wanted?.sum !== told.wanted?.sum || row.completeAt !== toldRow.completeAt || row.touchedAt !== toldRow.touchedAt;
}
