// Accesses a local tree so that symbolic links cannot redirect it. Each directory is opened relative to its parent
// without following links, and is held open while in use. A link on the path is rejected, even if it is created
// concurrently.

import { constants } from 'node:fs';
import type * as fs from 'node:fs/promises';
import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import { baseName, joinPath } from '../../base/fs-path.ts';
import { limits } from '../../base/limits.ts';
import { spellDiskPath, toDiskName } from '../core/disk-names.ts';
import { escapeControls } from '../core/format.ts';
import { checked, guarded, statLocal } from '../files/local-files.ts';
import { localRules } from '../files/local-paths.ts';
import { openPathHandle } from './path-handle.ts';

/** An open directory, and the number of calls that are using it. */
interface OpenDirectory {
  readonly opened: Promise<{ readonly path: string; readonly handle: fs.FileHandle | undefined }>;
  references: number;
}

export class LocalTree {
  readonly #root: string;
  readonly #rootLink: 'follow' | 'refuse';
  /** Open directories by relative path, in LRU order (most recently used last). */
  readonly #directories = new Map<string, OpenDirectory>();

  /** The options say whether the root itself may be a link to a directory. */
  constructor(options: { readonly root: string; readonly rootLink: 'follow' | 'refuse' }) {
    this.#root = options.root;
    this.#rootLink = options.rootLink;
  }

  /** The path as shown to the user. */
  pathOf(relativePath: string): string {
    return relativePath === '' ? this.#root : joinPath(this.#root, spellDiskPath(relativePath, localRules));
  }

  /**
   * Runs `work` with a path that refers to this name in the opened parent directory. Throws `not-a-directory` if a
   * component of the path is a link, and `invalid-name` if the disk cannot store one.
   */
  async withPath<T>(relativePath: string, work: (path: string) => Promise<T>): Promise<T> {
    if (relativePath === '') return work(this.#root);
    const name = toDiskName(baseName(relativePath), localRules);
    const parent = relativePath.includes('/') ? relativePath.slice(0, relativePath.lastIndexOf('/')) : '';
    const directory = this.#directory(parent);
    directory.references += 1;
    try {
      const { path } = await directory.opened;
      return await work(joinPath(path, name)).catch((error: unknown) => {
        throw withDisplayPath(error, { path, shown: this.pathOf(parent) });
      });
    } finally {
      directory.references -= 1;
      await this.#closeIdle(limits.localFoldersOpen);
    }
  }

  /** Call only when no operation is in progress. */
  async close(): Promise<void> {
    await this.#closeIdle(0);
  }

  #directory(relativePath: string): OpenDirectory {
    const directory = this.#directories.get(relativePath) ?? { opened: this.#open(relativePath), references: 0 };
    // Do not cache a failure: the directory may exist next time.
    directory.opened.catch(() => this.#directories.delete(relativePath));
    this.#directories.delete(relativePath);
    this.#directories.set(relativePath, directory);
    return directory;
  }

  async #open(relativePath: string): Promise<{ readonly path: string; readonly handle: fs.FileHandle | undefined }> {
    const isFollowed = relativePath === '' && this.#rootLink === 'follow';
    const flags = constants.O_DIRECTORY | (isFollowed ? 0 : constants.O_NOFOLLOW);
    return this.withPath(relativePath, (path) =>
      guarded(this.pathOf(relativePath), async () => {
        const pathHandle = await openPathHandle(checked(path), flags);
        if (pathHandle !== undefined) return pathHandle;
        // Without O_PATH handles, checking before use is the best that can be done.
        const { kind } = await statLocal(path, isFollowed ? 'final-symlink' : 'never');
        if (kind !== 'directory')
          throw Object.assign(new Error('not a directory'), { code: 'ENOTDIR', syscall: 'open' });
        return { path, handle: undefined };
      }),
    );
  }

  async #closeIdle(keep: number): Promise<void> {
    for (const [relativePath, directory] of this.#directories) {
      if (this.#directories.size <= keep) return;
      if (directory.references > 0) continue;
      this.#directories.delete(relativePath);
      await (await directory.opened.catch(() => undefined))?.handle?.close();
    }
  }
}

/** Replaces the descriptor path in an error message with the path that the user knows. */
function withDisplayPath(error: unknown, { path, shown }: { readonly path: string; readonly shown: string }): unknown {
  if (path === shown || !isOffshoreError(error) || !error.message.includes(`${path}/`)) return error;
  const message = error.message.replaceAll(`${path}/`, joinPath(escapeControls(shown), ''));
  return new OffshoreError(error.code, error.details, { message, cause: error });
}
