// Concurrent reads of small files share one call to each seeder, so a slow seeder delays only its own reads. This is
// only a first attempt: the caller verifies the bytes, and falls back to its own read, with retries and hedging, if
// they are wrong or missing.

import { SharedCalls } from '../../async/shared-calls.ts';
import type { Clock } from '../../base/clock.ts';
import { isOffshoreError } from '../../base/errors.ts';
import type { SeederId } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { SeederInfo } from '../../model/layout.ts';
import type { ReadRangesRequest } from '../../protocol/seeder-api.ts';
import { SeederAffinity } from '../wire/seeder-affinity.ts';
import type { SeederClient } from '../wire/seeder-client.ts';

type Range = ReadRangesRequest['ranges'][number];

interface SeederQueue {
  readonly calls: SharedCalls<Range, Uint8Array>;
  /** A seeder of an earlier release lacks the route. */
  unsupportedUntilMs: number;
}

export class SharedRanges {
  readonly #deps: { readonly seeders: SeederClient; readonly clock: Clock };
  readonly #queues = new Map<string, SeederQueue>();
  readonly #affinity: SeederAffinity;

  constructor(deps: { readonly seeders: SeederClient; readonly clock: Clock }) {
    this.#deps = deps;
    this.#affinity = new SeederAffinity(deps.clock);
  }

  get preferred(): SeederId | undefined {
    return this.#affinity.preferred;
  }

  /** Undefined when the seeder has failed, or is late. */
  async read(
    seeder: SeederInfo,
    storageClass: string,
    range: Range,
    signal: AbortSignal,
  ): Promise<Uint8Array | undefined> {
    const { clock } = this.#deps;
    const queue = this.#queueFor(seeder, storageClass);
    if (queue.unsupportedUntilMs > 0 && clock.monotonicMs() < queue.unsupportedUntilMs) return undefined;
    try {
      return await queue.calls.run(range, signal);
    } catch (error) {
      if (!isOffshoreError(error) || signal.aborted) throw error;
      this.#affinity.drop(seeder.id);
      if (error.code === 'no-such-route') queue.unsupportedUntilMs = clock.monotonicMs() + limits.sharedRetryMs;
      return undefined;
    }
  }

  #queueFor(seeder: SeederInfo, storageClass: string): SeederQueue {
    const key = `${seeder.id} ${seeder.url} ${storageClass}`;
    const existing = this.#queues.get(key);
    if (existing !== undefined) return existing;
    const { seeders, clock } = this.#deps;
    const call = async (ranges: readonly Range[], signal: AbortSignal): Promise<readonly Uint8Array[]> => {
      const startedMs = clock.monotonicMs();
      const body = await seeders.getRanges(seeder, { storageClass, ranges }, signal);
      this.#affinity.recordResponse(seeder.id, startedMs);
      let end = 0;
      return ranges.map(({ bytes }) => {
        end += bytes;
        return body.subarray(end - bytes, end);
      });
    };
    const bounds = { itemsMax: limits.sharedReadsMax, bytesMax: limits.sharedBodyBytesMax };
    const calls = new SharedCalls<Range, Uint8Array>(
      { ...bounds, batching: 'after-turn', bytesOf: ({ bytes }) => bytes },
      { clock, call },
    );
    const queue: SeederQueue = { calls, unsupportedUntilMs: 0 };
    this.#queues.set(key, queue);
    return queue;
  }
}
