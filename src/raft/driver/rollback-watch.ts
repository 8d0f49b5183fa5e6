// Notices trackers that have lost entries which they had stored, as after the restore of a disk image, and followers
// that make no progress. A peer says how far its log reaches whenever it opens a stream (src/raft/DESIGN.md, "Rollbacks").

import type { Clock } from '../../base/clock.ts';
import { OffshoreError } from '../../base/errors.ts';
import type { Incarnation } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { RawNode } from '../core/raw-node.ts';
import type { ConfState } from '../core/types.ts';
import type { RaftEvent } from './raft-events.ts';
import type { PeerStatus } from './raft-status.ts';
import type { Hello, LogEnd } from './transport/stream.ts';

export interface RollbackWatchDeps {
  readonly clock: Clock;
  readonly core: Pick<RawNode, 'status' | 'basicStatus' | 'forgetProgress'>;
  /** A renamed peer calls under its former name until it restarts. */
  readonly registered?: ((incarnation: Incarnation) => { readonly name: string } | undefined) | undefined;
  readonly observe: (event: RaftEvent) => void;
}

export class RollbackWatch {
  readonly #deps: RollbackWatchDeps;
  readonly #firstLastIndex: number;
  /** The learners of a sole voter that have not called since its start. */
  readonly #unverified: Set<number>;
  readonly #rolledBackMs = new Map<number, number>();
  readonly #lagging = new Map<number, { readonly match: number; readonly sinceMs: number }>();
  #checkedMs = Number.NEGATIVE_INFINITY;

  constructor({ voters, learners }: ConfState, deps: RollbackWatchDeps) {
    const { id, lastIndex } = deps.core.basicStatus();
    this.#deps = deps;
    this.#firstLastIndex = lastIndex;
    this.#unverified = new Set(voters.length === 1 && voters[0] === id ? learners : []);
  }

  /** What this tracker tells a peer when it opens a stream. */
  logEnd(): LogEnd {
    const { term, commit, lastIndex: last } = this.#deps.core.basicStatus();
    return { term, commit, last };
  }

  /** A sole voter needs no vote, so nothing else would stop it from mixing its log with a learner's longer one. */
  maySendTo(peer: number): boolean {
    return !this.#unverified.has(peer);
  }

  /** Throws `rolled-back` if it is this tracker that has lost entries. */
  onCall({ from, fromName, incarnation, log }: Hello): void {
    const { core, clock, observe } = this.#deps;
    if (this.#unverified.delete(from) && (log?.commit ?? 0) > this.#firstLastIndex)
      throw new OffshoreError('rolled-back', { newer: this.#deps.registered?.(incarnation)?.name ?? fromName });
    const { term, progress } = core.status();
    const match = progress.get(from)?.match ?? 0;
    // A later leader may have truncated its log.
    if (log === undefined || log.last >= match || log.term > term) return;
    core.forgetProgress(from);
    this.#rolledBackMs.set(from, clock.monotonicMs());
    observe({ kind: 'rolled-back', peer: from, entries: match - log.last });
  }

  tick(): void {
    const nowMs = this.#deps.clock.monotonicMs();
    if (nowMs - this.#checkedMs < limits.heartbeatMs) return;
    this.#checkedMs = nowMs;
    const { progress, commit } = this.#deps.core.status();
    for (const [peer, { match }] of this.#lagging) if (progress.get(peer)?.match !== match) this.#lagging.delete(peer);
    for (const [peer, { match }] of progress)
      if (match < commit && !this.#lagging.has(peer)) this.#lagging.set(peer, { match, sinceMs: nowMs });
  }

  notesOn(peer: number, match: number): Pick<PeerStatus, 'isStalled' | 'wasRolledBack'> {
    const [nowMs, lagging] = [this.#deps.clock.monotonicMs(), this.#lagging.get(peer)];
    return {
      isStalled: lagging?.match === match && nowMs - lagging.sinceMs > limits.trackerStalledMs,
      wasRolledBack: nowMs - (this.#rolledBackMs.get(peer) ?? Number.NEGATIVE_INFINITY) < limits.rollbackReportMs,
    };
  }
}
