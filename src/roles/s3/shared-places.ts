// Batches the key lookups of one user's concurrent S3 requests into one call.

import type { Clock } from '../../base/clock.ts';
import { OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { SharedRoute } from '../../client/shared/shared-route.ts';
import type { NodeInfo } from '../../model/node-info.ts';
import { type S3PlacesAnswer, type S3PlacesQuery, s3Place, s3PlacesAnswer } from '../../protocol/s3-api.ts';
import type { SharedResult } from '../../protocol/shared-api.ts';
import type { TrackerClient } from '../../rpc/tracker-client.ts';
import type { FoundPlace } from '../../s3/cluster.ts';

export class SharedPlaces {
  readonly #trackers: TrackerClient;
  readonly #route: SharedRoute<S3PlacesQuery, FoundPlace>;

  constructor({ trackers, clock }: { readonly trackers: TrackerClient; readonly clock: Clock }) {
    this.#trackers = trackers;
    this.#route = new SharedRoute<S3PlacesQuery, FoundPlace>(
      { itemsMax: limits.sharedReadsMax, bytesOf: ({ key = '' }) => 3 * key.length },
      {
        clock,
        call: async (places, signal) => unpacked(await trackers.query('s3Places', { places }, s3PlacesAnswer, signal)),
      },
    );
  }

  async find(query: S3PlacesQuery, signal: AbortSignal): Promise<FoundPlace> {
    return (
      (await this.#route.read(query, signal)) ??
      this.#trackers.read('s3Place', { ...query, open: undefined }, s3Place, signal)
    );
  }
}

function unpacked({ common, nodes, results }: S3PlacesAnswer): readonly SharedResult<FoundPlace>[] {
  const { index, allOpen, level, scopes, user } = common;
  const nodeAt = (at: number): NodeInfo => {
    const node = nodes[at];
    if (node === undefined) throw new OffshoreError('bad-answer', { reason: 'a place names no node' });
    return node;
  };
  return results.map(({ value, error }) => {
    if (value === undefined) return { error };
    const { storageClass, arrivedMs, older, content } = value;
    const [bucket, way, olderWay] = [nodeAt(value.bucket), value.way.map(nodeAt), value.olderWay.map(nodeAt)];
    const place = {
      index,
      allOpen,
      level,
      scopes,
      user: value.isOpen ? user : undefined,
      bucket,
      way,
      olderWay,
      older,
      storageClass,
      arrivedMs,
      content,
    };
    return { value: place as FoundPlace };
  });
}
