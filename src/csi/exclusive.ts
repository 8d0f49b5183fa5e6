// Allows one change at a time for each name. A call that timed out keeps running, and its retry must not start beside it.

import { kubernetesLimits as limits } from '../base/limits/kubernetes.ts';
import { CsiError } from './csi-error.ts';

export class Exclusive {
  readonly #running = new Set<string>();

  async run<Result>(name: string, work: () => Promise<Result>): Promise<Result> {
    if (this.#running.has(name)) throw new CsiError('ABORTED', `An operation on ${name} is still in progress`);
    if (this.#running.size >= limits.csiChangesMax)
      throw new CsiError('ABORTED', 'Too many operations are in progress');
    this.#running.add(name);
    return work().finally(() => this.#running.delete(name));
  }
}
