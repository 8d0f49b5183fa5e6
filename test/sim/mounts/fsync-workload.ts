// A workload that writes, renames and syncs files on a mount, and tracks every state that is valid after a crash.

import { assert, mustExist } from '../../../src/base/assert.ts';
import { equalBytes } from '../../../src/base/bytes.ts';
import { randomInt, type Rng } from '../../../src/base/rng.ts';
import type { SimFile, SimMount } from './sim-mount.ts';

interface TrackedFile {
  handle: SimFile;
  readonly writes: 'placed' | 'appended';
  /** Every version from the last synced content to the current content. */
  versions: Uint8Array[];
}

export interface ObservedFile {
  readonly name: string;
  readonly ino: number;
  readonly bytes: Uint8Array;
}

/** About three times the size of the largest file that a simulated mount buffers in memory. */
const fileBytesMax = 6000;

export class FsyncWorkload {
  readonly #mount: SimMount;
  readonly #rng: Rng;
  /** Every state of the directory since the last sync. A name maps to undefined while its file is being created. */
  #names: Map<string, TrackedFile | undefined>[] = [new Map()];
  #created = 0;

  constructor(mount: SimMount, rng: Rng) {
    this.#mount = mount;
    this.#rng = rng;
  }

  async step(): Promise<void> {
    if (this.#current.size < 3) return this.#create();
    const [[name, file], [other, otherFile]] = [this.#pick(), this.#pick()];
    const roll = this.#rng();
    if (roll < 0.5) {
      await this.#write(file);
      if (roll < 0.4) await this.#sync(file);
    } else if (roll < 0.6) {
      await file.handle.truncate(this.#pushVersion(file, randomInt(this.#rng, 0, fileBytesMax)).length);
    } else if (roll < 0.7) {
      await file.handle.close();
      file.handle = await this.#mount.open(name, file.writes);
    } else if (roll < 0.85 && other !== name) {
      this.#pushState().set(name, otherFile).set(other, file);
      await this.#mount.rename(name, other, 'exchange');
    } else if (roll < 0.9) {
      this.#pushState().delete(name);
      await this.#mount.remove(name);
      await file.handle.close();
    } else {
      await this.#sync(file);
    }
  }

  async syncAll(): Promise<void> {
    for (const file of this.#current.values()) if (file !== undefined) await this.#sync(file);
  }

  async writeAndSync(): Promise<void> {
    const [, file] = this.#pick();
    await this.#write(file);
    await this.#sync(file);
  }

  /** Call this before reading the directory, then pass the contents to the returned function to validate them. */
  createValidator(): (found: readonly ObservedFile[]) => void {
    // Capture the lists now: later changes append to them, but a later sync replaces them.
    const names = this.#names;
    const versions = new Map(names.flatMap((each) => [...each.values()]).map((file) => [file, file?.versions]));
    return (found) => {
      const matches = (each: (typeof names)[number]) =>
        each.size === found.length &&
        found.every(({ name, ino }) => each.has(name) && (each.get(name)?.handle.ino ?? ino) === ino);
      const state = names.find(matches);
      assert(state !== undefined, `synced namespace changes must apply exactly once: ${found.map(({ name }) => name)}`);
      for (const { name, bytes } of found) {
        const allowed = versions.get(state.get(name)) ?? [new Uint8Array(0)];
        assert(
          allowed.some((each) => equalBytes(each, bytes)),
          `synced writes must apply exactly once: ${name} (${bytes.length} bytes) matches no valid version (sizes ${allowed.map(({ length }) => length)})`,
        );
      }
    };
  }

  get #current() {
    return mustExist(this.#names.at(-1), 'the list of states is never empty');
  }

  #pushState() {
    this.#names.push(new Map(this.#current));
    return this.#current;
  }

  #pick() {
    return [...this.#current][randomInt(this.#rng, 0, this.#current.size - 1)] as [string, TrackedFile];
  }

  async #create(): Promise<void> {
    const name = `f${this.#created++}`;
    const writes = this.#rng() < 0.3 ? 'appended' : 'placed';
    const names = this.#pushState().set(name, undefined);
    names.set(name, { handle: await this.#mount.create(name, writes), writes, versions: [new Uint8Array(0)] });
  }

  #pushVersion({ versions }: TrackedFile, bytes: number): Uint8Array {
    const next = new Uint8Array(bytes);
    next.set(versions.at(-1)?.subarray(0, bytes) ?? []);
    versions.push(next);
    return next;
  }

  async #write(file: TrackedFile): Promise<void> {
    const length = file.versions.at(-1)?.length ?? 0;
    const offset = file.writes === 'appended' ? length : randomInt(this.#rng, 0, Math.min(fileBytesMax, length + 1500));
    const data = Uint8Array.from({ length: randomInt(this.#rng, 1, 900) }, () => randomInt(this.#rng, 0, 255));
    this.#pushVersion(file, Math.max(length, offset + data.length)).set(data, offset);
    await file.handle.write(offset, data);
  }

  async #sync(file: TrackedFile): Promise<void> {
    await file.handle.fsync();
    file.versions = file.versions.slice(-1);
    // Only an fsync of the directory reports namespace changes that were lost with a lease.
    await this.#mount.fsyncDirectory();
    this.#names = this.#names.slice(-1);
  }
}
