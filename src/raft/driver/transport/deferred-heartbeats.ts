// A leader's read needs heartbeat responses from only a majority. Its heartbeats therefore go first to the followers
// that confirmed the last read, and to the others only if the read is still pending after a short delay. Raft tolerates
// lost and late messages, so this can add that delay, but cannot violate safety.

import type { CancelTimer, Clock } from '../../../base/clock.ts';
import { limits } from '../../../base/limits.ts';
import type { Message } from '../../core/types.ts';

export interface DeferredHeartbeatsDeps {
  readonly clock: Clock;
  readonly send: (messages: readonly Message[]) => void;
}

export class DeferredHeartbeats {
  readonly #deps: DeferredHeartbeatsDeps;
  #fastFollowers: readonly number[] = [];
  /** Followers that have responded since the last read began. */
  #responded: number[] = [];
  #cancelSend: CancelTimer | undefined;

  constructor(deps: DeferredHeartbeatsDeps) {
    this.#deps = deps;
  }

  /** Called for a turn in which a read began. Returns the messages that must be sent now. */
  filter(messages: readonly Message[]): readonly Message[] {
    this.close();
    this.#responded = [];
    const deferred = messages.filter(({ type, to }) => type === 'MsgHeartbeat' && !this.#fastFollowers.includes(to));
    if (this.#fastFollowers.length === 0 || deferred.length === 0) return messages;
    this.#cancelSend = this.#deps.clock.schedule(limits.deferredHeartbeatMs, () => this.#deps.send(deferred));
    return messages.filter((message) => !deferred.includes(message));
  }

  onReceived({ type, from }: Message): void {
    if (type === 'MsgHeartbeatResp' && !this.#responded.includes(from)) this.#responded.push(from);
  }

  onReadConfirmed(): void {
    this.close();
    this.#fastFollowers = [...this.#responded];
  }

  close(): void {
    this.#cancelSend?.();
    this.#cancelSend = undefined;
  }
}
