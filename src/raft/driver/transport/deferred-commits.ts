// Delays a leader's appends that only announce the commit index, since the next entry announces it too. Each would cost
// its follower a wake-up and a response. Raft tolerates lost and late messages, so this can add latency, but cannot
// violate safety.

import type { CancelTimer, Clock } from '../../../base/clock.ts';
import { limits } from '../../../base/limits.ts';
import type { Message } from '../../core/types.ts';

export interface DeferredCommitsDeps {
  readonly clock: Clock;
  readonly send: (messages: readonly Message[]) => void;
}

export class DeferredCommits {
  readonly #deps: DeferredCommitsDeps;
  /** Both maps are keyed by follower. */
  readonly #deferred = new Map<number, Message>();
  readonly #announced = new Map<number, number>();
  #cancelFlush: CancelTimer | undefined;
  /** Followers must be notified immediately when a membership change, or the first entry of a term, is committed. */
  #urgentIndex = 0;

  constructor(deps: DeferredCommitsDeps) {
    this.#deps = deps;
  }

  /** Returns the messages that must be sent now. */
  filter(messages: readonly Message[]): readonly Message[] {
    const outgoing: Message[] = [];
    for (const message of messages) {
      const deferred = this.#deferred.get(message.to);
      this.#deferred.delete(message.to);
      if (deferred !== undefined && message.type !== 'MsgApp') outgoing.push(deferred);
      if (message.type === 'MsgApp' && this.#canDefer(message)) this.#defer(message);
      else outgoing.push(message);
    }
    return outgoing;
  }

  close(): void {
    this.#cancelFlush?.();
  }

  #canDefer({ to, entries, commit }: Message): boolean {
    const urgent = entries.findLast(({ type, data }) => type !== 'normal' || data.length === 0);
    this.#urgentIndex = Math.max(this.#urgentIndex, urgent?.index ?? 0);
    const announced = this.#announced.get(to) ?? -1;
    this.#announced.set(to, commit);
    return entries.length === 0 && announced >= this.#urgentIndex && commit > announced;
  }

  #defer(message: Message): void {
    this.#deferred.set(message.to, message);
    this.#cancelFlush ??= this.#deps.clock.schedule(limits.deferredCommitMs, () => this.#flush());
  }

  #flush(): void {
    const messages = [...this.#deferred.values()];
    this.#cancelFlush = undefined;
    this.#deferred.clear();
    if (messages.length > 0) this.#deps.send(messages);
  }
}
