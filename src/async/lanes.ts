// A semaphore for each name, such as a user or an address. In front of a shared queue, it bounds the places that one
// name can take there, so the others wait for one turn instead of for that name's whole backlog.

import { Semaphore, type SemaphoreOptions } from './semaphore.ts';

export class Lanes {
  readonly #options: SemaphoreOptions;
  /** Only the names that have work. */
  readonly #lanes = new Map<string, Semaphore>();

  /** The options apply to each name. */
  constructor(options: SemaphoreOptions) {
    this.#options = options;
  }

  async run<Result>(name: string, signal: AbortSignal, work: () => Promise<Result>): Promise<Result> {
    const lane = this.#lanes.get(name) ?? new Semaphore(this.#options);
    this.#lanes.set(name, lane);
    try {
      return await lane.run(signal, work);
    } finally {
      if (lane.free === this.#options.permits && this.#lanes.get(name) === lane) this.#lanes.delete(name);
    }
  }
}
