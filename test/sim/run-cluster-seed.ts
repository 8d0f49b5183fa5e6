// One seed of the whole cluster: trackers, seeders and clients with real files. While faults strike nothing may be wrong; afterwards
// everything must become whole, and every file must be what was written last.

import { assert, mustExist } from '../../src/base/assert.ts';
import { messageOf } from '../../src/base/errors.ts';
import type { NodeName } from '../../src/base/ids.ts';
import { limits } from '../../src/base/limits.ts';
import { randomInt, type Rng, seededRng } from '../../src/base/rng.ts';
import { mustSayWhole, unconverged } from './checkers/convergence.ts';
import { giveUpAll, stillKept } from './checkers/given-back.ts';
import { LeaseChecker } from './checkers/lease-checker.ts';
import { LockBook } from './checkers/lock-book.ts';
import { checkShape, checkState } from './checkers/namespace-shape.ts';
import { openClient, type SimClient } from './client.ts';
import { FileClient } from './file-client.ts';
import { faults } from './faults.ts';
import { KeyOwner } from './key-owner.ts';
import { fairWeather } from './links.ts';
import { LeaseUser } from './lease-user.ts';
import { LockUser } from './lock-user.ts';
import { SyncUser } from './mounts/sync-user.ts';
import { seederFaults } from './seeder-faults.ts';
import type { SeedResult } from './seed-result.ts';
import type { SimUser, UserOptions } from './sim-user.ts';
import { strikeAtRandom } from './strikes.ts';
import { Trace } from './trace.ts';
import { TreeClient } from './tree-client.ts';
import { World } from './world.ts';
import type { Access } from '../../src/model/access.ts';
import { SimCredentials } from './credentials.ts';

const faultyMs = 20_000;
const healedMsMax = 120_000;
/** Whether all is well costs more than the event after which it may be. */
const lookEveryMs = 100;
/** Of those that trackers have when they are alone: what seeders and clients notice. */
const trackerFaults: readonly string[] = [
  'kill', 'power-loss', 'pause', 'wall-clock-jump', 'partition', 'leader-alone', 'loss', 'duplicates', 'reordering', 'delay', 'transfer', 'slow-disk', 'hung-disk', 'lost-wake-ups', 'lost-reports',
];

export async function runClusterSeed(seed: number, print?: (line: string) => void, access: Access | 'encrypted' = 'open'): Promise<SeedResult> {
  const trace = new Trace(print);
  using credentials = access === 'open' ? undefined : new SimCredentials(seed, access === 'encrypted' ? access : 'plain');
  const run = new ClusterRun(seed, trace, credentials);
  const violation = await run.run().then(() => undefined, (error: unknown) => (error instanceof Error ? (error.stack ?? error.message) : messageOf(error)));
  const operations = run.clients.reduce((sum, client) => sum + client.operations, 0);
  return { seed, hash: trace.hash, events: trace.events, simulatedMs: run.world.nowMs, operations, verdict: 'linearizable', faults: run.struck, ...(violation === undefined ? {} : { violation }) };
}

/** Locks change hands several times in a seed. */
Object.assign(limits, { lockLeaseMs: 6000, lockRenewMs: 2000 });

/** A lease on a tree ends more than once in a seed. Clocks differ by a twentieth, so holders stop earlier than real ones. */
Object.assign(limits, { treeLeaseMs: 3000, treeRecallMs: 8000, treeRenewMs: 700, treeLeaseMarginMs: 800 });

/** A mount has small files in memory and larger ones in drafts at the cluster, and its journal runs full now and then. */
Object.assign(limits, { mountHeldFileBytesMax: 2048, mountHeldEditBytesMax: 1500, journalRecordsMax: 12 });

/** Bundles fit the small segments, and are looked through several times in a seed. */
Object.assign(limits, { bundleBytesMax: limits.shardedBytesMin, sharedBodyBytesMax: limits.shardedBytesMin, bundleSearchRestMs: 3000 });

