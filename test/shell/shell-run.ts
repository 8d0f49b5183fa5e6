// Runs the shell in a test: streams that remember, a temporary local folder, a cluster in memory, a clock that stands still.

import { createHash } from 'node:crypto';
import { Readable, Writable } from 'node:stream';
import { seededRng } from '../../src/base/rng.ts';
import type { RemoteFiles } from '../../src/client/remote-files.ts';
import { runShell } from '../../src/shell/run-shell.ts';
import type { ShellDeps, ShellIo, StreamingHash, TerminalInput } from '../../src/shell/shell-io.ts';
import { ManualClock } from '../support/manual-clock.ts';

export interface RunResult {
  readonly status: number;
  readonly stdout: string;
  readonly stderr: string;
  readonly bytes: Uint8Array;
}

export interface RunOptions {
  readonly remote: RemoteFiles;
  readonly cwd: string;
  readonly stdin?: string | Uint8Array;
  readonly env?: Readonly<Record<string, string>>;
  /** stdout and stderr say that they are terminals. */
  readonly terminal?: 'yes' | 'no';
  readonly clock?: ManualClock;
  /** What the shell draws at random: names of operations. */
  readonly seed?: number;
  /** Which user on which machine this is. */
  readonly machine?: string;
  readonly suspend?: () => Promise<void>;
  readonly interrupts?: (onInterrupt: () => void) => () => void;
  /** Runs programs of this machine; without it a test that would need one fails. */
  readonly runLocal?: ShellDeps['runLocal'];
  readonly diskAttributes?: ShellDeps['diskAttributes'];
  readonly mounts?: ShellDeps['mounts'];
  /** Replaces `remote`. */
  readonly connect?: ShellDeps['connect'];
  readonly backupTools?: ShellDeps['backupTools'];
  readonly logins?: Partial<ShellDeps['logins']>;
}

/** A stream that keeps what is written. */
export class Recorder extends Writable {
  readonly parts: Uint8Array[] = [];
  readonly isTTY: boolean;
  readonly columns = 80;

  constructor(isTTY: boolean) {
    super();
    this.isTTY = isTTY;
  }

  override _write(chunk: Uint8Array, _encoding: string, done: () => void): void {
    this.parts.push(Buffer.from(chunk));
    done();
  }

  get bytes(): Uint8Array {
    return Buffer.concat(this.parts);
  }

  get text(): string {
    return Buffer.concat(this.parts).toString('utf8');
  }
}

export function shellDeps(options: Pick<RunOptions, 'remote' | 'clock' | 'interrupts' | 'suspend' | 'seed' | 'machine' | 'runLocal' | 'diskAttributes' | 'mounts' | 'logins' | 'connect' | 'backupTools'>): ShellDeps {
  return {
    clock: options.clock ?? new ManualClock({ wallMs: Date.UTC(2026, 0, 31, 12) }), rng: seededRng(options.seed ?? 1), zone: () => 0, machine: options.machine ?? '0123456789', version: '1.2.3', revision: 'abc', runtime: 'Node.js 20.15.0',
    sha256: () => streamingHash('sha256'), md5: () => streamingHash('md5'),
    connect: options.connect ?? (() => options.remote),
    runLocal: options.runLocal ?? refuse,
    diskAttributes: options.diskAttributes ?? (async () => undefined),
    mounts: options.mounts ?? { serve: refuse, detach: refuse, unmount: refuse },
    backupTools: options.backupTools ?? refuse,
    syncedFolders: refuse,
    importBuckets: refuse,
    logins: { generateKey: refuse, generateSecret: refuse, deriveFromSecret: refuse, readFirstKey: refuse, unlock: refuse, locate: async () => [], accept: refuse, logIn: refuse, askBrowser: refuse, save: refuse, remove: refuse, machine: 'test', ...options.logins },
    suspend: options.suspend ?? (async () => undefined),
    interrupts: options.interrupts ?? (() => () => undefined),
    exitNow: () => { throw new Error('exitNow in a test'); },
  };
}

async function refuse(): Promise<never> {
  throw new Error('a test runs no programs of this machine, mounts nothing and keeps no keys');
}

function streamingHash(algorithm: string): StreamingHash {
  const hash = createHash(algorithm);
  return { update: (bytes) => void hash.update(bytes), hex: () => hash.digest('hex') };
}

export async function run(argv: readonly string[], options: RunOptions): Promise<RunResult> {
  const isTerminal = options.terminal === 'yes';
  const stdout = new Recorder(isTerminal);
  const stderr = new Recorder(isTerminal);
  const stdin = Readable.from(options.stdin === undefined || options.stdin.length === 0 ? [] : [Buffer.from(options.stdin)], { objectMode: false });
  const io: ShellIo = { stdin: stdin as unknown as TerminalInput, stdout, stderr, env: { HOME: options.cwd, ...options.env }, cwd: options.cwd };
  const status = await runShell(argv, io, shellDeps(options));
  return { status, stdout: stdout.text, stderr: stderr.text, bytes: stdout.bytes };
}

/** Lines as a script. */
export function script(lines: string, options: Omit<RunOptions, 'stdin'>): Promise<RunResult> {
  return run(['shell'], { ...options, stdin: lines });
}
