// One seed: its steps, its trace, and the audits that compare the whole directory with the model. The phases are
// separate methods, because the seeds of a round share their mounts, and therefore their pauses and kills.

import { seededRng } from '../../src/base/rng.ts';
import { readAll } from '../support/fake-client.ts';
import type { MountName, Write } from './contents.ts';
import { mustContain, mustRead, runHandleStep } from './handle-steps.ts';
import { runCwdStep, runNameStep, syncFolder } from './name-steps.ts';
import { eventually, Stage, type StageDeps } from './stage.ts';
import { RandomSteps, type Step } from './steps.ts';
import { type FileNode, type Folder, nodeAt, type Place, pathOf, placesBelow, routeTo, World } from './world.ts';

export interface StoryDeps extends StageDeps {
  /** Called before each step runs. */
  readonly onStep: (kind: Step['kind'], line: string) => void;
}

/** The steps between a pause and the kill. */
const lastSteps = 5;
const writeBackWaitMsMax = 60_000;

export class Story {
  readonly seed: number;
  readonly trace: string[] = [];
  readonly #world: World;
  readonly #steps: RandomSteps;
  readonly #stage: Stage;
  readonly #deps: StoryDeps;
  /** The writes that returned before the current pause. */
  #beforePause = new Map<FileNode, readonly Write[]>();

  constructor(seed: number, deps: StoryDeps) {
    this.seed = seed;
    this.#deps = deps;
    this.#world = new World(seed);
    this.#steps = new RandomSteps(this.#world, seededRng(seed));
    this.#stage = new Stage(this.#world, `/seed-${seed}`, deps);
  }

  async begin(): Promise<void> {
    await this.#deps.shell(['mkdir', this.#stage.root]);
  }

