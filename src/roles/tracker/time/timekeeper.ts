// Gives the leader's entries their wall time. While its clock continues the log, that is the clock's time. Otherwise the
// clock is reviewed before the next entry, and the verdict is recorded in the log. Below format level 6 the verdict is
// kept in memory, and so does not outlast this leader.

import { Mutex } from '../../../async/mutex.ts';
import type { Clock } from '../../../base/clock.ts';
import type { ClusterAge, Term, WallMillis } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import type { LeaderTime } from '../../../model/access.ts';
import type { ClusterStatus } from '../../../protocol/status-api.ts';
import type { Entry, Command } from '../../../storage/meta/core/command.ts';
import { changeTable } from '../../../storage/meta/core/records/records-change.ts';
import {
  type TimePoint,
  noTimeRecord,
  type TimeRecord,
  timeRecordOf,
  extrapolate,
  type ClockReview,
  afterReview,
} from '../../../storage/meta/core/time/time-record.ts';
import { safeTime, believedTime } from '../../../storage/meta/core/time/trusted-time.ts';
import type { MetaMachine } from '../../../storage/meta/machine.ts';
import { clocksAgree, judgeClock } from '../../../storage/meta/core/time/judge-clock.ts';
import { mustLead } from '../must-lead.ts';
import { type TrackerRaft, metaMachine } from '../tracker-raft.ts';

export interface TimekeeperDeps {
  readonly raft: TrackerRaft;
  readonly clock: Clock;
  readonly clusterAge: () => ClusterAge;
  /** The wall clocks of the other trackers. */
  readonly peerClocks?: ((signal: AbortSignal) => Promise<readonly number[]>) | undefined;
  readonly append: (time: Omit<Entry, 'commands'>, command: Command, signal: AbortSignal) => Promise<unknown>;
}

export class Timekeeper {
  readonly #deps: TimekeeperDeps;
  readonly #reviewing = new Mutex({ waitersMax: limits.proposalsMax });
  #term: Term | undefined;
  /** The time of the last entry. */
  #last: TimePoint = { age: 0 as ClusterAge, wallMs: 0 };
  #unrecorded = noTimeRecord;
  /** The wall clock minus the cluster age at the last review. */
  #reviewedOffsetMs = 0;
  #reviews = 0;

  constructor(deps: TimekeeperDeps) {
    this.#deps = deps;
  }

