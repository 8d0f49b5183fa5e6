// Concurrent reads of nodes and manifests share a call to a tracker.

import type { Clock } from '../../base/clock.ts';
import { OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { matchesSchema } from '../../protocol/schema/matches-schema.ts';
import type { TypeOf } from '../../protocol/schema/typed.ts';
import { readResults, readsAnswer, type SharedRead } from '../../protocol/shared-api.ts';
import type { TrackerClient } from '../../rpc/tracker-client.ts';
import { SharedRoute } from './shared-route.ts';

export class SharedReads {
  readonly #route: SharedRoute<SharedRead, unknown>;

  constructor({ trackers, clock }: { readonly trackers: TrackerClient; readonly clock: Clock }) {
    this.#route = new SharedRoute<SharedRead, unknown>(
      { itemsMax: limits.sharedReadsMax, bytesOf: ({ path }) => 3 * path.length },
      { clock, call: async (reads, signal) => (await trackers.query('reads', { reads }, readsAnswer, signal)).results },
    );
  }

  /** Undefined if the read must be sent separately. */
  async read<Read extends SharedRead>(
    read: Read,
    signal: AbortSignal,
  ): Promise<TypeOf<(typeof readResults)[Read['route']]> | undefined> {
    const value = await this.#route.read(read, signal);
    if (value === undefined || matchesSchema(value, readResults[read.route as Read['route']])) return value;
    throw new OffshoreError('bad-answer', { path: read.path });
  }
}
