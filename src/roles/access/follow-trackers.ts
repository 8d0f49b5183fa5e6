// Lets a client follow its trackers to new addresses. When none of them responds, it searches, and then fails the
// requests to the old addresses with the new ones in `details.moved`, which `TrackerClient` adopts.

import { orAborted } from '../../async/abort.ts';
import type { Clock } from '../../base/clock.ts';
import { OffshoreError, isOffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import type { Send } from '../../protocol/send.ts';

export interface FollowDeps {
  readonly clock: Clock;
  readonly isTracker: (url: string) => boolean;
  /** The addresses of the trackers that have shown their keys. */
  readonly search: () => Promise<readonly string[]>;
}

export function followTrackers(
  configured: readonly string[],
  send: Send,
  { clock, isTracker, search }: FollowDeps,
): Send {
  const failed = new Set<string>();
  let [known, failingSinceMs] = [configured, Infinity];
  let found = { urls: [] as readonly string[], atMs: -Infinity };
  let searching: Promise<void> | undefined;
  const mustNotHaveMoved = (url: string): void => {
    const isFresh = clock.monotonicMs() - found.atMs < limits.discoveryMs;
    if (isFresh && found.urls.length > 0 && !found.urls.includes(url) && failed.has(url))
      throw new OffshoreError('unreachable', { node: url, reason: 'EHOSTUNREACH', moved: found.urls });
  };
  const startSearch = async (): Promise<void> => {
    const urls = await search();
    found = { urls, atMs: clock.monotonicMs() };
    if (urls.length > 0) for (const url of known) if (!urls.includes(url)) failed.add(url);
    known = urls.length > 0 ? urls : known;
    searching = undefined;
  };
  return async (message, signal) => {
    const { to } = message;
    if (!known.includes(to) && !configured.includes(to) && !isTracker(to)) return send(message, signal);
    mustNotHaveMoved(to);
    const startMs = clock.monotonicMs();
    try {
      const response = await send(message, signal);
      failed.delete(to);
      failingSinceMs = Infinity;
      return response;
    } catch (error) {
      if (!isOffshoreError(error, 'unreachable') && !isOffshoreError(error, 'timeout')) throw error;
      const [nowMs, wasSearching] = [clock.monotonicMs(), searching !== undefined];
      failed.add(to);
      failingSinceMs = Math.min(failingSinceMs, startMs);
      const haveAllFailed = known.every((url) => failed.has(url));
      const isDue = haveAllFailed || nowMs - failingSinceMs >= limits.connectTimeoutMs;
      if (isDue && nowMs - found.atMs >= limits.networkCheckMs) searching ??= startSearch();
      // Another tracker that is known may well respond sooner.
      if (searching !== undefined && (haveAllFailed || wasSearching) && !signal.aborted)
        await orAborted(searching, signal).catch(() => undefined);
      if (found.atMs < nowMs || found.urls.length === 0 || found.urls.includes(to)) throw error;
      throw new OffshoreError(error.code, { ...error.details, moved: found.urls }, { cause: error });
    }
  };
}
