// The public interface of the `offshore` package (docs/library.md). The build ships this file as its type declarations,
// so it imports only from Node.js. Programs depend on it: add to it, but never change or remove anything.

import type { Readable, Writable } from 'node:stream';

export type Connect = (options?: ConnectOptions) => Promise<FileSystem>;

export interface Abortable {
  readonly signal?: AbortSignal | undefined;
}

/** Trackers and a key that are not given are found as the shell finds them. */
export interface ConnectOptions extends Abortable {
  readonly trackers?: string | readonly string[] | undefined;
  /** As `offshore key add` prints it. It includes the addresses of the trackers. */
  readonly key?: string | undefined;
  /** The URL of a gateway to connect through when the nodes are out of reach, or `none`. Like OFFSHORE_GATEWAY. */
  readonly gateway?: string | undefined;
  readonly profile?: string | undefined;
  /** How long one request is retried, in milliseconds. */
  readonly timeout?: number | undefined;
}

export interface FileSystemError extends Error {
  /** The POSIX code, such as `ENOENT`. */
  readonly code: string;
  /** OFFSHORE's more specific code, such as `not-found`. */
  readonly offshoreCode: string;
  readonly path?: string;
  /** What a person can do about it. */
  readonly hint?: string;
}

export interface Stats {
  readonly size: number;
  /** The type and the permissions, as in `node:fs`. */
  readonly mode: number;
  readonly ino: number;
  readonly nlink: number;
  readonly uid: number;
  readonly gid: number;
  readonly mtimeMs: number;
  readonly ctimeMs: number;
  readonly mtime: Date;
  readonly ctime: Date;
  /** An opaque value for `ifVersion`. */
  readonly version: string;
  isFile(): boolean;
  isDirectory(): boolean;
  isSymbolicLink(): boolean;
}

export interface Dirent extends Stats {
  readonly name: string;
  readonly parentPath: string;
}

export interface Conditional {
  /** The call fails with `ESTALE` unless the file still has this `Stats.version`. */
  readonly ifVersion?: string | undefined;
}

export interface ReadOptions extends Abortable, Conditional {}

export interface ReadStreamOptions extends ReadOptions {
  readonly encoding?: BufferEncoding | undefined;
  readonly start?: number | undefined;
  /** Inclusive, as in `node:fs`. */
  readonly end?: number | undefined;
}

/** Create or replace; fail with `EEXIST` if the file exists; append. */
export type WriteFlag = 'w' | 'wx' | 'a';

export interface WriteOptions extends Conditional {
  readonly encoding?: BufferEncoding | undefined;
  /** Applies to an existing file too. */
  readonly mode?: number | undefined;
}

export interface WriteFileOptions extends WriteOptions, Abortable {
  readonly flag?: WriteFlag | undefined;
}

export interface WriteStreamOptions extends WriteOptions, Abortable {
  readonly flags?: WriteFlag | undefined;
}

export type FileData = string | Uint8Array;

export interface MkdirOptions {
  readonly recursive?: boolean | undefined;
  readonly mode?: number | undefined;
}

/** `ifVersion` refers to the source. */
export interface RenameOptions extends Conditional {
  /** The call fails with `EEXIST` if the destination exists. */
  readonly ifAbsent?: boolean | undefined;
}

export interface CpOptions extends Abortable {
  /** Required for a directory, whose destination must not exist. */
  readonly recursive?: boolean | undefined;
  readonly ifAbsent?: boolean | undefined;
}

export interface RmOptions extends Conditional {
  readonly recursive?: boolean | undefined;
}

export interface WatchOptions extends Abortable {
  readonly recursive?: boolean | undefined;
  /** Reports the changes after this log index. The default is the moment when the iteration starts. */
  readonly after?: number | undefined;
}

export interface WatchEvent {
  /** `change`: a file was written, whether new or not, or attributes were set. `rename`: any other change of a name. */
  readonly eventType: 'change' | 'rename';
  /** Relative to the watched path. Empty for that path itself. */
  readonly filename: string;
  /** The log index of the change. Consecutive events may share it. */
  readonly index: number;
}

export interface LockOptions extends Abortable {
  readonly shared?: boolean | undefined;
  /** Milliseconds to wait for other holders before failing with `EAGAIN`. The default is no limit. */
  readonly wait?: number | undefined;
}

