// One simulated machine with a tracker on it: the production tracker on a simulated disk, clock and network. It starts the tracker again
// when that ended, as a service manager would, unless the tracker said that it must be replaced.

import type { NodeId, NodeName } from '../../src/base/ids.ts';
import { isOffshoreError, messageOf, OffshoreError } from '../../src/base/errors.ts';
import { AssertionError, assert, mustExist } from '../../src/base/assert.ts';
import type { Incarnation } from '../../src/base/ids.ts';
import { randomInt, seededRng, type Rng } from '../../src/base/rng.ts';
import { openLog } from '../../src/observe/log.ts';
import { LogMemory } from '../../src/observe/log-memory.ts';
import { noMetrics } from '../../src/observe/metrics.ts';
import { sha256Of } from '../../src/platform/node-crypto.ts';
import { decodeClusterConfig } from '../../src/raft/driver/members/cluster-config.ts';
import type { TrackerAddress } from '../../src/raft/driver/members/members.ts';
import type { RaftTiming, LogTail } from '../../src/raft/driver/raft-options.ts';
import type { RoleDeps } from '../../src/roles/role.ts';
import { lockedTrackerApp } from '../../src/roles/tracker/encryption/lock-api.ts';
import { TrackerLock, type TrackerLockOptions } from '../../src/roles/tracker/encryption/tracker-lock.ts';
import { ownMarks } from '../../src/roles/tracker/state-comparison.ts';
import { openTracker, type Tracker, type TrackerPorts, type TrackerTuning } from '../../src/roles/tracker/tracker.ts';
import type { ConfState } from '../../src/raft/core/types.ts';
import type { KvWrite } from '../../src/storage/kv/kv.ts';
import { DurableLog } from './checkers/durable-log.ts';
import { checkStateBatch } from './checkers/state-batches.ts';
import { watchRequests } from './checkers/request-watch.ts';
import { StoredValues } from './checkers/stored-values.ts';
import { SimDisk } from './disk.ts';
import type { Machine, MachineState, Server } from './machine.ts';
import { quickMsMax, type SimProcess } from './process.ts';
import type { Listener } from './streams.ts';
import type { World } from './world.ts';

export interface TrackerSettings {
  readonly name: string;
  readonly initial: readonly TrackerAddress[];
  readonly timing: RaftTiming;
  readonly logTail: LogTail;
  /** `wait`: an empty tracker takes its seat when an operator gives it one. */
  readonly join: 'refuse' | 'wait';
  /** How its cluster begins, where that is not as usual. */
  readonly beginning?: Pick<TrackerTuning, 'layout' | 'settings'>;
}

const refusals = ['log-damaged', 'state-damaged', 'wiped-member', 'member-removed', 'superseded', 'disk-key-wrong', 'disk-key-missing', 'disk-key-damaged'] as const;
const dataFolder = '/data';
const logFolder = `${dataFolder}/raft-log`;

export class SimTracker implements Machine {
  readonly name: string;
  readonly url: string;
  readonly settings: TrackerSettings;
  readonly #world: World;
  readonly #rng: Rng;
  disk: SimDisk;
  log: DurableLog;
  process: SimProcess | undefined;
  tracker: Tracker | undefined;
  state: MachineState = 'down';
  /** Its data was damaged on purpose: it may refuse to go on. */
  damaged: 'no' | 'yes' = 'no';
  /** An operator asked for its removal. */
  leaving: 'no' | 'yes' = 'no';
  /** Why its process ended last. */
  failure: unknown;
  /** Its Raft id, once it had one. */
  id: NodeId | undefined;
  #seated: 'no' | 'yes' = 'no';
  #applied = 0;
  #clockShiftMs = 0;
  #lock: TrackerLock | undefined;
  #lockedApp: Server['app'] | undefined;
  readonly #values = new StoredValues(() => this.#lock?.keys);
  /** Where the log was last written. */
  #logFolder = logFolder;
  #join: 'refuse' | 'wait';
  #initial: readonly TrackerAddress[];

  constructor(settings: TrackerSettings, world: World) {
    this.name = settings.name;
    this.url = `http://${settings.name}`;
    this.settings = settings;
    this.#world = world;
    this.#join = settings.join;
    this.#initial = settings.initial;
    this.#rng = seededRng(world.rng() * 2 ** 32);
    this.log = new DurableLog(this.name, { entries: world.entries });
    this.disk = this.#newDisk();
  }

