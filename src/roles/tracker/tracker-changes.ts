// Changes of who the trackers are, as an administrator asks for them. Each is first held against who answers now, so that none of them
// stops the cluster; each may be repeated. One at a time; a long one answers `catching-up` and is asked for again.

import { within } from '../../async/deadline.ts';
import { Mutex } from '../../async/mutex.ts';
import { sleep } from '../../async/sleep.ts';
import { unreachable } from '../../base/assert.ts';
import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import type { NodeId, NodeName } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { ChangeAnswer, ChangeRequest, TrackerChange, TransferAnswer, TransferRequest } from '../../protocol/membership-api.ts';
import { askIdentity } from '../../raft/driver/members/bootstrap.ts';
import type { RaftStatus } from '../../raft/driver/raft-status.ts';
import { judgeVoters, lossesSurvived, type VotersChange } from './core/voting.ts';
import { refuseChange, refuseNewcomer } from './refusals.ts';
import { seeTrackers, wellTrackers, type TrackerViewDeps } from './tracker-view.ts';

/** After these a change may still succeed: time was up, another change is under way, or the newcomer is silent for a moment. */
const passing = ['timeout', 'outcome-unknown', 'busy', 'unreachable'] as const;

/** Stands for a tracker that has no id yet. */
const newcomer = 0 as NodeId;

export class TrackerChanges {
  readonly #deps: TrackerViewDeps;
  readonly #alone = new Mutex({ waitersMax: limits.changeWaitersMax });

  constructor(deps: TrackerViewDeps) {
    this.#deps = deps;
  }

  run(request: ChangeRequest, signal: AbortSignal): Promise<ChangeAnswer> {
    return this.#alone.run(signal, () => this.#run(request, signal));
  }

  async transfer({ from, to }: TransferRequest, signal: AbortSignal): Promise<TransferAnswer> {
    const { raft } = this.#deps;
    const { id, voters } = this.#mustLead();
    // When somebody else leads than the caller knew, an earlier request did it.
    if (id === from && to !== from) {
      if (to !== undefined && !(voters.includes(to) && (await this.#well(signal)).has(to))) throw new OffshoreError('unsafe-change', { tracker: to }, { message: 'That tracker cannot become the leader: it is not responding, is a learner, or is low on disk space' });
      await raft.transferLeadership(to ?? 'best', signal);
    }
    const { leader } = raft.status();
    if (leader === undefined) throw new OffshoreError('no-leader');
    return { leader: leader.name };
  }

  async #run({ change, mode, thinner }: ChangeRequest, signal: AbortSignal): Promise<ChangeAnswer> {
    const status = this.#mustLead();
    const known = await this.#findDone(change, status, signal);
    if (known !== undefined) return this.#answer({ state: 'nothing-to-do', id: known }, signal);
    const voters: VotersChange = { before: status.voters, after: votersAfter(change, status.voters), well: new Set([...await this.#well(signal), newcomer]) };
    const verdict = judgeVoters(voters);
    if (verdict === 'stops' || (verdict === 'thin' && thinner === 'refuse')) throw refuseChange(change, verdict, voters, status.members);
    if (mode === 'plan') {
      const names = voters.after.map((id) => (id === newcomer && change.kind !== 'remove' ? change.name : nameOf(status, id)));
      return { state: 'planned', voters: names, lossesSurvived: lossesSurvived(voters.after, voters.well) };
    }
    await this.#letGoOfLead(change, status, signal);
    return this.#answer(await this.#step(change, signal), signal);
  }

  /** Id of the tracker that a change was about when an earlier request made it already. Throws what no repetition would cure. */
  async #findDone(change: TrackerChange, status: RaftStatus, signal: AbortSignal): Promise<NodeId | undefined> {
    if (change.kind === 'remove') return status.members.some((member) => member.id === change.id) ? undefined : change.id;
    const { incarnation } = await this.#mustAnswer(change, status, signal);
    const present = status.members.find((member) => member.incarnation === incarnation);
    const namesake = status.members.find((member) => member.name === change.name && member !== present);
    if (change.kind === 'add' && namesake !== undefined) throw refuseNewcomer('name-taken', change);
    const isDone = present !== undefined && status.voters.includes(present.id) && namesake === undefined;
    return isDone ? present.id : undefined;
  }

  async #mustAnswer(change: Exclude<TrackerChange, { kind: 'remove' }>, status: RaftStatus, signal: AbortSignal): Promise<{ readonly incarnation: string }> {
    const answer = await within(signal, limits.trackerProbeMsMax, this.#deps.clock, (inner) => askIdentity(change.url, this.#deps.send, inner)).catch((error: unknown) => {
      if (signal.aborted || !isOffshoreError(error) || error.code === 'starting') throw error;
      // One that was let in already and is silent for a moment is waited for.
      const learner = status.members.find((member) => member.name === change.name && member.url === change.url && status.learners.includes(member.id));
      if (learner === undefined) throw refuseNewcomer('silent', change);
      return { kind: 'empty' as const, name: learner.name, incarnation: learner.incarnation };
    });
    if (answer.name !== change.name) throw refuseNewcomer('other-name', change, answer.name);
    const isOurs = status.members.some((member) => member.incarnation === answer.incarnation);
    if (answer.kind === 'member' && !isOurs) throw refuseNewcomer('other-data', change);
    return answer;
  }

  /** A leader that is to go hands over first, so that nobody waits for an election; the caller finds the next one. */
  async #letGoOfLead(change: TrackerChange, status: RaftStatus, signal: AbortSignal): Promise<void> {
    const goes = change.kind === 'remove' ? change.id : change.kind === 'replace' ? change.old : undefined;
    if (goes !== status.id || status.voters.length === 1) return;
    await this.#deps.raft.transferLeadership('best', signal);
    this.#mustLead();
  }

  /** As far as it gets in the time of one request. */
  async #step(change: TrackerChange, signal: AbortSignal): Promise<Pick<ChangeAnswer, 'state' | 'id'>> {
    const { raft, clock } = this.#deps;
    try {
      return await within(signal, limits.changeStepMsMax, clock, async (inner) => {
        switch (change.kind) {
          case 'add': {
            const { id } = await raft.addLearner({ name: change.name, url: change.url }, inner);
            await raft.promote(id, inner);
            return { state: 'done', id };
          }
          case 'remove': {
            await raft.remove(change.id, inner);
            return { state: 'done', id: change.id };
          }
          case 'replace': return { state: 'done', id: (await raft.replace(change.old, { name: change.name, url: change.url }, inner)).id };
          default: return unreachable(change);
        }
      });
    } catch (error) {
      // Perhaps its entry is on the way: the next request finds out.
      if (signal.aborted || !passing.some((code) => isOffshoreError(error, code))) throw error;
      return { state: 'catching-up' };
    }
  }

