// One seed of backups: two runners back up, verify and prune while files change and `gc run --now` deletes chunks.
// Runners, trackers and the target fail at random steps. Afterwards a round must succeed.

import { hash } from 'node:crypto';
import { openConfigured } from '../../../src/backup/open-backup.ts';
import { BackupRunner, type RunnerEvent } from '../../../src/backup/runner.ts';
import { writeKeyObjects } from '../../../src/backup/store/keys.ts';
import { assert } from '../../../src/base/assert.ts';
import { fromHex } from '../../../src/base/bytes.ts';
import { ignoreOffshoreError, OffshoreError } from '../../../src/base/errors.ts';
import type { NodeName } from '../../../src/base/ids.ts';
import { limits } from '../../../src/base/limits.ts';
import { randomInt, type Rng, seededRng } from '../../../src/base/rng.ts';
import { fileOf } from '../../support/fake-client.ts';
import { patternBytes } from '../../support/fake-client.ts';
import { SimCredentials } from '../credentials.ts';
import { faults } from '../faults.ts';
import type { SeedResult } from '../seed-result.ts';
import { strikeAtRandom } from '../strikes.ts';
import { World } from '../world.ts';
import { Trace } from '../trace.ts';
import { type Change, checkPoints } from './check-points.ts';
import { openClient } from '../client.ts';
import { SimTarget } from './sim-target.ts';

const faultyMs = 60_000;
/** Longer than the lease of a lock, so that two runners write at once. */
const pauseMsMax = 9000;

Object.assign(limits, {
  backupPollMs: 1000,
  backupRetryMs: 1000,
  backupRenewMs: 2000,
  backupPauseFactor: 1,
  backupRoundMsMax: 5000,
  backupRetiredMs: 20_000,
  backupVerifyMs: 4000,
  backupPruneMs: 6000,
  backupRelistMs: 8000,
  backupBlockBytes: 2048,
  backupListedBlocks: 4,
  backupListedChunks: 4,
  backupPackBytes: 16_384,
  backupSmallObjectBytes: 4096,
  backupSmallObjectsMax: 4,
  backupSampleShare: 0.2,
  backupChangedBytesPerInode: 0,
  backupChangedBytesMin: 30_000,
  backupChangedPageBytes: 3000,
  backupInlineBytesMax: Infinity,
  backupIdleMsMax: 5000,
});

export async function runBackupSeed(seed: number, print?: (line: string) => void): Promise<SeedResult> {
  const trace = new Trace(print);
  using credentials = new SimCredentials(seed);
  const world = new World({ seed, trace, credentials, clockDrift: 0 });
  const run = new BackupRun(world, seed);
  const violation = await run.run().then(
    () => undefined,
    (error: Error) => error.stack,
  );
  return {
    seed,
    hash: trace.hash,
    events: trace.events,
    simulatedMs: world.nowMs,
    operations: run.changes.length,
    verdict: 'linearizable',
    faults: run.struck,
    ...(violation && { violation }),
  };
}

class BackupRun {
  readonly changes: Change[] = [];
  readonly struck: Record<string, number> = {};
  readonly #world: World;
  readonly #rng: Rng;
  readonly #target = new SimTarget();
  readonly #signal = new AbortController().signal;
  readonly #drawSecret = (): string => hash('sha256', `${this.#rng()} ${this.#rng()}`);
  #completeIndex = 0;

  constructor(world: World, seed: number) {
    this.#world = world;
    this.#rng = seededRng(seed ^ 0xbac);
  }

