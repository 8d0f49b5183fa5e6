// The local disk as the shell uses it; beside it only transfer/ imports node:fs, for files that are on their way. Owns: names as strict UTF-8,
// errors as codes of our table, sources that notice a file changing under an upload.

import { accessSync, closeSync, constants, fstatSync, lstatSync, open, openSync, read, readSync, renameSync, type Stats, statSync } from 'node:fs';
import * as fs from 'node:fs/promises';
import type { InlineCalls } from '../../async/inline-calls.ts';
import { isOffshoreError, messageOf, OffshoreError } from '../../base/errors.ts';
import type { ErrorCodeName } from '../../base/error-codes.ts';
import { concatBytes } from '../../base/bytes.ts';
import { retryWhileHeld } from '../../base/held-file.ts';
import { limits, MiB } from '../../base/limits.ts';
import { decodeTextFile, normalizeText } from '../../base/text-file.ts';
import { decodeUtf8 } from '../../base/utf8.ts';
import type { FileSource } from '../../client/remote-files.ts';
import { type Accounts, parseAccounts } from '../core/accounts.ts';
import { parentOf } from '../core/remote-path.ts';
import { bufferBytes, localFullHint, toBytes, type Sink } from '../streams/sink.ts';
import { localRules, withDriveRoot, withSlashes } from './local-paths.ts';

const accountsBytesMax = 16 * MiB;

export interface LocalNode {
  /** `other`: a device, a socket or a pipe. */
  readonly kind: 'file' | 'directory' | 'symlink' | 'other';
  readonly bytes: number;
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
  readonly links: number;
  readonly mtimeMs: number;
  readonly ino: number;
  readonly dev: number;
  /** The system has no modes and owners, so these fields have placeholders. */
  readonly permissions?: 'none';
}

/** `bad-name`: the name is no UTF-8, so the cluster cannot have it; `shown` has its odd bytes as `\xff`. */
export type LocalEntry =
  | { readonly kind: 'file' | 'directory' | 'symlink' | 'other'; readonly name: string }
  | { readonly kind: 'bad-name'; readonly shown: string };

export async function statLocal(path: string, follow: 'final-symlink' | 'never'): Promise<LocalNode> {
  return guarded(path, async () => toNode(await (follow === 'never' ? fs.lstat(checked(path)) : fs.stat(checked(path)))));
}

/** As statLocal, but undefined where nothing is. */
export async function findLocal(path: string, follow: 'final-symlink' | 'never'): Promise<LocalNode | undefined> {
  try {
    return await statLocal(path, follow);
  } catch (error) {
    if (isOffshoreError(error, 'not-found') || isOffshoreError(error, 'not-a-directory')) return undefined;
    throw error;
  }
}

/**
 * As findLocal without following a link, for a name in a directory that was read a moment ago. The kernel answers from
 * memory then, ten times as fast as a thread of Node.js takes the call and makes an exception of "nothing".
 */
export function findLocalNow(path: string): LocalNode | undefined {
  try {
    const stats = lstatSync(checked(path), { throwIfNoEntry: false });
    return stats === undefined ? undefined : toNode(stats);
  } catch (error) {
    if (errnoOf(error) === 'ENOTDIR') return undefined;
    throw toLocalError(path, error);
  }
}

/** Entries of a directory in the order of their names. One directory's names are held at once. */
export async function listLocal(path: string): Promise<LocalEntry[]> {
  return guarded(path, async () => {
    const entries = await fs.readdir(checked(path), { withFileTypes: true, encoding: 'buffer' });
    const listed: LocalEntry[] = entries.map((entry) => {
      const bytes = entry.name as unknown as Uint8Array;
      const name = decodeUtf8(bytes);
      if (name === undefined) return { kind: 'bad-name', shown: showBytes(bytes) };
      const kind = entry.isFile() ? 'file' : entry.isDirectory() ? 'directory' : entry.isSymbolicLink() ? 'symlink' : 'other';
      return { kind, name };
    });
    return listed.sort((left, right) => (nameOf(left) < nameOf(right) ? -1 : 1));
  });
}

