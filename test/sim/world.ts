// The simulated world: one schedule for everything, machines with trackers and seeders, a network between them, and books in which checkers write.
// A seed decides all of it. Between two events every promise that can go on does, so that nothing depends on the real event loop.

import { assert } from '../../src/base/assert.ts';
import type { NodeName } from '../../src/base/ids.ts';
import { seededRng, type Rng } from '../../src/base/rng.ts';
import { settle } from '../support/manual-clock.ts';
import { describeMessage } from '../../src/raft/core/describe.ts';
import type { TrackerAddress } from '../../src/raft/driver/members/members.ts';
import { AppliedBook } from './checkers/applied-book.ts';
import { DurableChunks } from './checkers/durable-chunks.ts';
import type { DurableLog } from './checkers/durable-log.ts';
import { EntryBook } from './checkers/entry-book.ts';
import { Promises } from './checkers/promises.ts';
import { StateBook } from './checkers/state-book.ts';
import { ToldPast } from './checkers/told-past.ts';
import { Links } from './links.ts';
import type { Machine } from './machine.ts';
import { Operator } from './operator.ts';
import { SimProcess } from './process.ts';
import { Requests } from './requests.ts';
import { Schedule } from './schedule.ts';
import { SeederOperator } from './seeder-operator.ts';
import { SimSeeder, type SeederSettings } from './seeder.ts';
import { Streams } from './streams.ts';
import type { Trace } from './trace.ts';
import { SimTracker, type TrackerSettings } from './tracker.ts';
import type { SimCredentials } from './credentials.ts';

export interface WorldOptions {
  readonly seed: number;
  readonly trace: Trace;
  /** Clocks of processes run at 1 ± this. */
  readonly clockDrift: number;
  /** Of a closed cluster. */
  readonly credentials?: SimCredentials | undefined;
}

/** The true time when a world begins. */
export const firstWallMs = 1_800_000_000_000;

export class World {
  readonly rng: Rng;
  readonly trace: Trace;
  readonly links: Links;
  readonly streams: Streams;
  readonly requests: Requests;
  readonly trackers: SimTracker[] = [];
  readonly seeders: SimSeeder[] = [];
  readonly entries = new EntryBook();
  readonly promises = new Promises();
  readonly applied: AppliedBook;
  readonly decided = new StateBook();
  readonly told = new ToldPast();
  readonly durable = new DurableChunks({ state: this.decided, holders: () => this.seeders });
  /** Who takes part beside trackers and seeders. */
  readonly clientNames: string[] = [];
  /** Trackers whose disk changed in the event that runs. */
  readonly changed = new Set<SimTracker>();
  /** Called after the event in which a tracker's write ended. */
  readonly onWrite = new Map<SimTracker, () => void>();
  /** By Raft id, of members that are gone too. */
  readonly logs = new Map<number, DurableLog>();
  /** After a recovery there are two histories, which the books cannot follow. */
  hasForked = false;
  readonly #options: WorldOptions;
  readonly #schedule = new Schedule();
  #violation: unknown;
  #operator: Operator | undefined;
  #caretaker: SeederOperator | undefined;
  #named = 0;

  constructor(options: WorldOptions) {
    this.#options = options;
    this.rng = seededRng(options.seed);
    this.trace = options.trace;
    this.links = new Links({ rng: seededRng(this.rng() * 2 ** 32) });
    const machineAt = (url: string): Machine | undefined => [...this.trackers, ...this.seeders].find((each) => each.url === url);
    const isDark = (url: string): boolean => machineAt(url)?.state === 'dark';
    this.streams = new Streams({ links: this.links, isDark, listenerAt: (url) => this.trackers.find((each) => each.url === url)?.server, sent: (from, frame) => this.#sent(from, frame), arrived: (frame) => this.promises.arrived(frame) });
    this.requests = new Requests({ links: this.links, isDark, serverAt: (url) => machineAt(url)?.server, credentials: options.credentials });
    this.links.onHeal = () => this.streams.healed();
    this.applied = new AppliedBook({ logOf: (id) => this.logs.get(id) });
  }

  get clockDrift(): number {
    return this.#options.clockDrift;
  }

  get credentials(): SimCredentials | undefined {
    return this.#options.credentials;
  }

  get nowMs(): number {
    return this.#schedule.nowMs;
  }

  spawn(name: string): SimProcess {
    const drift = this.#options.clockDrift * (2 * this.rng() - 1);
    return new SimProcess({ name, clockRate: 1 + drift, wallOffsetMs: firstWallMs }, { schedule: this.#schedule, rng: seededRng(this.rng() * 2 ** 32), trace: this.trace });
  }

  /** A machine with an empty disk, under a name that was never used. */
  addTracker(settings: Omit<TrackerSettings, 'name'>): SimTracker {
    this.#named += 1;
    const tracker = new SimTracker({ ...settings, name: `t${this.#named}` }, this);
    this.trackers.push(tracker);
    return tracker;
  }

  addSeeder(settings: SeederSettings): SimSeeder {
    const seeder = new SimSeeder(settings, this);
    this.seeders.push(seeder);
    return seeder;
  }

  addresses(): readonly TrackerAddress[] {
    return this.trackers.map((each) => ({ name: each.name as NodeName, url: each.url }));
  }

  get operator(): Operator {
    this.#operator ??= new Operator(this);
    return this.#operator;
  }

  get caretaker(): SeederOperator {
    this.#caretaker ??= new SeederOperator(this);
    return this.#caretaker;
  }

  /** An event of the world itself: a fault, an operator, a service manager. */
  later(delayMs: number, call: () => void): void {
    this.#schedule.after(delayMs, 'world', call);
  }

  died(process: SimProcess, how: 'process' | 'machine'): void {
    this.streams.died(process, how);
    this.requests.died(process, how);
  }

  /** What went wrong first; thrown by `run`. */
  violated(error: unknown): void {
    this.#violation ??= error;
  }

  /** For checkers that are called from inside the program: what they find must not be taken for an error there. */
  check(look: () => void, about: 'the history' | 'anything' = 'the history'): void {
    if (this.hasForked && about === 'the history') return;
    try {
      look();
    } catch (error) {
      this.violated(error);
    }
  }

  /** Lets time pass. Throws what a checker found. */
  async run(ms: number, until: () => boolean = () => false): Promise<void> {
    const endMs = this.nowMs + ms;
    for (let event = this.#schedule.take(endMs); event !== undefined; event = this.#schedule.take(endMs)) {
      event.call();
      await settle();
      this.#look();
      if (this.#violation !== undefined) throw this.#violation;
      if (until()) return;
    }
  }

  #look(): void {
    if (this.changed.size === 0 || this.hasForked) return;
    const changed = [...this.changed];
    this.changed.clear();
    for (const tracker of changed) tracker.look();
    for (const tracker of changed) this.onWrite.get(tracker)?.();
  }

  #sent(from: SimProcess, frame: Uint8Array): void {
    const tracker = this.trackers.find((each) => each.process === from);
    assert(tracker !== undefined, 'only trackers speak Raft');
    this.check(() => {
      const message = this.promises.sent(frame, { log: tracker.log, voters: () => tracker.tracker?.raft.status().voters ?? [], committed: this.applied.lastPlace });
      this.trace.note(this.nowMs, from.name, 'sends', () => (message === undefined ? 'its disk floor' : describeMessage(message)));
    });
  }
}