/** Trackers enter quiet mode in any short pause, and hold heartbeats in spite of the short grace. */
Object.assign(limits, { quietAfterElections: 0.2, heartbeatHoldGraceShare: 2 });

/** Founders wait until the faults are over for a tracker that is silent: else the cluster begins at level 1, where clients get no leases. */
Object.assign(limits, { foundWaitMsMax: 2 * faultyMs });

/** Times that fit into a seed. */
const hastySettings = [
  { name: 'down-ms', value: '10000' }, { name: 'maintenance-ms', value: '30000' }, { name: 'scrub-ms', value: '20000' },
  { name: 'collect-grace-ms', value: '2000' }, { name: 'quarantine-ms', value: '3000' },
] as const;

class ClusterRun {
  readonly world: World;
  readonly clients: SimUser[];
  /** Nobody waits for them: locks end by themselves. */
  readonly lockUsers: readonly SimUser[];
  readonly struck: Record<string, number> = {};
  readonly #rng;
  #keyOwner: KeyOwner | undefined;

  constructor(seed: number, trace: Trace, credentials: SimCredentials | undefined) {
    this.#rng = seededRng(seed ^ 0xc1a5);
    const rng = this.#rng;
    this.world = new World({ seed, trace, credentials, clockDrift: rng() < 0.5 ? 0 : 0.05 * rng() });
    const size = [1, 1, 3, 3][randomInt(rng, 0, 3)] as number;
    const initial = Array.from({ length: size }, (_, at) => ({ name: `t${at + 1}` as NodeName, url: `http://t${at + 1}` }));
    const timing = { tickMs: 200, heartbeatTicks: 1, electionTicks: 10 };
    const logTail = { entries: 200, bytes: 1_000_000, heldBytes: 10_000_000 };
    // Some clusters keep shards; those need a seeder more than a list has places, or a lost one holds everything up.
    const coded = rng() < 0.25;
    const chunkBytes = coded ? limits.shardedBytesMin : 2048;
    const historyAgeMs = randomInt(rng, 2000, 6000);
    const settings = [...hastySettings, { name: 'history-age-ms', value: String(historyAgeMs) }, { name: 'default-class', value: coded ? 'ec=2+1' : 'copies=3' }] as const;
    const beginning = { layout: { partitions: 4 }, settings: credentials?.disks === 'encrypted' && seed % 3 === 0 ? [...settings, { name: 'compression', value: 'on' } as const] : settings };
    for (const _ of initial) this.world.addTracker({ initial, timing, logTail, join: 'refuse', beginning });
    for (let at = randomInt(rng, coded ? 4 : 3, 5); at > 0; at -= 1) this.world.addSeeder({ name: `s${at}`, zone: `z${at % 3}` });
    const user = (name: string): UserOptions => ({ name, timeoutMs: randomInt(rng, 2000, 10_000) });
    this.clients = [
      ...Array.from({ length: randomInt(rng, 0, 2) }, (_, at) => new FileClient({ ...user(`c${at + 1}`), chunkBytes, calls: (seed + at) % 2 === 0 ? 'own' : 'shared' }, this.world)),
      new TreeClient({ ...user('tree'), chunkBytes, historyAgeMs }, this.world),
    ];
    this.clients.push(...this.#leaseUsers(seededRng(seed ^ 0x1ea5e)));
    if (seed % 2 === 1) this.clients.push(new SyncUser({ name: 'sync', timeoutMs: 20_000 }, this.world));
    const locks = new LockBook(this.world);
    this.lockUsers = Array.from({ length: rng() < 0.6 ? 0 : 2 }, (_, at) => new LockUser(user(`l${at + 1}`), this.world, locks));
    this.world.clientNames.push(...[...this.clients, ...this.lockUsers].map(({ name }) => name));
  }

  #leaseUsers(rng: Rng): readonly SimUser[] {
    const book = new LeaseChecker(this.world);
    // A tracker keeps a question about a lease for as long as `watchMs`.
    const user = (at: number): LeaseUser => new LeaseUser({ name: `h${at + 1}`, timeoutMs: randomInt(rng, limits.watchMs + 1000, 10_000) }, this.world, book);
    return Array.from({ length: rng() < 0.5 ? 0 : randomInt(rng, 2, 3) }, (_, at) => user(at));
  }

