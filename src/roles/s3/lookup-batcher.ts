// Batches the key lookups of one user's concurrent S3 requests into one call. The same call revalidates the lookups
// that are cached, so every request still passes the tracker's authentication and read barrier.

import { mustExist } from '../../base/assert.ts';
import type { Clock } from '../../base/clock.ts';
import { OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { SharedRoute } from '../../client/shared/shared-route.ts';
import type { NodeInfo } from '../../model/node-info.ts';
import { type S3PlacesAnswer, type S3PlacesQuery, s3Place, s3PlacesAnswer } from '../../protocol/s3-api.ts';
import type { SharedResult } from '../../protocol/shared-api.ts';
import type { TrackerClient } from '../../rpc/tracker-client.ts';
import type { KeyLookup } from '../../s3/cluster.ts';
import type { KeyLookupCache } from './lookup-cache.ts';

interface KeyLookupBatcherDeps {
  readonly trackers: Pick<TrackerClient, 'query' | 'read'>;
  readonly clock: Clock;
  readonly cache: KeyLookupCache;
}

export class KeyLookupBatcher {
  readonly #deps: KeyLookupBatcherDeps;
  readonly #route: SharedRoute<S3PlacesQuery, KeyLookup>;

  constructor(deps: KeyLookupBatcherDeps) {
    this.#deps = deps;
    this.#route = new SharedRoute<S3PlacesQuery, KeyLookup>(
      { itemsMax: limits.sharedReadsMax, bytesOf: ({ key = '' }) => 3 * key.length },
      { clock: deps.clock, call: (queries, signal) => this.#findAll(queries, signal) },
    );
  }

  async find(query: S3PlacesQuery, signal: AbortSignal): Promise<KeyLookup> {
    return (
      (await this.#route.read(query, signal)) ??
      this.#deps.trackers.read('s3Place', { ...query, open: undefined }, s3Place, signal)
    );
  }

  async #findAll(queries: readonly S3PlacesQuery[], signal: AbortSignal): Promise<readonly SharedResult<KeyLookup>[]> {
    const { trackers, cache } = this.#deps;
    const { stateTag } = cache;
    const lookups = queries.map((query, at) => ({ query, at, place: cache.get(this, query) }));
    const misses = lookups.filter(({ place }) => place === undefined);
    const sent = misses.concat(lookups.filter(({ place }) => place !== undefined));
    const request = { places: sent.map(({ query }) => query), cached: { stateTag, from: misses.length } };
    const response = await trackers.query('s3Places', request, s3PlacesAnswer, signal);
    const fresh = unpackResults(response);
    const expected = response.stateTag === stateTag ? misses.length : sent.length;
    if (fresh.length !== expected) throw new OffshoreError('bad-answer', { results: fresh.length, expected });
    // While the state changes between any two calls, entries would be evicted before their first use.
    const isStable = cache.revalidate(response.stateTag);
    const results = new Array<SharedResult<KeyLookup>>(sent.length);
    sent.forEach(({ query, at, place }, position) => {
      const result = fresh[position];
      if (isStable && result?.value !== undefined) cache.set(this, query, result.value);
      results[at] = result ?? { value: mustExist(place, 'only cached results are omitted') };
    });
    return results;
  }
}

function unpackResults({ common, nodes, results }: S3PlacesAnswer): readonly SharedResult<KeyLookup>[] {
  const { index, allOpen, corsOrigins, level, scopes, user } = common;
  const nodeAt = (at: number): NodeInfo => {
    const node = nodes[at];
    if (node === undefined)
      throw new OffshoreError('bad-answer', { reason: 'a lookup result refers to a missing inode' });
    return node;
  };
  return results.map(({ value, error }) => {
    if (value === undefined) return { error };
    const { storageClass, arrivedMs, bucket, way, olderWay = [], older = [], content } = value;
    const lookup = {
      index,
      allOpen,
      corsOrigins,
      level,
      scopes,
      user: value.isOpen ? user : undefined,
      bucket: nodeAt(bucket),
      way: way.map(nodeAt),
      olderWay: olderWay.map(nodeAt),
      older,
      storageClass,
      arrivedMs,
      content,
    };
    return { value: lookup as KeyLookup };
  });
}
