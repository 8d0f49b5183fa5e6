// The file beside its target that a download writes until it is whole. One that is broken off stays, if it is worth it, for the next download of the
// same name. Its own name says which process writes it, so that nobody takes it from a living one.

import * as fs from 'node:fs/promises';
import { hostname } from 'node:os';
import { crc32c } from '../../base/crc32c.ts';
import { baseName, joinPath } from '../../base/fs-path.ts';
import { limits } from '../../base/limits.ts';
import { randomInt, type Rng } from '../../base/rng.ts';
import { encodeUtf8 } from '../../base/utf8.ts';
import type { FileSource } from '../../client/remote-files.ts';
import { parentOf } from '../core/remote-path.ts';
import { checked, errnoOf, guarded, readFully } from '../files/local-files.ts';
import { applyAttributes, type PosixAttributes } from './local-attributes.ts';
import { placeLocal, type Existing } from './place-local.ts';
import { type FileCalls, quickCallsOf } from './quick-calls.ts';

/** Room that the rest of a partial file's name takes at most. */
const suffixBytes = 48;
const pattern = /^\.([^]*)\.offshore-([0-9a-z]+)-([0-9a-z]+)-[0-9a-z]{6}\.partial$/;
const digits = '0123456789abcdefghijklmnopqrstuvwxyz';
/** Names of partial files that this process is writing: a folder may have several paths. */
const underWay = new Set<string>();

export interface PlaceOptions extends PosixAttributes {
  readonly bytes: number;
  readonly existing: Existing;
}

export class PartialFile {
  readonly #target: string;
  readonly #path: string;
  readonly #handle: fs.FileHandle;
  readonly #calls: FileCalls;
  #bytes: number;
  #state: 'open' | 'placed' = 'open';
  /** Written since the last early sync. */
  #unsynced = 0;
  /** Early syncs, one after the other. A disk tells a failure once, so the first one must not be forgotten. */
  #synced: Promise<void> = Promise.resolve();

  private constructor(target: string, path: string, handle: fs.FileHandle, bytes: number) {
    this.#target = target;
    this.#path = path;
    this.#handle = handle;
    this.#calls = quickCallsOf(handle, path);
    this.#bytes = bytes;
    underWay.add(baseName(path));
  }

  /** Goes on with `earlier`, a partial file that a dead process left, or begins an empty one. */
  static async open(target: string, options: { readonly earlier: string | undefined; readonly rng: Rng }): Promise<PartialFile> {
    const path = partialPath(checked(target), options.rng);
    return guarded(target, async () => {
      const from = options.earlier === undefined ? 'nothing' : await taken(options.earlier, path);
      const handle = await fs.open(path, from === 'nothing' ? 'wx+' : 'r+', 0o600);
      return new PartialFile(target, path, handle, from === 'nothing' ? 0 : (await handle.stat()).size);
    });
  }

  get path(): string {
    return this.#path;
  }

  /** What it has, right or not, with zeros where nothing was written yet. */
  get source(): FileSource {
    return { kind: 'file', bytes: this.#bytes, read: (offset, length) => guarded(this.#target, () => readFully(this.#handle, offset, length)) };
  }

  /** Several at once, in any order. */
  async write(offset: number, part: Uint8Array): Promise<void> {
    await guarded(this.#target, async () => {
      for (let at = 0; at < part.length;) at += (await this.#calls.write(part, at, part.length - at, offset + at)).bytesWritten;
    });
    this.#bytes = Math.max(this.#bytes, offset + part.length);
    this.#unsynced += part.length;
    if (this.#unsynced >= limits.partialSyncBytes) this.#syncEarly();
  }

  /** The disk works while the rest is still coming, not when everybody waits for it. */
  #syncEarly(): void {
    this.#unsynced = 0;
    this.#synced = this.#synced.then(() => this.#handle.datasync());
    // `place` throws what went wrong.
    this.#synced.catch(() => undefined);
  }

  /** Gives it its length, makes it durable, then gives it its name in one step. Returns the path it got. */
  async place({ bytes, existing, ...worn }: PlaceOptions): Promise<string> {
    return guarded(this.#target, async () => {
      if (bytes !== this.#bytes) await this.#handle.truncate(bytes);
      await applyAttributes(this.#calls, worn);
      await this.#synced;
      await this.#handle.sync();
      const placed = await placeLocal(this.#path, this.#target, existing);
      this.#state = 'placed';
      return placed;
    });
  }

  /** Always the last call. What was not placed is removed, or left for a later download if it is large; answers how many bytes stay. */
  async close(unplaced: 'leave' | 'remove'): Promise<number> {
    underWay.delete(baseName(this.#path));
    await this.#handle.close();
    if (this.#state === 'placed') return 0;
    if (unplaced === 'leave' && this.#bytes >= limits.partialBytesMin) return this.#bytes;
    await fs.rm(this.#path, { force: true });
    return 0;
  }
}

/** The name of the target, maybe shortened, when this is a partial file that its writer cannot go on with. */
export function leftFor(path: string): string | undefined {
  const [, stem, host, writer] = pattern.exec(baseName(path)) ?? [];
  if (stem === undefined || host !== ownHost() || underWay.has(baseName(path))) return undefined;
  return isAlive(parseInt(writer ?? '', 36)) ? undefined : stem;
}

export function isPartialName(name: string): boolean {
  return pattern.test(name);
}

/** A name may use all 255 bytes itself. */
export function stemOf(name: string): string {
  let stem = name;
  while (encodeUtf8(stem).length > limits.nameBytesMax - suffixBytes) stem = [...stem].slice(0, -1).join('');
  return stem;
}

/** A free name beside the target, which transfers pass over. */
export function partialPath(target: string, rng: Rng): string {
  const random = Array.from({ length: 6 }, () => digits.charAt(randomInt(rng, 0, digits.length - 1))).join('');
  return joinPath(parentOf(target), `.${stemOf(baseName(target))}.offshore-${ownHost()}-${process.pid.toString(36)}-${random}.partial`);
}

/** Processes of another machine that shares the folder cannot be looked at: theirs are left alone. */
function ownHost(): string {
  return crc32c(encodeUtf8(hostname())).toString(36);
}

function isAlive(pid: number): boolean {
  // What this process does not write any more was broken off earlier.
  if (pid === process.pid) return false;
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return errnoOf(error) !== 'ESRCH';
  }
}

/** Renamed first: of several processes that found it, one gets it. */
async function taken(earlier: string, path: string): Promise<'it' | 'nothing'> {
  try {
    await fs.rename(earlier, path);
    return 'it';
  } catch (error) {
    if (errnoOf(error) === 'ENOENT') return 'nothing';
    throw error;
  }
}
