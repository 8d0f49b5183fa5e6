// Detects a program that repeatedly looks up one missing name, as `npm ci` does before it creates `node_modules`. Each
// lookup costs a round trip, unless the mount has a lease on the directory.

import { limits } from '../../../base/limits.ts';

export class RepeatedMisses {
  #path: string | undefined;
  #count = 0;
  #lastMs = 0;

  /** True only once in a series, so that a refused lease is not requested again. */
  record(path: string, nowMs: number): boolean {
    const isRepeat = path === this.#path && nowMs - this.#lastMs <= limits.mountMissesApartMsMax;
    this.#count = isRepeat ? this.#count + 1 : 1;
    this.#path = path;
    this.#lastMs = nowMs;
    return this.#count === limits.mountMissesForLease;
  }
}
