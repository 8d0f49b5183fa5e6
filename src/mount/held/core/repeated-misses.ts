// Notices a program that asks for one missing name again and again, as `npm ci` does before it makes `node_modules`.
// Each question costs a round trip, unless the mount has a lease on the directory.

import { limits } from '../../../base/limits.ts';

export class RepeatedMisses {
  #path: string | undefined;
  #count = 0;
  #lastMs = 0;

  /** True once in a series, so that a refused lease is not asked for again. */
  note(path: string, nowMs: number): boolean {
    const goesOn = path === this.#path && nowMs - this.#lastMs <= limits.mountMissesApartMsMax;
    this.#count = goesOn ? this.#count + 1 : 1;
    this.#path = path;
    this.#lastMs = nowMs;
    return this.#count === limits.mountMissesForLease;
  }
}
