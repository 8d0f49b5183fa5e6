// Port: the seeders as an administrator looks after them; and the cluster's implementation.

import { sleep } from '../../async/sleep.ts';
import type { Clock } from '../../base/clock.ts';
import { OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { defaultClass, parseStorageClass, widthOf } from '../../model/storage-class.ts';
import { type SeederChangeAnswer, seederChangeAnswer, type SeederChangeRequest, type SeederRow, seedersAnswer } from '../../protocol/seeder-admin-api.ts';
import { clusterStatus } from '../../protocol/status-api.ts';
import type { TrackerClient } from '../../rpc/tracker-client.ts';

export interface SeederAdmin {
  list(signal: AbortSignal): Promise<readonly SeederRow[]>;
  /** A drain goes on as a job after this resolved. */
  change(request: SeederChangeRequest, signal: AbortSignal): Promise<SeederChangeAnswer>;
  /** Waits for another seeder under the name of `old`, and until it has proved that it holds all of its partitions. `onProgress` hears of it each time somebody looked. */
  successor(old: SeederRow, options: { readonly signal: AbortSignal; readonly onProgress?: (found: SeederRow | undefined, all: readonly SeederRow[]) => Promise<void> }): Promise<SeederRow>;
}

export class ClusterSeeders implements SeederAdmin {
  readonly #trackers: TrackerClient;
  readonly #clock: Clock;

  constructor(deps: { readonly trackers: TrackerClient; readonly clock: Clock }) {
    this.#trackers = deps.trackers;
    this.#clock = deps.clock;
  }

  async list(signal: AbortSignal): Promise<readonly SeederRow[]> {
    return (await this.#trackers.read('seeders', {}, seedersAnswer, signal, 'lead')).seeders;
  }

  async change(request: SeederChangeRequest, signal: AbortSignal): Promise<SeederChangeAnswer> {
    return (await this.#trackers.mutate('changeSeeder', request, seederChangeAnswer, signal)).value;
  }

  async successor(old: SeederRow, { signal, onProgress }: Parameters<SeederAdmin['successor']>[1]): Promise<SeederRow> {
    for (;;) {
      const seeders = await this.list(signal);
      const found = seeders.find((seeder) => seeder.name === old.name && seeder.id !== old.id);
      const isListed = found !== undefined && (found.partitions > 0 || old.partitions === 0);
      if (isListed && (found.unsettled === 0 || await this.#cannotSettle(found, seeders, signal))) return found;
      await onProgress?.(found, seeders);
      await sleep(limits.jobPollMs, this.#clock, signal);
    }
  }

  /**
   * Below format level 6, a list with fewer seeders than its class has copies never settles, although it has all
   * possible copies. Throws if a list needs another empty seeder, because that too waits for an administrator.
   */
  async #cannotSettle({ name }: SeederRow, seeders: readonly SeederRow[], signal: AbortSignal): Promise<boolean> {
    const empty = seeders.filter(({ state }) => state === 'wiped');
    if (seeders.length >= 3 && empty.length === 0) return false;
    const { classes } = await this.#trackers.read('status', {}, clusterStatus, signal, 'lead');
    const widest = Math.max(...classes.map(({ storageClass }) => widthOf(parseStorageClass(storageClass) ?? defaultClass)));
    if (empty[0] !== undefined && seeders.length - empty.length < widest)
      throw new OffshoreError('too-few-copies', { hint: `If that is a new disk, run: offshore seeder replace ${empty[0].name}` }, { message: `${name} was replaced, but its partitions also need ${empty[0].name}, which is empty` });
    return seeders.length < 3 && classes.every(({ whole, partitions }) => whole === partitions);
  }
}
