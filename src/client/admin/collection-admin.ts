// Port: what is kept although no present file needs it, as an administrator sees and hurries it; and the cluster's implementation. The cluster
// collects by itself: whoever waits for it may go away.

import { sleep } from '../../async/sleep.ts';
import type { Clock } from '../../base/clock.ts';
import { limits } from '../../base/limits.ts';
import { type CollectionAnswer, collectionAnswer, type CollectNowRequest } from '../../protocol/collection-api.ts';
import { empty } from '../../protocol/schema/values.ts';
import type { Query, TrackerClient } from '../../rpc/tracker-client.ts';

/** `history`: no removed file is left that is due. `chunks`: no chunk either, and seeders that answer have deleted them. `space`: theirs is free again. */
export type CollectionGoal = 'history' | 'chunks' | 'space';

export interface CollectionAdmin {
  read(signal: AbortSignal): Promise<CollectionAnswer>;
  hurry(what: CollectNowRequest['what'], signal: AbortSignal): Promise<void>;
  /** Resolves when the goal is reached. `onProgress` hears how it is each time somebody looked. */
  follow(goal: CollectionGoal, options: { readonly signal: AbortSignal; readonly onProgress?: (now: CollectionAnswer) => Promise<void> }): Promise<CollectionAnswer>;
}

export class ClusterCollection implements CollectionAdmin {
  readonly #trackers: TrackerClient;
  readonly #clock: Clock;

  constructor(deps: { readonly trackers: TrackerClient; readonly clock: Clock }) {
    this.#trackers = deps.trackers;
    this.#clock = deps.clock;
  }

  read(signal: AbortSignal): Promise<CollectionAnswer> {
    return this.#look({}, signal);
  }

  async hurry(what: CollectNowRequest['what'], signal: AbortSignal): Promise<void> {
    await this.#trackers.mutate('collectNow', { what } satisfies CollectNowRequest, empty, signal);
  }

  async follow(goal: CollectionGoal, { signal, onProgress }: Parameters<CollectionAdmin['follow']>[1]): Promise<CollectionAnswer> {
    let now = await this.read(signal);
    // What comes later is for others to wait for: on a busy cluster there is always something.
    const { age, index } = now;
    let given: CollectionAnswer | undefined;
    for (;;) {
      if (!now.history.due && (goal === 'history' || !now.chunks.due)) given ??= now;
      if (given !== undefined && isDone(goal, given, now)) return now;
      await onProgress?.(now);
      await sleep(limits.jobPollMs, this.#clock, signal);
      now = await this.#look({ age, index }, signal);
    }
  }

  #look(asOf: Query, signal: AbortSignal): Promise<CollectionAnswer> {
    return this.#trackers.read('collection', asOf, collectionAnswer, signal, 'lead');
  }
}

/** `given`: how it was when the log had given up everything that was due. Seeders that answer must have followed it up to there. */
function isDone(goal: CollectionGoal, given: CollectionAnswer, { seeders, erasure }: CollectionAnswer): boolean {
  if (goal === 'space' && (erasure?.erasedThrough ?? 0) < (given.erasure?.through ?? 0)) return false;
  return goal === 'history' || seeders.every(({ presence, collectedThrough, purgedThrough }) =>
    presence === 'away' || (collectedThrough >= given.index && (goal === 'chunks' || purgedThrough >= given.purgeThrough)));
}