function nameOf(entry: LocalEntry): string {
  return entry.kind === 'bad-name' ? entry.shown : entry.name;
}

function showBytes(bytes: Uint8Array): string {
  return Array.from(bytes, (byte) => (byte >= 0x20 && byte < 0x7f ? String.fromCharCode(byte) : `\\x${byte.toString(16).padStart(2, '0')}`)).join('');
}

export async function readLocalLink(path: string): Promise<string> {
  return guarded(path, async () => {
    const target = decodeUtf8(await fs.readlink(checked(path), 'buffer'));
    if (target === undefined) throw new OffshoreError('invalid-name', { path }, { message: 'Link target is not UTF-8' });
    return withSlashes(target);
  });
}

/** What a download into this directory would find. */
export async function localSpace(path: string): Promise<{ readonly freeBytes: number; readonly isWritable: boolean }> {
  return guarded(path, async () => {
    const { bavail, bsize } = await fs.statfs(path);
    return { freeBytes: bavail * bsize, isWritable: await fs.access(path, constants.W_OK).then(() => true, () => false) };
  });
}

export async function realLocal(path: string): Promise<string> {
  return withSlashes(await guarded(path, () => fs.realpath(checked(path))));
}

/** Makes one directory; one that is already there (a real one, not a link to one) is fine. */
export async function makeLocalDirectory(path: string): Promise<'made' | 'was-there'> {
  return guarded(path, async () => {
    try {
      await fs.mkdir(checked(path), { mode: 0o700 });
      return 'made';
    } catch (error) {
      if (errnoOf(error) !== 'EEXIST' || !(await fs.lstat(path)).isDirectory()) throw error;
      return 'was-there';
    }
  });
}

/**
 * A file to upload. Each read opens it anew, so that a tree of a million files holds no descriptors. The caller has looked
 * at the file, so only opening and reading may wait for the disk; the other calls need no thread.
 */
export async function openLocalSource(path: string, inline?: InlineCalls): Promise<FileSource> {
  const first = await guarded(path, async () => statSync(checked(path)));
  if (!first.isFile()) throw new OffshoreError(first.isDirectory() ? 'is-a-directory' : 'not-a-file', { path });
  await guarded(path, async () => accessSync(path, constants.R_OK));
  const calls = first.size <= limits.inlineReadBytesMax ? inline : undefined;
  return {
    kind: 'file', bytes: first.size,
    read: (offset, length, into) => guarded(path, async () => {
      const descriptor = await (calls?.run(() => openSync(path, 'r'), () => openDescriptor(path)) ?? openDescriptor(path));
      try {
        const now = fstatSync(descriptor);
        // Half of one version and half of the next must never become a file: chunks are read at different times.
        if (now.ino !== first.ino || now.size !== first.size || now.mtimeMs !== first.mtimeMs) throw new OffshoreError('changed', { path });
        return await readFully(readerOf(descriptor, calls), offset, length, into);
      } finally {
        closeSync(descriptor);
      }
    }),
  };
}

interface Readable {
  read(buffer: Uint8Array, at: number, length: number, position: number): Promise<{ readonly bytesRead: number }>;
}

/** To read. A bare descriptor costs less than a FileHandle. */
function openDescriptor(path: string): Promise<number> {
  return new Promise((resolve, reject) => open(path, 'r', (error, descriptor) => (error === null ? resolve(descriptor) : reject(error))));
}

function readerOf(descriptor: number, calls: InlineCalls | undefined): Readable {
  const threaded: Readable['read'] = (...place) => new Promise((resolve, reject) => read(descriptor, ...place, (error, bytesRead) => (error === null ? resolve({ bytesRead }) : reject(error))));
  if (calls === undefined) return { read: threaded };
  return { read: async (...place) => calls.run(() => ({ bytesRead: readSync(descriptor, ...place) }), () => threaded(...place)) };
}

