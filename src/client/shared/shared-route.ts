// A route for shared calls to trackers. A request falls back to its own call if the shared call returns no result for
// it, and while trackers of an earlier release lack the route.

import { SharedCalls, type SharedCallsDeps, type SharedCallsOptions } from '../../async/shared-calls.ts';
import type { Clock } from '../../base/clock.ts';
import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { fromProblem } from '../../protocol/problem.ts';
import type { SharedResult } from '../../protocol/shared-api.ts';

const noResult = {};

export class SharedRoute<Item, Value> {
  readonly #calls: SharedCalls<Item, SharedResult<Value>>;
  readonly #clock: Clock;
  #unsupportedUntilMs = Number.NEGATIVE_INFINITY;

  constructor(
    options: Pick<SharedCallsOptions<Item>, 'itemsMax' | 'bytesOf'>,
    { clock, call }: SharedCallsDeps<Item, SharedResult<Value>>,
  ) {
    this.#clock = clock;
    const checked: typeof call = async (items, signal) => {
      try {
        const results = await call(items, signal);
        if (results.length === items.length) return results;
        throw new OffshoreError('bad-answer', { results: results.length, expected: items.length });
      } catch (error) {
        if (!isOffshoreError(error, 'no-such-route')) throw error;
        this.#unsupportedUntilMs = clock.monotonicMs() + limits.sharedRetryMs;
        return items.map(() => noResult);
      }
    };
    const bounds: SharedCallsOptions<Item> = { ...options, batching: 'linger', bytesMax: limits.sharedCallBytesMax };
    this.#calls = new SharedCalls(bounds, { clock, call: checked });
  }

  result(item: Item, signal: AbortSignal): Promise<SharedResult<Value>> {
    return this.#clock.monotonicMs() < this.#unsupportedUntilMs
      ? Promise.resolve(noResult)
      : this.#calls.run(item, signal);
  }

  /** Undefined if the request must be sent separately, for example after a retryable error. */
  async read(item: Item, signal: AbortSignal): Promise<Value | undefined> {
    const result = await this.result(item, signal);
    const error = result.value === undefined ? fromProblem(result, 'tracker') : undefined;
    if (error !== undefined && error.row.status < 500 && error.row.retry === 'never') throw error;
    return result.value;
  }
}
