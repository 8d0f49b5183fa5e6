// Follows the changes at a path through the trackers, one long request after the other. It goes on where it was, whoever answers.

import type { LogIndex } from '../base/ids.ts';
import { type WatchAnswer, watchAnswer, type WatchScope } from '../protocol/watch-api.ts';
import type { TrackerClient } from '../rpc/tracker-client.ts';

export interface WatchOptions {
  readonly scope: WatchScope;
  /** Index behind which changes are told; absent: from now on. */
  readonly after?: LogIndex;
  /** With this, every answer is passed on, and none is held back once it reaches this index. */
  readonly until?: LogIndex;
  /** Changes that this client made under its leases may be left out; an answer without changes then says how far the log is. */
  readonly whose?: 'others';
  readonly signal: AbortSignal;
}

/** First where it begins, then every answer with changes. Ends by `signal` only, or with an error: `pruned` when `after` is too long ago. */
export async function* watchPath(path: string, options: WatchOptions, trackers: TrackerClient): AsyncGenerator<WatchAnswer, void, undefined> {
  let { after } = options;
  for (let isFirst = true; ; isFirst = false) {
    const answer = await trackers.read('watch', { path, scope: options.scope, after, until: options.until, whose: options.whose }, watchAnswer, options.signal);
    if (isFirst || options.until !== undefined || answer.changes.length > 0 || (options.whose === 'others' && answer.index !== after)) yield answer;
    after = answer.index;
  }
}
