// The order in which one process starts and stops its resources: last started, first stopped.
// A resource that fails to stop, or takes too long, must not keep the others from stopping.

import type { Clock } from '../base/clock.ts';
import { messageOf } from '../base/errors.ts';
import { limits } from '../base/limits.ts';

export interface StopFailure {
  readonly resource: string;
  readonly reason: string;
}

interface Owned {
  readonly name: string;
  stop(): Promise<void>;
}

export class Lifecycle {
  readonly #clock: Clock;
  readonly #stepMsMax: number;
  readonly #allMsMax: number;
  readonly #owned: Owned[] = [];
  #stopping: Promise<readonly StopFailure[]> | undefined;

  /** `stepMsMax`: how long one resource may take to stop. `allMsMax`: how long all of them may; then the rest is told to stop and not waited for. */
  constructor(deps: { readonly clock: Clock }, stepMsMax: number = limits.stopStepMsMax, allMsMax: number = Number.POSITIVE_INFINITY) {
    this.#clock = deps.clock;
    this.#stepMsMax = stepMsMax;
    this.#allMsMax = allMsMax;
  }

  /** Takes over a resource that runs; `stop` is called once, after everything owned later has stopped. */
  own<T>(name: string, resource: T, stop: (resource: T) => Promise<void> | void): T {
    this.#owned.push({ name, stop: async () => stop(resource) });
    return resource;
  }

  /** Stops everything, newest first; later calls wait for the first. What did not stop cleanly is returned, never thrown. `stepMs` replaces both limits. */
  stop(stepMs?: number): Promise<readonly StopFailure[]> {
    this.#stopping ??= this.#stopAll(stepMs);
    return this.#stopping;
  }

  async #stopAll(stepMs: number | undefined): Promise<readonly StopFailure[]> {
    const failures: StopFailure[] = [];
    const endMs = this.#clock.monotonicMs() + this.#allMsMax;
    for (let each = this.#owned.pop(); each !== undefined; each = this.#owned.pop()) {
      const reason = await this.#stopOne(each, stepMs ?? Math.min(this.#stepMsMax, Math.max(0, endMs - this.#clock.monotonicMs())));
      if (reason !== undefined) failures.push({ resource: each.name, reason });
    }
    return failures;
  }

  #stopOne(owned: Owned, msMax: number): Promise<string | undefined> {
    return new Promise((resolve) => {
      const cancel = this.#clock.schedule(msMax, () => resolve(`did not stop within ${Math.round(msMax)} ms`));
      owned.stop().then(
        () => (cancel(), resolve(undefined)),
        (error: unknown) => (cancel(), resolve(messageOf(error))),
      );
    });
  }
}