  async run(): Promise<void> {
    const [world, rng] = [this.#world, this.#rng];
    const key = await this.#setUp();
    const watch = (work: Promise<unknown>) => void work.catch((error: unknown) => world.violated(error));
    watch(this.#write());
    watch(this.#collect());
    for (const name of ['r1', 'r2']) this.#startRunner(name, 0.03 * rng() ** 2);
    strikeAtRandom(
      faults.filter(({ name }) => ['kill', 'power-loss', 'pause', 'transfer'].includes(name)),
      { world, rng, restMs: randomInt(rng, 4000, 20_000), untilMs: faultyMs, struck: this.struck },
    );
    await world.run(faultyMs);
    for (const machine of world.trackers) machine.heal();
    const last = world.applied.last;
    await world.run(120_000, () => this.#completeIndex >= last);
    assert(this.#completeIndex >= last, 'convergence: a round completes after the faults');
    assert((await checkPoints(this.#target.states, key, this.changes)) > 0, 'backups: the target has a complete point');
    this.struck['pack-deleted'] = this.#target.deletedPacks;
  }

  /** Returns the backup key. */
  async #setUp(): Promise<Uint8Array> {
    const [world, signal] = [this.#world, this.#signal];
    const initial = (this.#rng() < 0.5 ? [1] : [1, 2, 3]).map((at) => ({
      name: `t${at}` as NodeName,
      url: `http://t${at}`,
    }));
    const beginning = { layout: { partitions: 2 }, settings: [{ name: 'default-class', value: 'copies=1' }] } as const;
    const [timing, logTail] = [
      { tickMs: 200, heartbeatTicks: 1, electionTicks: 10 },
      { entries: 200, bytes: 1e6, heldBytes: 1e7 },
    ];
    for (const _ of initial) world.addTracker({ initial, timing, logTail, join: 'refuse', beginning });
    for (const machine of [...world.trackers, world.addSeeder({ name: 's1', zone: 'z1' })]) void machine.boot();
    await world.run(5000);
    const { files } = openClient('root', { timeoutMs: 30_000 }, world);
    const key = this.#drawSecret();
    const settings = {
      name: 'target',
      url: '/simulated',
      everyMs: 1500,
      overdueMs: 60_000,
      keep: { hourly: 1, daily: 0, monthly: 0 },
      state: 'active',
    } as const;
    let isAdded = false;
    const add = async (): Promise<void> => {
      await files.backups.change({ kind: 'set-target', settings, secrets: { key } }, signal);
      const opened = openConfigured(await files.backups.access('target', signal), {
        openTarget: () => this.#target.open(async () => undefined),
        drawSecret: this.#drawSecret,
        nowMs: () => 0,
      });
      await writeKeyObjects(opened.repository, opened, signal);
      isAdded = true;
    };
    add().catch((error: unknown) => world.violated(error));
    await world.run(30_000, () => isAdded);
    return fromHex(key);
  }

  /** Contents repeat, so that chunks are needed again after their packs were retired. */
  async #write(): Promise<void> {
    const [rng, signal] = [this.#rng, this.#signal];
    const { files, process } = openClient('writer', { timeoutMs: 20_000, chunkBytes: 2048 }, this.#world);
    while (this.#world.nowMs < faultyMs) {
      const change: Change = {
        path: `/${randomInt(rng, 1, 5)}`,
        body: rng() < 0.25 ? undefined : patternBytes(4096, randomInt(rng, 1, 20)),
      };
      this.changes.push(change);
      const { path, body } = change;
      const done = await (body === undefined
        ? files.run([{ kind: 'remove', path, what: 'file' }], { signal }).then(([outcome]) => outcome)
        : files.upload(fileOf(body), path, { signal })
      ).catch(ignoreOffshoreError);
      if (done !== undefined) change.index = 'index' in done ? done.index : Infinity;
      await process.wait('think', 1500 * rng());
    }
  }

  async #collect(): Promise<void> {
    const { files, process } = openClient('collector', { timeoutMs: 10_000 }, this.#world);
    while (this.#world.nowMs < faultyMs) {
      for (const what of ['history', 'chunks'] as const)
        await process
          .wait('think', 3000 * this.#rng())
          .then(() => files.collection.hurry(what, this.#signal))
          .catch(ignoreOffshoreError);
      this.#count('gc-now');
    }
  }

  #startRunner(name: string, faultRate: number): void {
    const [world, rng] = [this.#world, this.#rng];
    const { files, process } = openClient(name, { timeoutMs: 5000, retries: 2 }, world);
    let pausedMs = -Infinity;
    const step = async (): Promise<void> => {
      const fault =
        world.nowMs < faultyMs && process.alive && rng() < faultRate
          ? ['runner-killed', 'runner-paused', 'target-failed', 'target-failed'][randomInt(rng, 0, 3)]
          : undefined;
      if (fault !== undefined) this.#count(fault);
      if (fault === 'target-failed') throw new OffshoreError('remote-unavailable');
      if (fault === 'runner-paused' && world.nowMs - pausedMs > 2 * pauseMsMax) {
        process.pause(pauseMsMax * Math.sqrt(rng()));
        pausedMs = world.nowMs;
      }
      if (fault === 'runner-killed') {
        process.die();
        world.died(process, 'process');
        world.later(2000 * rng(), () => this.#startRunner(name, faultRate));
      }
      await process.wait('target', 20 * rng());
    };
    const onEvent = (event: RunnerEvent): void => {
      world.trace.note(world.nowMs, name, event.type, () => JSON.stringify(event));
      if (event.type === 'backup-round' && event.missingBytes === 0) this.#completeIndex = event.index;
    };
    new BackupRunner({
      files,
      clock: process,
      machine: name,
      drawSecret: this.#drawSecret,
      openTarget: () => this.#target.open(step),
    })
      .run(onEvent, this.#signal)
      .catch((error: unknown) => world.violated(error));
  }

  #count(fault: string): void {
    this.struck[fault] = (this.struck[fault] ?? 0) + 1;
  }
}
