// Duty of the first leader: write the founding command into an empty state, so that the root directory and the settings exist.

import type { Clock } from '../../../base/clock.ts';
import { limits } from '../../../base/limits.ts';
import { mustExist } from '../../../base/assert.ts';
import type { Leadership } from '../../../raft/driver/raft-status.ts';
import type { ConfigSetting } from '../../../storage/meta/core/command.ts';
import { firstLevel } from '../../../storage/meta/core/levels.ts';
import { levelOfSetting } from '../../../storage/meta/core/settings.ts';
import type { Proposer } from '../proposer.ts';
import { readLocal } from '../tracker-raft.ts';
import { levelOf, seeTrackers, type TrackerViewDeps } from '../tracker-view.ts';
import type { Duty } from './duty.ts';

export interface FounderDeps extends TrackerViewDeps {
  readonly proposer: Pick<Proposer, 'one'>;
  readonly clock: Clock;
}

export class Founder implements Duty {
  readonly name = 'found';
  readonly restMs = limits.foundRestMs;
  readonly wokenBy = [];
  readonly #deps: FounderDeps;
  readonly #settings: readonly ConfigSetting[];
  #founded = false;
  #askedSinceMs: number | undefined;

  /** `settings`: where the first ones differ from the defaults. */
  constructor(deps: FounderDeps, settings: readonly ConfigSetting[] = []) {
    this.#deps = deps;
    this.#settings = settings;
  }

  async round(_: Leadership, signal: AbortSignal): Promise<number | undefined> {
    if (this.#founded) return undefined;
    if (await readLocal(this.#deps.raft, (queries) => queries.facts()) === undefined) {
      const level = await this.#commonLevel(signal);
      // The next round asks again.
      if (level === undefined) return this.restMs;
      const cluster = mustExist(this.#deps.raft.status().cluster, 'a leader knows its cluster');
      const tunnels = level >= levelOfSetting('tunnels') ? [{ name: 'tunnels', value: 'on' } as const] : [];
      await this.#deps.proposer.one({ kind: 'found', cluster, level, settings: [...tunnels, ...this.#settings] }, signal);
    }
    this.#founded = true;
    return undefined;
  }

  /**
   * The newest format level that every tracker applies. All of them answered when the cluster got its members: one that is silent now is waited for,
   * but not for long. It may run an older program, so the cluster then begins with the first level, and its owner may raise it.
   */
  async #commonLevel(signal: AbortSignal): Promise<number | undefined> {
    const { clock } = this.#deps;
    this.#askedSinceMs ??= clock.monotonicMs();
    const levels = (await seeTrackers(this.#deps, signal)).map(levelOf);
    if (levels.every((level) => level !== undefined)) return Math.min(...levels);
    return clock.monotonicMs() - this.#askedSinceMs >= limits.foundWaitMsMax ? firstLevel : undefined;
  }
}
