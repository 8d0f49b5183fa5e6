// Concurrent batches of a session share a call to the leader. Each keeps its sequence numbers, so one that gets no result
// is sent again alone, and still runs exactly once.

import type { Clock } from '../../base/clock.ts';
import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { type BatchAnswer, type BatchRequest, batchAnswer } from '../../protocol/batch-api.ts';
import { fromProblem } from '../../protocol/problem.ts';
import { batchesAnswer } from '../../protocol/shared-api.ts';
import { isSilence, type Mutated, type TrackerClient } from '../../rpc/tracker-client.ts';
import { SharedRoute } from './shared-route.ts';

interface Batch {
  readonly request: BatchRequest;
  readonly bytes: number;
  /** An attempt may have taken effect without a response. */
  unsure: boolean;
}

export class SharedBatches {
  readonly #trackers: TrackerClient;
  readonly #route: SharedRoute<Batch, BatchAnswer>;

  constructor({ trackers, clock }: { readonly trackers: TrackerClient; readonly clock: Clock }) {
    this.#trackers = trackers;
    const call = async (batches: readonly Batch[], signal: AbortSignal) => {
      const request = { batches: batches.map((each) => each.request) };
      const { value, unsure } = await trackers.mutate('batches', request, batchesAnswer, signal);
      for (const batch of batches) batch.unsure = unsure;
      return value.results;
    };
    this.#route = new SharedRoute(
      { itemsMax: limits.sharedBatchesMax, bytesOf: ({ bytes }) => bytes },
      { clock, call },
    );
  }

  /** Behaves like `TrackerClient.mutate`. */
  async send(request: BatchRequest, bytes: number, signal: AbortSignal): Promise<Mutated<BatchAnswer>> {
    const batch: Batch = { request, bytes, unsure: false };
    const result = await this.#route.result(batch, signal).catch((error: unknown) => {
      // The new leader runs an earlier release.
      if (!isOffshoreError(error, 'outcome-unknown') || !isOffshoreError(error.cause, 'no-such-route')) throw error;
      batch.unsure = true;
      return { value: undefined };
    });
    if (result.value !== undefined) return { value: result.value, unsure: batch.unsure };
    const failure = fromProblem(result, 'tracker');
    const mayHaveRun = batch.unsure || (failure !== undefined && isSilence(failure));
    try {
      const { value, unsure } = await this.#trackers.mutate('batch', request, batchAnswer, signal);
      return { value, unsure: unsure || mayHaveRun };
    } catch (error) {
      if (!mayHaveRun || !isOffshoreError(error) || error.code === 'aborted') throw error;
      throw new OffshoreError('outcome-unknown', error.details, { cause: error });
    }
  }
}
