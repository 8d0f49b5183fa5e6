// Which version of the list of nodes the leader has sent to each seeder. The list also says whether the cluster is
// closed, and a seeder enforces that by its own copy.

import { sleep } from '../../../async/sleep.ts';
import type { Clock } from '../../../base/clock.ts';
import { limits } from '../../../base/limits.ts';

export class SeederTrust {
  readonly #clock: Clock;
  /** By name. */
  readonly #sent = new Map<string, number>();

  constructor({ clock }: { readonly clock: Clock }) {
    this.#clock = clock;
  }

  recordSent(seeder: string, version: number): void {
    this.#sent.set(seeder, version);
  }

  /** Waits for a limited time only: a seeder that is down fetches the list when it returns. */
  async waitUntilSent(seeders: readonly string[], version: number, signal: AbortSignal): Promise<void> {
    const deadlineMs = this.#clock.monotonicMs() + limits.trustWaitMsMax;
    let isSent: boolean;
    do {
      isSent = seeders.every((name) => (this.#sent.get(name) ?? -1) >= version);
      // Also sleeps after the last seeder, whose response is still in flight.
      await sleep(limits.passRenewMsMin, this.#clock, signal);
    } while (!isSent && this.#clock.monotonicMs() < deadlineMs);
  }
}