  get record(): TimeRecord {
    const machine = metaMachine(this.#deps.raft);
    return machine.level() >= 6 ? timeRecordOf(machine.rows) : this.#unrecorded;
  }

  /** Whether `review` must precede the next `stamp`. */
  get isReviewDue(): boolean {
    if (this.#reviews > 0 || this.#term !== this.#deps.raft.leadership()?.term) return true;
    const { age, wallMs } = this.#reading();
    return !clocksAgree(wallMs, this.record.doubt ? age + this.#reviewedOffsetMs : extrapolate(this.#last, age));
  }

  stamp(): Omit<Entry, 'commands'> {
    const [{ age, wallMs }, { doubt, floorMs }] = [this.#reading(), this.record];
    this.#last = { age, wallMs: doubt ? extrapolate(this.#last, age) : Math.max(wallMs, this.#last.wallMs) };
    const isRecorded = metaMachine(this.#deps.raft).level() >= 6;
    return { clusterAge: age, wallMs: Math.max(this.#last.wallMs, isRecorded ? 0 : floorMs) as WallMillis };
  }

  /** The time by which the leader deletes. A leap counts only once it has been reviewed. */
  async safeTime(signal: AbortSignal): Promise<LeaderTime> {
    if (this.isReviewDue) await this.review(signal);
    return safeTime(this.record, this.#reading());
  }

  async status(signal: AbortSignal): Promise<NonNullable<ClusterStatus['clock']>> {
    const safe = await this.safeTime(signal);
    const { wallMs } = believedTime(this.record, { age: safe.age, wallMs: this.#reading().wallMs });
    const leapMs = clocksAgree(wallMs, safe.wallMs) ? 0 : wallMs - safe.wallMs;
    return { wallMs, doubted: this.record.doubt !== undefined, leapMs };
  }

  async review(signal: AbortSignal, reason: 'due' | 'routine' | 'confirm' = 'due'): Promise<void> {
    this.#reviews += 1;
    try {
      await this.#reviewing.run(signal, () => this.#review(reason, signal));
    } finally {
      this.#reviews -= 1;
    }
  }

  async #review(reason: 'due' | 'routine' | 'confirm', signal: AbortSignal): Promise<void> {
    const { raft, peerClocks } = this.#deps;
    const { term } = mustLead(raft);
    const isNewTerm = term !== this.#term;
    if (isNewTerm)
      this.#last = (await raft.useMachine(() => lastTimeOf(metaMachine(raft), this.record))) ?? this.#reading();
    const first = this.#reading();
    const isSteady = this.record.doubt
      ? !isNewTerm && reason === 'due' && clocksAgree(first.wallMs, first.age + this.#reviewedOffsetMs)
      : clocksAgree(first.wallMs, extrapolate(this.#last, first.age));
    // While changes are recorded at the floor, only the reviews say when they really happened.
    const needsRecord =
      (isNewTerm && first.wallMs < this.record.floorMs) || first.age - this.#last.age > limits.clockRecordMs;
    if (!isSteady || needsRecord || reason === 'confirm') {
      const peersMs = isSteady || reason === 'confirm' ? [] : ((await peerClocks?.(signal)) ?? []);
      const { age, wallMs: clockMs } = this.#reading();
      const expectedMs =
        isSteady && !this.record.doubt ? Math.max(clockMs, this.#last.wallMs) : extrapolate(this.#last, age);
      const review =
        reason === 'confirm'
          ? ({ verdict: 'confirmed', expectedMs, clockMs } as const)
          : judgeClock({ record: this.record, age, expectedMs, clockMs, peersMs });
      // Other trackers cannot learn of a doubt below level 6. By their clocks, a new login would have expired already.
      const isLeap = review?.verdict === 'doubted' && clockMs > expectedMs && metaMachine(raft).level() < 6;
      if (review !== undefined) await this.#record(isLeap ? { ...review, verdict: 'believed' } : review, age, signal);
      this.#reviewedOffsetMs = clockMs - age;
    }
    this.#term = term;
  }

  async #record(review: ClockReview, age: ClusterAge, signal: AbortSignal): Promise<void> {
    const machine = metaMachine(this.#deps.raft);
    const wallMs = (review.verdict === 'doubted' ? review.expectedMs : review.clockMs) as WallMillis;
    // If the outcome is unknown, the next review reads it from the state.
    this.#term = undefined;
    if (machine.level() >= 6) await this.#deps.append({ clusterAge: age, wallMs }, { kind: 'clock', review }, signal);
    else this.#unrecorded = afterReview(this.#unrecorded, review, { index: machine.progress().index, age });
    this.#last = { age, wallMs };
  }

  #reading(): TimePoint {
    return { age: this.#deps.clusterAge(), wallMs: Math.max(0, Math.floor(this.#deps.clock.wallMs())) };
  }
}

/** The newest time that a state knows. `record` is the state's own, unless the format level is too low for that. */
export async function lastTimeOf(
  machine: MetaMachine,
  { last, floorMs }: TimeRecord = timeRecordOf(machine.rows),
): Promise<TimePoint | undefined> {
  const [change] = await machine.queries.pinned((view) => view.scan(changeTable, { order: 'descending' }, 1));
  const known = [change && change.row.wallMs > floorMs ? change.row : undefined, machine.lastEntryTime, last];
  return known.reduce((newest, each) => (each && each.age >= (newest?.age ?? 0) ? each : newest), undefined);
}
