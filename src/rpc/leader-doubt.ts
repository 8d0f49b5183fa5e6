// A leader that hangs or was cut off answers nothing, while another one has long taken over. So a request that waits has the other
// trackers asked, now and then, who leads; when they name another one, the wait is over. Slow answers alone end nothing. The question also ends quiet mode.

import { Canceller } from '../async/canceller.ts';
import { notNeeded, onAbort } from '../async/abort.ts';
import { Coalesce } from '../async/coalesce.ts';
import { Progress, progressOf } from '../async/progress.ts';
import { sleep } from '../async/sleep.ts';
import type { Clock } from '../base/clock.ts';
import { isOffshoreError, OffshoreError } from '../base/errors.ts';
import { limits } from '../base/limits.ts';
import { type LeaderAnswer, leaderAnswer } from '../protocol/membership-api.ts';
import { pathTo } from '../protocol/routes.ts';
import type { Send } from '../protocol/send.ts';
import { mustParse } from '../protocol/schema/matches-schema.ts';
import type { ClusterIdentity } from './cluster-identity.ts';
import { mustSucceed, sendWithin } from './send-within.ts';

export interface LeaderDoubtDeps {
  readonly identity: ClusterIdentity;
  readonly send: Send;
  readonly clock: Clock;
  readonly trackers: () => readonly string[];
}

export class LeaderDoubt {
  readonly #deps: LeaderDoubtDeps;
  /** However many requests wait, one of them has the trackers asked. */
  readonly #asking = new Coalesce<string, string | undefined>();

  constructor(deps: LeaderDoubtDeps) {
    this.#deps = deps;
  }

  /** What `work` answers. Its signal aborts with `unreachable` (details: leader) when a tracker other than `asked` turns out to lead; for `any-tracker`, only if `asked` led before. */
  async during<T>(asked: string, signal: AbortSignal, work: (signal: AbortSignal) => Promise<T>, needs: 'leader' | 'any-tracker' = 'leader'): Promise<T> {
    const progress = new Progress(this.#deps.clock.monotonicMs(), progressOf(signal));
    const done = new Canceller(progress);
    const off = onAbort(signal, () => done.abort(signal.reason));
    const cancel = progress.whenStalled(limits.leaderDoubtMs, this.#deps.clock, () => void this.#untilAnotherLeads(asked, needs, done.signal).catch((error: unknown) => done.abort(error)));
    try {
      return await work(done.signal);
    } finally {
      off();
      cancel();
      done.abort(notNeeded);
    }
  }

  async #untilAnotherLeads(asked: string, needs: 'leader' | 'any-tracker', signal: AbortSignal): Promise<void> {
    for (let isFirst = true; ; isFirst = false) {
      const leader = await this.#asking.run(asked, signal, (inner) => this.#leaderBesides(asked, inner));
      if (leader !== undefined && isFirst && needs === 'any-tracker') return;
      if (leader !== undefined) throw new OffshoreError('unreachable', { node: asked, leader, reason: 'another tracker is the leader' });
      await sleep(limits.leaderDoubtMs, this.#deps.clock, signal);
    }
  }

  /** The one that is asked may have too much to do already. */
  async #leaderBesides(asked: string, signal: AbortSignal): Promise<string | undefined> {
    const answers = await Promise.all(this.#deps.trackers().filter((url) => url !== asked).map((url) => this.#ask(url, signal)));
    const newest = answers.flatMap((answer) => answer ?? []).sort((left, right) => right.term - left.term)[0];
    return newest?.leader === asked ? undefined : newest?.leader;
  }

  /** Undefined when it does not answer soon. */
  async #ask(url: string, signal: AbortSignal): Promise<LeaderAnswer | undefined> {
    try {
      const message = { to: url, method: 'GET', path: pathTo('leader'), headers: this.#deps.identity.headers(), body: [] } as const;
      return mustParse(mustSucceed(await sendWithin(message, limits.leaderDoubtMs, this.#deps, signal), url), leaderAnswer, url);
    } catch (error) {
      if (!isOffshoreError(error) || signal.aborted) throw error;
      return undefined;
    }
  }
}
