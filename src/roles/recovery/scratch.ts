// A private temporary directory in which the stores of a disk are opened. LevelDB and the chunk store write even when
// they only open. Their large files never change, so those are linked, and everything else is copied.

import { statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { chmod, copyFile, mkdir, mkdtemp, readdir, rm, symlink } from 'node:fs/promises';
import { resolve } from 'node:path';
import { OffshoreError, messageOf } from '../../base/errors.ts';
import { errnoCodeOf } from '../../platform/errno-code.ts';
import type { FileIo } from '../../storage/file-io.ts';

export class Scratch {
  readonly #closers: (() => Promise<unknown>)[] = [];
  readonly #parent: string;
  #root: string | undefined;
  #count = 0;

  constructor(parent = tmpdir()) {
    this.#parent = parent;
  }

  async directory(): Promise<string> {
    this.#root ??= await mkdtemp(`${this.#parent}/offshore-`);
    this.#count += 1;
    await mkdir(`${this.#root}/${this.#count}`);
    return `${this.#root}/${this.#count}`;
  }

  /** Returns a directory with these entries of `source`, as far as they can be read. */
  async mirror(source: string, names: readonly string[]): Promise<string> {
    const target = await this.directory();
    for (const name of names) await mirrorEntry(resolve(source, name), `${target}/${name}`);
    return target;
  }

  /** Closes the resource before the directory is removed. */
  own<Resource extends { close(): Promise<unknown> }>(resource: Resource): Resource {
    this.#closers.unshift(() => resource.close());
    return resource;
  }

  async close(): Promise<void> {
    for (const close of this.#closers.splice(0)) await close().catch(() => undefined);
    if (this.#root !== undefined) await rm(this.#root, { recursive: true, force: true });
  }
}

/** Reads as usual, and discards whatever would be written to a segment, which is a link to the original. */
export function readOnlySegments(io: FileIo): FileIo {
  const nothing = async (): Promise<void> => undefined;
  return {
    ...io,
    async open(path, mode) {
      if (mode === 'read' || !path.endsWith('.seg')) return io.open(path, mode);
      if (mode === 'create') {
        await io.removeFile(path);
        await (await io.open(path, mode)).close();
      }
      const file = await io.open(path, 'read');
      return {
        ...{ write: nothing, sync: nothing, preallocate: nothing, truncate: nothing },
        read: (...range) => file.read(...range),
        size: () => file.size(),
        close: () => file.close(),
      };
    },
  };
}

async function mirrorEntry(source: string, target: string): Promise<void> {
  try {
    if (/\.(?:ldb|sst|seg)$/.test(source)) return await symlink(source, target);
    if (!statSync(source).isDirectory()) return await copyFile(source, target).then(() => chmod(target, 0o600));
    await mkdir(target);
    for (const name of await readdir(source)) await mirrorEntry(`${source}/${name}`, `${target}/${name}`);
  } catch (cause) {
    // A store that lacks a file reports that as damage.
    if (errnoCodeOf(cause) === 'ENOENT' || errnoCodeOf(cause) === 'EIO') return;
    const hint =
      errnoCodeOf(cause) === 'EACCES'
        ? 'Run this command with sudo.'
        : 'Set TMPDIR to a directory with more free space.';
    throw new OffshoreError(
      'local-io',
      { hint },
      { cause, message: `${source} cannot be copied: ${messageOf(cause)}` },
    );
  }
}