  /** It has its seat in the group. */
  get running(): boolean {
    return this.#seated === 'yes';
  }

  get leads(): boolean {
    return this.tracker?.raft.isLeader() === true;
  }

  get server(): (Server & Listener) | undefined {
    const { process, tracker } = this;
    if (process !== undefined && tracker === undefined && this.#lockedApp !== undefined) return { process, app: this.#lockedApp, streamOwner: { judge: () => ({ kind: 'reject', code: 'starting' }), accept: () => { throw new Error('a locked tracker accepts no stream'); } } };
    return process === undefined || tracker === undefined ? undefined : { process, app: tracker.app, streamOwner: tracker.raft.streamOwner };
  }

  async boot(): Promise<void> {
    const world = this.#world;
    this.state = 'up';
    const process = world.spawn(this.name);
    this.process = process;
    process.setWallForward(this.#clockShiftMs);
    world.check(() => this.log.reload(this.#values.readRows(this.#logFolder, this.disk.contentsOf(this.#logFolder))));
    const { files, openKv } = this.disk.portsOf(process);
    const log = openLog({ node: this.name, level: 'info' }, { clock: process, sink: ({ time: _, level: __, node: ___, event, ...fields }) => world.trace.note(world.nowMs, this.name, event, () => JSON.stringify(fields)) });
    try {
      const options = {
        id: this.name as NodeName, advertise: this.url, data: dataFolder, peers: this.#initial,
        ...this.settings.beginning, timing: this.settings.timing, logTail: this.settings.logTail, whenWiped: this.#join,
        // The checkers watch the log's batches as they reach the store.
        prewrittenBytes: 0,
        losesWakeUp: () => world.links.chance(world.links.weather.wakeUpLossShare),
      };
      const deps: RoleDeps & TrackerPorts = {
        clock: process, rng: seededRng(this.#rng() * 2 ** 32), log, metrics: { ...noMetrics, text: async () => '', contentType: 'text/plain' }, logs: new LogMemory(), program: { version: '0', revision: 'sim', runtime: 'sim' },
        files, openKv, drawIncarnation: () => this.#drawDigits(32) as Incarnation, drawSecret: () => this.#drawDigits(64), sha256: sha256Of,
        defer: (call) => { process.run('turn', 0, call); },
        dial: world.streams.dialFrom(process), send: world.requests.sendFrom(process), identity: world.credentials?.trackerIdentity(this.name, log),
      };
      const tracker = await openTracker(options, world.credentials?.disks === 'encrypted' ? { ...deps, lock: await this.#unlock(options, deps) } : deps);
      this.tracker = tracker;
      watchRequests(tracker.raft, { name: this.name, entries: world.entries, applied: () => world.applied.last, check: (look) => world.check(look) });
      tracker.failed.then((error) => this.#failed(process, error), () => undefined);
      tracker.run(new AbortController().signal).started.then(() => this.#sits(process, tracker), () => undefined);
    } catch (error) {
      this.#failed(process, error);
    }
  }

  /** How far its clock is ahead of the true time, also after a restart. */
  setClock(shiftMs: number): void {
    this.process?.setWallForward(shiftMs - this.#clockShiftMs);
    this.#clockShiftMs = shiftMs;
  }

  /** SIGKILL, or the power goes. */
  kill(how: 'process' | 'machine'): void {
    const { process } = this;
    if (process === undefined) return;
    process.die();
    this.#world.died(process, how);
    if (how === 'machine') this.disk.crash();
    else this.disk.release();
    this.process = undefined;
    this.tracker = undefined;
    this.#lockedApp = undefined;
    this.#seated = 'no';
    this.state = how === 'machine' ? 'dark' : 'down';
  }

  /** Another disk, empty; the tracker then waits to be let in under a new id. */
  wipe(join: 'refuse' | 'wait'): void {
    this.kill('machine');
    this.log = new DurableLog(this.name, { entries: this.#world.entries });
    this.disk = this.#newDisk();
    this.#applied = 0;
    this.#join = join;
    // Whoever starts it again names the trackers of today: one that knows only itself would found a cluster.
    this.#initial = this.#world.addresses();
    this.state = 'down';
  }

  /** Disk and machine are as good as new, and the tracker runs if it can. */
  heal(): void {
    this.disk.heal();
    if (this.process !== undefined) this.process.workMsMax = quickMsMax;
    if (this.state === 'down' || this.state === 'dark') void this.boot();
  }

  /** Removed from the cluster: its machine goes. */
  retire(): void {
    this.kill('process');
    this.state = 'retired';
    this.#world.trackers.splice(this.#world.trackers.indexOf(this), 1);
  }

  /** After every event: what it applied since the last one. */
  look(): void {
    this.#world.applied.forgot(this.name, this.log.boundary);
    if (this.tracker === undefined || !this.running) return;
    const { raft } = this.tracker;
    const { index, confState } = raft.machine().progress();
    if (index === this.#applied || index === 0) return;
    const config = confState.length === 0 ? this.#foundingConfig() : decodeClusterConfig(confState).confState;
    this.#world.applied.applied({ who: this.name, log: this.log, from: this.#applied, to: index, config });
    const mark = ownMarks(raft).at(-1);
    if (mark !== undefined) this.#world.applied.hashed(this.name, mark);
    this.#applied = index;
  }

  /** A single tracker has an unlock file. */
  async #unlock(options: TrackerLockOptions, ports: RoleDeps & TrackerPorts): Promise<TrackerLock> {
    const deps = { ...ports, identity: mustExist(ports.identity, 'an encrypted cluster is closed') };
    const unlockFile = this.#initial.length === 1 ? '/stick/unlock' : undefined;
    await deps.files.makeFolder('/stick');
    if (unlockFile !== undefined) await deps.files.replaceFile(unlockFile, sha256Of([]));
    const lock = await TrackerLock.open({ ...options, unlockFile }, deps);
    if (lock.isLocked) this.#lockedApp = lockedTrackerApp({ ...deps, lock, onBug: (error) => this.#world.violated(error) });
    await lock.waitUntilUnlocked(new AbortController().signal);
    this.#lock = lock;
    return lock;
  }

  #sits(process: SimProcess, { raft }: Tracker): void {
    if (!process.alive) return;
    this.#seated = 'yes';
    this.id = mustExist(raft.status().id, 'a seated tracker has an id');
    const { id, log } = this;
    const { logs } = this.#world;
    this.#world.check(() => assert((logs.get(id) ?? log) === log, `no id is given away twice: ${this.name} takes its seat as ${id} with an empty disk`), 'anything');
    logs.set(id, log);
  }

  #foundingConfig(): ConfState {
    const voters = this.settings.initial.map((_, at) => at + 1);
    return { voters, learners: [], votersOutgoing: [], learnersNext: [], autoLeave: false };
  }

  #newDisk(): SimDisk {
    return new SimDisk({
      rng: seededRng(this.#rng() * 2 ** 32), nowMs: () => this.#world.nowMs,
      wrote: (folder, writes) => {
        if (folder.startsWith(logFolder)) this.#logFolder = folder;
        this.#world.check(() => {
          const plain = this.#values.readWrites(folder, writes);
          return folder === this.#logFolder ? this.log.take(plain) : this.#wroteState(plain);
        });
        this.#world.changed.add(this);
      },
    });
  }

  #wroteState(writes: readonly KvWrite[]): void {
    checkStateBatch(this.name, writes);
    for (const chunk of this.#world.decided.take(writes)) this.#world.durable.mustBeKept(chunk);
  }

  /** A process that ended by itself: started again soon, unless it refused its data. */
  #failed(process: SimProcess, error: unknown): void {
    if (!process.alive) return;
    const world = this.#world;
    world.trace.note(world.nowMs, this.name, 'process-ended', () => messageOf(error));
    const refused = refusals.some((code) => isOffshoreError(error, code));
    const expected = this.damaged === 'yes' || (this.leaving === 'yes' && (isOffshoreError(error, 'member-removed') || isOffshoreError(error, 'superseded')));
    this.failure = error;
    world.check(() => {
      assert(!isBug(error), `no bug ends a tracker: ${String(error)}`);
      assert(!refused || expected, `a tracker refuses only damaged data: ${messageOf(error)}`);
    }, 'anything');
    this.kill('process');
    if (refused) this.state = 'beyond-repair';
    else world.later(randomInt(this.#rng, 50, 2000), () => void (this.state === 'down' && this.boot()));
  }

  #drawDigits(count: number): string {
    return Array.from({ length: count }, () => Math.floor(this.#rng() * 16).toString(16)).join('');
  }
}

function isBug(error: unknown): boolean {
  return error instanceof AssertionError || !(error instanceof OffshoreError) && !(error instanceof Error && 'code' in error);
}
