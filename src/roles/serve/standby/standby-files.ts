// The files through which `offshore standby` and a running standby talk. They work for whoever may write to its directory,
// need no port, and contain no secret.

import { existsSync, readFileSync } from 'node:fs';
import * as v from 'valibot';
import { sleep } from '../../../async/sleep.ts';
import { durationText } from '../../../base/human-format.ts';
import { limits } from '../../../base/limits.ts';
import { nodeClock } from '../../../platform/node-clock.ts';
import { readPrivate, removePrivate, writePrivate } from '../../../platform/private-files.ts';
import type { TypeOf } from '../../../protocol/schema/typed.ts';
import { orUndefined } from '../../access/node-files.ts';

/** Empty files. The standby removes `update` when it begins a cycle. `promote` stays. */
export type StandbyRequest = 'update' | 'promote';

const standbyStatus = v.object({
  target: v.optional(v.string()),
  /** The process that ran it last. Its start time tells it from a later one with the same id. */
  process: v.optional(v.object({ pid: v.number(), started: v.optional(v.string()) })),
  /** The last complete cycle. */
  proof: v.optional(v.object({ point: v.number(), pointMs: v.number(), provedMs: v.number() })),
  /** When the last cycle that has ended began, and what went wrong in it. */
  checkedMs: v.optional(v.number()),
  failure: v.optional(v.string()),
  warnings: v.optional(v.array(v.string())),
});
export type StandbyStatus = TypeOf<typeof standbyStatus>;

export class StandbyFiles {
  readonly directory: string;

  constructor(home: string) {
    this.directory = `${home}/standby`;
  }

  readStatus(): StandbyStatus {
    const text = readPrivate(`${this.directory}/status.json`);
    const parsed = v.safeParse(v.pipe(v.string(), v.parseJson(), standbyStatus), text);
    return parsed.success ? parsed.output : {};
  }

  updateStatus(changes: StandbyStatus): void {
    writePrivate(`${this.directory}/status.json`, `${JSON.stringify({ ...this.readStatus(), ...changes })}\n`);
  }

  markRunning(): void {
    this.updateStatus({ process: { pid: process.pid, started: startTimeOf(process.pid) } });
  }

  get isRunning(): boolean {
    const { pid = 0, started = '' } = this.readStatus().process ?? {};
    return startTimeOf(pid) === started;
  }

  has(request: StandbyRequest): boolean {
    return existsSync(`${this.directory}/${request}`);
  }

  add(request: StandbyRequest): void {
    writePrivate(`${this.directory}/${request}`, '');
  }

  remove(request: StandbyRequest): void {
    if (this.has(request)) removePrivate(`${this.directory}/${request}`);
  }

  /** Returns false if `waitMs` has passed first. */
  async until(isDone: () => boolean, waitMs: number, signal: AbortSignal): Promise<boolean> {
    for (
      const endMs = nodeClock.monotonicMs() + waitMs;
      !isDone();
      await sleep(limits.standbyPollMs, nodeClock, signal)
    )
      if (nodeClock.monotonicMs() >= endMs) return false;
    return true;
  }
}

export function pointText({ point, pointMs }: { readonly point: number; readonly pointMs: number }): string {
  const ageMs = nodeClock.wallMs() - pointMs;
  const time = `${new Date(pointMs).toISOString().slice(0, 19).replace('T', ' ')} UTC`;
  return `point ${point} of ${time}${ageMs < 0 ? '' : ` (${durationText(ageMs)} ago)`}`;
}

/** Field 22 of proc_pid_stat(5), counted from the state, which follows the name. */
function startTimeOf(pid: number): string | undefined {
  const fields = orUndefined(() => readFileSync(`/proc/${pid}/stat`, 'utf8'))
    ?.replace(/^.*\) /s, '')
    .split(' ');
  return fields?.[0] === 'Z' ? undefined : fields?.[19];
}