/** Exactly so many bytes, in the memory that is given or in their own; a file that ends earlier has changed. */
export async function readFully(handle: Readable, offset: number, length: number, into?: Uint8Array): Promise<Uint8Array> {
  const buffer = into?.subarray(0, length) ?? new Uint8Array(length);
  let filled = 0;
  while (filled < length) {
    const { bytesRead } = await handle.read(buffer, filled, length - filled, offset + filled);
    if (bytesRead === 0) throw new OffshoreError('changed', {});
    filled += bytesRead;
  }
  return buffer;
}

/** Bytes of a file in order, for `<` and `source`. */
export async function* readLocal(path: string, signal: AbortSignal): AsyncGenerator<Uint8Array> {
  const handle = await guarded(path, () => fs.open(checked(path), 'r'));
  try {
    for (;;) {
      signal.throwIfAborted();
      const { bytesRead, buffer } = await guarded(path, () => handle.read({ buffer: new Uint8Array(MiB / 4) }));
      if (bytesRead === 0) return;
      yield buffer.subarray(0, bytesRead);
    }
  } finally {
    await handle.close();
  }
}

/** A small text file; undefined when it is not there. More than `bytesMax` is an error. Bytes of a legacy encoding become U+FFFD. */
export async function readLocalText(path: string, bytesMax: number): Promise<string | undefined> {
  const node = await findLocal(path, 'final-symlink');
  if (node === undefined) return undefined;
  if (node.bytes > bytesMax) throw new OffshoreError('body-too-large', { path }, { message: 'File too large' });
  const bytes = await guarded(path, () => fs.readFile(path));
  return decodeTextFile(bytes) ?? normalizeText(bytes.toString('utf8'));
}

/** Who is who on this machine; nobody where there is no such file. */
export async function readAccounts(): Promise<Accounts> {
  const read = async (path: string): Promise<string> => (await readLocalText(path, accountsBytesMax).catch(() => undefined)) ?? '';
  return parseAccounts(await read('/etc/passwd'), await read('/etc/group'));
}

/** The command history: whole file at the start, lines appended as they are typed; readable by its owner only. */
export async function appendHistory(path: string, line: string): Promise<void> {
  await guarded(path, async () => {
    await fs.mkdir(parentOf(path), { recursive: true, mode: 0o700 });
    await fs.appendFile(path, `${line}\n`, { mode: 0o600 });
  });
}

export async function replaceHistory(path: string, lines: readonly string[]): Promise<void> {
  await replacePrivateText(path, lines.map((line) => `${line}\n`).join(''));
}

/** Several shells may write one file at once: each writes a draft of its own. */
let drafts = 0;

/**
 * Writes a small file that only its owner reads, whole or not at all; its folder is made when it is missing. A link stays, and leads to the
 * new text. `cached`: a power cut may lose it, and nobody waits for the disk.
 */
export async function replacePrivateText(path: string, text: string, keeping: 'durable' | 'cached' = 'durable'): Promise<void> {
  await guarded(path, async () => {
    await fs.mkdir(parentOf(path), { recursive: true, mode: 0o700 });
    const place = await fs.realpath(path).catch(() => path);
    drafts += 1;
    const draft = `${place}.${process.pid}-${drafts}.new`;
    try {
      await fs.writeFile(draft, text, { mode: 0o600, flush: keeping === 'durable' });
      await renameLocal(draft, place);
    } catch (error) {
      await fs.rm(draft, { force: true });
      throw error;
    }
  });
}

/** A local file that output is redirected to. Lines are written in blocks: a call of the system for each would take a hundred times as long. */
export class LocalFileSink implements Sink {
  readonly isTerminal = false;
  readonly columns = 80;
  readonly #path: string;
  readonly #handle: fs.FileHandle;
  #waiting: Uint8Array[] = [];
  #waitingBytes = 0;

  private constructor(path: string, handle: fs.FileHandle) {
    this.#path = path;
    this.#handle = handle;
  }

  static async open(path: string, how: 'write' | 'append'): Promise<LocalFileSink> {
    return new LocalFileSink(path, await guarded(path, () => fs.open(checked(path), how === 'write' ? 'w' : 'a')));
  }

