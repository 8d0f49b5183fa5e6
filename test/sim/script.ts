// A simulated cluster in which nothing goes wrong by chance: a scripted case says who is held up when, and every checker looks on. Its lists
// change only as the case decides.

import { assert, mustExist } from '../../src/base/assert.ts';
import type { NodeName, SeederId } from '../../src/base/ids.ts';
import type { RemoteFiles } from '../../src/client/remote-files.ts';
import type { PartitionLists } from '../../src/model/layout.ts';
import { classCode } from '../../src/model/storage-class.ts';
import { encodeJson } from '../../src/protocol/json-body.ts';
import { pathTo } from '../../src/protocol/routes.ts';
import { Proposer } from '../../src/roles/tracker/proposer.ts';
import type { Command, CommandResult, ConfigSetting } from '../../src/storage/meta/core/command.ts';
import { fileOf, patternBytes, readAll } from '../support/fake-client.ts';
import { unconverged } from './checkers/convergence.ts';
import { openClient } from './client.ts';
import type { SimSeeder } from './seeder.ts';
import { Trace } from './trace.ts';
import type { SimTracker } from './tracker.ts';
import { World } from './world.ts';

export interface ScriptOptions {
  readonly seeders: number;
  readonly seed?: number;
  readonly trace?: Trace;
  /** Default: one. */
  readonly trackers?: number;
  /** Beside those that keep the planner from moving chunks for balance. */
  readonly settings?: readonly ConfigSetting[];
}

const copies = 2;
const pairs = classCode({ kind: 'copies', copies });
const patienceMs = 120_000;

export class Script {
  readonly world: World;

  /** Trackers `t1`, …, and seeders `s1`, `s2`, … that have their numbers. New files have two copies in a class of one partition, at `s1` and `s2`. */
  static async begin({ seeders, trackers = 1, settings = [], seed = 1, trace = new Trace() }: ScriptOptions): Promise<Script> {
    const world = new World({ seed, trace, clockDrift: 0 });
    const script = new Script(world);
    const initial = Array.from({ length: trackers }, (_, at) => ({ name: `t${at + 1}` as NodeName, url: `http://t${at + 1}` }));
    for (const _ of initial) {
      void world.addTracker({
        initial, timing: { tickMs: 100, heartbeatTicks: 1, electionTicks: 10 },
        logTail: { entries: 1000, bytes: 1_000_000, heldBytes: 10_000_000 }, join: 'refuse',
        beginning: { layout: { partitions: 1, slotsMin: 0 }, settings: [{ name: 'default-class', value: `copies=${copies}` }, { name: 'balance', value: 'off' }, ...settings] },
      }).boot();
    }
    await script.until('a tracker leads', () => script.tracker.leads);
    for (let at = 1; at <= seeders; at += 1) {
      const seeder = world.addSeeder({ name: `s${at}`, zone: `z${at}` });
      void seeder.boot();
      await script.until('a seeder has its number', () => seeder.id === at);
      if (at === copies) await script.play(script.#layOut());
    }
    await script.play(script.client().run([{ kind: 'make-directory', path: '/d', mode: 0o755, parents: 'must-exist' }], { signal: new AbortController().signal }));
    return script;
  }

  private constructor(world: World) {
    this.world = world;
  }

  /** A class gets its first lists when somebody asks for it, from the seeders that there are. */
  async #layOut(): Promise<void> {
    const send = this.world.requests.sendFrom(this.world.spawn('surveyor'));
    const answer = await send({ to: this.tracker.url, method: 'POST', path: pathTo('openClass'), headers: {}, body: [encodeJson({ class: `copies=${copies}` })] }, new AbortController().signal);
    assert(answer.status === 200, 'the class has a layout');
  }

  /** The leader, if there is one. */
  get tracker(): SimTracker {
    return mustExist(this.world.trackers.find((each) => each.leads) ?? this.world.trackers[0], 'there is one');
  }

  /** By number. */
  seeder(id: number): SimSeeder {
    return mustExist(this.world.seeders[id - 1], 'the case has that many');
  }

  get lists(): PartitionLists {
    return mustExist(this.world.decided.lists.partitions()[0], 'the class has a layout').lists;
  }

  client(): RemoteFiles {
    return openClient('client', { timeoutMs: 60_000, chunkBytes: 2048 }, this.world).files;
  }

  /** Two chunks that no other `content` has. */
  async put(path: string, content: number): Promise<void> {
    const body = patternBytes(4096, content);
    await this.client().upload(fileOf(body), path, { signal: new AbortController().signal });
  }

  async mustRead(path: string, content: number): Promise<void> {
    const found = await this.play(readAll(this.client(), path));
    assert(Buffer.compare(found, patternBytes(4096, content)) === 0, `${path} has the bytes that were written`);
  }

  /** What no client may ask for. */
  async decide(command: Command): Promise<CommandResult> {
    const { tracker, process } = this.tracker;
    const proposer = new Proposer({ raft: mustExist(tracker, 'it runs').raft, clock: mustExist(process, 'it runs') });
    return (await this.play(proposer.one(command, new AbortController().signal))).results;
  }

  async moveTo(...now: readonly number[]): Promise<void> {
    const basedOn = this.lists.since;
    const result = await this.decide({ kind: 'set-layout', classCode: pairs, partitions: 1, basedOn, moves: [{ partition: 0, now: now as readonly number[] as readonly SeederId[] }] });
    assert(result.kind === 'counted' && result.accepted === 1, 'the list changes');
  }

  /** Time passes until it is so. */
  async until(what: string, isSo: () => boolean): Promise<void> {
    if (isSo()) return;
    await this.world.run(patienceMs, isSo);
    assert(isSo(), `${what} in time`);
  }

  /** Time passes until the promise settles, and until `world.decided`, which follows the stored state, knows what it has done. */
  async play<T>(promise: Promise<T>): Promise<T> {
    let state: 'pending' | 'settled' = 'pending';
    const settle = (): void => { state = 'settled'; };
    promise.finally(() => this.tracker.tracker?.raft.machine().flush()).then(settle, settle);
    await this.until('it ends', () => state === 'settled');
    return promise;
  }

  async pass(ms: number): Promise<void> {
    await this.world.run(ms);
  }

  /** Lists are settled and every disk has exactly what it should. */
  async becomeWhole(): Promise<void> {
    await this.until('the cluster is whole', () => unconverged(this.world) === undefined);
  }
}
