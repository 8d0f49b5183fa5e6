// `/api/live`: a streaming response with the state of the cluster and the changes to the folder on screen. The gateway
// polls the state once for all pages.

import { anySignal } from '../../async/abort.ts';
import { sleep } from '../../async/sleep.ts';
import type { Clock } from '../../base/clock.ts';
import { isOffshoreError } from '../../base/errors.ts';
import type { LogIndex } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { RemoteFiles } from '../../client/remote-files.ts';
import type { ClusterStatus } from '../../protocol/status-api.ts';
import {
  type HealthVerdict,
  type StatusBanner,
  statusBannerOf,
  unreachableBanner,
  userBannerOf,
} from './status-banner.ts';

/** `changed`: the folder must be listed again. A line with none of these keeps proxies from closing the connection. */
export interface LiveUpdate {
  readonly sentence?: StatusBanner;
  readonly status?: ClusterStatus | undefined;
  readonly index?: number;
  readonly changed?: boolean;
}

export interface LiveSubscription {
  readonly folder: string | undefined;
  readonly after: number | undefined;
  readonly withStatus: boolean;
  /** Other users get a banner without the names of nodes. */
  readonly isOperator: boolean;
  /** Limits the duration, for a proxy that buffers responses until they are complete. */
  readonly durationMs: number;
}

export class ChangeFeed {
  readonly #deps: { readonly clock: Clock; readonly verdictOf: (status: ClusterStatus) => HealthVerdict };
  #cachedStatus: { readonly update: Promise<LiveUpdate>; untilMs: number } | undefined;

  constructor(deps: { readonly clock: Clock; readonly verdictOf: (status: ClusterStatus) => HealthVerdict }) {
    this.#deps = deps;
  }

  async *follow(
    files: RemoteFiles,
    { folder, after, withStatus, isOperator, durationMs }: LiveSubscription,
    requestSignal: AbortSignal,
  ): AsyncGenerator<LiveUpdate, void, undefined> {
    const { clock } = this.#deps;
    const finished = new AbortController();
    const signal = anySignal([requestSignal, finished.signal]);
    const deadlineMs = clock.monotonicMs() + durationMs;
    const pending: { update?: LiveUpdate | undefined; wake?: AbortController; hasWatchFailed?: true } = {};
    const notify = (update: LiveUpdate): void => {
      pending.update = { ...update, changed: update.changed === true || pending.update?.changed === true };
      pending.wake?.abort();
    };
    const watch = async (path: string): Promise<void> => {
      for await (const { index, changes } of files.watch(path, {
        scope: 'itself',
        signal,
        ...(after === undefined ? {} : { after: after as LogIndex }),
      }))
        notify({ index, changed: changes.length > 0 });
    };
    // If the watch fails, the page lists the folder again and gets the error that way.
    if (folder !== undefined) watch(folder).catch(() => Object.assign(pending, { hasWatchFailed: true }));
    try {
      yield {};
      for (
        let [last, lastSentMs] = ['', 0];
        clock.monotonicMs() < deadlineMs && pending.hasWatchFailed === undefined;
      ) {
        const state = await this.#pollStatus(files);
        const sentence =
          isOperator || state.sentence === undefined
            ? state.sentence
            : userBannerOf(state.status && this.#deps.verdictOf(state.status));
        const update = { ...(sentence && { sentence }), status: withStatus ? state.status : undefined };
        const text = JSON.stringify(update);
        const { update: folderUpdate } = pending;
        pending.update = undefined;
        if (
          text !== last ||
          folderUpdate !== undefined ||
          clock.monotonicMs() - lastSentMs > limits.consoleKeepAliveMs
        ) {
          [last, lastSentMs] = [text, clock.monotonicMs()];
          yield { ...update, ...folderUpdate };
        }
        await sleep(limits.consoleFeedPauseMs, clock, signal);
        pending.wake = new AbortController();
        if (pending.update === undefined)
          await sleep(limits.consoleStatusMs, clock, pending.wake.signal).catch(() => undefined);
      }
      if (pending.hasWatchFailed === true) yield { changed: true, index: 0 };
    } finally {
      finished.abort();
    }
  }

  #pollStatus(files: RemoteFiles): Promise<LiveUpdate> {
    const { clock, verdictOf } = this.#deps;
    if (this.#cachedStatus !== undefined && clock.monotonicMs() < this.#cachedStatus.untilMs)
      return this.#cachedStatus.update;
    const update = files.status(new AbortController().signal).then(
      (status): LiveUpdate => ({ status, sentence: statusBannerOf(status, verdictOf(status)) }),
      // The requesting page's login may have expired, or its user may be over a limit. Other pages must not see that as
      // an outage.
      (error: unknown): LiveUpdate =>
        isOffshoreError(error) && (error.row.status < 500 || error.code === 'overloaded')
          ? {}
          : { sentence: unreachableBanner },
    );
    const last = { update, untilMs: Number.POSITIVE_INFINITY };
    this.#cachedStatus = last;
    return update.finally(() => Object.assign(last, { untilMs: clock.monotonicMs() + limits.consoleStatusMs }));
  }
}
