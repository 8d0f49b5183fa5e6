// Detects conflicts when a tree is copied into an existing tree. As in GNU cp, directories are merged and nothing is
// written through a link to a directory. Callers must query parents before children, and all names of a directory
// consecutively.

import { OffshoreError } from '../../../base/errors.ts';
import { baseName } from '../../../base/fs-path.ts';
import type { RemoteFiles } from '../../../client/remote-files.ts';
import { statIfThere } from '../../../client/stat-if-there.ts';
import type { NodeKind } from '../../../model/node-info.ts';
import { isWithin, parentOf } from '../../core/remote-path.ts';
import { quoteName } from '../../failure.ts';

/** `free`: the path can be created. `exists`: a directory to merge into, or a file to overwrite. */
export type MergeTargetState = 'free' | 'exists' | 'parent-conflict' | OffshoreError;

export class MergeChecker {
  readonly #files: RemoteFiles;
  readonly #signal: AbortSignal;
  /** Newly created directories, which cannot contain conflicts. */
  readonly #created = new Set<string>();
  readonly #conflicts: string[] = [];
  /** The cached listing of the most recently queried directory. */
  #cachedListing: { readonly directory: string; readonly kinds: ReadonlyMap<string, NodeKind> } | undefined;

  constructor(files: RemoteFiles, signal: AbortSignal) {
    this.#files = files;
    this.#signal = signal;
  }

  async checkTarget(path: string, kind: NodeKind): Promise<MergeTargetState> {
    if (this.#conflicts.some((root) => isWithin(root, path))) return 'parent-conflict';
    const directory = parentOf(path);
    const existingKind = this.#created.has(directory)
      ? undefined
      : (await this.#kindsIn(directory)).get(baseName(path));
    if (kind === 'directory') {
      if (existingKind === undefined) this.#created.add(path);
      if (existingKind === undefined || existingKind === 'directory')
        return existingKind === undefined ? 'free' : 'exists';
      this.#conflicts.push(path);
      return new OffshoreError('not-a-directory', {}, { message: `${quoteName(path)} exists and is not a directory` });
    }
    if (kind === 'file' && existingKind === 'symlink' && !(await this.#linkTargetExists(path))) {
      return new OffshoreError('not-found', {}, { message: `Not writing through dangling symlink ${quoteName(path)}` });
    }
    return existingKind === undefined ? 'free' : 'exists';
  }

  async #kindsIn(directory: string): Promise<ReadonlyMap<string, NodeKind>> {
    if (this.#cachedListing?.directory === directory) return this.#cachedListing.kinds;
    const kinds = new Map<string, NodeKind>();
    for await (const { name, node } of this.#files.list(directory, this.#signal)) kinds.set(name, node.kind);
    this.#cachedListing = { directory, kinds };
    return kinds;
  }

  async #linkTargetExists(path: string): Promise<boolean> {
    return (await statIfThere(this.#files, path, 'final-symlink', this.#signal)) !== undefined;
  }
}
