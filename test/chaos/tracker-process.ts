// One tracker of a chaos run: a process of the built executable behind its gate. Signals go to it alone, by its pid. An end that nobody
// asked for is a failure of the run.

import { spawn, type ChildProcess } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Network } from './network-orders.ts';
import { writePrivate } from '../../src/platform/private-files.ts';

export interface TrackerPlace {
  readonly name: string;
  readonly trackerPort: number;
  readonly gatePort: number;
}

export interface TrackerProcessDeps {
  readonly network: Network;
  readonly peers: () => string;
  readonly wrong: (what: string) => void;
}

type State =
  | { readonly kind: 'dead' }
  | { readonly kind: 'running' | 'paused' | 'ending'; readonly child: ChildProcess; readonly ended: Promise<void> };

export class TrackerProcess {
  readonly place: TrackerPlace;
  readonly #dir: string;
  readonly #deps: TrackerProcessDeps;
  #state: State = { kind: 'dead' };
  #begins: 'as founder' | 'as one that joins' = 'as founder';

  constructor(place: TrackerPlace, dir: string, deps: TrackerProcessDeps) {
    this.place = place;
    this.#dir = dir;
    this.#deps = deps;
  }

  get name(): string {
    return this.place.name;
  }

  /** Where others reach it. */
  get url(): string {
    return `http://127.0.0.1:${this.place.gatePort}`;
  }

  /** Past the gate, for whoever judges the run. */
  get directUrl(): string {
    return `http://127.0.0.1:${this.place.trackerPort}`;
  }

  get state(): State['kind'] {
    return this.#state.kind;
  }

  get logFile(): string {
    return join(this.#dir, `${this.name}.log`);
  }

  /** A file in its data folder, before it starts. */
  give(name: string, line: string): void {
    writePrivate(join(this.#folder, name), `${line}\n`);
  }

  start(): void {
    if (this.#state.kind !== 'dead') return;
    const log = openSync(this.logFile, 'a');
    // A session of its own, as a service has: Ctrl-C is for the run alone, and the kernel shares the processors out among sessions.
    const child = spawn(process.execPath, [join(this.#dir, 'program/offshore'), ...this.#arguments()], { stdio: ['ignore', log, log], detached: true });
    closeSync(log);
    const ended = new Promise<void>((settle) => child.once('exit', (code, signal) => {
      void this.#deps.network.ask({ kind: 'shut', name: this.name });
      if (this.#state.kind !== 'ending') this.#deps.wrong(`${this.name} exited unexpectedly (${signal ?? code})`);
      this.#state = { kind: 'dead' };
      settle();
    }));
    this.#state = { kind: 'running', child, ended };
    if (child.pid !== undefined) void this.#deps.network.ask({ kind: 'open', name: this.name, pid: child.pid });
  }

  /** SIGKILL leaves no moment in which its port still takes connections; after SIGTERM it serves until it hands over. */
  async end(signal: 'SIGKILL' | 'SIGTERM'): Promise<void> {
    if (this.#state.kind === 'dead') return;
    const { child, ended } = this.#state;
    this.#state = { kind: 'ending', child, ended };
    if (signal === 'SIGKILL') await this.#deps.network.ask({ kind: 'shut', name: this.name });
    child.kill(signal);
    await ended;
  }

  /** The disk is gone: whoever starts here next must be let in. */
  async wipe(): Promise<void> {
    await this.end('SIGKILL');
    await rm(this.#folder, { recursive: true, force: true });
    this.#begins = 'as one that joins';
  }

  /** It was removed from the cluster, and ends when it hears that. */
  async retire(patienceMs: number): Promise<void> {
    if (this.#state.kind === 'dead') return;
    const { child, ended } = this.#state;
    this.#state = { kind: 'ending', child, ended };
    const tooLate = setTimeout(() => {
      this.#deps.wrong(`${this.name} kept running after it was removed`);
      child.kill('SIGKILL');
    }, patienceMs);
    await ended;
    clearTimeout(tooLate);
  }

  pause(): void {
    if (this.#state.kind !== 'running') return;
    this.#state.child.kill('SIGSTOP');
    this.#state = { ...this.#state, kind: 'paused' };
  }

  resume(): void {
    if (this.#state.kind !== 'paused') return;
    this.#state = { ...this.#state, kind: 'running' };
    this.#state.child.kill('SIGCONT');
  }

  /** For when this process itself must end now. */
  killNow(): void {
    if (this.#state.kind !== 'dead') this.#state.child.kill('SIGKILL');
  }

  get #folder(): string {
    return join(this.#dir, this.name);
  }

  #arguments(): readonly string[] {
    return [
      '--role=tracker', `--id=${this.name}`, `--listen=127.0.0.1:${this.place.trackerPort}`, `--advertise=${this.url}`, `--peers=${this.#deps.peers()}`,
      `--data=${this.#folder}`, ...(this.#begins === 'as founder' ? [] : ['--join']),
    ];
  }
}