  async work(steps: number, favoured: MountName): Promise<void> {
    this.#steps.favour(favoured);
    for (let count = 0; count < steps; count += 1) {
      for (const step of this.#steps.next()) {
        const others = this.#steps.during(step);
        const runOthers = async (): Promise<void> => {
          for (const other of others) await this.#run(other, 'meanwhile ');
        };
        for (const outcome of await Promise.allSettled([this.#run(step), runOthers()]))
          if (outcome.status === 'rejected') throw outcome.reason;
      }
    }
  }

  beginPause(): void {
    this.trace.push('a pause begins');
    this.#beforePause = new Map(this.#world.files.map((file) => [file, [...file.contents.writes]]));
  }

  /** A file that is written continuously must be written back too. */
  async keepWriting(): Promise<void> {
    for (const step of this.#steps.steadyWrites()) await this.#run(step);
  }

  endPause(): void {
    this.trace.push('the pause ends: earlier writes must be durable');
    for (const [file, writes] of this.#beforePause) file.contents.settle(writes, 'durable');
  }

  /** Replaces the timed pause where the verdict must not depend on the speed of the machine. */
  async awaitWriteBack(): Promise<void> {
    await eventually(() => this.#auditFolder(this.#world.root, this.#stage.root), writeBackWaitMsMax);
  }

  /** The doomed mount syncs its changes of names, so that the model knows the tree. Its writes stay at risk. */
  async workBeforeKill(doomed: MountName): Promise<void> {
    for (let count = 0; count < lastSteps; count += 1) {
      for (const step of this.#steps.next()) {
        const changesName = 'at' in step && ('from' in step || step.kind === 'remove' || nodeAt(step.at) === undefined);
        await this.#run(step);
        if (!changesName || step.by.client !== doomed) continue;
        this.trace.push(`${step.by.name} syncs the folder`);
        await syncFolder(this.#stage, step.by, step.at);
      }
    }
  }

  async afterKill(mount: MountName): Promise<void> {
    this.trace.push(`mount ${mount} is killed and restarted`);
    this.#world.kill(mount);
    await this.#stage.stop(this.#world.processesOn(mount));
    await this.#audit();
    await this.#followLogs();
  }

  /** Closes all files, and reads each of them from the cluster and through both mounts. */
  async finish(): Promise<void> {
    for (const handle of [...this.#world.handles]) await this.#run({ kind: 'close', handle });
    await this.#audit();
    for (const at of placesBelow(this.#world.root)) {
      const file = nodeAt(at);
      if (file?.kind !== 'file') continue;
      for (const by of this.#world.processes.filter(({ name }) => name.endsWith('1')))
        await this.#run({ kind: 'cat', by, at, file });
    }
  }

  stop(): Promise<void> {
    return this.#stage.stop(this.#world.processes);
  }

  async #run(step: Step, prefix = ''): Promise<void> {
    const line = `${prefix}${this.#describe(step)}`;
    this.trace.push(line);
    this.#deps.onStep(step.kind, `seed ${this.seed}, step ${this.trace.length}: ${line}`);
    if ('handle' in step) await runHandleStep(this.#stage, step);
    else if ('at' in step) await runNameStep(this.#stage, step);
    else await runCwdStep(this.#stage, step);
  }

  async #audit(): Promise<void> {
    this.trace.push('another client reads the whole tree');
    await this.#auditFolder(this.#world.root, this.#stage.root);
  }

  async #auditFolder(folder: Folder, path: string): Promise<void> {
    const { files } = this.#deps;
    const missing = new Set(folder.entries.keys());
    for await (const { name, node } of files.list(path, new AbortController().signal)) {
      const expected = folder.entries.get(name);
      if (expected === undefined) throw new Error(`${path}/${name} must not exist`);
      missing.delete(name);
      this.#stage.identify(expected, String(node.ino));
      if (expected.kind === 'folder') {
        await this.#auditFolder(expected, `${path}/${name}`);
        continue;
      }
      const bytes = Buffer.from(await readAll(files, `${path}/${name}`)).toString('latin1');
      mustContain(expected, bytes, expected.contents.visibleTo('shell'));
      // A listing does not recall the lease on another name of the file, so its link count may be a second old.
      const { links } = await files.stat(`${path}/${name}`, 'never', new AbortController().signal);
      const found = `mode ${node.mode.toString(8)} and ${links} links`;
      const wanted = `mode ${expected.mode} and ${this.#world.placesOf(expected).length} links`;
      if (found !== wanted) throw new Error(`${expected.label} has ${found}, expected ${wanted}`);
    }
    if (missing.size > 0) throw new Error(`${path} lacks ${[...missing].join(', ')}`);
  }

  /** As `tail -f` does, a reader of a log sees what other clients have appended since it opened the file. */
  async #followLogs(): Promise<void> {
    for (const handle of this.#world.handles) {
      const { process, file, access } = handle;
      const { layout, writes } = file.contents;
      const onlyGrew = layout.kind === 'log' && writes.every(({ effect }) => effect === 'write');
      if (access !== 'read' || !onlyGrew || !this.#world.exists(file)) continue;
      this.trace.push(`${process.name} follows ${file.label} (handle ${handle.id})`);
      await this.#stage.call(process, ['select', handle.id]);
      await eventually(() => mustRead(this.#stage, handle, file.contents.visibleTo(process.client)));
    }
  }

  #describe(step: Step): string {
    if ('handle' in step) {
      const { process, file, id } = step.handle;
      const { writes, layout } = file.contents;
      const slot = step.kind === 'write' && layout.kind === 'table' ? ` slot ${step.slot}` : '';
      const tag = step.kind === 'write' || step.kind === 'truncate' ? ` w${writes.length + 1}` : '';
      return `${process.name} ${step.kind} ${file.label}${tag}${slot}${'mode' in step ? ` ${step.mode}` : ''} (handle ${id})`;
    }
    const cwd = step.by.client === 'shell' || step.by.cwd === undefined ? '' : ` in ${step.by.cwd.label}`;
    if (!('at' in step)) return `${step.by.name}${cwd} ${step.kind}`;
    const places = [...('from' in step ? [step.from] : []), step.at].map((place) => this.#describePlace(place));
    const made = 'file' in step ? step.file : 'folder' in step ? step.folder : undefined;
    const layout =
      made?.kind === 'file' ? `, ${made.contents.layout.kind} × ${made.contents.layout.cellsPerWrite}` : '';
    const creation = made !== undefined && nodeAt(step.at) === undefined ? ` as new ${made.label}${layout}` : '';
    return `${step.by.name}${cwd} ${step.kind} ${places.join(' ')}${creation}${'access' in step ? ` to ${step.access}` : ''}`;
  }

  #describePlace(place: Place): string {
    const node = nodeAt(place);
    return `${pathOf(routeTo(place, this.#world.root) ?? [])}${node === undefined ? '' : `=${node.label}`}`;
  }
}
