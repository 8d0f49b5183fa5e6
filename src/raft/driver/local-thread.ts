// How a local thread runs (append-thread, applier): one piece of work after the other while there is any. The first failure is final:
// no piece runs after it, and whoever waits for quiet is let go.

import type { Message } from '../core/types.ts';

export interface LocalThreadDeps {
  readonly hasWork: () => boolean;
  /** One piece of it. */
  readonly work: () => Promise<void>;
  readonly failed: (error: unknown) => void;
}

type ThreadState =
  | { readonly kind: 'idle' | 'running' }
  | { readonly kind: 'failed'; readonly error: unknown };

export class LocalThread {
  readonly #deps: LocalThreadDeps;
  #state: ThreadState = { kind: 'idle' };
  #idle: (() => void)[] = [];

  constructor(deps: LocalThreadDeps) {
    this.#deps = deps;
  }

  get state(): ThreadState {
    return this.#state;
  }

  /** There is work. */
  wake(): void {
    if (this.#state.kind !== 'idle') return;
    this.#state = { kind: 'running' };
    void this.#run();
  }

  /** Resolves when nothing is left to do, or when something failed. */
  whenIdle(): Promise<void> {
    if (this.#state.kind !== 'running') return Promise.resolve();
    return new Promise((resolve) => { this.#idle.push(resolve); });
  }

  async #run(): Promise<void> {
    try {
      while (this.#deps.hasWork()) await this.#deps.work();
      // At once after the last look: work that comes from now on wakes the thread again.
      this.#state = { kind: 'idle' };
    } catch (error) {
      this.#state = { kind: 'failed', error };
      this.#deps.failed(error);
    }
    for (const resolve of this.#idle.splice(0)) resolve();
  }
}

/** What may leave once these messages are done. A loop, because V8 does not optimize `flatMap`. */
export function responsesOf(done: readonly Message[]): readonly Message[] {
  const responses: Message[] = [];
  for (const message of done) for (const response of message.responses) responses.push(response);
  return responses;
}
