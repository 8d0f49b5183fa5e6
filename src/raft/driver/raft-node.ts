// One tracker's seat in the cluster's Raft group: the facade of the driver. It owns the life cycle (open, start, stop) and refuses what
// the present phase does not allow; the work is done by the loop and what hangs on it.

import { anySignal, mustNotBeAborted } from '../../async/abort.ts';
import { sleep } from '../../async/sleep.ts';
import { assert, mustExist } from '../../base/assert.ts';
import { OffshoreError, isOffshoreError } from '../../base/errors.ts';
import type { ClusterId, LogIndex, NodeId } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { Answer } from '../../protocol/send.ts';
import type { StateMachine, StatePin } from '../../storage/state-machine.ts';
import { findSeat, firstBatch } from './members/bootstrap.ts';
import { encodeClusterConfig, foundingConfig } from './members/cluster-config.ts';
import type { CurrentState } from './state/current-state.ts';
import type { IdentityAnswer } from './members/identity-answer.ts';
import { openIdentity, type Identity } from './members/identity-file.ts';
import type { LogIdentity, LogStore } from './log/log-store.ts';
import { decodeFounding, decodeRestoring } from './members/member-codec.ts';
import { Membership } from './members/membership.ts';
import type { Member, TrackerAddress } from './members/members.ts';
import type { RaftDeps, RaftOptions, RaftTiming } from './raft-options.ts';
import { RaftLoop } from './raft-loop.ts';
import { answerRaftRoute } from './raft-routes.ts';
import type { Leadership, Proposed, ProposalUrgency, RaftPhase, RaftStatus } from './raft-status.ts';
import { checkIdentity, openLog, restoreState } from './state/restore.ts';
import type { Trimmed } from './housekeeping.ts';
import { statusOf } from './status-of.ts';
import type { Hello, RaftStreamOwner } from './transport/stream.ts';
import { bestSuccessor } from './members/successor.ts';

/** What exists once the tracker has its place. */
interface Seated<Result> {
  readonly log: LogIdentity;
  readonly loop: RaftLoop<Result>;
  readonly membership: Membership;
}

const defaultTiming: RaftTiming = { tickMs: limits.tickMs, heartbeatTicks: limits.heartbeatTicks, electionTicks: limits.electionTicks };

export class RaftNode<Result> implements AsyncDisposable {
  /** Resolves, never rejects, with the error after which the process must end (G7). */
  readonly failed: Promise<unknown>;
  readonly #options: RaftOptions;
  readonly #deps: RaftDeps<Result>;
  readonly #timing: RaftTiming;
  readonly #settleFailed: (error: unknown) => void;
  readonly #stopping = new AbortController();
  #identity: Identity;
  #phase: RaftPhase = 'opened';
  #seated: Seated<Result> | undefined;
  /** Until the log was opened nobody knows whether this tracker is empty, and it must not say so. */
  #log: 'unknown' | 'empty' = 'unknown';
  /** A stop closes the state only after what runs was let finish. */
  #state: 'usable' | 'closed' = 'usable';
  #started: Promise<void> = Promise.resolve();

  private constructor(options: RaftOptions, deps: RaftDeps<Result>, identity: Identity) {
    this.#options = options;
    this.#deps = deps;
    this.#identity = identity;
    this.#timing = options.timing ?? defaultTiming;
    let settle: (error: unknown) => void = () => undefined;
    this.failed = new Promise((resolve) => { settle = resolve; });
    this.#settleFailed = settle;
  }

  /** Draws and fsyncs this tracker's incarnation; afterwards `handle` and `streamOwner` may be wired to the HTTP server. Nothing runs yet. */
  static async open<Result>(options: RaftOptions, deps: RaftDeps<Result>): Promise<RaftNode<Result>> {
    return new RaftNode(options, deps, await openIdentity(options, deps));
  }

