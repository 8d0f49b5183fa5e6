// Ways into a tree of the local disk that no symbolic link can bend: each directory is opened from the one above it, without following links, and stays
// the same one for as long as it is used. A link that stands in the tree, or is put there meanwhile, is refused.

import { constants } from 'node:fs';
import type * as fs from 'node:fs/promises';
import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import { baseName, joinPath } from '../../base/fs-path.ts';
import { limits } from '../../base/limits.ts';
import { escapeControls } from '../core/format.ts';
import { checked, guarded, statLocal } from '../files/local-files.ts';
import { openPlace } from './open-place.ts';

/** A directory in use, and how many calls use it. */
interface Folder {
  readonly opened: Promise<{ readonly path: string; readonly handle: fs.FileHandle | undefined }>;
  users: number;
}

export class LocalTree {
  readonly #top: string;
  readonly #topLink: 'follow' | 'refuse';
  /** By path below the top, the one used last at the end. */
  readonly #folders = new Map<string, Folder>();

  /** `topLink`: whether the top itself may be a link to a directory. */
  constructor(options: { readonly top: string; readonly topLink: 'follow' | 'refuse' }) {
    this.#top = options.top;
    this.#topLink = options.topLink;
  }

  /** As people name it. */
  pathOf(below: string): string {
    return below === '' ? this.#top : joinPath(this.#top, below);
  }

  /** Works on a path that means this name of this very directory. Throws `not-a-directory` when a part of the way is a link. */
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

  /** Once nothing is under way. */
  async close(): Promise<void> {
    await this.#closeIdle(0);
  }

  #folder(below: string): Folder {
    const folder = this.#folders.get(below) ?? { opened: this.#open(below), users: 0 };
    // It may be there the next time.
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
        // A system without such ways: the look before is the best there is.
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

/** The error says the path that people know. */
function named(error: unknown, { path, shown }: { readonly path: string; readonly shown: string }): unknown {
  if (path === shown || !isOffshoreError(error) || !error.message.includes(`${path}/`)) return error;
  const message = error.message.replaceAll(`${path}/`, joinPath(escapeControls(shown), ''));
  return new OffshoreError(error.code, error.details, { message, cause: error });
}
