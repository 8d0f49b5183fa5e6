// What the trackers ask of this seeder's background work, and what that work has to say: heartbeats carry both, duties read one and
// write the other. Before the first heartbeat the defaults hold.

import type { LogIndex } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import { noUpkeep, type UpkeepOrders, type UpkeepReport } from '../../model/upkeep.ts';

export class Upkeep {
  #orders: UpkeepOrders = { quarantineMs: limits.quarantineMs, purgeThrough: 0 as LogIndex, straysBefore: 0 as LogIndex, keptBefore: Number.MAX_SAFE_INTEGER as LogIndex, scrubMs: limits.scrubMs, restFactor: limits.restFactor };
  #report: UpkeepReport = noUpkeep;

  get orders(): UpkeepOrders {
    return this.#orders;
  }

  get report(): UpkeepReport {
    return this.#report;
  }

  obey(orders: UpkeepOrders): void {
    this.#orders = orders;
  }

  /** Each duty names what it knows. */
  tell(news: Partial<UpkeepReport>): void {
    this.#report = { ...this.#report, ...news };
  }
}
