// Slots for long-running requests at a tracker, with a share for each user and for each key or link. Clients without a
// key (in an open cluster) cannot be told apart, and share all slots.

import { accountsOf, FairPool } from '../../../async/fair-pool.ts';
import { requesterName } from '../../../model/access.ts';
import type { RouteCaller } from '../../http/gate.ts';

export class RequestSlots {
  readonly #pool: FairPool;

  constructor(resource: string, size: number) {
    this.#pool = new FairPool({ resource, size });
  }

  /** Throws `overloaded`, which clients retry. */
  async hold<Value>({ user, by }: Pick<RouteCaller, 'user' | 'by'>, work: () => Promise<Value>): Promise<Value> {
    const release = this.#pool.mustTake(by === undefined ? [] : accountsOf(user ?? '', requesterName(by)));
    try {
      return await work();
    } finally {
      release();
    }
  }
}
