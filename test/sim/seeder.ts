// One simulated machine with a seeder on it: the production seeder and its segment store on a simulated disk, clock and network. It
// starts the seeder again when that ended or closed its store, as a service manager would.

import { AssertionError, assert } from '../../src/base/assert.ts';
import { fromHex } from '../../src/base/bytes.ts';
import { messageOf, OffshoreError } from '../../src/base/errors.ts';
import type { Incarnation, NodeName, SeederId } from '../../src/base/ids.ts';
import { randomInt, seededRng, type Rng } from '../../src/base/rng.ts';
import { openLog } from '../../src/observe/log.ts';
import { LogMemory } from '../../src/observe/log-memory.ts';
import { noMetrics } from '../../src/observe/metrics.ts';
import { sha256Of } from '../../src/platform/node-crypto.ts';
import { Seeder } from '../../src/roles/seeder/seeder.ts';
import { tagBytes } from '../../src/storage/chunks/core/record-format.ts';
import { segmentPath } from '../../src/storage/chunks/segment-pool.ts';
import { immediateHasher } from '../support/immediate-hasher.ts';
import { checkDeparture } from './checkers/no-uncondemned-delete.ts';
import { FailedFiles } from './checkers/failed-files.ts';
import { HeldBook, type DamagedPlace, type Departure } from './checkers/held-book.ts';
import type { Holder } from './checkers/durable-chunks.ts';
import { checkBytes } from './checkers/right-bytes.ts';
import { SimDisk } from './disk.ts';
import type { Machine, MachineState, Server } from './machine.ts';
import { quickMsMax, type SimProcess } from './process.ts';
import type { World } from './world.ts';
import { ClusterIdentity } from '../../src/rpc/cluster-identity.ts';
import { TrackerClient } from '../../src/rpc/tracker-client.ts';

export interface SeederSettings {
  readonly name: string;
  readonly zone: string;
}

/** Small enough that segments fill, empty and are used again within a seed. */
export const sizes = { diskBytes: 24 * 2 ** 20, segmentBytes: 128 * 2 ** 10, floorBytes: 256 * 2 ** 10 };

export class SimSeeder implements Machine, Holder {
  readonly name: string;
  readonly url: string;
  readonly zone: string;
  readonly #world: World;
  readonly #rng: Rng;
  readonly #failedFiles = new FailedFiles();
  #disk: SimDisk;
  held: HeldBook;
  readonly lost: HeldBook[] = [];
  process: SimProcess | undefined;
  seeder: Seeder | undefined;
  state: MachineState = 'down';
  /** Its disk was exchanged, and the trackers have not accepted the empty one. */
  exchanged: 'no' | 'yes' = 'no';
  /** What the trackers called it when its disk was exchanged: that one is gone for good. */
  lostId: SeederId | undefined;
  /** What it was told to be. It may still be at work when it is removed. */
  #acceptedId: SeederId | undefined;
  /** Called when a file became durable. */
  onSync: () => void = () => undefined;

  constructor(settings: SeederSettings, world: World) {
    this.name = settings.name;
    this.url = `http://${settings.name}`;
    this.zone = settings.zone;
    this.#world = world;
    this.#rng = seededRng(world.rng() * 2 ** 32);
    this.held = this.#newBook(new Uint8Array(tagBytes));
    this.#disk = this.#newDisk();
  }

  get disk(): SimDisk {
    return this.#disk;
  }

