// Makes a journal record durable at a majority of the trackers, without their log (docs/decisions/0297). They race for
// the first record of a stream. Later ones go to the winners, and to the others only if a winner fails or is late.

import type { Clock } from '../../base/clock.ts';
import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { type WitnessAnswer, type WitnessRequest, witnessAnswer, witnessRequest } from '../../protocol/witness-api.ts';
import type { TrackerClient } from '../../rpc/tracker-client.ts';

export interface WitnessesDeps {
  readonly trackers: Pick<TrackerClient, 'trackers' | 'post'>;
  readonly clock: Clock;
}

export class Witnesses {
  readonly #deps: WitnessesDeps;
  /** Both hold tracker URLs. */
  #voters: readonly string[] | undefined;
  #winners: readonly string[] = [];
  #retryMs = Number.NEGATIVE_INFINITY;

  constructor(deps: WitnessesDeps) {
    this.#deps = deps;
  }

  /** False for a while after a majority could not be reached. */
  get areReachable(): boolean {
    return this.#deps.clock.monotonicMs() >= this.#retryMs;
  }

  /** Throws `busy` without a majority. The record may still have been stored. */
  store(request: WitnessRequest, signal: AbortSignal): Promise<void> {
    const { trackers, clock } = this.#deps;
    const post = { body: witnessRequest.encode(request), schema: witnessAnswer, timeoutMs: limits.witnessRequestMs };
    const contacted = new Set<string>();
    /** Addresses by id, because a tracker may have several. */
    const stored = new Map<number, string>();
    const failures: unknown[] = [];
    let pending = 0;
    let phase: 'winners' | 'all' | 'done' = request.number === 1 ? 'all' : 'winners';
    return new Promise((resolve, reject) => {
      const finish = (settle: () => void): void => {
        phase = 'done';
        cancelTimer();
        settle();
      };
      const onStored = (url: string, { id, voters }: WitnessAnswer): void => {
        pending -= 1;
        if (phase === 'done') return;
        this.#voters = voters;
        if (2 * stored.set(id, url).size > voters.length) {
          this.#winners = [...stored.values()];
          finish(resolve);
        } else if (phase === 'all' || pending === 0) sendToAll();
      };
      const onFailed = (error: unknown): void => {
        pending -= 1;
        failures.push(error);
        if (!isOffshoreError(error)) finish(() => reject(error));
        else if (phase !== 'done') sendToAll();
      };
      const send = (url: string): void => {
        if (contacted.has(url)) return;
        contacted.add(url);
        pending += 1;
        trackers.post(url, 'witness', post, signal).then((response) => onStored(url, response), onFailed);
      };
      const sendToAll = (): void => {
        phase = 'all';
        for (const url of this.#voters ?? trackers.trackers) send(url);
        if (pending === 0) finish(() => reject(this.#recordFailure(failures)));
      };
      const cancelTimer = clock.schedule(limits.witnessHedgeMs, sendToAll);
      if (phase === 'all') sendToAll();
      else this.#winners.forEach(send);
    });
  }

  /** A refusal concerns only one stream. */
  #recordFailure(failures: readonly unknown[]): OffshoreError {
    this.#voters = undefined;
    if (!failures.some((error) => isOffshoreError(error, 'busy') || isOffshoreError(error, 'aborted')))
      this.#retryMs = this.#deps.clock.monotonicMs() + limits.witnessRetryMs;
    return new OffshoreError('busy', { reason: 'too few trackers have stored the record' }, { cause: failures[0] });
  }
}
