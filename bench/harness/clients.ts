// Runs commands that are measured, one process each, and remembers how much memory they took. Ends them all when the benchmark is told to stop.

import { spawn } from 'node:child_process';
import { peakMiB } from './process-usage.ts';

export interface ClientCommand {
  /** What it is called in the results. Without a name its memory is not told: a script's own says nothing. */
  readonly name?: string;
  readonly program: string;
  readonly args: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  readonly cwd?: string;
}

const lookMs = 20;
const outputKept = 4000;

export class Clients {
  readonly #signal: AbortSignal;
  #peaks = new Map<string, number>();

  constructor(signal: AbortSignal) {
    this.#signal = signal;
  }

  /** Answers what it printed; throws when it fails. */
  async run({ name, program, args, env, cwd }: ClientCommand): Promise<string> {
    this.#signal.throwIfAborted();
    // A group of its own, so that what it starts ends with it.
    const child = spawn(program, args, { detached: true, stdio: ['ignore', 'pipe', 'pipe'], env: { ...process.env, ...env }, ...(cwd === undefined ? {} : { cwd }) });
    let [stdout, stderr] = ['', ''];
    child.stdout.on('data', (part: Buffer) => { stdout = (stdout + part.toString()).slice(-outputKept); });
    child.stderr.on('data', (part: Buffer) => { stderr = (stderr + part.toString()).slice(-outputKept); });
    const look = name === undefined ? undefined : setInterval(() => this.#peaks.set(name, Math.max(this.#peaks.get(name) ?? 0, peakMiB(child.pid ?? 0))), lookMs);
    const end = (): void => {
      try {
        if (child.pid !== undefined) process.kill(-child.pid, 'SIGTERM');
      } catch {
        // It has just ended.
      }
    };
    this.#signal.addEventListener('abort', end, { once: true });
    try {
      const code = await new Promise<number | null>((resolve, reject) => {
        child.once('error', reject);
        child.once('close', resolve);
      });
      this.#signal.throwIfAborted();
      if (code !== 0) throw new Error(`${program} ${args.join(' ')} exited with ${code}:\n${stdout}${stderr}`);
      return stdout;
    } finally {
      clearInterval(look);
      this.#signal.removeEventListener('abort', end);
    }
  }

  /** By name, of those that ran since the last call. */
  takePeaks(): ReadonlyMap<string, number> {
    const taken = this.#peaks;
    this.#peaks = new Map();
    return taken;
  }
}