  async write(data: string | Uint8Array): Promise<void> {
    // Copied: a producer may use its buffer again.
    const bytes = typeof data === 'string' ? toBytes(data) : data.slice();
    this.#waiting.push(bytes);
    this.#waitingBytes += bytes.length;
    if (this.#waitingBytes >= bufferBytes) await this.flush();
  }

  async flush(): Promise<void> {
    const bytes = concatBytes(this.#waiting);
    this.#waiting = [];
    this.#waitingBytes = 0;
    await guarded(this.#path, async () => {
      for (let at = 0; at < bytes.length;) at += (await this.#handle.write(bytes, at)).bytesWritten;
    });
  }

  async close(): Promise<void> {
    try {
      await this.flush();
    } finally {
      await guarded(this.#path, () => this.#handle.close());
    }
  }
}

/** Removes a name, a tree with everything in it; what is gone already is fine. Links are removed, never followed. */
export async function removeLocal(path: string, what: 'file' | 'empty-directory' | 'tree'): Promise<void> {
  await guarded(path, async () => {
    if (what === 'empty-directory') await fs.rmdir(checked(path));
    else await fs.rm(checked(path), { force: true, recursive: what === 'tree' });
  });
}

/** Replaces any file that has the new name. */
export async function renameLocal(from: string, to: string): Promise<void> {
  if (localRules === 'windows') retryWhileHeld(() => renameSync(from, to));
  else await fs.rename(from, to);
}

function toNode(stats: Stats): LocalNode {
  const kind = stats.isFile() ? 'file' : stats.isDirectory() ? 'directory' : stats.isSymbolicLink() ? 'symlink' : 'other';
  // utimes takes seconds as a double, which may land a fraction of a microsecond below the millisecond that was asked for.
  const mtimeMs = Math.floor(stats.mtimeMs + 0.01);
  const node = {
    kind, bytes: stats.size, mode: stats.mode & 0o7777, uid: stats.uid, gid: stats.gid, links: stats.nlink, mtimeMs, ino: stats.ino, dev: stats.dev,
  } as const;
  // The file ids of NTFS do not fit into a number, so different files could be taken for hard links of one.
  return localRules === 'posix' ? node : { ...node, mode: kind === 'directory' ? 0o755 : 0o644, links: 1, permissions: 'none' };
}

/** Node throws a TypeError for NUL; a lone surrogate would silently become another name. */
export function checked(path: string): string {
  if (path.includes('\0') || /[\ud800-\udbff](?![\udc00-\udfff])|(?<![\ud800-\udbff])[\udc00-\udfff]/.test(path)) throw new OffshoreError('invalid-name', { path });
  return withDriveRoot(path);
}

const codes: Readonly<Record<string, ErrorCodeName>> = {
  ENOENT: 'not-found', EACCES: 'permission-denied', EPERM: 'permission-denied', EROFS: 'permission-denied', EEXIST: 'exists', ENOTDIR: 'not-a-directory',
  EISDIR: 'is-a-directory', ENOTEMPTY: 'not-empty', ENOSPC: 'disk-full', EDQUOT: 'quota-exceeded', ELOOP: 'too-many-links', ENAMETOOLONG: 'path-too-long',
  EBUSY: 'busy',
};

/** What the system says, as a code of our table. */
export async function guarded<T>(path: string, call: () => Promise<T>): Promise<T> {
  try {
    return await call();
  } catch (error) {
    throw toLocalError(path, error);
  }
}

/** An error that is not the system's stays as it is. */
export function toLocalError(path: string, error: unknown): unknown {
  const errno = errnoOf(error);
  if (errno === undefined) return error;
  const code = codes[errno];
  const details = code === 'disk-full' ? { path, errno, hint: localFullHint } : { path, errno };
  return new OffshoreError(code ?? 'local-io', details, { cause: error, ...(code === undefined ? { message: messageOf(error) } : {}) });
}

export function errnoOf(error: unknown): string | undefined {
  return error instanceof Error && 'syscall' in error && 'code' in error && typeof error.code === 'string' ? error.code : undefined;
}
