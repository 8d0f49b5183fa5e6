// One seed with wrong clocks. In three of four, the cluster is also recovered from one of its three machines, and the
// other two return, alone or as a majority.

import { hash } from 'node:crypto';
import { assert, mustExist } from '../../../src/base/assert.ts';
import { equalBytes } from '../../../src/base/bytes.ts';
import { isOffshoreError, ignoreOffshoreError } from '../../../src/base/errors.ts';
import type { NodeName } from '../../../src/base/ids.ts';
import { limits } from '../../../src/base/limits.ts';
import { day } from '../../../src/base/limits/measures.ts';
import { randomInt, type Rng, seededRng } from '../../../src/base/rng.ts';
import type { RemoteFiles } from '../../../src/client/remote-files.ts';
import { openClient, readWhole } from '../client.ts';
import { SimCredentials } from '../credentials.ts';
import { faults } from '../faults.ts';
import { fairWeather } from '../links.ts';
import type { SeedResult } from '../seed-result.ts';
import type { SimSeeder } from '../seeder.ts';
import { strikeAtRandom } from '../strikes.ts';
import { Trace } from '../trace.ts';
import type { SimTracker } from '../tracker.ts';
import { firstWallMs, World } from '../world.ts';
import { addExpiringObject, checkHistoryOrder, checkPast, wrongClock } from './clock-checks.ts';
import { recoverTracker } from './recover-tracker.ts';
import { Writer, type WrittenFile } from './writer.ts';

const mildFaults = ['kill', 'power-loss', 'power-loss-of-all', 'leader-alone', 'transfer', 'loss', 'slow-disk'];
const patienceMs = 120_000;
/** The time that old trackers have to find out, once one of them can reach the recovered cluster. */
const meetingMs = 15_000;
const { signal } = new AbortController();

/** Lifecycle rules are applied several times in a seed. */
Object.assign(limits, { s3SweepMs: 1000, s3SweepPauseMs: 500 });

export async function runRecoverySeed(seed: number, print?: (line: string) => void): Promise<SeedResult> {
  const trace = new Trace(print);
  using credentials = seed % 4 === 0 ? new SimCredentials(seed) : undefined;
  const run = new RecoveryRun(new World({ seed, trace, credentials, clockDrift: 0 }), seededRng(seed ^ 0x2ec0));
  const violation = await run.run().then(
    () => undefined,
    (error: unknown) => (error instanceof Error ? (error.stack ?? error.message) : String(error)),
  );
  return {
    ...{ seed, hash: trace.hash, events: trace.events, simulatedMs: run.world.nowMs, operations: run.kept.length },
    ...{ verdict: 'linearizable', faults: run.struck, ...(violation !== undefined && { violation }) },
  };
}

class RecoveryRun {
  readonly world: World;
  readonly struck: Record<string, number> = {};
  /** The files that must be there at the end. */
  kept: readonly WrittenFile[] = [];
  readonly #rng: Rng;

