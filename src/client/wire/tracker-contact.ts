// Observes a client's requests, without changing them, to detect an outage: how long no tracker has served a request,
// and what status the cluster reports. The status probe goes to all trackers in parallel, because the client's own
// attempts are sequential.

import { mapLimit } from '../../async/for-each-limit.ts';
import { type Progress, progressOf } from '../../async/progress.ts';
import type { Clock } from '../../base/clock.ts';
import { isOffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { pathTo } from '../../protocol/routes.ts';
import type { Answer, Message, Send } from '../../protocol/send.ts';
import { type ClusterStatus, clusterStatus } from '../../protocol/status-api.ts';
import { mustParse } from '../../protocol/schema/matches-schema.ts';
import { mustSucceed, sendWithin } from '../../rpc/send-within.ts';

export interface UnresponsiveTracker {
  readonly url: string;
  readonly reason: string;
}

export type ClusterProbe =
  /** The status from one tracker, preferably one that knows the leader. */
  | { readonly kind: 'status'; readonly status: ClusterStatus }
  /** No tracker responds. */
  | { readonly kind: 'silent'; readonly trackers: readonly UnresponsiveTracker[] };

export class TrackerContact {
  readonly #clock: Clock;
  #probe: ((signal: AbortSignal) => Promise<ClusterProbe>) | undefined;
  /** The time of the first request since a tracker last served one. */
  #waitingSinceMs: number | undefined;
  /** When a tracker last responded, even with a refusal. */
  #respondedMs = -Infinity;
  /** Of the requests in flight, to any node. */
  readonly #progresses = new Set<Progress | undefined>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Wraps `send` to observe its requests. */
  wrap(trackers: readonly string[], send: Send): Send {
    this.#probe = (signal) => probeTrackers(trackers, { send, clock: this.#clock }, signal);
    return async (message, signal) => {
      const [progress, isTracker] = [progressOf(signal), isForTracker(message)];
      if (isTracker) this.#waitingSinceMs ??= this.#clock.monotonicMs();
      this.#progresses.add(progress);
      try {
        const response = await send(message, signal);
        if (isTracker) this.#respondedMs = this.#clock.monotonicMs();
        if (isTracker && isServed(response)) this.#waitingSinceMs = undefined;
        return response;
      } finally {
        this.#progresses.delete(progress);
      }
    };
  }

  /** 0 if the last request to a tracker was served. While anything moves, the link is slow and not silent. */
  get waitedMs(): number {
    if (this.#waitingSinceMs === undefined) return 0;
    return this.#clock.monotonicMs() - Math.max(this.#waitingSinceMs, this.#movedMs());
  }

  /** When a tracker last responded, or anything last moved. */
  get heardMs(): number {
    return Math.max(this.#respondedMs, this.#movedMs());
  }

  /** Undefined if this client has not been connected to trackers yet. */
  async probe(signal: AbortSignal): Promise<ClusterProbe | undefined> {
    return this.#probe?.(signal);
  }

  #movedMs(): number {
    return Math.max(
      ...[...this.#progresses].map((each) => (each && each.lastMs > each.startMs ? each.lastMs : -Infinity)),
    );
  }
}

function isForTracker({ path }: Message): boolean {
  return path.startsWith('/v1/') && !path.startsWith('/v1/chunks') && !path.startsWith('/v1/logs');
}

/** 421: the tracker is not the leader. 5xx: it is unavailable. Any other error counts as served. */
function isServed({ status }: Answer): boolean {
  return status < 500 && status !== 421;
}

async function probeTrackers(
  trackers: readonly string[],
  deps: { readonly send: Send; readonly clock: Clock },
  signal: AbortSignal,
): Promise<ClusterProbe> {
  const unresponsive: UnresponsiveTracker[] = [];
  const statuses: ClusterStatus[] = [];
  const fetchStatus = async (url: string, inner: AbortSignal): Promise<void> => {
    try {
      const message = { to: url, method: 'GET', path: pathTo('status'), headers: {}, body: [] } as const;
      statuses.push(
        mustParse(
          mustSucceed(await sendWithin(message, limits.clusterLookMsMax, deps, inner), url),
          clusterStatus,
          url,
        ),
      );
    } catch (error) {
      if (!isOffshoreError(error) || inner.aborted) throw error;
      const { reason } = error.details;
      unresponsive.push({ url, reason: typeof reason === 'string' ? reason : error.message });
    }
  };
  await mapLimit(trackers, limits.pingsInFlight, fetchStatus, signal);
  const status = statuses.find(({ leader }) => leader !== undefined) ?? statuses[0];
  return status === undefined ? { kind: 'silent', trackers: unresponsive } : { kind: 'status', status };
}
