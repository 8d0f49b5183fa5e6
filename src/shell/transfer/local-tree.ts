// Accesses a local tree so that symbolic links cannot redirect it. Each directory is opened relative to its parent
// without following links, and is held open while in use. A link on the path is rejected, even if it is created
// concurrently.

import { constants } from 'node:fs';
import type * as fs from 'node:fs/promises';
import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import { baseName, joinPath } from '../../base/fs-path.ts';
import { limits } from '../../base/limits.ts';
import { escapeControls } from '../core/format.ts';
import { checked, guarded, statLocal } from '../files/local-files.ts';
import { openPlace } from './open-place.ts';

/** An open directory, and the number of calls that are using it. */
interface Folder {
  readonly opened: Promise<{ readonly path: string; readonly handle: fs.FileHandle | undefined }>;
  users: number;
}

export class LocalTree {
  readonly #top: string;
  readonly #topLink: 'follow' | 'refuse';
  /** Open directories by relative path, in LRU order (most recently used last). */
  readonly #folders = new Map<string, Folder>();

  /** The options say whether the root itself may be a link to a directory. */
  constructor(options: { readonly top: string; readonly topLink: 'follow' | 'refuse' }) {
    this.#top = options.top;
    this.#topLink = options.topLink;
  }

  /** The path as shown to the user. */
  pathOf(below: string): string {
    return below === '' ? this.#top : joinPath(this.#top, below);
  }

  /**
   * Runs `work` with a path that refers to this name in the opened parent directory. Throws `not-a-directory` if a
   * component of the path is a link.
   */
  async at<T>(below: string, work: (path: string) => Promise<T>): Promise<T> {
    if (below === '') return work(this.#top);
    const parent = below.includes('/') ? below.slice(0, below.lastIndexOf('/')) : '';
    const folder = this.#folder(parent);
    folder.users += 1;
    try {
      const { path } = await folder.opened;
      return await work(joinPath(path, baseName(below))).catch((error: unknown) => {
        throw named(error, { path, shown: this.pathOf(parent) });
      });
    } finally {
      folder.users -= 1;
      await this.#closeIdle(limits.localFoldersOpen);
    }
  }

  /** Call only when no operation is in progress. */
  async close(): Promise<void> {
    await this.#closeIdle(0);
  }

  #folder(below: string): Folder {
    const folder = this.#folders.get(below) ?? { opened: this.#open(below), users: 0 };
    // Do not cache a failure: the directory may exist next time.
    folder.opened.catch(() => this.#folders.delete(below));
    this.#folders.delete(below);
    this.#folders.set(below, folder);
    return folder;
  }

  async #open(below: string): Promise<{ readonly path: string; readonly handle: fs.FileHandle | undefined }> {
    const isFollowed = below === '' && this.#topLink === 'follow';
    const flags = constants.O_DIRECTORY | (isFollowed ? 0 : constants.O_NOFOLLOW);
    return this.at(below, (path) =>
      guarded(this.pathOf(below), async () => {
        const place = await openPlace(checked(path), flags);
        if (place !== undefined) return place;
        // Without O_PATH handles, checking before use is the best that can be done.
        const { kind } = await statLocal(path, isFollowed ? 'final-symlink' : 'never');
        if (kind !== 'directory')
          throw Object.assign(new Error('not a directory'), { code: 'ENOTDIR', syscall: 'open' });
        return { path, handle: undefined };
      }),
    );
  }

  async #closeIdle(keep: number): Promise<void> {
    for (const [below, folder] of this.#folders) {
      if (this.#folders.size <= keep) return;
      if (folder.users > 0) continue;
      this.#folders.delete(below);
      await (await folder.opened.catch(() => undefined))?.handle?.close();
    }
  }
}

/** Replaces the descriptor path in an error message with the path that the user knows. */
function named(error: unknown, { path, shown }: { readonly path: string; readonly shown: string }): unknown {
  if (path === shown || !isOffshoreError(error) || !error.message.includes(`${path}/`)) return error;
  const message = error.message.replaceAll(`${path}/`, joinPath(escapeControls(shown), ''));
  return new OffshoreError(error.code, error.details, { message, cause: error });
}
