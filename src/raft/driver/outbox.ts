// Decides which of a turn's messages to peers leave now, and sends the others later if they are still needed.

import type { Clock } from '../../base/clock.ts';
import { localAppendThread, localApplyThread, type Message, type Ready } from '../core/types.ts';
import { HeldCommits } from './held-commits.ts';
import { SpareHeartbeats } from './spare-heartbeats.ts';

export interface OutboxDeps {
  readonly clock: Clock;
  readonly send: (messages: readonly Message[]) => void;
}

export class Outbox {
  readonly #held: HeldCommits;
  readonly #spare: SpareHeartbeats;

  constructor(deps: OutboxDeps) {
    this.#held = new HeldCommits(deps);
    this.#spare = new SpareHeartbeats(deps);
  }

  /** Returns the messages that must leave now. The heartbeats of a tick must reach all followers, those of a read only a majority. */
  pass({ messages, readStates }: Ready, heartbeats: 'all' | 'majority'): readonly Message[] {
    if (readStates.length > 0) this.#spare.confirmed();
    const outgoing = messages.filter(({ to }) => to !== localAppendThread && to !== localApplyThread);
    return this.#held.pass(heartbeats === 'all' ? outgoing : this.#spare.pass(outgoing));
  }

  heard(message: Message): void {
    this.#spare.heard(message);
  }

  close(): void {
    this.#held.close();
    this.#spare.close();
  }
}
