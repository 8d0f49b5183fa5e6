// Serializes conflicting changes to one key within a role, so that each needs few retries.

import { Mutex } from '../async/mutex.ts';
import { limits } from '../base/limits.ts';

export class KeyMutexes {
  readonly #queues = new Map<string, { readonly mutex: Mutex; count: number }>();

  async run<Result>(name: string, signal: AbortSignal, work: () => Promise<Result>): Promise<Result> {
    const queue = this.#queues.get(name) ?? { mutex: new Mutex({ waitersMax: limits.s3RequestsMax }), count: 0 };
    this.#queues.set(name, queue);
    queue.count += 1;
    try {
      return await queue.mutex.run(signal, work);
    } finally {
      queue.count -= 1;
      if (queue.count === 0) this.#queues.delete(name);
    }
  }
}