  constructor(world: World, rng: Rng) {
    [this.world, this.#rng] = [world, rng];
    const initial = [1, 2, 3].map((at) => ({ name: `t${at}` as NodeName, url: `http://t${at}` }));
    for (const at of [1, 2, 3]) {
      world.addTracker({
        ...{ initial, join: 'refuse', beginning: { layout: { partitions: 4 } } },
        timing: { tickMs: 200, heartbeatTicks: 1, electionTicks: 10 },
        logTail: { entries: 1000, bytes: 1_000_000, heldBytes: 10_000_000 },
      });
      world.addSeeder({ name: `s${at}`, zone: `z${at}` });
    }
  }

  async run(): Promise<void> {
    const { world } = this;
    for (const machine of [...world.trackers, ...world.seeders]) void machine.boot();
    await this.#until('the cluster starts', () => world.seeders.every(({ id }) => id !== undefined));
    const expiring = world.credentials && (await this.#play((files) => addExpiringObject(files, world)));
    const writer = new Writer('early', world);
    await this.#strike(12_000);
    this.kept = writer.acknowledged;
    if (expiring === undefined) await this.#recover(writer);
    else {
      for (const tracker of world.trackers) tracker.setClock(10 * day);
      await world.run(5000);
    }
    writer.isStopped = true;
    await this.#confirmClocks(0);
    await this.#play(async (files) => {
      await files.run([{ kind: 'make-directory', path: '/confirmed', mode: 0o755, parents: 'make' }], { signal });
      for (const { path, body } of this.kept) {
        const found = await readWhole(files, path);
        assert(found !== undefined && equalBytes(found, body), `a file that the survivor's log had is whole: ${path}`);
      }
      await checkHistoryOrder(world);
      await checkPast(files, this.kept);
    });
    if (expiring === undefined) return;
    const exists = async (): Promise<boolean> =>
      (await this.#play((files) => readWhole(files, expiring))) !== undefined;
    assert(await exists(), 'a clock that was wrong for less than a day deletes nothing');
    await this.#confirmClocks(3 * day);
    // An idle leader sweeps rarely.
    for (let tries = 0; tries < 60 && (await exists()); tries++) await world.run(10_000);
    assert(!(await exists()), 'an object expires by a clock that root has confirmed');
  }

  async #strike(ms: number): Promise<void> {
    const { world, struck } = this;
    const kinds = [wrongClock, ...faults.filter(({ name }) => mildFaults.includes(name) && this.#rng() < 0.25)];
    strikeAtRandom(kinds, { world, struck, rng: this.#rng, restMs: 2000, untilMs: world.nowMs + ms });
    // Every fault has ended by then.
    await world.run(ms + 8100);
    world.links.weather = fairWeather;
  }

  async #recover(writer: Writer): Promise<void> {
    const { world } = this;
    const at = randomInt(this.#rng, 0, 2);
    const [survivor, disk] = [world.trackers[at], world.seeders[at]] as [SimTracker, SimSeeder];
    const others = world.trackers.filter((each) => each !== survivor);
    const [oldNames, newNames] = [
      [...others.map(({ name }) => name), 'stale'],
      [survivor.name, disk.name, 'late', 'auditor'],
    ];
    // The survivor's log falls behind, and its disk receives chunks that the log does not know.
    this.#separate([survivor.name], oldNames);
    await world.run(this.#rng() < 0.25 ? 0 : randomInt(this.#rng, 500, 6000));
    const incarnation = mustExist(disk.seeder, 'it runs').incarnation;
    for (const machine of [...others, ...world.seeders, survivor]) machine.kill('machine');
    writer.isStopped = true;
    const kept = writer.acknowledged.filter(({ index, term }) => term !== undefined && survivor.log.holds(index, term));
    const chunks = disk.held.keys().filter((key) => (disk.held.stampOf(key) ?? 0) > survivor.log.last.index);
    const forkIndex = Math.max(...world.trackers.map(({ log }) => log.last.index));
    world.hasForked = true;
    await world.run(4000);
    this.#separate([...newNames, 'early'], oldNames);
    await this.#play(() => recoverTracker(survivor, [incarnation], world));
    void disk.boot();
    const late = new Writer('late', world);
    await this.#until('the survivor alone stores files', () => late.acknowledged.length > 0);
    const grace = { name: 'collect-grace', value: '2s', mode: 'run' } as const;
    await this.#play((files) => files.settings.change(grace, signal));
    for (const tracker of others) tracker.leaving = 'yes';
    await (this.#rng() < 0.6 ? this.#returnTogether(others, [newNames, oldNames]) : this.#returnAlone(others));
    world.links.heal();
    for (const seeder of world.seeders) seeder.heal();
    for (const tracker of others) {
      tracker.wipe('wait');
      void tracker.boot();
      await this.#play(() => world.operator.add(tracker));
    }
    await this.#strike(4000);
    late.isStopped = true;
    // The recovered cluster knows the chunk of an upload that it has completed, and may move the file into a bundle.
    const resumed = writer.acknowledged.filter(({ index }) => index > forkIndex);
    assert(resumed.length <= 1, 'only the upload in progress is completed after the recovery');
    const known = resumed.map(({ body }) => hash('sha256', body));
    this.kept = [...kept, ...resumed, ...late.acknowledged];
    const lost = chunks.find((key) => !disk.held.holds(key) && !known.includes(key.chunk));
    assert(lost === undefined, `a recovery keeps the chunks that it does not know: ${lost?.chunk} is gone`);
  }

  async #returnAlone(others: readonly SimTracker[]): Promise<void> {
    this.struck['returns-alone'] = 1;
    this.world.links.heal();
    for (const tracker of others) {
      void tracker.boot();
      await this.world.run(meetingMs, () => tracker.state === 'beyond-repair');
      assert(isOffshoreError(tracker.failure, 'superseded'), 'a former member learns that it is superseded');
    }
  }

  /** They form a majority, and then only one of them gets through to the survivor, for a while. */
  async #returnTogether(
    others: readonly SimTracker[],
    [newNames = [], oldNames = []]: readonly string[][],
  ): Promise<void> {
    const { world } = this;
    this.struck['return-together'] = 1;
    const { files } = openClient('stale', { timeoutMs: 20_000 }, world);
    const accepts = (): Promise<boolean> => {
      const operation = { kind: 'make-directory', path: `/${world.nowMs}`, mode: 0o755, parents: 'make' } as const;
      return this.#play(() => files.run([operation], { signal }).then(() => true, ignoreOffshoreError)).then(Boolean);
    };
    for (const tracker of others) void tracker.boot();
    await this.#until('the old majority elects a leader', () => others.some(({ leads }) => leads));
    await accepts();
    const messenger = world.links.pick(others).name;
    world.links.heal();
    this.#separate(
      newNames,
      oldNames.filter((name) => name !== messenger),
    );
    await world.run(meetingMs);
    this.#separate(newNames, oldNames);
    for (const tracker of others) {
      tracker.kill('machine');
      void tracker.boot();
    }
    await world.run(6000);
    assert(!(await accepts()), 'a superseded majority accepts no writes after it has met the recovered cluster');
    assert(
      others.every(({ failure }) => isOffshoreError(failure, 'superseded')),
      'both old trackers stop',
    );
  }

  #separate(left: readonly string[], right: readonly string[]): void {
    for (const one of left)
      for (const other of right) {
        this.world.links.block(one, other);
        this.world.links.block(other, one);
      }
  }

  async #confirmClocks(shiftMs: number): Promise<void> {
    const { world } = this;
    for (const tracker of world.trackers) tracker.setClock(shiftMs);
    for (const tracker of world.trackers) tracker.heal();
    await world.run(4000);
    await this.#play((files) =>
      files.accounts.confirmClock({ wallMs: Math.floor(firstWallMs + world.nowMs + shiftMs) }, signal),
    );
  }

  async #until(what: string, isSo: () => boolean): Promise<void> {
    await this.world.run(patienceMs, isSo);
    assert(isSo(), `convergence: ${what}`);
  }

  /** Lets time pass until `work` is done. It gets a new client. */
  async #play<Value>(work: (files: RemoteFiles) => Promise<Value>): Promise<Value> {
    let isDone = false;
    const result = work(openClient('auditor', { timeoutMs: 60_000 }, this.world).files);
    void Promise.allSettled([result]).then(() => (isDone = true));
    await this.#until('a request ends', () => isDone);
    return result;
  }
}
