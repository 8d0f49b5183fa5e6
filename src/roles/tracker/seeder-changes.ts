// Changes of seeders, as an administrator asks for them: each is first held against where data is and who answers, so that none of them
// loses a copy that others count on. One at a time; each may be repeated.

import { Mutex } from '../../async/mutex.ts';
import { sleep } from '../../async/sleep.ts';
import { mustExist, unreachable } from '../../base/assert.ts';
import type { Clock } from '../../base/clock.ts';
import { isOffshoreError } from '../../base/errors.ts';
import type { SeederId } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { Layout, SeederInfo } from '../../model/layout.ts';
import type { SeederChange, SeederChangeAnswer, SeederChangeRequest } from '../../protocol/seeder-admin-api.ts';
import type { Command } from '../../storage/meta/core/command.ts';
import { planLayout, type PlanOptions } from '../../storage/meta/core/placement/place.ts';
import { anyone } from '../../storage/meta/core/access/batch-user.ts';
import { arrivals, movingMs, placesOf, riskWithout, withSeeder, type ClassMoves, type Risk } from './core/seeder-plan.ts';
import type { LayoutMemo } from './layout-memo.ts';
import { mustLead } from './must-lead.ts';
import type { Proposer } from './proposer.ts';
import type { Roster } from './roster.ts';
import { readSeederFacts, type SeederFacts } from './seeder-facts.ts';
import { refuseDraining, refuseFull, refuseNeeded, refuseRisky, refuseStuck } from './seeder-refusals.ts';
import { readState, type TrackerRaft, metaMachine } from './tracker-raft.ts';

export interface SeederChangesDeps {
  readonly raft: TrackerRaft;
  readonly proposer: Pick<Proposer, 'one'>;
  readonly roster: Roster;
  readonly layouts: LayoutMemo;
  readonly clock: Clock;
}

interface Plan {
  /** Absent when there is nothing to do. */
  readonly command?: Command;
  readonly moves: number;
  /** Bytes that come to each seeder. */
  readonly arriving: ReadonlyMap<SeederId, number>;
  readonly risk: Risk;
}

/** `fewer-copies`: accepts only that a drain leaves fewer seeders than a class has copies. */
type Danger = SeederChangeRequest['danger'] | 'fewer-copies';
type Request = Omit<SeederChangeRequest, 'danger'> & { readonly danger: Danger };

const noRisk: Risk = { rows: [], pillars: [] };
const nothing: Plan = { moves: 0, arriving: new Map(), risk: noRisk };
/** Stands for the empty seeder that follows a lost one: no seeder has this number. */
const successor = 0 as SeederId;

export class SeederChanges {
  readonly #deps: SeederChangesDeps;
  readonly #alone = new Mutex({ waitersMax: limits.changeWaitersMax });

  constructor(deps: SeederChangesDeps) {
    this.#deps = deps;
  }

  /** `user`: who a job is started for. */
  run(request: Request, signal: AbortSignal, user: string = anyone): Promise<SeederChangeAnswer> {
    return this.#alone.run(signal, () => this.#run(request, user, signal));
  }

