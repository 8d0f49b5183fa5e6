// One node as a process of this machine: start, look, signal, wait. A process is known by pid and start time, because pids come back.

import { spawn } from 'node:child_process';
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, renameSync, statSync } from 'node:fs';
import { createServer } from 'node:net';
import { dirname } from 'node:path';
import { isSea } from 'node:sea';
import { sleep } from '../../async/sleep.ts';
import type { Clock } from '../../base/clock.ts';
import { OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { readProcessStat } from '../../platform/process-stat.ts';

export interface ProcessRef {
  readonly pid: number;
  /** Clock ticks since boot, field 22 of /proc/PID/stat; `unknown` where there is no /proc. */
  readonly startTime: string;
}

export interface StartCommand {
  /** node and the program's file, or a single executable. */
  readonly program: readonly string[];
  readonly args: readonly string[];
  readonly log: string;
  /** The OFFSHORE_ variables that the process inherits; all others are removed. */
  readonly variables?: readonly string[];
}

/** How to start this program again: a node process with our file, or a single executable. */
export function ownProgram(): readonly string[] {
  const file = process.argv[1];
  return file === undefined || isSea() ? [process.execPath] : [process.execPath, file];
}

/** Starts a node that outlives this process and is not reached by its terminal's signals. */
export async function startProcess(command: StartCommand): Promise<ProcessRef> {
  mkdirSync(dirname(command.log), { recursive: true });
  keepOneOldLog(command.log);
  const log = openSync(command.log, 'a', 0o640);
  try {
    const [file = process.execPath, ...first] = command.program;
    const child = spawn(file, [...first, ...command.args], { detached: true, stdio: ['ignore', log, log], env: nodeEnv(['OFFSHORE_LOG_LEVEL', ...command.variables ?? []]) });
    await new Promise<void>((resolve, reject) => {
      child.once('spawn', resolve);
      child.once('error', (cause) => reject(new OffshoreError('local-io', { program: file }, { cause, message: `cannot start ${file}: ${cause.message}` })));
    });
    child.unref();
    return processRef(child.pid ?? 0);
  } finally {
    closeSync(log);
  }
}

/** The environment of a node: ours without options meant for somebody else, and with what the allocator and libuv need. */
function nodeEnv(inherited: readonly string[]): NodeJS.ProcessEnv {
  const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith('OFFSHORE_') || inherited.includes(name)));
  return {
    ...env,
    UV_THREADPOOL_SIZE: env['UV_THREADPOOL_SIZE'] ?? '16',
    // glibc gives the memory of every body back to the kernel otherwise, and faults it in again. It takes both: whoever sets one of these bounds turns
    // off that glibc adapts the other (docs/decisions/0096).
    MALLOC_MMAP_THRESHOLD_: env['MALLOC_MMAP_THRESHOLD_'] ?? '33554432',
    MALLOC_TRIM_THRESHOLD_: env['MALLOC_TRIM_THRESHOLD_'] ?? '134217728',
    MALLOC_ARENA_MAX: env['MALLOC_ARENA_MAX'] ?? '4',
  };
}

function keepOneOldLog(log: string): void {
  const size = statSync(log, { throwIfNoEntry: false })?.size ?? 0;
  if (size > limits.nodeLogBytesMax) renameSync(log, `${log}.old`);
}

export function processRef(pid: number): ProcessRef {
  return { pid, startTime: startTimeOf(pid) ?? 'unknown' };
}

export function isAlive(ref: ProcessRef): boolean {
  try {
    process.kill(ref.pid, 0);
  } catch (error) {
    return error instanceof Error && 'code' in error && error.code === 'EPERM';
  }
  const startTime = startTimeOf(ref.pid);
  return ref.startTime === 'unknown' || startTime === ref.startTime;
}

/** Undefined for a process that is gone, or a zombie nobody has buried yet. While it has other threads than the first one it still holds its port and its files. */
function startTimeOf(pid: number): string | undefined {
  try {
    const fields = readProcessStat(pid);
    const [state, threads, startTime] = [fields[0], fields[17], fields[19]];
    return state === 'X' || (state === 'Z' && threads === '1') ? undefined : startTime;
  } catch {
    return undefined;
  }
}

/** Does nothing when it is gone already. */
export function signalProcess(ref: ProcessRef, signal: 'SIGTERM' | 'SIGKILL'): void {
  if (!isAlive(ref)) return;
  try {
    process.kill(ref.pid, signal);
  } catch (error) {
    if (!(error instanceof Error && 'code' in error && error.code === 'ESRCH')) throw error;
  }
}

/** True when it ended in time. */
export async function waitForEnd(ref: ProcessRef, timeoutMs: number, clock: Clock, signal: AbortSignal): Promise<boolean> {
  const deadline = clock.monotonicMs() + timeoutMs;
  while (isAlive(ref)) {
    if (clock.monotonicMs() >= deadline) return false;
    await sleep(limits.nodePollMs, clock, signal);
  }
  return true;
}

export function isPortFree(port: number, host = '127.0.0.1'): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(false));
    server.listen({ host, port, exclusive: true }, () => server.close(() => resolve(true)));
  });
}

/** Renames a data folder so that the node begins anew; undefined when there was none. */
export function putAside(data: string): string | undefined {
  if (!existsSync(data)) return undefined;
  let number = 1;
  while (existsSync(`${data}.old-${number}`)) number += 1;
  renameSync(data, `${data}.old-${number}`);
  return `${data}.old-${number}`;
}

/** The last lines of a log, for a message about a node that did not come up. */
export function logTail(log: string, lines: number): string {
  try {
    const text = readFileSync(log, 'utf8').slice(-limits.logTailBytesShown);
    return text.trimEnd().split('\n').slice(-lines).join('\n');
  } catch {
    return '';
  }
}
