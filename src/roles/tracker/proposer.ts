// How commands of this tracker enter the log: stamped with wall time and cluster age, encoded, proposed, answered with their results.
// Only a leader whose state holds everything of earlier terms proposes; anyone else is told who that is.

import { mustExist } from '../../base/assert.ts';
import type { Clock } from '../../base/clock.ts';
import { OffshoreError } from '../../base/errors.ts';
import type { ClusterAge, LogIndex } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { Leadership, ProposalUrgency } from '../../raft/driver/raft-status.ts';
import type { Command, CommandResult } from '../../storage/meta/core/command.ts';
import { encodeCommand, encodeEntry } from '../../storage/meta/core/codec/command-codec.ts';
import { firstLevel, levelOf } from '../../storage/meta/core/levels.ts';
import { ClusterAgeCounter } from './cluster-age.ts';
import { Timekeeper, type TimekeeperDeps } from './time/timekeeper.ts';
import { metaMachine, type TrackerRaft } from './tracker-raft.ts';

export interface Committed<Results> {
  readonly index: LogIndex;
  readonly results: Results;
}

export class Proposer {
  readonly time: Timekeeper;
  readonly #raft: TrackerRaft;
  readonly #age: ClusterAgeCounter;
  readonly #mustAllow: ((command: Command) => void) | undefined;
  #witnessPauses = 0;

  constructor(deps: { readonly raft: TrackerRaft; readonly clock: Clock; readonly mustAllow?: ((command: Command) => void) | undefined } & Pick<TimekeeperDeps, 'peerClocks'>) {
    this.#raft = deps.raft;
    this.#mustAllow = deps.mustAllow;
    this.#age = new ClusterAgeCounter(deps);
    this.time = new Timekeeper({
      ...deps, clusterAge: () => this.clusterAge(), append: (time, command, signal) => deps.raft.propose(encodeEntry(time, [encodeCommand(command)]), signal, 'frees'),
    });
  }

  /** One entry; one result a command, in order. Throws what `RaftNode.propose` throws. */
  async propose(wanted: readonly Command[], signal: AbortSignal, urgency: ProposalUrgency = 'ordinary'): Promise<Committed<readonly CommandResult[]>> {
    if (this.#mustAllow !== undefined) wanted.forEach(this.#mustAllow);
    if (this.#raft.leadership() === undefined) await this.#mustLead(signal);
    if (this.time.isReviewDue) await this.time.review(signal);
    const level = metaMachine(this.#raft).level();
    const commands = wanted.map((command) => forLevel(this.#witnessPauses > 0 ? withoutWitnesses(command) : command, level));
    mustKnow(commands, level);
    const data = encodeEntry(this.time.stamp(), commands.map(encodeCommand));
    if (data.length > limits.entryBytesMax) throw new OffshoreError('body-too-large', { bytes: data.length, bytesMax: limits.entryBytesMax });
    const { index, result } = await this.#raft.propose(data, signal, urgency);
    return { index, results: result };
  }

  /** One command; a refusal of the state becomes the error it names. */
  async one(command: Command, signal: AbortSignal, urgency: ProposalUrgency = 'ordinary'): Promise<Committed<CommandResult>> {
    const { index, results } = await this.propose([command], signal, urgency);
    const result = mustExist(results[0], 'one result a command');
    if (result.kind === 'refused') throw new OffshoreError(result.code, result.details);
    return { index, results: result };
  }

  /** No entry that is proposed while `work` runs opens a witnessed stream. */
  async pauseWitnesses<T>(work: () => Promise<T>): Promise<T> {
    this.#witnessPauses += 1;
    try {
      return await work();
    } finally {
      this.#witnessPauses -= 1;
    }
  }

  /** What an entry proposed now would carry. */
  clusterAge(): ClusterAge {
    return this.#age.now(this.#leadership(), this.#raft.machine().clusterAge());
  }

  /** A new leader first applies what earlier terms left; a follower points to the leader. */
  async #mustLead(signal: AbortSignal): Promise<void> {
    if (!this.#raft.isLeader()) throw notLeader(this.#raft);
    await this.#raft.readBarrier(signal);
  }

  #leadership(): Leadership {
    const held = this.#raft.leadership();
    if (held === undefined) throw notLeader(this.#raft);
    return held;
  }
}

/** Below format level 3 there are no leases on trees, and the log names no holder. */
function forLevel(command: Command, level: number): Command {
  if (command.kind !== 'batch' || command.holder === undefined || level >= 3) return command;
  const { holder: _holder, ...batch } = command;
  return batch;
}

function withoutWitnesses(command: Command): Command {
  if (command.kind !== 'batch') return command;
  const operations = command.operations.map((operation) => {
    if (operation.kind !== 'journal') return operation;
    const { witnessed: _witnessed, ...logged } = operation;
    return logged;
  });
  return { ...command, operations };
}

/** A tracker of an older program would stop at such an entry. */
function mustKnow(commands: readonly Command[], level: number): void {
  const needed = commands.reduce((highest, command) => Math.max(highest, levelOf(command)), firstLevel);
  if (needed <= level) return;
  throw new OffshoreError('version-unsupported', { level, needed, hint: `After upgrading all trackers, raise the level: offshore config set format-level ${needed}` }, {
    message: `This operation requires format level ${needed}, but the cluster is at level ${level}`,
  });
}

function notLeader(raft: TrackerRaft): OffshoreError {
  const leader = raft.status().leader;
  if (leader === undefined) return new OffshoreError('no-leader');
  return new OffshoreError('not-leader', { leader: leader.url, name: leader.name });
}
