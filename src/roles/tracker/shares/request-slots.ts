// Slots for requests that stay long at a tracker. A user gets no more once it holds three times as many as are free, and a key or link at twice as many,
// so some are always left for others. Clients without a key cannot be told apart, and share all slots.

import { OffshoreError } from '../../../base/errors.ts';
import { limits } from '../../../base/limits.ts';
import { askerName } from '../../../model/access.ts';
import type { Caller } from '../../http/gate.ts';

export class RequestSlots {
  readonly #resource: string;
  readonly #held = new Map<string, number>();
  #free: number;

  constructor(resource: string, slots: number) {
    this.#resource = resource;
    this.#free = slots;
  }

  /** Throws `overloaded`, after which clients try again. */
  async hold<Value>({ user, by }: Pick<Caller, 'user' | 'by'>, work: () => Promise<Value>): Promise<Value> {
    const shares =
      by === undefined
        ? []
        : [
            { name: `user ${user}`, ofFree: limits.userShareOfFree },
            { name: `key ${askerName(by)} ${user}`, ofFree: limits.keyShareOfFree },
          ];
    if (this.#free === 0 || shares.some(({ name, ofFree }) => (this.#held.get(name) ?? 0) >= ofFree * this.#free))
      throw new OffshoreError('overloaded', { resource: this.#resource });
    this.#count(shares, 1);
    try {
      return await work();
    } finally {
      this.#count(shares, -1);
    }
  }

  #count(shares: readonly { readonly name: string }[], change: 1 | -1): void {
    this.#free -= change;
    for (const { name } of shares) {
      const held = (this.#held.get(name) ?? 0) + change;
      if (held === 0) this.#held.delete(name);
      else this.#held.set(name, held);
    }
  }
}
