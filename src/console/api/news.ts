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
import { type Sentence, sentenceOf, type Verdict } from './sentence.ts';

/** `changed`: the folder must be listed again. A line with none of these keeps proxies from closing the connection. */
export interface News {
  readonly sentence?: Sentence;
  readonly status?: ClusterStatus | undefined;
  readonly index?: number;
  readonly changed?: boolean;
}

export interface Watching {
  readonly folder: string | undefined;
  readonly after: number | undefined;
  readonly withStatus: boolean;
  /** Limits the duration, for a proxy that buffers responses until they are complete. */
  readonly lastsMs: number;
}

const unreachable: Sentence = {
  alarm: 'act',
  text: 'Files are unavailable because the trackers are not responding. No data has been lost. Start the trackers.',
};

export class Newsroom {
  readonly #deps: { readonly clock: Clock; readonly verdictOf: (status: ClusterStatus) => Verdict };
  #last: { readonly update: Promise<News>; untilMs: number } | undefined;

  constructor(deps: { readonly clock: Clock; readonly verdictOf: (status: ClusterStatus) => Verdict }) {
    this.#deps = deps;
  }

  async *follow(
    files: RemoteFiles,
    { folder, after, withStatus, lastsMs }: Watching,
    outer: AbortSignal,
  ): AsyncGenerator<News, void, undefined> {
    const { clock } = this.#deps;
    const over = new AbortController();
    const signal = anySignal([outer, over.signal]);
    const endMs = clock.monotonicMs() + lastsMs;
    const seen: { update?: News | undefined; wake?: AbortController; isLost?: true } = {};
    const tell = (update: News): void => {
      seen.update = { ...update, changed: update.changed === true || seen.update?.changed === true };
      seen.wake?.abort();
    };
    const watch = async (path: string): Promise<void> => {
      for await (const { index, changes } of files.watch(path, {
        scope: 'itself',
        signal,
        ...(after === undefined ? {} : { after: after as LogIndex }),
      }))
        tell({ index, changed: changes.length > 0 });
    };
    // If the watch fails, the page lists the folder again and gets the error that way.
    if (folder !== undefined) watch(folder).catch(() => Object.assign(seen, { isLost: true }));
    try {
      yield {};
      for (let [last, lastMs] = ['', 0]; clock.monotonicMs() < endMs && seen.isLost === undefined; ) {
        const state = await this.#state(files);
        const update = { ...state, status: withStatus ? state.status : undefined };
        const text = JSON.stringify(update);
        const { update: watched } = seen;
        seen.update = undefined;
        if (text !== last || watched !== undefined || clock.monotonicMs() - lastMs > limits.consoleSilenceMsMax) {
          [last, lastMs] = [text, clock.monotonicMs()];
          yield { ...update, ...watched };
        }
        await sleep(limits.consoleNewsRestMs, clock, signal);
        seen.wake = new AbortController();
        if (seen.update === undefined)
          await sleep(limits.consoleStatusMs, clock, seen.wake.signal).catch(() => undefined);
      }
      if (seen.isLost === true) yield { changed: true, index: 0 };
    } finally {
      over.abort();
    }
  }

  #state(files: RemoteFiles): Promise<News> {
    const { clock, verdictOf } = this.#deps;
    if (this.#last !== undefined && clock.monotonicMs() < this.#last.untilMs) return this.#last.update;
    const update = files.status(new AbortController().signal).then(
      (status): News => ({ status, sentence: sentenceOf(status, verdictOf(status)) }),
      // The requesting page's login may have expired, or its user may be over a limit. Other pages must not see that as
      // an outage.
      (error: unknown): News =>
        isOffshoreError(error) && (error.row.status < 500 || error.code === 'overloaded')
          ? {}
          : { sentence: unreachable },
    );
    const last = { update, untilMs: Number.POSITIVE_INFINITY };
    this.#last = last;
    return update.finally(() => Object.assign(last, { untilMs: clock.monotonicMs() + limits.consoleStatusMs }));
  }
}
