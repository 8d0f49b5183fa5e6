// Concurrent batches share a call to the leader, in a node also those of different users. Each keeps its sequence numbers,
// so one that gets no result is sent again alone, and still runs exactly once.

import type { Clock } from '../../base/clock.ts';
import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { type BatchAnswer, type BatchRequest, batchAnswer } from '../../protocol/batch-api.ts';
import { fromProblem } from '../../protocol/problem.ts';
import { batchesAnswer, type MediatedCredential } from '../../protocol/shared-api.ts';
import { isSilence, type Mutated, type TrackerClient } from '../../rpc/tracker-client.ts';
import { SharedRoute } from './shared-route.ts';

interface Batch {
  readonly request: BatchRequest;
  readonly bytes: number;
  readonly credential: MediatedCredential | undefined;
  /** An attempt may have taken effect without a response. */
  unsure: boolean;
}

/** The calls that all users of a gateway or an S3 role share, and the credential of one of them. */
export interface Mediation {
  readonly route: BatchRoute;
  readonly credential: MediatedCredential;
}

export type BatchRoute = SharedRoute<Batch, BatchAnswer>;

/** For `mediatedBatches`, `trackers` must authenticate as the node. */
export function batchRoute(
  name: 'batches' | 'mediatedBatches',
  { trackers, clock }: { readonly trackers: TrackerClient; readonly clock: Clock },
): BatchRoute {
  const call = async (batches: readonly Batch[], signal: AbortSignal) => {
    const credentials = [...new Set(batches.map(({ credential }) => credential))];
    const body =
      name === 'batches'
        ? { batches: batches.map(({ request }) => request) }
        : {
            credentials,
            batches: batches.map(({ request, credential }) => ({
              credential: credentials.indexOf(credential),
              batch: request,
            })),
          };
    const { value, unsure } = await trackers.mutate(name, body, batchesAnswer, signal);
    for (const batch of batches) batch.unsure = unsure;
    return value.results;
  };
  return new SharedRoute({ itemsMax: limits.sharedBatchesMax, bytesOf: ({ bytes }) => bytes }, { clock, call });
}

export class SharedBatches {
  /** How many batches wait for their shared call. */
  pending = 0;
  readonly #trackers: TrackerClient;
  readonly #route: BatchRoute;
  readonly #credential: MediatedCredential | undefined;

  constructor(deps: { readonly trackers: TrackerClient; readonly clock: Clock }, mediation?: Mediation) {
    this.#trackers = deps.trackers;
    this.#route = mediation?.route ?? batchRoute('batches', deps);
    this.#credential = mediation?.credential;
  }

  /** Behaves like `TrackerClient.mutate`. */
  async send(request: BatchRequest, bytes: number, signal: AbortSignal): Promise<Mutated<BatchAnswer>> {
    const batch: Batch = { request, bytes, credential: this.#credential, unsure: false };
    this.pending += 1;
    const result = await this.#route
      .result(batch, signal)
      .catch((error: unknown) => {
        // The new leader runs an earlier release.
        if (!isOffshoreError(error, 'outcome-unknown') || !isOffshoreError(error.cause, 'no-such-route')) throw error;
        batch.unsure = true;
        return { value: undefined };
      })
      .finally(() => {
        this.pending -= 1;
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
