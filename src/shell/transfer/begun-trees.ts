// Trees on their way to a name that was not there before. When such a command is broken off and repeated the name is there, and would mean "into it";
// a mark on the local disk says that the same command is to go on at the same place.

import * as fs from 'node:fs/promises';
import { encodeUtf8 } from '../../base/utf8.ts';
import { errnoOf } from '../files/local-files.ts';
import type { StreamingHash } from '../shell-io.ts';

/** A tree and the name that it was to get, as absolute paths. */
export interface BegunTree {
  readonly from: string;
  readonly to: string;
}

export class BegunTrees {
  readonly #deps: { readonly folder: string | undefined; readonly sha256: () => StreamingHash };

  /** Without a folder nothing is ever begun. */
  constructor(deps: { readonly folder: string | undefined; readonly sha256: () => StreamingHash }) {
    this.#deps = deps;
  }

  has(tree: BegunTree): Promise<boolean> {
    return this.#try(tree, async (mark) => void await fs.stat(mark));
  }

  async begin(tree: BegunTree): Promise<void> {
    await this.#try(tree, async (mark, folder) => {
      await fs.mkdir(folder, { recursive: true, mode: 0o700 });
      await fs.writeFile(mark, '', { mode: 0o600 });
    });
  }

  async end(tree: BegunTree): Promise<void> {
    await this.#try(tree, (mark) => fs.rm(mark, { force: true }));
  }

  /** False when the disk refuses: a transfer does not fail for its mark. */
  async #try({ from, to }: BegunTree, call: (mark: string, folder: string) => Promise<void>): Promise<boolean> {
    const { folder, sha256 } = this.#deps;
    if (folder === undefined) return false;
    const name = sha256();
    name.update(encodeUtf8(`${from}\0${to}`));
    try {
      await call(`${folder}/${name.hex().slice(0, 32)}.tree`, folder);
      return true;
    } catch (error) {
      if (errnoOf(error) === undefined) throw error;
      return false;
    }
  }
}
