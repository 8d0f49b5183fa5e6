// A leader's read needs heartbeat responses from only a majority. Its heartbeats therefore go first to the followers
// that confirmed the last read, and to the others only if the read is still pending after a short delay. Raft tolerates
// lost and late messages, so this can add that delay, but cannot violate safety.

import type { CancelTimer, Clock } from '../../../base/clock.ts';
import { limits } from '../../../base/limits.ts';
import type { Message } from '../../core/types.ts';

export interface SpareHeartbeatsDeps {
  readonly clock: Clock;
  readonly send: (messages: readonly Message[]) => void;
}

export class SpareHeartbeats {
  readonly #deps: SpareHeartbeatsDeps;
  #quick: readonly number[] = [];
  /** Followers that have responded since the last read began. */
  #heard: number[] = [];
  #cancelSend: CancelTimer | undefined;

  constructor(deps: SpareHeartbeatsDeps) {
    this.#deps = deps;
  }

  /** Called for a turn in which a read began. Returns the messages that must be sent now. */
  pass(messages: readonly Message[]): readonly Message[] {
    this.close();
    this.#heard = [];
    const spare = messages.filter(({ type, to }) => type === 'MsgHeartbeat' && !this.#quick.includes(to));
    if (this.#quick.length === 0 || spare.length === 0) return messages;
    this.#cancelSend = this.#deps.clock.schedule(limits.spareHeartbeatMs, () => this.#deps.send(spare));
    return messages.filter((message) => !spare.includes(message));
  }

  heard({ type, from }: Message): void {
    if (type === 'MsgHeartbeatResp' && !this.#heard.includes(from)) this.#heard.push(from);
  }

  confirmed(): void {
    this.close();
    this.#quick = [...this.#heard];
  }

  close(): void {
    this.#cancelSend?.();
    this.#cancelSend = undefined;
  }
}
