// Delays a leader's appends that only announce the commit index, since the next entry announces it too. Each would cost
// its follower a wake-up and a response. Raft tolerates lost and late messages, so this can add latency, but cannot
// violate safety.

import type { CancelTimer, Clock } from '../../../base/clock.ts';
import { limits } from '../../../base/limits.ts';
import type { Message } from '../../core/types.ts';

export interface HeldCommitsDeps {
  readonly clock: Clock;
  readonly send: (messages: readonly Message[]) => void;
}

export class HeldCommits {
  readonly #deps: HeldCommitsDeps;
  /** Both maps are keyed by follower. */
  readonly #held = new Map<number, Message>();
  readonly #announced = new Map<number, number>();
  #cancelFlush: CancelTimer | undefined;
  /** Followers must be notified immediately when a membership change, or the first entry of a term, is committed. */
  #urgentIndex = 0;

  constructor(deps: HeldCommitsDeps) {
    this.#deps = deps;
  }

  /** Returns the messages that must be sent now. */
  pass(messages: readonly Message[]): readonly Message[] {
    const leaving: Message[] = [];
    for (const message of messages) {
      const held = this.#held.get(message.to);
      this.#held.delete(message.to);
      if (held !== undefined && message.type !== 'MsgApp') leaving.push(held);
      if (message.type === 'MsgApp' && this.#mayWait(message)) this.#hold(message);
      else leaving.push(message);
    }
    return leaving;
  }

  close(): void {
    this.#cancelFlush?.();
  }

  #mayWait({ to, entries, commit }: Message): boolean {
    const urgent = entries.findLast(({ type, data }) => type !== 'normal' || data.length === 0);
    this.#urgentIndex = Math.max(this.#urgentIndex, urgent?.index ?? 0);
    const announced = this.#announced.get(to) ?? -1;
    this.#announced.set(to, commit);
    return entries.length === 0 && announced >= this.#urgentIndex && commit > announced;
  }

  #hold(message: Message): void {
    this.#held.set(message.to, message);
    this.#cancelFlush ??= this.#deps.clock.schedule(limits.heldCommitMs, () => this.#flush());
  }

  #flush(): void {
    const messages = [...this.#held.values()];
    this.#cancelFlush = undefined;
    this.#held.clear();
    if (messages.length > 0) this.#deps.send(messages);
  }
}