  get server(): Server | undefined {
    const { process, seeder } = this;
    if (process === undefined || seeder === undefined) return undefined;
    return { process, app: seeder.app, answered: (message, answer) => this.#world.check(() => {
      this.#world.durable.answered(this.name, message, answer);
      checkBytes(this.name, message, answer);
    }) };
  }

  /** As the trackers know it. */
  get id(): SeederId | undefined {
    return this.#world.decided.seeders().find((each) => each.name === this.name && each.state !== 'removed')?.id;
  }

  async boot(): Promise<void> {
    const world = this.#world;
    this.state = 'up';
    this.#failedFiles.restarted();
    const process = world.spawn(this.name);
    this.process = process;
    const log = openLog({ node: this.name, level: 'info' }, { clock: process, sink: ({ time: _, level: __, node: ___, event, ...fields }) => {
      world.trace.note(world.nowMs, this.name, event, () => JSON.stringify(fields));
      if (event === 'store.closed') this.#restartSoon(process);
      if (event === 'seeder.refused') this.#refused();
      if (event === 'seeder.registered') this.#accepted(fields['seeder'] as SeederId);
    } });
    try {
      const seeder = await Seeder.open({
        id: this.name as NodeName, advertise: this.url, trackers: world.trackers.map((each) => each.url), data: '/data', zone: this.zone, host: this.name, sizes,
      }, {
        ...this.#disk.portsOf(process), clock: process, rng: seededRng(this.#rng() * 2 ** 32), log, metrics: { ...noMetrics, text: async () => '', contentType: 'text/plain' }, logs: new LogMemory(),
        program: { version: '0', revision: 'sim', runtime: 'sim' }, send: world.requests.sendFrom(process), hasher: immediateHasher, sha256: sha256Of, drawIncarnation: () => this.#drawIncarnation(),
        losesWakeUp: () => world.links.chance(world.links.weather.wakeUpLossShare),
      });
      this.seeder = seeder;
      seeder.failed.then((error) => this.#failed(process, error), () => undefined);
      const begin = (): Promise<unknown> => seeder.begin().catch(() => undefined);
      const node = { name: this.name as NodeName, incarnation: seeder.incarnation, url: this.url };
      if (world.credentials === undefined) void begin();
      else world.credentials.join(node, process, () => this.#trackers(process)).then(begin, (error: unknown) => world.violated(error));
    } catch (error) {
      this.#failed(process, error);
    }
  }

  /** SIGKILL, or the power goes. */
  kill(how: 'process' | 'machine'): void {
    const { process } = this;
    if (process === undefined) return;
    process.die();
    this.#world.died(process, how);
    if (how === 'machine') this.#disk.crash();
    else this.#disk.release();
    this.process = undefined;
    this.seeder = undefined;
    this.state = how === 'machine' ? 'dark' : 'down';
  }

  /** SIGTERM: it says goodbye first. */
  async stop(): Promise<void> {
    const { process, seeder } = this;
    if (process === undefined || seeder === undefined) return;
    await seeder.signOut();
    await seeder.close();
    if (this.process === process) this.kill('process');
  }

  /** Another disk, empty, under the same name: the trackers refuse it. */
  wipe(): void {
    this.kill('machine');
    this.exchanged = 'yes';
    this.lostId = this.id ?? this.lostId;
    this.lost.push(this.held);
    this.held = this.#newBook(new Uint8Array(tagBytes));
    this.#disk = this.#newDisk();
    this.state = 'down';
  }

  /** Disk and machine are as good as new, and the seeder runs if it may. */
  heal(): void {
    // Also of a fault that waits for its moment.
    this.onSync = () => undefined;
    this.#disk.heal();
    if (this.process !== undefined) this.process.workMsMax = quickMsMax;
    if (this.state === 'down' || this.state === 'dark') void this.boot();
  }

  /** Flips a bit of a segment. */
  damage(place: DamagedPlace): void {
    this.#disk.flipFileBit(segmentPath('/data/store', place.slot), place.offset);
    this.held.damaged(place);
  }

  retire(): void {
    this.kill('process');
    this.state = 'retired';
    this.#world.seeders.splice(this.#world.seeders.indexOf(this), 1);
  }

  #trackers(process: SimProcess): TrackerClient {
    const deps = { send: this.#world.requests.sendFrom(process), clock: process, rng: this.#rng, identity: new ClusterIdentity() };
    return new TrackerClient({ trackers: this.#world.trackers.map(({ url }) => url), timeoutMs: 10_000 }, deps);
  }

  #restartSoon(process: SimProcess): void {
    this.#world.later(randomInt(this.#rng, 50, 2000), () => {
      if (this.process !== process) return;
      this.kill('process');
      void this.boot();
    });
  }

  /** It asks again and again, until somebody gave the old one up. */
  #refused(): void {
    this.#world.check(() => assert(this.exchanged !== 'no', `only an exchanged disk is refused: ${this.name}`));
    this.lostId = this.id ?? this.lostId;
    this.state = 'beyond-repair';
    this.#world.caretaker.hear(this);
  }

  #accepted(id: SeederId): void {
    this.#world.check(() => assert(id !== this.lostId, `an exchanged disk is refused: ${this.name} takes part with an empty one`));
    this.exchanged = 'no';
    this.#acceptedId = id;
    this.state = 'up';
  }

  /** A process that ended by itself is started again soon. */
  #failed(process: SimProcess, error: unknown): void {
    if (!process.alive) return;
    const world = this.#world;
    world.trace.note(world.nowMs, this.name, 'process-ended', () => messageOf(error));
    world.check(() => assert(!isBug(error), `no bug ends a seeder: ${error instanceof Error ? error.stack : String(error)}`), 'anything');
    this.kill('process');
    world.later(randomInt(this.#rng, 50, 2000), () => void (this.state === 'down' && this.boot()));
  }

  #newDisk(): SimDisk {
    const watch = (): HeldBook => this.held;
    return new SimDisk({
      rng: seededRng(this.#rng() * 2 ** 32), nowMs: () => this.#world.nowMs, wrote: () => undefined, totalBytes: sizes.diskBytes,
      watch: {
        wrote: (path, offset, bytes) => {
          this.#world.check(() => this.#failedFiles.wrote(this.name, path));
          watch().wrote(path, offset, bytes);
        },
        failed: (path) => {
          this.#failedFiles.failed(path);
          watch().failed(path);
        },
        synced: (path) => {
          watch().synced(path);
          this.onSync();
        },
        removed: (path) => watch().removed(path), crashed: (read) => watch().crashed(read),
      },
    });
  }

  #newBook(tag: Uint8Array): HeldBook {
    return new HeldBook(tag, { departed: (departure) => this.#departed(departure) });
  }

  #departed(departure: Departure): void {
    const world = this.#world;
    world.trace.note(world.nowMs, this.name, departure.how.kind, () => `${departure.key.chunk} stamp ${departure.stamp}`);
    world.check(() => {
      checkDeparture({ name: this.name, id: this.#acceptedId }, departure, world.decided);
      const row = world.decided.chunk(departure.key);
      if (row !== undefined) world.durable.mustBeKept({ ...departure.key, row });
    });
  }

  #drawIncarnation(): Incarnation {
    const incarnation = Array.from({ length: 32 }, () => Math.floor(this.#rng() * 16).toString(16)).join('') as Incarnation;
    this.held = this.#newBook(fromHex(incarnation).subarray(0, tagBytes));
    return incarnation;
  }
}

function isBug(error: unknown): boolean {
  return error instanceof AssertionError || !(error instanceof OffshoreError) && !(error instanceof Error && 'code' in error);
}
