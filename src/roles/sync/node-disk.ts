// The Disk port on a real directory. Calls that the kernel answers from memory are synchronous, which is several times
// faster, and leaves no gap between a check and the rename that depends on it. Every name passes `toDiskName`.

import { randomUUID } from 'node:crypto';
import * as fs from 'node:fs';
import { copyFile, readFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { promisify } from 'node:util';
import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import { baseName } from '../../base/fs-path.ts';
import { retryWhileHeld } from '../../base/held-file.ts';
import { limits } from '../../base/limits.ts';
import { decodeTextFile } from '../../base/text-file.ts';
import { exceedsUtf8 } from '../../base/utf8.ts';
import type { FileSource } from '../../client/remote-files.ts';
import { markerPath, ownDirectory } from '../../model/synced-folder.ts';
import { fromDiskName, toDiskName } from '../../shell/core/disk-names.ts';
import { errnoOf, guarded, readFully, toLocalError } from '../../shell/files/local-files.ts';
import { localRules } from '../../shell/files/local-paths.ts';
import { isUntouched, type LocalNode } from '../../sync/core/item.ts';
import type { Disk, Draft } from '../../sync/disk.ts';

const [read, write, fsync] = [promisify(fs.read), promisify(fs.write), promisify(fs.fsync)];
/** A scan lets other work run after so many entries. */
const entriesPerTurn = 2000;
const newFileMode = 0o666 & ~process.umask();

/** `place` is its path on the disk. */
export type BeforeListing = (path: string, directory: { readonly place: string; readonly id: number }) => void;

export class NodeDisk implements Disk {
  readonly #top: string;
  readonly #beforeListing: BeforeListing;
  #hasModes: boolean | undefined;
  #entries = 0;

  constructor(top: string, beforeListing: BeforeListing = () => undefined) {
    this.#top = top;
    this.#beforeListing = beforeListing;
  }

  async list(path: string, names?: ReadonlySet<string>): Promise<readonly LocalNode[]> {
    const place = this.#place(path);
    const { ino, dev } = call(place, () => fs.lstatSync(place));
    this.#beforeListing(path, { place, id: ino });
    const nodes: LocalNode[] = [];
    for (const diskName of call(place, () => fs.readdirSync(place))) {
      const name = fromDiskName(diskName, localRules);
      if (names !== undefined && !names.has(name ?? diskName)) continue;
      const entry = `${place}/${diskName}`;
      const stats = name === undefined ? undefined : call(entry, () => fs.lstatSync(entry, { throwIfNoEntry: false }));
      // Node.js puts U+FFFD into a name that is not UTF-8, under which the entry is then not found.
      const isForeign =
        stats === undefined ? name === undefined || name.includes('\ufffd') : stats.isDirectory() && stats.dev !== dev;
      if (isForeign || exceedsUtf8(diskName, limits.nameBytesMax)) nodes.push(foreignNode(diskName));
      else if (stats !== undefined) nodes.push(this.#toNode(name ?? diskName, stats));
      if (++this.#entries % entriesPerTurn === 0) await setImmediate();
    }
    return nodes;
  }

  stat(path: string): LocalNode | undefined {
    const place = this.#place(path);
    const stats = orMissing(() => call(place, () => fs.lstatSync(place, { throwIfNoEntry: false })));
    return stats && this.#toNode(baseName(path), stats);
  }

  async readText(path: string, bytesMax: number): Promise<string | undefined> {
    const node = this.stat(path);
    if (node?.kind !== 'file') return undefined;
    if (node.bytes > bytesMax)
      throw new OffshoreError(
        'file-too-large',
        { hint: 'Shorten it' },
        { message: `${path} must not be larger than ${bytesMax} bytes` },
      );
    const bytes = await guarded(path, () => readFile(this.#place(path)));
    return decodeTextFile(bytes) ?? bytes.toString();
  }

  open(path: string, node: LocalNode): FileSource {
    const place = this.#place(path);
    const readPart = async (offset: number, length: number, into?: Uint8Array): Promise<Uint8Array> => {
      // A pipe that has taken its place must not block this thread.
      const file = fs.openSync(place, fs.constants.O_RDONLY | fs.constants.O_NOFOLLOW | fs.constants.O_NONBLOCK);
      try {
        const bytes = await readFully(readerOf(file, length), offset, length, into);
        // Parts of two versions must never become one file.
        if (!isUntouched(node, this.#toNode('', fs.fstatSync(file)))) throw new OffshoreError('changed', { path });
        return bytes;
      } finally {
        fs.closeSync(file);
      }
    };
    return { kind: 'file', bytes: node.bytes, read: (...part) => guarded(path, () => readPart(...part)) };
  }

  draft(path: string, { bytes, seed }: Parameters<Disk['draft']>[1]): Promise<Draft> {
    const place = this.#place(path);
    return guarded(path, async () => {
      let earlier = fs.lstatSync(place, { throwIfNoEntry: false });
      // A crash has left it as a second name of the file that it became.
      if (earlier !== undefined && earlier.nlink > 1) earlier = void fs.unlinkSync(place);
      const space = bytes > limits.smallFileBytes ? fs.statfsSync(this.#top) : undefined;
      if (space !== undefined && space.bavail * space.bsize < bytes - (earlier?.size ?? 0))
        throw new OffshoreError('disk-full', { path, errno: 'ENOSPC' });
      const copied = earlier === undefined && seed !== undefined && (await tryCopy(this.#place(seed), place));
      if (copied || earlier !== undefined) fs.chmodSync(place, 0o600);
      return this.#draftOf(fs.openSync(place, fs.constants.O_RDWR | fs.constants.O_CREAT, 0o666), path);
    });
  }

  makeDirectory(path: string): void {
    call(path, () => fs.mkdirSync(this.#place(path)));
  }

  rename(from: string, to: string): void {
    const [source, target] = [this.#place(from), this.#place(to)];
    call(to, () => {
      // Only a link never replaces. It is safe only if nothing else can take the place of the source meanwhile.
      if (from.startsWith(`${ownDirectory}/`) && tryLink(source, target)) return fs.unlinkSync(source);
      const isListed = (): boolean => fs.readdirSync(dirname(target)).includes(baseName(target));
      const isRespelled = dirname(from) === dirname(to) && fold(from) === fold(to);
      if (isRespelled ? isListed() : this.stat(to) !== undefined)
        throw new OffshoreError('exists', { path: to, errno: 'EEXIST' });
      renameNow(source, target);
      if (!isRespelled || isListed()) return;
      // Linux ignores a rename between two spellings of one entry.
      const detour = `${dirname(target)}/renaming ${randomUUID()}`;
      renameNow(source, detour);
      renameNow(detour, target);
    });
  }

  setExecutable(path: string, { isExecutable }: Pick<LocalNode, 'isExecutable'>): void {
    const place = this.#place(path);
    call(path, () => fs.chmodSync(place, withExecutable(fs.lstatSync(place).mode, { isExecutable })));
  }

  removeDirectory(path: string): void {
    call(path, () => fs.rmdirSync(this.#place(path)));
  }

  erase(path: string): void {
    call(path, () => fs.rmSync(this.#place(path), { recursive: true, force: true }));
  }

  async flush(path: string): Promise<void> {
    // Windows cannot sync a directory.
    const directory =
      localRules === 'windows' ? undefined : orMissing(() => call(path, () => fs.openSync(this.#place(path), 'r')));
    if (directory === undefined) return;
    const unlessUnsupported = (error: unknown) =>
      ['EINVAL', 'ENOTSUP'].includes(errnoOf(error) ?? '') ? undefined : Promise.reject(error);
    await guarded(path, () => fsync(directory).catch(unlessUnsupported)).finally(() => fs.closeSync(directory));
  }

  #place(path: string): string {
    return path === ''
      ? this.#top
      : `${this.#top}/${path
          .split('/')
          .map((name) => toDiskName(name, localRules))
          .join('/')}`;
  }

  #toNode(name: string, stats: fs.Stats): LocalNode {
    const kind = stats.isFile() ? 'file' : stats.isDirectory() ? 'directory' : 'special';
    const isFile = kind === 'file';
    const isExecutable = isFile && this.#keepsModes() ? (stats.mode & 0o100) !== 0 : undefined;
    const [bytes, mtimeMs] = isFile ? [stats.size, stats.mtimeMs] : [0, stats.birthtimeMs];
    return { kind, name, id: stats.ino, bytes, isExecutable, contentId: undefined, mtimeMs, ctimeMs: stats.ctimeMs };
  }

  /** The marker is created with mode 600, which FAT and Windows do not keep. */
  #keepsModes(): boolean {
    if (this.#hasModes !== undefined) return this.#hasModes;
    const mode = fs.lstatSync(this.#place(markerPath), { throwIfNoEntry: false })?.mode;
    if (mode !== undefined) this.#hasModes = (mode & 0o777) === 0o600;
    return this.#hasModes === true;
  }

  #draftOf(file: number, path: string): Draft {
    let isOpen = true;
    const { size, mode: newMode } = fs.fstatSync(file);
    return {
      source: {
        kind: 'file',
        bytes: size,
        read: (offset, length) => guarded(path, () => readFully(readerOf(file, length), offset, length)),
      },
      write: (offset, bytes) =>
        guarded(path, async () => {
          for (let at = 0; at < bytes.length; ) {
            const part = [file, bytes, at, bytes.length - at, offset + at] as const;
            at += bytes.length <= limits.smallFileBytes ? fs.writeSync(...part) : (await write(...part)).bytesWritten;
          }
        }),
      finish: ({ bytes, mtimeMs, isExecutable }, like) =>
        guarded(path, async () => {
          if (fs.fstatSync(file).size !== bytes) fs.ftruncateSync(file, bytes);
          const earlier = like === undefined ? undefined : fs.lstatSync(this.#place(like), { throwIfNoEntry: false });
          const mode = withExecutable(earlier?.mode ?? newFileMode, { isExecutable });
          if (this.#keepsModes() && mode !== (newMode & 0o777)) fs.fchmodSync(file, mode);
          fs.futimesSync(file, new Date(mtimeMs), new Date(mtimeMs));
          await fsync(file);
        }),
      close() {
        if (isOpen) call(path, () => fs.closeSync(file));
        isOpen = false;
      },
    };
  }
}

function call<T>(path: string, work: () => T): T {
  try {
    return work();
  } catch (error) {
    throw toLocalError(path, error);
  }
}

function orMissing<T>(work: () => T): T | undefined {
  try {
    return work();
  } catch (error) {
    if (isOffshoreError(error, 'not-found') || isOffshoreError(error, 'not-a-directory')) return undefined;
    throw error;
  }
}

function foreignNode(name: string): LocalNode {
  return {
    kind: 'foreign',
    name,
    id: 0,
    bytes: 0,
    isExecutable: undefined,
    contentId: undefined,
    mtimeMs: 0,
    ctimeMs: 0,
  };
}

function readerOf(file: number, length: number): Parameters<typeof readFully>[0] {
  if (length > limits.smallFileBytes) return { read: (...part) => read(file, ...part) };
  return { read: async (...part) => ({ bytesRead: fs.readSync(file, ...part) }) };
}

function withExecutable(mode: number, { isExecutable }: Pick<LocalNode, 'isExecutable'>): number {
  return isExecutable ? (mode & 0o777) | 0o100 | ((mode & 0o044) >> 2) : mode & 0o666;
}

function renameNow(source: string, target: string): void {
  if (localRules === 'windows') retryWhileHeld(() => fs.renameSync(source, target));
  else fs.renameSync(source, target);
}

/** False if the file system has no hard links, or the source is no file. */
function tryLink(source: string, target: string): boolean {
  try {
    fs.linkSync(source, target);
    return true;
  } catch (error) {
    if (errnoOf(error) === 'EEXIST') throw error;
    return false;
  }
}

/** The copy only saves transfers, and every chunk of it is verified. */
function tryCopy(source: string, target: string): Promise<boolean> {
  return copyFile(source, target, fs.constants.COPYFILE_FICLONE).then(
    () => true,
    () => false,
  );
}

function fold(path: string): string {
  return path.normalize().toUpperCase().toLowerCase();
}
