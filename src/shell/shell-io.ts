// What the shell is given: the streams of its process, and the ports that a composition root constructs.
// The shell itself owns no clock, no network, no signal.

import type { Clock } from '../base/clock.ts';
import type { Rng } from '../base/rng.ts';
import type { RemoteFiles } from '../client/remote-files.ts';
import type { ProgramVersion } from '../model/program-version.ts';
import type { TrackerContact } from '../client/wire/tracker-contact.ts';
import type { Exchange } from '../client/wire/traced-send.ts';
import type { ImportDeps, ImportOptions } from '../s3/import/import-job.ts';
import type { BackupTools } from './cluster/backup-tools.ts';
import type { ZoneOffset } from './core/format.ts';
import type { Logins } from './cluster/logins.ts';
import type { SyncedFolders } from './cluster/synced-folders.ts';

export interface TerminalInput extends NodeJS.ReadableStream {
  readonly isTTY?: boolean;
  setRawMode?(mode: boolean): unknown;
}

export interface TerminalOutput extends NodeJS.WritableStream {
  readonly isTTY?: boolean;
  readonly columns?: number;
}

export interface ShellIo {
  readonly stdin: TerminalInput;
  readonly stdout: TerminalOutput;
  readonly stderr: TerminalOutput;
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly cwd: string;
}

/** A checksum over a stream. */
export interface StreamingHash {
  update(bytes: Uint8Array): void;
  hex(): string;
}

/** A line of the system's shell, and words that are put behind it as they are. Without streams of its own it has this process's terminal. */
export interface LocalProgram {
  readonly line: string;
  readonly words: readonly string[];
  readonly cwd: string;
  readonly stdin?: AsyncIterable<Uint8Array>;
  stdout?(bytes: Uint8Array): Promise<void>;
}

/** Calls of the system for extended attributes, those of a link itself; null where there is none of that name. */
export interface DiskAttributes {
  listAttributes(path: string): Promise<readonly string[]>;
  listAttributesSync(path: string): readonly string[];
  getAttribute(path: string, name: string): Promise<Uint8Array | null>;
  setAttribute(path: string, name: string, value: Uint8Array): Promise<void>;
}

/** The cluster as a directory of this machine. */
export interface MountWish {
  readonly directory: string;
  /** The cluster's directory to mount; absent: `/`. */
  readonly root?: string;
  readonly access: 'read' | 'write';
  readonly users: 'root' | 'all';
  /** Whether programs may run as their owners, and device nodes lead to devices; as usual, neither. */
  readonly powers?: readonly ('suid' | 'dev')[];
  /** How long names and attributes may be believed without asking; absent: as is usual. */
  readonly cacheMs?: number;
  /** Among whom locks of programs hold: every mount of the cluster, or this machine. */
  readonly locks?: 'cluster' | 'here';
  /** `synced`: the cluster has each change before the program that made it goes on. */
  readonly writes?: 'synced' | 'behind';
  /** `caller`: root's key asks for the user of each program. */
  readonly as?: 'caller';
  /** A folder of this machine that keeps what was read, up to so many bytes. */
  readonly kept?: { readonly folder: string; readonly bytesMax: number };
}

export interface LocalMounts {
  /** Serves the directory until it is unmounted, or until `signal` says so. */
  serve(wish: MountWish, remote: RemoteFiles, events: { mounted(): void; warn(text: string): void; connectAs?: ((uid: number) => RemoteFiles) | undefined }, signal: AbortSignal): Promise<void>;
  /** Has this program run a command that serves the directory, by itself. Resolves once that works; throws with what it said. */
  detach(words: readonly string[], files: { readonly directory: string; readonly log: string }, signal: AbortSignal): Promise<{ readonly pid: number }>;
  /** `idle`: throws `busy` while somebody uses it. */
  unmount(directory: string, how: 'idle' | 'detach'): Promise<void>;
}

export interface ShellDeps extends ProgramVersion {
  readonly clock: Clock;
  readonly rng: Rng;
  readonly zone: ZoneOffset;
  /** Names this user on this machine (model/operation-origin.ts). */
  readonly machine: string;
  sha256(): StreamingHash;
  md5(): StreamingHash;
  /** Called at the first command that needs the cluster, and again for another number of retries. `exchanges`: where requests are noted, if anywhere now. `contact`: what watches them. */
  connect(trackers: readonly string[], options: { readonly retries?: number; readonly timeoutMs?: number; readonly exchanges?: () => Exchange[] | undefined; readonly contact?: TrackerContact }): RemoteFiles | Promise<RemoteFiles>;
  /** Makes clients for which root's key asks as another user; undefined without a key. */
  connectAs?(trackers: readonly string[], options: { readonly retries?: number; readonly timeoutMs?: number }): Promise<((uid: number) => RemoteFiles) | undefined>;
  /** Warnings about OFFSHORE_ variables that have no effect. */
  variableWarnings?(): Promise<readonly string[]>;
  /** The trackers that the key of the environment names. */
  keyTrackers?(): readonly string[] | undefined;
  /** Resolves with the program's exit status. */
  runLocal(program: LocalProgram, signal: AbortSignal): Promise<number>;
  /** Undefined, or an error, where this program cannot make them. */
  diskAttributes(): Promise<DiskAttributes | undefined>;
  readonly mounts: LocalMounts;
  readonly logins: Logins;
  backupTools(): Promise<BackupTools>;
  syncedFolders(): Promise<SyncedFolders>;
  /** Returns the IP addresses of a host name, or none if they are unknown. */
  readonly lookUpHost?: (host: string) => Promise<readonly string[]>;
  importBuckets(options: ImportOptions, deps: Pick<ImportDeps, 'files' | 'listener'> & { readonly trackers: readonly string[] }, signal: AbortSignal): Promise<void>;
  /** Calls `onInterrupt` at every SIGINT until the returned function is called. */
  interrupts(onInterrupt: () => void): () => void;
  /** Stops the process as Ctrl-Z does elsewhere; resolves when it goes on. */
  suspend(): Promise<void>;
  /** Ends the process at once: the second Ctrl-C of a one-shot command that does not stop. */
  exitNow(status: number): void;
}
