// The seeder that small reads stay with while it responds quickly. Spreading them would only cost more calls, in code
// that is colder at each seeder (docs/decisions/0289).

import type { Clock } from '../../base/clock.ts';
import type { SeederId } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';

const slowShareMax = 0.3;

export class SeederAffinity {
  readonly #clock: Clock;
  #preferred: SeederId | undefined;
  #untilMs = 0;
  /** A moving average: a single slow response is usually caused by garbage collection. */
  #slowShare = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get preferred(): SeederId | undefined {
    return this.#preferred;
  }

  /** A preference expires unless it is renewed: its seeder may have left the cluster. */
  recordResponse(seeder: SeederId, sentMs: number): void {
    const isSlow = this.#clock.monotonicMs() - sentMs > limits.affinityReadMsMax;
    if (this.#preferred === seeder) this.#slowShare += ((isSlow ? 1 : 0) - this.#slowShare) / 8;
    if (this.#slowShare > slowShareMax) this.drop(seeder);
    if (isSlow) return;
    if (this.#preferred === undefined || sentMs >= this.#untilMs) this.#preferred = seeder;
    if (this.#preferred === seeder) this.#untilMs = sentMs + limits.latencyExpiryMs;
  }

  drop(seeder: SeederId): void {
    if (this.#preferred !== seeder) return;
    this.#preferred = undefined;
    this.#slowShare = 0;
  }
}
