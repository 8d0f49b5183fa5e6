// One seed of trackers alone, from an empty cluster to a verdict: a phase of faults in which nothing may ever be wrong, then a phase without any in which
// everything must become right.

import type { NodeName } from '../../src/base/ids.ts';
import { assert, AssertionError } from '../../src/base/assert.ts';
import { messageOf } from '../../src/base/errors.ts';
import { limits } from '../../src/base/limits.ts';
import { randomInt, seededRng } from '../../src/base/rng.ts';
import { checkHistory } from '../linearize/checker.ts';
import { describeEvidence } from '../linearize/evidence.ts';
import { namespaceModel } from '../linearize/models/namespace.ts';
import { aimedFaults } from './aimed-faults.ts';
import { faults } from './faults.ts';
import { fairWeather } from './links.ts';
import type { SeedResult } from './seed-result.ts';
import { strikeAtRandom } from './strikes.ts';
import { Trace } from './trace.ts';
import { Workload } from './workload.ts';
import { World } from './world.ts';

const faultyMs = 14_000;
const healedMsMax = 120_000;

export async function runSeed(seed: number, print?: (line: string) => void): Promise<SeedResult> {
  const trace = new Trace(print);
  const run = new SeedRun(seed, trace);
  const violation = await run.run().then(() => undefined, (error: unknown) => (error instanceof Error ? (error.stack ?? error.message) : messageOf(error)));
  return { seed, hash: trace.hash, events: trace.events, simulatedMs: run.world.nowMs, operations: run.workload.history.length, verdict: run.verdict, faults: run.struck, ...(violation === undefined ? {} : { violation }) };
}

const electionMsMax = 2000;

class SeedRun {
  readonly world: World;
  readonly workload: Workload;
  readonly struck: Record<string, number> = {};
  verdict: SeedResult['verdict'] = 'undecided';
  readonly #rng;

  constructor(seed: number, trace: Trace) {
    this.#rng = seededRng(seed ^ 0x5eed);
    const rng = this.#rng;
    this.world = new World({ seed, trace, clockDrift: rng() < 0.5 ? 0 : 0.2 * rng() });
    const size = [1, 2, 3, 3, 3, 3, 3, 3, 5, 5, 5, 7][randomInt(rng, 0, 11)] as number;
    const initial = Array.from({ length: size }, (_, at) => ({ name: `t${at + 1}` as NodeName, url: `http://t${at + 1}` }));
    const timing = { tickMs: 100, heartbeatTicks: randomInt(rng, 1, 2), electionTicks: randomInt(rng, 10, 20) };
    const logTail = { entries: randomInt(rng, 5, 200), bytes: 1_000_000, heldBytes: 10_000_000 };
    for (const _ of initial) this.world.addTracker({ initial, timing, logTail, join: 'refuse' });
    this.workload = new Workload({ calls: seed % 3 === 2 ? 'shared' : 'own', clients: randomInt(rng, 2, 4), timeoutMs: randomInt(rng, 1000, 20_000) }, this.world);
  }

  async run(): Promise<void> {
    const { world, workload } = this;
    for (const tracker of world.trackers) world.later(this.#rng() * 500, () => void tracker.boot());
    workload.start();
    strikeAtRandom([...faults, ...aimedFaults].filter(() => this.#rng() < 0.3), { world, rng: this.#rng, restMs: randomInt(this.#rng, 300, 4000), untilMs: faultyMs, struck: this.struck });
    await world.run(faultyMs);
    await this.#heal();
  }

  /** Whoever lost its data comes back under a new id; changes that were under way end. */
  async #replaceLost(): Promise<void> {
    const { world } = this;
    await world.run(healedMsMax, () => world.operator.free);
    await world.run(healedMsMax, () => world.trackers.every((each) => each.running || each.state === 'beyond-repair'));
    for (const tracker of world.trackers.filter((each) => each.state === 'beyond-repair')) {
      void world.operator.replace(tracker);
      await world.run(healedMsMax, () => world.operator.free);
    }
    assert(world.operator.free, 'convergence: changes of membership end');
  }

  async #heal(): Promise<void> {
    const { world, workload } = this;
    world.trace.note(world.nowMs, 'world', 'heals');
    world.links.heal();
    world.links.weather = fairWeather;
    for (const tracker of world.trackers) tracker.heal();
    await world.run(healedMsMax, () => world.trackers.some((each) => each.tracker?.raft.leadership() !== undefined));
    assert(world.trackers.some((each) => each.leads), 'convergence: somebody leads');
    await this.#replaceLost();
    workload.stop();
    await world.run(healedMsMax, () => workload.idle);
    assert(workload.idle, 'convergence: every operation ends');
    await this.#becomeLevel();
    // What is on the disks must be enough, whatever processes still knew.
    for (const tracker of world.trackers) {
      tracker.kill('machine');
      tracker.heal();
    }
    await this.#becomeLevel();
    // The last look at everything: what was acknowledged and is gone shows here.
    for (const path of ['/', '/a', '/b', '/c']) void workload.ask(0, { kind: 'list', path });
    await world.run(healedMsMax, () => workload.idle);
    const verdict = checkHistory(namespaceModel, workload.history, { stepsMax: 200_000 });
    if (verdict.kind === 'not-linearizable') throw new AssertionError(`linearizable: no order explains\n${describeEvidence(verdict.at)}`);
    this.verdict = verdict.kind;
    await this.#askPast();
    await this.#freezeQuietLeader();
  }

  /** No client is there to wake the followers. */
  async #freezeQuietLeader(): Promise<void> {
    const { world } = this;
    const isQuiet = (): boolean => world.trackers.every(({ tracker }) => tracker?.raft.isQuiet === true);
    await world.run(5 * electionMsMax, isQuiet);
    const frozen = world.trackers.find((each) => each.leads);
    if (!isQuiet() || world.trackers.length < 3 || frozen === undefined) return;
    const waitMs = 3 * limits.quietPeriodElections * electionMsMax;
    const isReplaced = (): boolean => world.trackers.some((each) => each !== frozen && each.leads);
    frozen.process?.pause(2 * waitMs);
    await world.run(waitMs, isReplaced);
    assert(isReplaced(), 'quiet followers replace a frozen leader');
  }

  async #askPast(): Promise<void> {
    const { world } = this;
    let state: 'asking' | 'answered' = 'asking';
    const asked = world.told.ask(world.requests.sendFrom(world.spawn('historian')), world.trackers.map(({ url }) => url));
    asked.then(() => { state = 'answered'; }, (error: unknown) => world.violated(error));
    await world.run(healedMsMax, () => state === 'answered');
  }

  async #becomeLevel(): Promise<void> {
    const { world } = this;
    const isLevel = (): boolean => world.trackers.every((each) => each.running && each.tracker?.raft.status().applied === world.applied.last);
    // A tracker may only now hear that it was removed, or read what is damaged.
    await world.run(healedMsMax, () => isLevel() || world.trackers.some((each) => each.state === 'beyond-repair'));
    await this.#replaceLost();
    await world.run(healedMsMax, isLevel);
    assert(isLevel(), 'convergence: all trackers apply the same');
  }
}