  /** Restarts from disk, or founds or joins the cluster, then runs. Waits for the other initial trackers as long as `signal` allows; not for a leader. */
  start(signal: AbortSignal): Promise<void> {
    assert(this.#phase === 'opened', 'a node is started once');
    this.#phase = 'waiting';
    this.#started = this.#start(anySignal([signal, this.#stopping.signal]));
    return this.#started;
  }

  /** Answers the routes under `/raft/v1/`; undefined for any other path. */
  handle(request: { readonly method: string; readonly path: string }): Promise<Answer> | undefined {
    return answerRaftRoute(request, { identity: () => this.#identityAnswer(), snapshots: () => this.#seated?.loop.snapshots });
  }

  /** What platform/raft-stream's `RaftStreamServer` serves. */
  get streamOwner(): RaftStreamOwner {
    return {
      judge: (hello: Hello) => (this.#phase === 'running' ? this.#mustBeSeated().loop.transport.judge(hello) : { kind: 'reject', code: 'starting' }),
      accept: (hello, incoming) => this.#mustBeSeated().loop.transport.accept(hello, incoming),
    };
  }

  /**
   * Commits `data` and applies it here. Nothing happened after `not-leader` (details: leader, name), `no-leader`, `overloaded`, `disk-full`,
   * `starting`, `stopping`, and after `aborted` or `timeout` of the signal; after `outcome-unknown` nobody knows.
   */
  async propose(data: Uint8Array, signal: AbortSignal, urgency: ProposalUrgency = 'ordinary'): Promise<Proposed<Result>> {
    const { loop } = this.#mustRun();
    loop.proposer.check(urgency);
    const proposed = loop.proposals.add('data', data, signal);
    loop.wake();
    return await proposed;
  }

  /** Linearizable on any tracker: when it resolves, the state has applied everything acknowledged before the call. */
  async readBarrier(signal: AbortSignal, begins: 'after-turn' | 'now' = 'after-turn'): Promise<LogIndex> {
    const { loop } = this.#mustRun();
    const barrier = loop.reads.barrier(signal);
    if (begins === 'now') loop.turnNow();
    else loop.wake();
    return await barrier;
  }

  /** Resolves once this tracker has applied an entry behind `index`, whoever wrote it. */
  async appliedBeyond(index: LogIndex, signal: AbortSignal): Promise<void> {
    const { loop } = this.#mustRun();
    loop.side.catchUp();
    return loop.appliedWaits.waitBeyond(index, loop.side.applied.index, signal);
  }

  /** The current state; another object after a snapshot was installed. Throws `starting` before it is there, `stopping` afterwards. */
  machine(): StateMachine<Result> {
    return this.#mustHaveState().machine;
  }

  /** Holds the current state open while `read` runs: for reads that span awaits. */
  async useMachine<T>(read: (machine: StateMachine<Result>) => Promise<T>): Promise<T> {
    return await this.#mustHaveState().use(read);
  }

  /** The state as of now, still until it is released, and what its cluster is. */
  async holdState(): Promise<{ readonly pin: StatePin; readonly cluster: ClusterId; readonly founding: Uint8Array }> {
    const { loop, log } = this.#mustRun();
    return { pin: await loop.side.hold(), cluster: log.cluster, founding: log.founding };
  }

  /** Undefined until it has its place in one; asked with every request. */
  get cluster(): ClusterId | undefined {
    return this.#seated?.log.cluster;
  }

  status(): RaftStatus {
    return statusOf({ phase: this.#phase, identity: this.#identity, log: this.#seated?.log, loop: this.#seated?.loop, registered: this.#deps.registered });
  }

  get isRunning(): boolean {
    return this.#phase === 'running';
  }

  isLeader(): boolean {
    return this.#phase === 'running' && this.#seated?.loop.leader.leads === true;
  }

  get isQuiet(): boolean {
    return this.#phase === 'running' && this.#seated?.loop.quiet.isOn === true;
  }

  isConnectedTo(id: NodeId): boolean {
    return this.#seated?.loop.transport.isConnectedTo(id) === true;
  }

  /** The first Raft id of the trackers that created, restored or recovered the cluster last. Lower ids are superseded. */
  get firstId(): NodeId | undefined {
    return this.#seated && decodeFounding(this.#seated.log.founding)[0]?.id;
  }

  /** Stops at once, as after a failure: nothing more is acknowledged. */
  abort(error: Error): void {
    this.#seated?.loop.fail(error);
  }

  /** Ends quiet mode on all trackers, so that they notice a leader that does not answer. */
  endQuiet(): void {
    this.#seated?.loop.endQuiet();
  }

  /** Undefined unless this tracker leads and has applied everything of earlier terms, so that the state is current for duties. */
  leadership(): Leadership | undefined {
    return this.#phase === 'running' ? this.#seated?.loop.leader.leadership : undefined;
  }

  /** Resolves when another tracker leads. Throws `not-leader`, or `no-leader` when nobody can take over. */
  async transferLeadership(to: NodeId | 'best', signal: AbortSignal): Promise<void> {
    const { loop } = this.#mustRun();
    if (!loop.leader.leads) throw loop.proposer.notLeader();
    const target = to === 'best' ? await this.#findSuccessor(loop, signal) : to;
    if (!loop.leader.leads) throw loop.proposer.notLeader();
    if (target === undefined) throw new OffshoreError('no-leader', {}, { message: 'No other tracker can take over' });
    if (target === loop.leader.lead) return;
    loop.transferLeader(target);
    await this.#untilHandedOver(loop, signal);
  }

  /** On the leader, one change at a time (`busy`). Resolves when it was applied here. */
  addLearner(address: TrackerAddress, signal: AbortSignal): Promise<Member> {
    return this.#changing((membership) => membership.addLearner(address, signal));
  }

  /** Waits for the catch-up rounds, then makes the learner a voter. */
  promote(id: NodeId, signal: AbortSignal): Promise<void> {
    return this.#changing((membership) => membership.promote(id, signal));
  }

  demote(id: NodeId, signal: AbortSignal): Promise<void> {
    return this.#changing((membership) => membership.demote(id, signal));
  }

  remove(id: NodeId, signal: AbortSignal): Promise<void> {
    return this.#changing((membership) => membership.remove(id, signal));
  }

  /** A lost tracker for an empty one: learner, catch-up, then one joint change. */
  replace(old: NodeId, address: TrackerAddress, signal: AbortSignal): Promise<Member> {
    return this.#changing((membership) => membership.replace(old, address, signal));
  }

  /** Forgets now what the log holds beside the state, as far as no follower needs it. Resolves when that is durable. */
  async compactLog(signal: AbortSignal): Promise<Trimmed> {
    const { loop } = this.#mustRun();
    await this.useMachine((machine) => machine.flush());
    const trimmed = loop.house.compactNow();
    while (loop.running && loop.status().firstIndex <= trimmed.through) await sleep(this.#timing.tickMs, this.#deps.clock, signal);
    return trimmed;
  }

  /** Graceful: refuses new work, lets what runs finish, hands leadership over (both bounded), closes. */
  async stop(): Promise<void> {
    if (this.#phase === 'stopped' || this.#phase === 'stopping') return;
    const before = this.#phase;
    this.#phase = before === 'failed' ? 'failed' : 'stopping';
    this.#stopping.abort(new OffshoreError('stopping'));
    await this.#started.catch(() => undefined);
    const loop = this.#seated?.loop;
    if (before === 'running' && loop !== undefined) await this.#drain(loop);
    this.#state = 'closed';
    await loop?.close();
    if (this.#phase !== 'failed') this.#phase = 'stopped';
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  async #start(signal: AbortSignal): Promise<void> {
    try {
      await this.#open(signal).catch(async (error: unknown) => {
        if (!isOffshoreError(error, 'log-damaged') || await this.#deps.repairLog?.() !== true) throw error;
        await this.#open(signal);
      });
    } catch (error) {
      this.#phase = 'failed';
      throw error;
    }
    this.#phase = 'running';
    this.#mustBeSeated().loop.start();
  }

  async #open(signal: AbortSignal): Promise<void> {
    const store = await openLog(this.#options.folder, this.#deps.openKv);
    try {
      const log = store.identity() ?? await this.#takeSeat(store, signal);
      const { backup } = this.#options;
      if (backup !== undefined && decodeRestoring(log.founding)?.backup !== backup.digest) throw new OffshoreError('bad-option', { option: '--restore' }, { message: 'The data directory is not empty: to restore a backup, all trackers must start with empty data directories' });
      this.#identity = await checkIdentity({ folder: this.#options.folder, identity: this.#identity, log }, this.#deps);
      mustNotBeAborted(signal);
      this.#seated = await this.#seat(store, log);
    } catch (error) {
      await store.close();
      throw error;
    }
  }

  /** A tracker that once had a log and lost it must never begin again under the same id. */
  async #takeSeat(store: LogStore, signal: AbortSignal): Promise<LogIdentity> {
    const identity = this.#identity;
    if (identity.stage.kind === 'joined') throw new OffshoreError('wiped-member', { name: identity.name, id: identity.stage.id });
    this.#log = 'empty';
    const { initial, whenWiped = 'refuse', backup } = this.#options;
    const seat = await findSeat({ identity, initial, whenWiped, ...(backup === undefined ? {} : { backup }) }, { ...this.#deps, observe: this.#observe }, signal);
    const first = firstBatch(seat, identity);
    if (seat.log === 'backup') {
      const { folder, at } = mustExist(first.install, 'a backup is installed');
      await mustExist(backup, 'who begins with a backup has one').load(folder, { ...at, confState: encodeClusterConfig(foundingConfig(decodeFounding(seat.founding))) });
    }
    await store.write(first);
    return mustExist(store.identity(), 'the first batch writes the identity');
  }

  async #seat(store: LogStore, log: LogIdentity): Promise<Seated<Result>> {
    const { name, url, folder, logTail } = this.#options;
    const self = { id: log.id, name, url, incarnation: log.incarnation };
    const { state, config } = await restoreState(store, log, this.#deps.states);
    const loop = new RaftLoop<Result>({
      self, cluster: log.cluster, store, state, config, addresses: [...this.#options.found ?? [], ...newAddresses(this.#options.initial, log)], folder, timing: this.#timing,
      run: Number.parseInt(this.#deps.drawIncarnation().slice(0, 12), 16),
      logTail: { entries: limits.logTailEntries, bytes: limits.logTailBytes, heldBytes: limits.logHeldBytes, ...logTail },
    }, { ...this.#deps, observe: this.#observe, failed: (error) => this.#fail(error) });
    const membership = new Membership({ tickMs: this.#timing.tickMs, electionMs: this.#electionMs }, {
      clock: this.#deps.clock, send: this.#deps.send, cluster: log.cluster,
      config: () => loop.side.config, status: () => loop.status(), notLeader: () => loop.proposer.notLeader(),
      propose: (change, signal) => {
        const propose = (): Promise<unknown> => {
          const proposed = loop.proposals.add('membership', change, signal);
          loop.wake();
          return proposed;
        };
        return this.#deps.aroundChange?.(propose, signal) ?? propose();
      },
    });
    return { log, loop, membership };
  }

  get #electionMs(): number {
    return this.#timing.electionTicks * this.#timing.tickMs;
  }

  readonly #observe: NonNullable<RaftDeps<Result>['observe']> = (event) => this.#deps.observe?.(event);

  #fail(error: unknown): void {
    this.#phase = 'failed';
    this.#settleFailed(error);
  }

  #identityAnswer(): IdentityAnswer | undefined {
    const who = { name: this.#identity.name, incarnation: this.#identity.incarnation };
    if (this.#seated === undefined && this.#log === 'unknown') return undefined;
    const { initial, backup } = this.#options;
    if (this.#seated === undefined) return { kind: 'empty', ...who, initial, drawnMs: this.#identity.drawnMs, ...(backup === undefined ? {} : { backup: backup.digest }) };
    const { log, loop } = this.#seated;
    return { kind: 'member', ...who, cluster: log.cluster, founding: log.founding, members: loop.side.config.members };
  }

  async #changing<T>(change: (membership: Membership) => Promise<T>): Promise<T> {
    const { loop, membership } = this.#mustRun();
    if (!loop.leader.leads) throw loop.proposer.notLeader();
    return change(membership);
  }

  async #drain(loop: RaftLoop<Result>): Promise<void> {
    const { clock } = this.#deps;
    const untilMs = clock.monotonicMs() + limits.stopDrainMs;
    const never = new AbortController().signal;
    while (loop.proposals.size > 0 && loop.running && clock.monotonicMs() < untilMs) await sleep(this.#timing.tickMs, clock, never);
    const successor = await this.#findSuccessor(loop, never);
    if (successor === undefined) return;
    loop.transferLeader(successor);
    await this.#untilHandedOver(loop, never).catch(() => undefined);
  }

  /** The quorum check resets who is known to answer, so finding nobody is final only after the next heartbeats. */
  async #findSuccessor(loop: RaftLoop<Result>, signal: AbortSignal): Promise<NodeId | undefined> {
    const { clock } = this.#deps;
    const untilMs = clock.monotonicMs() + this.#electionMs / 2;
    loop.endQuiet();
    while (loop.leader.leads && loop.running) {
      const status = loop.status();
      const successor = bestSuccessor(status, (peer) => loop.floors.of(peer));
      if (successor !== undefined || status.progress.size === 1 || clock.monotonicMs() >= untilMs) return successor;
      await sleep(this.#timing.tickMs, clock, signal);
    }
    return undefined;
  }

  /** The core gives up after an election timeout. */
  async #untilHandedOver(loop: RaftLoop<Result>, signal: AbortSignal): Promise<void> {
    const { clock } = this.#deps;
    const untilMs = clock.monotonicMs() + 2 * this.#electionMs;
    while (loop.leader.leads || loop.leader.lead === undefined) {
      if (clock.monotonicMs() > untilMs || !loop.running) throw new OffshoreError('timeout', {}, { message: 'The leadership transfer timed out' });
      await sleep(this.#timing.tickMs, clock, signal);
    }
  }

  #mustRun(): Seated<Result> {
    if (this.#phase === 'running') return this.#mustBeSeated();
    throw new OffshoreError(this.#phase === 'opened' || this.#phase === 'waiting' ? 'starting' : 'stopping');
  }

  #mustHaveState(): CurrentState<Result> {
    const { loop } = this.#mustBeSeated();
    if (this.#state === 'closed' || this.#phase === 'failed') throw new OffshoreError('stopping');
    return loop.side.state;
  }

  #mustBeSeated(): Seated<Result> {
    if (this.#seated === undefined) throw new OffshoreError('starting');
    return this.#seated;
  }
}

/** A tracker listed where it was founded may have been replaced elsewhere since: only another address is news. */
function newAddresses(listed: readonly TrackerAddress[], log: LogIdentity): readonly TrackerAddress[] {
  const founded = decodeFounding(log.founding);
  return listed.filter(({ name, url }) => !founded.some((member) => member.name === name && member.url === url));
}