export interface Lock extends AsyncDisposable {
  /** A fencing token: it is larger than the token of every earlier holder. */
  readonly token: number;
  /** Aborts when the lock could not be renewed, and another client may hold it. */
  readonly signal: AbortSignal;
  release(): Promise<void>;
}

/** Records the steps of a transaction. Nothing takes effect before the commit. */
export interface Transaction {
  writeFile(path: string, data: FileData, options?: WriteOptions & { readonly flag?: 'w' | 'wx' | undefined }): void;
  mkdir(path: string, options?: MkdirOptions): void;
  rename(from: string, to: string, options?: RenameOptions): void;
  rm(path: string, options?: RmOptions): void;
}

export type Moment = 'now' | Date | { readonly snapshot: string } | { readonly index: number };

export interface ReaddirOptions extends Abortable {
  /** Names are then paths relative to the directory. Symbolic links are not followed. */
  readonly recursive?: boolean | undefined;
}

/** It emits `open` and `ready`, without a file descriptor. */
export interface ReadStream extends Readable {
  readonly path: string;
  readonly bytesRead: number;
}

/** It emits `open` and `ready` once the trackers have agreed to the path. */
export interface WriteStream extends Writable {
  readonly path: string;
  readonly bytesWritten: number;
}

export interface ReadableFileSystem extends AsyncDisposable {
  stat(path: string, options?: Abortable): Promise<Stats>;
  lstat(path: string, options?: Abortable): Promise<Stats>;
  readdir(path: string, options: ReaddirOptions & { readonly withFileTypes: true }): Promise<Dirent[]>;
  readdir(path: string, options?: ReaddirOptions & { readonly withFileTypes?: false }): Promise<string[]>;
  readFile(
    path: string,
    options: BufferEncoding | (ReadOptions & { readonly encoding: BufferEncoding }),
  ): Promise<string>;
  readFile(path: string, options?: ReadOptions): Promise<Buffer>;
  /** Reads one version, even if the file is replaced meanwhile. */
  createReadStream(path: string, options?: BufferEncoding | ReadStreamOptions): ReadStream;
  /** Aborts unfinished calls, and releases locks and connections. */
  close(): Promise<void>;
}

export interface View extends ReadableFileSystem {
  /** The log index that it shows. */
  readonly index: number;
}

export interface FileSystem extends ReadableFileSystem {
  /** Atomic, and durable when it resolves. */
  writeFile(
    path: string,
    data: FileData | AsyncIterable<FileData>,
    options?: BufferEncoding | WriteFileOptions,
  ): Promise<void>;
  /** The file appears just before `finish`. A stream that is destroyed before its end changes nothing. */
  createWriteStream(path: string, options?: BufferEncoding | WriteStreamOptions): WriteStream;
  appendFile(
    path: string,
    data: FileData | AsyncIterable<FileData>,
    options?: BufferEncoding | (WriteOptions & Abortable),
  ): Promise<void>;
  /** `mode`: `R_OK`, `W_OK` and `X_OK` of `fs.constants`. By default it checks that the path exists. */
  access(path: string, mode?: number, options?: Abortable): Promise<void>;
  chmod(path: string, mode: number, options?: Abortable): Promise<void>;
  /** Numbers are seconds. The access time is not stored. */
  utimes(path: string, atime: Date | number, mtime: Date | number, options?: Abortable): Promise<void>;
  unlink(path: string, options?: Conditional & Abortable): Promise<void>;
  rmdir(path: string, options?: Abortable): Promise<void>;
  mkdir(path: string, options?: MkdirOptions & Abortable): Promise<void>;
  rename(from: string, to: string, options?: RenameOptions & Abortable): Promise<void>;
  /** Atomic. The copy shares the stored bytes of its source. */
  cp(from: string, to: string, options?: CpOptions): Promise<void>;
  rm(path: string, options?: RmOptions & Abortable & { readonly force?: boolean | undefined }): Promise<void>;
  watch(path: string, options?: WatchOptions): AsyncIterable<WatchEvent>;
  /** An advisory lock on a name, which does not have to exist. */
  lock(path: string, options?: LockOptions): Promise<Lock>;
  /** A read-only view of one moment. Close it after use. */
  at(moment: Moment, options?: Abortable): Promise<View>;
  /** Commits all steps that `record` has added, in order, or none of them. */
  transaction(record: (transaction: Transaction) => unknown, options?: Abortable): Promise<void>;
}