  async #run({ change, mode, danger }: Request, user: string, signal: AbortSignal): Promise<SeederChangeAnswer> {
    const { facts, plan: { command, moves, arriving, risk } } = await this.#planOnceReported(change, danger, signal);
    const bytes = Math.round([...arriving.values()].reduce((sum, each) => sum + each, 0));
    const known = change.kind === 'drain' && facts.drain !== undefined ? { job: facts.drain.id } : {};
    const answer = { moves, bytes, ms: movingMs(arriving, facts.restFactor), risk: risk.rows, pillars: risk.pillars.map((id) => nameOf(facts.layout, id)), ...known };
    if (command === undefined) return { ...answer, state: 'nothing-to-do' };
    if (mode === 'plan') return { ...answer, state: 'planned' };
    const { results } = await this.#deps.proposer.one(command.kind === 'start-job' ? { ...command, user } : command, signal, 'frees');
    return { ...answer, state: 'done', ...(results.kind === 'job' ? { job: results.job } : {}) };
  }

  /** After a restart or an election, a change looks unsafe until the other seeders have reported their copies. */
  async #planOnceReported(change: SeederChange, danger: Danger, signal: AbortSignal): Promise<{ readonly facts: SeederFacts; readonly plan: Plan }> {
    const { raft, roster, clock } = this.#deps;
    const endMs = clock.monotonicMs() + limits.reportWaitMsMax;
    for (;;) {
      roster.enter(mustLead(raft));
      const { value: facts } = await readState(raft, signal, (queries) => readSeederFacts(change.seeder, queries, this.#deps));
      try {
        return { facts, plan: this.#plan(change, facts, danger) };
      } catch (error) {
        if (!isOffshoreError(error, 'unsafe-change') || !facts.awaitsReports || clock.monotonicMs() >= endMs) throw error;
      }
      await sleep(limits.heartbeatMs, clock, signal);
    }
  }

  #plan(change: SeederChange, facts: SeederFacts, danger: Danger): Plan {
    switch (change.kind) {
      case 'drain': return this.#planDrain(facts, danger);
      case 'maintenance': return change.to === 'on' ? planAbsence(facts, danger) : planReturn(facts);
      case 'label': return planLabel(facts, change.label);
      case 'remove': return change.data === 'moved' ? planRemoval(facts) : this.#planLoss(facts, danger);
      default: return unreachable(change);
    }
  }

  #planDrain(facts: SeederFacts, danger: Danger): Plan {
    const { layout, seeder } = facts;
    const level = metaMachine(this.#deps.raft).level();
    if (seeder.state === 'draining' || facts.drain !== undefined) return nothing;
    const planned = planWith(layout, seeder.id, { full: this.#deps.roster.full(layout.seeders), optionalMovesMax: 0, ...(danger !== 'refuse' && { level }) }, (each) => ({ ...each, state: 'draining' }));
    const stuck = layout.classes.filter((each, i) => {
      const moved = new Map(planned[i]?.moves.map((move) => [move.partition, move.now]));
      return each.partitions.some(({ now }, partition) => (moved.get(partition) ?? now).includes(seeder.id));
    });
    if (stuck.length > 0) throw refuseStuck(seeder, stuck, level);
    const arriving = arrivals(layout, planned, facts.bytesOf);
    const full = layout.seeders.filter(({ id, capacityBytes }) => this.#deps.roster.fullness({ id, capacityBytes }, arriving.get(id)) > limits.fullShare && arriving.has(id));
    if (danger !== 'accept' && full.length > 0) throw refuseFull(seeder, full);
    // One that answers gives its copies away before they go.
    const risk = this.#deps.roster.isAlive(seeder.id) ? noRisk : riskWithout(seeder.id, facts.answering);
    return { command: { kind: 'start-job', user: anyone, spec: { kind: 'drain', seeder: seeder.id } }, moves: countMoves(planned), arriving, risk };
  }

  /** Its disk is gone, so all that it held is copied again, most likely to the empty one that follows it. */
  #planLoss({ layout, seeder, bytesOf, proved }: SeederFacts, danger: Danger): Plan {
    if (danger === 'refuse' && this.#deps.roster.isAlive(seeder.id)) throw refuseNeeded(seeder, 'answers');
    const risk = riskWithout(seeder.id, proved);
    if (danger === 'refuse' && isFatal(risk)) throw refuseRisky(seeder, 'lost', risk);
    const planned = layout.classes.map(({ classCode, partitions }) => ({
      classCode, moves: partitions.flatMap(({ now }, partition) => (now.includes(seeder.id) ? [{ partition, now: now.map((id) => (id === seeder.id ? successor : id)) }] : [])),
    }));
    return { command: { kind: 'remove-seeder', seeder: seeder.id, data: 'lost' }, moves: countMoves(planned), arriving: arrivals(layout, planned, bytesOf), risk };
  }
}

function planAbsence({ seeder, drain, answering }: SeederFacts, danger: Danger): Plan {
  if (drain !== undefined) throw refuseDraining(seeder, drain);
  if (seeder.state === 'cordoned') return nothing;
  const risk = riskWithout(seeder.id, answering);
  if (danger === 'refuse' && isFatal(risk)) throw refuseRisky(seeder, 'away', risk);
  return { ...nothing, command: { kind: 'seeder-state', seeder: seeder.id, state: 'cordoned' }, risk };
}

/** Takes part again, whatever kept it from that. */
function planReturn({ seeder, drain }: SeederFacts): Plan {
  if (drain !== undefined) throw refuseDraining(seeder, drain);
  if (seeder.state === 'up' || seeder.state === 'down') return nothing;
  return { ...nothing, command: { kind: 'seeder-state', seeder: seeder.id, state: 'up' } };
}

function planLabel({ layout, seeder, bytesOf }: SeederFacts, label: string | undefined): Plan {
  if (seeder.label === label) return nothing;
  const given = label === undefined ? {} : { label };
  const planned = planWith(layout, seeder.id, {}, ({ label: _, ...rest }) => ({ ...rest, ...given }));
  return { command: { kind: 'label-seeder', seeder: seeder.id, ...given }, moves: countMoves(planned), arriving: arrivals(layout, planned, bytesOf), risk: noRisk };
}

function planRemoval({ layout, seeder }: SeederFacts): Plan {
  const { partitions, leaving } = placesOf(layout.classes, seeder.id);
  if (partitions + leaving > 0) throw refuseNeeded(seeder, partitions + leaving);
  return { ...nothing, command: { kind: 'remove-seeder', seeder: seeder.id, data: 'moved' } };
}

function planWith(layout: Layout, seeder: SeederId, options: PlanOptions, change: (seeder: SeederInfo) => SeederInfo): readonly ClassMoves[] {
  const next = withSeeder(layout, seeder, change);
  return layout.classes.map(({ classCode }) => ({ classCode, moves: planLayout(next, classCode, options).moves }));
}

function countMoves(planned: readonly ClassMoves[]): number {
  return planned.reduce((sum, each) => sum + each.moves.length, 0);
}

/** There is something that nobody could read. */
function isFatal({ rows }: Risk): boolean {
  return rows.some(({ losses }) => losses < 0);
}

function nameOf(layout: Layout, id: SeederId): SeederInfo['name'] {
  return mustExist(layout.seeders.find((each) => each.id === id), 'lists name seeders of the layout').name;
}
