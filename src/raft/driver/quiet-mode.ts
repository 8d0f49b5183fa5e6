// Quiet mode: while nothing is written, the leader sends one heartbeat per long period and includes that period in it,
// and followers stop ticking until a heartbeat is overdue. It only pauses and resumes Raft's logical clock, so a
// mistake here can delay an election, but cannot violate safety (src/raft/DESIGN.md, "Quiet mode").

import { emptyBytes } from '../../base/bytes.ts';
import type { CancelTimer, Clock } from '../../base/clock.ts';
import { limits } from '../../base/limits.ts';
import type { RawNode } from '../core/raw-node.ts';
import { type Message, noNode } from '../core/types.ts';
import type { RaftTiming } from './raft-options.ts';
import type { Ticker } from './ticker.ts';

export interface QuietModeDeps {
  readonly clock: Clock;
  readonly core: Pick<RawNode, 'status' | 'basicStatus' | 'tick'>;
  readonly ticker: Pick<Ticker, 'restart'>;
  readonly applied: () => number;
  /** Nothing else on this tracker needs ticks, and every member supports quiet mode. */
  readonly isIdle: () => boolean;
  readonly wakePeers: () => void;
  readonly changed: () => void;
}

/** The messages that reads cause. Any other message indicates activity. */
const readTypes: ReadonlySet<Message['type']> = new Set(['MsgHeartbeatResp', 'MsgReadIndex', 'MsgReadIndexResp']);

export class QuietMode {
  readonly #timing: RaftTiming;
  readonly #deps: QuietModeDeps;
  readonly #electionMs: number;
  /** Followers that have responded since the leader last checked. */
  readonly #responded = new Set<number>();
  #isOn = false;
  /** The next outgoing messages include the periodic heartbeat. */
  #isHeartbeatDue = false;
  #idleTicks = 0;
  #cancelReadWatch: CancelTimer | undefined;

  constructor(timing: RaftTiming, deps: QuietModeDeps) {
    this.#timing = timing;
    this.#deps = deps;
    this.#electionMs = timing.electionTicks * timing.tickMs;
  }

  get isOn(): boolean {
    return this.#isOn;
  }

  /** Leaves quiet mode and wakes the other trackers, after a local event that needs ticks. */
  wake(): void {
    if (this.#isOn) this.#deps.wakePeers();
    this.leave();
  }

  /** Leaves quiet mode without waking the other trackers. */
  leave(): void {
    this.#idleTicks = 0;
    if (!this.#isOn) return;
    this.#isOn = false;
    this.close();
    const { core, ticker, changed } = this.#deps;
    ticker.restart(this.#timing.tickMs);
    // A leader sends its next heartbeat sooner. A follower has received nothing for a long time, so it need not wait a
    // whole timeout.
    const ticks = Math.floor(this.#timing.electionTicks * limits.quietWakeElectionShare);
    for (let tick = 0; tick < ticks; tick += 1) core.tick();
    changed();
  }

  /** Called before the core's tick. */
  tick(): void {
    // A follower's tick in quiet mode means that the leader's heartbeat is overdue.
    if (this.#deps.core.basicStatus().role !== 'leader' || !this.#isIdle()) {
      this.wake();
      return;
    }
    this.#idleTicks += 1;
    if (this.#idleTicks < limits.quietAfterElections * this.#timing.electionTicks) return;
    if (this.#checkFollowers() === 'current') this.#scheduleHeartbeat();
    else this.wake();
  }

  /** Called before the core steps a peer's message, which may reset its election timeout. */
  beforeStep({ type, from, rejectHint: periodMs }: Message): void {
    if (type === 'MsgHeartbeatResp') this.#responded.add(from);
    if (!readTypes.has(type) && (type !== 'MsgHeartbeat' || periodMs === 0)) this.leave();
  }

  /** `beat`: it was the periodic heartbeat of a quiet leader. The heartbeats of reads do not count, since they reach only a majority. */
  afterStep({ type, from, term, context, rejectHint: periodMs }: Message): 'beat' | 'other' {
    if (type !== 'MsgHeartbeat' || periodMs === 0 || context.length > 0) return 'other';
    const status = this.#deps.core.basicStatus();
    if (status.lead !== from || status.term !== term) return 'other';
    if (this.#isIdle()) this.#enter(Math.min(periodMs, this.#periodMs) + this.#electionMs);
    else this.#deps.wakePeers();
    return 'beat';
  }

  /** Heartbeats carry the period in `rejectHint`, which the core does not use in them. */
  mark(messages: readonly Message[]): readonly Message[] {
    if (!this.#isOn) return messages;
    const outgoing = this.#isHeartbeatDue ? messages.flatMap(withPeriodicHeartbeat) : messages;
    this.#isHeartbeatDue = false;
    return outgoing.map((each) => (each.type === 'MsgHeartbeat' ? { ...each, rejectHint: this.#periodMs } : each));
  }

  /** A pending read needs ticks to be retried, and may mean that the leader has failed. */
  watchReads(waiting: number): void {
    if (!this.#isOn || waiting === 0) this.close();
    else
      this.#cancelReadWatch ??= this.#deps.clock.schedule(limits.readRoundTicks * this.#timing.tickMs, () =>
        this.wake(),
      );
  }

  close(): void {
    this.#cancelReadWatch?.();
    this.#cancelReadWatch = undefined;
  }

  get #periodMs(): number {
    return limits.quietPeriodElections * this.#electionMs;
  }

  #isIdle(): boolean {
    const { commit, lastIndex } = this.#deps.core.basicStatus();
    return commit === lastIndex && this.#deps.applied() === commit && this.#deps.isIdle();
  }

  #checkFollowers(): 'current' | 'behind' {
    const { id, lastIndex, leadTransferee, progress } = this.#deps.core.status();
    const areCurrent = [...progress].every(
      ([peer, { match }]) => match === lastIndex && (peer === id || this.#responded.has(peer)),
    );
    this.#responded.clear();
    return areCurrent && leadTransferee === noNode ? 'current' : 'behind';
  }

  /** Makes the core send a heartbeat on the next tick. */
  #scheduleHeartbeat(): void {
    this.#enter(this.#periodMs);
    this.#isHeartbeatDue = true;
    for (let tick = 1; tick < this.#timing.heartbeatTicks; tick += 1) this.#deps.core.tick();
  }

  #enter(nextTickMs: number): void {
    this.#deps.ticker.restart(nextTickMs);
    if (this.#isOn) return;
    this.#isOn = true;
    this.#deps.changed();
  }
}

/**
 * While a read is pending, the core puts its context into the periodic heartbeat, and followers would take that for
 * the heartbeat of a read. They would keep their election timers running under a leader that has fallen silent.
 */
function withPeriodicHeartbeat(message: Message): readonly Message[] {
  const hasContext = message.type === 'MsgHeartbeat' && message.context.length > 0;
  return hasContext ? [message, { ...message, context: emptyBytes }] : [message];
}
