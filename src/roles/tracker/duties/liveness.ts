// Duty of the leader: what silence and heartbeats mean for the state of a seeder (docs/repair.md, "Unresponsive seeders"). Heartbeats are not
// entries; `down` and `up` are. Many seeders falling silent at once, or all of a zone, look like a network or a switch, not like dead disks:
// then nobody is declared down for a while, and the log says so.

import type { Clock } from '../../../base/clock.ts';
import type { SeederId, Term } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import { mustExist } from '../../../base/assert.ts';
import { type SeederInfo, zoneOf } from '../../../model/layout.ts';
import type { Logger } from '../../../observe/log.ts';
import type { Leadership } from '../../../raft/driver/raft-status.ts';
import { layoutFact, settingsFact } from '../../../storage/meta/core/records/records-facts.ts';
import type { Settings } from '../../../storage/meta/core/settings.ts';
import type { Proposer } from '../proposer.ts';
import type { Roster } from '../roster.ts';
import { readStored, type TrackerRaft } from '../tracker-raft.ts';
import type { Duty } from './duty.ts';

export interface LivenessDeps {
  readonly raft: TrackerRaft;
  readonly proposer: Proposer;
  readonly roster: Roster;
  readonly clock: Clock;
  readonly log: Logger;
}

/** What silence and heartbeats may say; the rest is for administrators. */
type HeardState = 'up' | 'down';

/** Silence that no single dead disk explains. */
interface MassSilence {
  readonly silent: number;
  readonly of: number;
  /** Whose seeders are all silent. */
  readonly zone?: string;
}

export class Liveness implements Duty {
  readonly name = 'liveness';
  readonly restMs = limits.dutyRestMs;
  readonly wokenBy = [layoutFact, settingsFact, 'presence'] as const;
  readonly #deps: LivenessDeps;
  #massSilenceSinceMs: number | undefined;
  #term: Term | undefined;
  /** Since when this leader knows of seeders that they are up: one that has just come has had no time for a heartbeat. */
  #upSinceMs: ReadonlyMap<SeederId, number> = new Map();

  constructor(deps: LivenessDeps) {
    this.#deps = deps;
  }

  async round(leadership: Leadership, signal: AbortSignal): Promise<number | undefined> {
    const { raft, roster } = this.#deps;
    roster.enter(leadership);
    const { seeders, facts } = await readStored(raft, async (queries) => ({ seeders: await queries.seeders(), facts: await queries.facts() }));
    const { settings } = mustExist(facts, 'a state with seeders was founded');
    this.#noteUp(seeders, leadership);
    const hold = this.#holdsBack(seeders);
    for (const seeder of seeders) {
      const state = this.#judge(seeder, settings, hold);
      if (state !== undefined) await this.#propose(seeder, state, signal);
    }
    return this.#nextMs(seeders, settings);
  }

  /** When the silence of a seeder, if it lasts, means more than it does now. */
  #nextMs(seeders: readonly SeederInfo[], { downMs, maintenanceMs }: Settings): number | undefined {
    const { clock } = this.#deps;
    const left = seeders.flatMap(({ id, state }) => {
      const steps = state === 'up' ? [limits.suspectMs, downMs] : state === 'maintenance' ? [maintenanceMs] : [];
      return steps.map((stepMs) => stepMs - this.#silentMs(id));
    });
    const since = this.#massSilenceSinceMs;
    if (since !== undefined) left.push(since + limits.massSilenceMs - clock.monotonicMs());
    const ahead = left.filter((ms) => ms > 0);
    return ahead.length === 0 ? undefined : Math.min(...ahead);
  }

  #noteUp(seeders: readonly SeederInfo[], { term, sinceMs }: Leadership): void {
    const isNewLeader = this.#term !== term;
    const known = isNewLeader ? new Map<SeederId, number>() : this.#upSinceMs;
    const nowMs = isNewLeader ? sinceMs : this.#deps.clock.monotonicMs();
    this.#term = term;
    this.#upSinceMs = new Map(seeders.flatMap(({ id, state }) => (state === 'up' ? [[id, known.get(id) ?? nowMs]] : [])));
  }

  #silentMs(seeder: SeederId): number {
    const upMs = this.#deps.clock.monotonicMs() - (this.#upSinceMs.get(seeder) ?? 0);
    return Math.min(this.#deps.roster.silentMs(seeder), upMs);
  }

  #judge(seeder: SeederInfo, { downMs, maintenanceMs }: Settings, hold: 'hold' | 'act'): HeardState | undefined {
    const silentMs = this.#silentMs(seeder.id);
    const heard = this.#deps.roster.isAlive(seeder.id);
    switch (seeder.state) {
      case 'up': return silentMs >= downMs && hold === 'act' ? 'down' : undefined;
      case 'maintenance': return heard ? 'up' : silentMs >= maintenanceMs && hold === 'act' ? 'down' : undefined;
      case 'down': return heard ? 'up' : undefined;
      case 'draining':
      case 'cordoned':
      case 'removed': return undefined;
      default: return seeder.state satisfies never;
    }
  }

  #holdsBack(seeders: readonly SeederInfo[]): 'hold' | 'act' {
    const mass = this.#massSilence(seeders.filter((seeder) => seeder.state === 'up'));
    const nowMs = this.#deps.clock.monotonicMs();
    if (mass === undefined) {
      this.#massSilenceSinceMs = undefined;
      return 'act';
    }
    if (this.#massSilenceSinceMs === undefined) {
      this.#massSilenceSinceMs = nowMs;
      this.#deps.log.warn('seeders.silent-together', { ...mass, waitMs: limits.massSilenceMs });
    }
    return nowMs - this.#massSilenceSinceMs < limits.massSilenceMs ? 'hold' : 'act';
  }

  /** More than max(2, 20 %), or every seeder of a zone that has several. */
  #massSilence(expected: readonly SeederInfo[]): MassSilence | undefined {
    const isSilent = (seeder: SeederInfo): boolean => this.#silentMs(seeder.id) >= limits.suspectMs;
    const silent = expected.filter(isSilent);
    const counts = { silent: silent.length, of: expected.length };
    if (silent.length > Math.max(2, expected.length * limits.massSilenceShare)) return counts;
    for (const zone of new Set(silent.map(zoneOf))) {
      const inZone = expected.filter((seeder) => zoneOf(seeder) === zone);
      if (inZone.length > 1 && inZone.every(isSilent)) return { ...counts, zone };
    }
    return undefined;
  }

  async #propose(seeder: SeederInfo, state: HeardState, signal: AbortSignal): Promise<void> {
    await this.#deps.proposer.one({ kind: 'seeder-state', seeder: seeder.id, state }, signal, 'frees');
    this.#deps.log.info('seeder.state-changed', { seeder: seeder.id, name: seeder.name, state, silentMs: Math.round(this.#deps.roster.silentMs(seeder.id)) });
  }
}