  async #answer(reached: Pick<ChangeAnswer, 'state' | 'id'>, signal: AbortSignal): Promise<ChangeAnswer> {
    const status = this.#deps.raft.status();
    const seen = await seeTrackers(this.#deps, signal);
    const learner = status.peers.filter((peer) => peer.kind === 'learner').at(-1);
    const receiving = seen.find(({ member }) => member.id === learner?.member.id)?.self?.receiving;
    const progress = reached.state !== 'catching-up' || learner === undefined ? {} : {
      id: learner.member.id, match: learner.match, last: status.last, ...(receiving === undefined ? {} : { receiving }),
    };
    return { ...reached, ...progress, voters: status.voters.map((id) => nameOf(status, id)), lossesSurvived: lossesSurvived(status.voters, wellTrackers(seen, status)) };
  }

  /** Trackers learn of a new leader one after another: one that answers and does not follow yet is asked again before it counts as lost. */
  async #well(signal: AbortSignal): Promise<ReadonlySet<NodeId>> {
    const { raft, clock } = this.#deps;
    const endMs = clock.monotonicMs() + limits.trackerFollowsMsMax;
    for (;;) {
      const seen = await seeTrackers(this.#deps, signal);
      const well = wellTrackers(seen, raft.status());
      const areSettled = seen.every(({ member, self }) => self === undefined || well.has(member.id));
      if (areSettled || clock.monotonicMs() >= endMs) return well;
      await sleep(limits.heartbeatTicks * limits.tickMs, clock, signal);
    }
  }

  #mustLead(): RaftStatus {
    const status = this.#deps.raft.status();
    if (this.#deps.raft.isLeader()) return status;
    throw status.leader === undefined ? new OffshoreError('no-leader') : new OffshoreError('not-leader', { leader: status.leader.url, name: status.leader.name });
  }
}

function votersAfter(change: TrackerChange, before: readonly NodeId[]): readonly NodeId[] {
  switch (change.kind) {
    case 'add': return [...before, newcomer];
    case 'remove': return before.filter((id) => id !== change.id);
    case 'replace': return [...before.filter((id) => id !== change.old), newcomer];
    default: return unreachable(change);
  }
}

function nameOf(status: RaftStatus, id: NodeId): NodeName {
  return status.members.find((member) => member.id === id)?.name ?? `#${id}` as NodeName;
}
