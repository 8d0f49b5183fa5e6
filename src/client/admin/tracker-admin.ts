// Port: the trackers themselves, as an administrator changes them; and the cluster's implementation. A change may take many requests:
// each names ids that are never given away twice, so whichever leader gets the next one goes on where the last one was.

import { sleep } from '../../async/sleep.ts';
import type { Clock } from '../../base/clock.ts';
import { OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { type ChangeAnswer, changeAnswer, type ChangeRequest, type CompactAnswer, compactAnswer, type CompactRequest, type TransferAnswer, transferAnswer, type TransferRequest } from '../../protocol/membership-api.ts';
import { backUp, type BackupDeps, type BackupPiece } from './cluster-backup.ts';
import type { TrackerClient } from '../../rpc/tracker-client.ts';

export interface TrackerAdmin {
  /** Resolves when it is done, or planned. `onProgress` hears how far a new tracker has caught up. */
  change(request: ChangeRequest, options: { readonly signal: AbortSignal; readonly onProgress?: (answer: ChangeAnswer) => Promise<void> }): Promise<ChangeAnswer>;
  transfer(request: TransferRequest, signal: AbortSignal): Promise<TransferAnswer>;
  /** Every tracker forgets the part of its log that its state holds. */
  compact(signal: AbortSignal): Promise<CompactAnswer>;
  /** The bytes of a backup: everything that was acknowledged before the first of them. */
  backup(signal: AbortSignal): AsyncIterable<BackupPiece>;
}

export class ClusterTrackers implements TrackerAdmin {
  readonly #deps: BackupDeps;
  readonly #trackers: TrackerClient;
  readonly #clock: Clock;

  constructor(deps: BackupDeps) {
    this.#deps = deps;
    this.#trackers = deps.trackers;
    this.#clock = deps.clock;
  }

  async change(request: ChangeRequest, { signal, onProgress }: Parameters<TrackerAdmin['change']>[1]): Promise<ChangeAnswer> {
    let reached = -1;
    let movedMs = this.#clock.monotonicMs();
    for (;;) {
      const { value } = await this.#trackers.mutate('changeTrackers', request, changeAnswer, signal);
      if (value.state !== 'catching-up') return value;
      await onProgress?.(value);
      const nowMs = this.#clock.monotonicMs();
      const has = (value.match ?? 0) + (value.receiving?.entries ?? 0);
      if (has > reached) movedMs = nowMs;
      else if (nowMs - movedMs > limits.catchUpStillMsMax) throw new OffshoreError('timeout', { hint: 'It remains a learner, which is harmless. Check its log, then run the command again.' }, { message: 'The new tracker is not catching up' });
      reached = has;
      await sleep(limits.changePollMs, this.#clock, signal);
    }
  }

  async transfer(request: TransferRequest, signal: AbortSignal): Promise<TransferAnswer> {
    return (await this.#trackers.mutate('transferLeader', request, transferAnswer, signal)).value;
  }

  async compact(signal: AbortSignal): Promise<CompactAnswer> {
    return (await this.#trackers.mutate('compactLogs', { where: 'all' } satisfies CompactRequest, compactAnswer, signal)).value;
  }

  backup(signal: AbortSignal): AsyncIterable<BackupPiece> {
    return backUp(this.#deps, signal);
  }
}
