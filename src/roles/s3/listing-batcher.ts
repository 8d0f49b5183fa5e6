// Batches one user's concurrent listings into one call. Key lookups use a separate call, so that a long page cannot
// delay them.

import type { Clock } from '../../base/clock.ts';
import { limits } from '../../base/limits.ts';
import { SharedRoute } from '../../client/shared/shared-route.ts';
import {
  pageRows,
  pageRowsMax,
  type S3KeysAnswer,
  type S3KeysQuery,
  s3KeysAnswer,
  s3PagesAnswer,
} from '../../protocol/s3-api.ts';
import type { TrackerClient } from '../../rpc/tracker-client.ts';

const rowBytes = Math.floor(limits.sharedCallBytesMax / pageRowsMax);

export class ListingBatcher {
  readonly #trackers: TrackerClient;
  readonly #route: SharedRoute<S3KeysQuery, S3KeysAnswer>;

  constructor({ trackers, clock }: { readonly trackers: TrackerClient; readonly clock: Clock }) {
    this.#trackers = trackers;
    this.#route = new SharedRoute<S3KeysQuery, S3KeysAnswer>(
      { itemsMax: limits.sharedReadsMax, bytesOf: (page) => rowBytes * pageRows(page) },
      {
        clock,
        call: async (pages, signal) => (await trackers.query('s3Pages', { pages }, s3PagesAnswer, signal)).results,
      },
    );
  }

  async list(query: S3KeysQuery, signal: AbortSignal): Promise<S3KeysAnswer> {
    return (
      (await this.#route.read(query, signal)) ?? this.#trackers.read('s3Keys', query, s3KeysAnswer, signal, 'lead')
    );
  }
}
