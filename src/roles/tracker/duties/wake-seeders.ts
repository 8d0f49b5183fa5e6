// Duty of a new leader: wakes the seeders that have not reported to it. A hung old leader may still hold their
// heartbeats (`heartbeat-holds.ts`), and they would learn of the election only when that wait times out.

import { forEachLimit } from '../../../async/for-each-limit.ts';
import { isOffshoreError } from '../../../base/errors.ts';
import type { Term } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import type { SeederInfo } from '../../../model/layout.ts';
import type { Leadership } from '../../../raft/driver/raft-status.ts';
import { type SeederRequestDeps, postToSeeder } from '../seeder-request.ts';
import type { Roster } from '../roster.ts';
import { readLocal, type TrackerRaft } from '../tracker-raft.ts';
import type { Duty } from './duty.ts';

export interface SeederWakerDeps extends SeederRequestDeps {
  readonly raft: TrackerRaft;
  readonly roster: Roster;
}

export class SeederWaker implements Duty {
  readonly name = 'wake-seeders';
  readonly restMs = limits.dutyRestMs;
  readonly wokenBy = [];
  readonly safetyMs = limits.quietSafetyMs;
  readonly #deps: SeederWakerDeps;
  #completedTerm: Term | undefined;

  constructor(deps: SeederWakerDeps) {
    this.#deps = deps;
  }

  async round(leadership: Leadership, signal: AbortSignal): Promise<undefined> {
    const { raft, roster } = this.#deps;
    if (this.#completedTerm === leadership.term) return;
    roster.enter(leadership);
    const seeders = await readLocal(raft, (queries) => queries.seeders());
    const unreported = seeders.filter(
      ({ id, state }) => state !== 'removed' && state !== 'down' && !roster.isAlive(id),
    );
    await forEachLimit(unreported, limits.seederWakesMax, (seeder, inner) => this.#wake(seeder, inner), signal);
    this.#completedTerm = leadership.term;
  }

  async #wake(seeder: SeederInfo, signal: AbortSignal): Promise<void> {
    const request = { route: 'wake', body: {}, timeoutMs: limits.nodeProbeMsMax } as const;
    await postToSeeder(seeder, request, this.#deps, signal).catch((error: unknown) => {
      // The seeder is down, or its release is too old to have heartbeats held.
      if (!isOffshoreError(error)) throw error;
    });
  }
}
