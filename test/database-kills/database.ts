// A database whose host crashes repeatedly. Each restart uses a new mount, and must find every acknowledged commit.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir } from 'node:fs/promises';
import { resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as wait } from 'node:timers/promises';
import { messageOf } from '../../src/base/errors.ts';
import type { Mounts } from '../mount-steps/mounts.ts';
import { hadOutageSince } from './faults.ts';

export const engines = [
  { name: 'SQLite, rollback journal', script: 'sqlite', MODE: 'delete', ROW_BYTES: '10' },
  { name: 'SQLite, WAL', script: 'sqlite', MODE: 'wal', ROW_BYTES: '500' },
  { name: 'PostgreSQL', script: 'postgres', MODE: '', ROW_BYTES: '200' },
  { name: 'SQLite, large rows', script: 'sqlite', MODE: 'truncate', ROW_BYTES: '3000' },
] as const;

export interface DatabaseDeps {
  readonly mounts: Mounts;
  readonly trackers: readonly string[];
  readonly workDir: string;
}

/** A mount flushes once per second, so some are killed before their first flush and others after several. */
const loadMsMax = 2500;

export class Database {
  readonly engine: (typeof engines)[number];
  readonly #number: number;
  readonly #deps: DatabaseDeps;
  /** The number of the last commit that was acknowledged, or recovered after a kill. */
  commits = 0;
  #exists = false;

  constructor(number: number, deps: DatabaseDeps) {
    this.engine = engines[number % engines.length] as (typeof engines)[number];
    this.#number = number;
    this.#deps = deps;
  }

  /** Recovers and verifies the database, commits for a random time, then kills the mount. Throws if a check fails. */
  async runUntilKilled(): Promise<void> {
    const { mounts, workDir } = this.#deps;
    const [directory, KIT] = [`${workDir}/mnt-${this.#number}`, `${workDir}/kit-${this.#number}`];
    await mkdir(KIT, { recursive: true });
    const mount = await this.#mount(directory);
    const script = `set -euo pipefail; shopt -s inherit_errexit; . "$0"; ${this.#exists ? '' : 'create;'} found=$(recover); echo "$found"; FIRST=$((found + 1)) load`;
    // A PID namespace simulates the host: killing its init process kills all the others.
    const machine = spawn(
      'unshare',
      ['--pid', '--ipc', '--kill-child', 'bash', '-c', script, resolve(`test/database-kills/${this.engine.script}.sh`)],
      { cwd: '/', env: { ...process.env, ...this.engine, KIT, DATA: `${directory}/db-${this.#number}` } },
    );
    let stderr = '';
    machine.stderr.on('data', (part) => (stderr += part));
    const exited = once(machine, 'close');
    const kill = () => mounts.kill(mount).then(() => machine.kill('SIGKILL'));
    let killing: Promise<unknown> | undefined;
    let isChecked = false;
    try {
      for await (const line of createInterface({ input: machine.stdout })) {
        if (isChecked) killing ??= wait(Math.random() * loadMsMax).then(kill);
        // The commit that was in flight may also have survived.
        else if (line !== String(this.commits) && line !== String(this.commits + 1))
          throw new Error(`${this.commits} commits were acknowledged, but "${line}" were recovered`);
        isChecked = true;
        this.commits = Number(line);
      }
    } finally {
      await (killing ?? kill());
      await exited;
    }
    if (killing === undefined) throw new Error(`the database failed to recover and commit: ${stderr}`);
    this.#exists = true;
  }

  /**
   * Retries if all trackers were partitioned during startup. The mount is right to fail then, and the outage lasts
   * longer on a busy machine.
   */
  async #mount(directory: string): ReturnType<Mounts['start']> {
    const { mounts, trackers } = this.#deps;
    for (;;) {
      const startMs = performance.now();
      try {
        return await mounts.start({ trackers, directory, options: ['allow_other'] });
      } catch (error) {
        if (!hadOutageSince(startMs) || !messageOf(error).includes('No tracker is responding')) throw error;
        console.log(`db-${this.#number}: the new mount could not reach a tracker; retrying`);
      }
    }
  }
}
