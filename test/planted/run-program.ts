// Runs a bundled detector in a process of its own, so that whatever a planted bug does ends with it.

import { spawn } from 'node:child_process';

export interface ProgramRun {
  readonly output: string;
  readonly status: number | null;
  readonly ended: 'itself' | 'killed';
  /** Of CPU time, when the program came to say so. */
  readonly seconds: number;
}

const outputBytesMax = 4 << 20;
/** So much longer than its CPU time a program may take on a busy machine. Beyond it is a hang. */
const waitingFactor = 10;

export function runProgram(path: string, args: readonly string[], { secondsMax, cwd }: { readonly secondsMax: number; readonly cwd?: string }): Promise<ProgramRun> {
  return new Promise((resolve, reject) => {
    const startedMs = performance.now();
    const child = spawn(process.execPath, [...process.execArgv, path, ...args], { cwd, stdio: ['ignore', 'pipe', 'pipe'], env: { ...process.env, NO_COLOR: '1', FORCE_COLOR: '0' } });
    let output = '';
    let ended: ProgramRun['ended'] = 'itself';
    const keep = (part: Buffer): void => {
      if (output.length < outputBytesMax) output += part.toString();
    };
    child.stdout.on('data', keep);
    child.stderr.on('data', keep);
    const timer = setTimeout(() => {
      ended = 'killed';
      child.kill('SIGKILL');
    }, secondsMax * waitingFactor * 1000);
    child.on('error', reject);
    child.on('close', (status) => {
      clearTimeout(timer);
      const told = /\ncpu-seconds ([\d.]+)\n$/.exec(output);
      resolve({ output: told === null ? output : output.slice(0, told.index), status, ended, seconds: told === null ? (performance.now() - startedMs) / 1000 : Number(told[1]) });
    });
  });
}
