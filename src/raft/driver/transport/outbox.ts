// Decides which of a turn's messages to peers are sent now, and sends the others later if they are still needed.

import { localAppendThread, localApplyThread, type Message, type Ready } from '../../core/types.ts';
import { HeldCommits } from './held-commits.ts';
import { SpareAppends, type SpareAppendsDeps } from './spare-appends.ts';
import { SpareHeartbeats } from './spare-heartbeats.ts';

export class Outbox {
  readonly #appends: SpareAppends;
  readonly #held: HeldCommits;
  readonly #spare: SpareHeartbeats;

  constructor(deps: SpareAppendsDeps) {
    this.#appends = new SpareAppends(deps);
    const late = { clock: deps.clock, send: (messages: readonly Message[]) => deps.send(this.#appends.pass(messages)) };
    this.#held = new HeldCommits(late);
    this.#spare = new SpareHeartbeats(late);
  }

  /**
   * Returns the messages that must be sent now. A tick's heartbeats must reach all followers; a read's heartbeats only
   * a majority.
   */
  pass({ messages, readStates }: Ready, heartbeats: 'all' | 'majority'): readonly Message[] {
    if (readStates.length > 0) this.#spare.confirmed();
    const outgoing = messages.filter(({ to }) => to !== localAppendThread && to !== localApplyThread);
    return this.#appends.pass(this.#held.pass(heartbeats === 'all' ? outgoing : this.#spare.pass(outgoing)));
  }

  heard(message: Message): void {
    this.#spare.heard(message);
    this.#appends.heard(message);
  }

  close(): void {
    this.#appends.close();
    this.#held.close();
    this.#spare.close();
  }
}
