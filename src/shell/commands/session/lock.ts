// lock: runs a command while holding an advisory lock, as flock(1) does. The lock ends with the command, or with its lease when this process dies.

import { onAbort } from '../../../async/abort.ts';
import { OffshoreError } from '../../../base/errors.ts';
import type { HeldLock } from '../../../client/locks.ts';
import { fromArgv } from '../../framework/command-run.ts';
import { Option, ShellCommand } from '../../framework/base-command.ts';
import { formatSpan, parseDuration } from '../../core/format.ts';
import { exitStatus, UsageProblem } from '../../failure.ts';
import { mustBeDone } from '../../../client/wire/session.ts';

const waitMsUsual = 3_600_000;

export class Lock extends ShellCommand {
  static override readonly names = ['lock'];
  static override readonly shorts = 'w';
  static readonly help = {
    category: 'Session',
    description: 'Run a command while holding a lock',
    details: `lock PATH -- COMMAND…  run the command while holding the lock
lock PATH  hold the lock until standard input is closed
lock  list all locks and their holders
lock --break PATH  release the WebDAV locks on a file that you own, as after an editor crash
Locks are advisory: they do not block programs that do not request them, and PATH need not exist. Several commands can hold a --shared lock at the same time.
The lock is released when the command exits. It expires 30 seconds after this process dies or loses its connection to the cluster. A command that loses its lock is stopped.`,
    examples: [
      ['prevent concurrent runs', 'lock /jobs/nightly -- source nightly.ofs'],
      ['fail if the lock is held', 'lock --wait 0 /jobs/nightly -- rm -r /tmp'],
      ['allow concurrent readers', 'lock --shared /data -- get -r /data'],
    ],
  } as const;

  words = Option.Rest({ name: '[PATH [-- COMMAND]]' });
  shared = Option.Boolean('-s,--shared', false, { description: 'Acquire a shared lock instead of an exclusive one' });
  wait = Option.String('-w,--wait', { description: 'Maximum time to wait for the lock (default: 1h); 0 does not wait' });
  break = Option.Boolean('--break', false, { description: 'Release the WebDAV locks on PATH' });

  async execute(): Promise<number> {
    const [given, ...command] = this.words;
    if (this.break) return this.#break();
    if (given === undefined) return this.#list();
    const waitMs = this.wait === undefined ? waitMsUsual : parseDuration(this.wait);
    if (waitMs === undefined) throw new UsageProblem(`invalid duration: '${this.wait ?? ''}'`);
    if (this.run.interpreter.depth > 100) throw new UsageProblem('commands are nested too deeply');
    const typed = this.literal(given);
    const path = this.remotePath(typed);
    let status: number = exitStatus.ok;
    const failed = await this.each([{ typed, path }], 'cannot lock', async () => {
      const held = await (await this.remote()).locks.take(path, { mode: this.shared ? 'shared' : 'exclusive', waitMs, signal: this.signal });
      if (this.verbose > 0) await this.note(`locked ${path} at index ${held.taken}`);
      try {
        status = await this.#while(held, (signal) => (command.length > 0 ? this.run.interpreter.runArguments(fromArgv(command), { ...this.run, signal }) : this.#untilInputEnds(signal)));
      } finally {
        await held.release();
      }
      if (held.lost.aborted) throw new OffshoreError('locked', { path }, { message: 'The lock was lost, so the command was stopped' });
    });
    return failed === exitStatus.ok ? status : failed;
  }

  /** The command's signal aborts with this one's, and when the lock is lost. */
  async #while(held: HeldLock, call: (signal: AbortSignal) => Promise<number>): Promise<number> {
    const controller = new AbortController();
    const offs = [this.signal, held.lost].map((signal) => onAbort(signal, () => controller.abort(signal.reason)));
    try {
      return await call(controller.signal);
    } catch (error) {
      if (!held.lost.aborted) throw error;
      return exitStatus.unavailable;
    } finally {
      for (const off of offs) off();
    }
  }

  async #untilInputEnds(signal: AbortSignal): Promise<number> {
    for await (const _ of this.run.stdin.bytes(signal)) signal.throwIfAborted();
    return exitStatus.ok;
  }

  #break(): Promise<number> {
    const [given, ...more] = this.words;
    if (given === undefined || more.length > 0) throw new UsageProblem('--break requires exactly one path');
    const typed = this.literal(given);
    const path = this.remotePath(typed);
    return this.each([{ typed, path }], 'cannot break the locks on', async () => {
      const [outcome] = await (await this.remote()).run([{ kind: 'edit-lock', path, step: { kind: 'break' } }], { signal: this.signal });
      mustBeDone(outcome, { path });
    });
  }

  async #list(): Promise<number> {
    for (const { path, user, mode, taken, leftMs } of await (await this.remote()).locks.list(undefined, this.signal)) {
      if (this.json) await this.jsonLine({ type: 'lock', path, user, mode, taken, leftMs });
      else await this.line(`${mode}  ${user}  since index ${taken}, ${formatSpan(leftMs)} left  ${this.safe(path)}`);
    }
    return exitStatus.ok;
  }
}