  async run(): Promise<void> {
    const { world, clients } = this;
    for (const machine of [...world.trackers, ...world.seeders]) world.later(this.#rng() * 500, () => void machine.boot());
    for (const user of [...clients, ...this.lockUsers]) void user.start();
    if (world.credentials?.disks === 'encrypted') {
      const owner = new KeyOwner(world);
      this.#keyOwner = owner;
      owner.run(world.credentials.authorityKey, this.#rng).catch((error: unknown) => world.violated(error));
      await this.#all(() => owner.hasBegun, 'encryption is turned on');
    }
    strikeAtRandom([...seederFaults, ...faults.filter(({ name }) => trackerFaults.includes(name))].filter(() => this.#rng() < 0.35), {
      world, rng: this.#rng, restMs: randomInt(this.#rng, 500, 4000), untilMs: faultyMs, struck: this.struck,
    });
    await world.run(faultyMs - world.nowMs);
    await this.#heal();
  }

  async #heal(): Promise<void> {
    const { world, clients } = this;
    world.trace.note(world.nowMs, 'world', 'heals');
    world.links.heal();
    world.links.weather = fairWeather;
    for (const machine of [...world.trackers, ...world.seeders]) machine.heal();
    for (const user of [...clients, ...this.lockUsers]) user.stop();
    world.caretaker.attend();
    this.#keyOwner?.stop();
    await this.#all(() => clients.every((client) => client.idle), 'every operation ends');
    await this.#all(() => world.caretaker.free && unconverged(world) === undefined, 'the cluster is whole', () => unconverged(world));
    if (this.#keyOwner !== undefined) await this.#all(() => this.#keyOwner?.isFinished === true, 'encryption finishes');
    this.#keyOwner?.checkSeeders();
    await this.#ask(({ files, process }) => mustSayWhole(files, world, process));
    await this.#ask(({ files }) => checkShape(files));
    for (const { tracker } of world.trackers) await this.#ask(() => checkState(mustExist(tracker, 'every tracker runs').raft));
    for (const client of clients) void client.readBack();
    await this.#all(() => clients.every((client) => client.idle), 'every file is read');
    await this.#ask(({ files }) => giveUpAll(files));
    await this.#all(() => stillKept(world) === undefined, 'space comes back', () => stillKept(world));
  }

  async #all(isSo: () => boolean, what: string, why: () => string | undefined = () => undefined): Promise<void> {
    let lookMs = 0;
    let reason = '';
    await this.world.run(healedMsMax, () => {
      if (this.world.nowMs < lookMs) return false;
      lookMs = this.world.nowMs + lookEveryMs;
      if (isSo()) return true;
      const present = why() ?? 'not yet';
      if (present !== reason) this.world.trace.note(this.world.nowMs, 'world', 'waits', () => `${what}: ${present}`);
      reason = present;
      return false;
    });
    assert(isSo(), `convergence: ${what}: ${why() ?? 'not in time'}`);
  }

  /** A client of now, which must be answered. */
  async #ask(question: (auditor: SimClient) => Promise<unknown>): Promise<void> {
    let state: 'asking' | 'answered' = 'asking';
    const auditor = openClient('auditor', { timeoutMs: 10_000 }, this.world);
    question(auditor).then(() => { state = 'answered'; }, (error: unknown) => this.world.violated(error));
    await this.#all(() => state === 'answered', 'an auditor is answered', () => unconverged(this.world));
  }
}
