// A database checkpoint writes many files and then syncs them one by one. Once a thread shows this pattern, its other
// edited files are synced with the current one, so that all of them take one round trip (docs/decisions/0294).

import { ignoreOffshoreError } from '../base/errors.ts';
import { limits } from '../base/limits.ts';
import type { OpenFile } from './open-file.ts';

export interface SyncBatcherDeps {
  readonly files: () => Iterable<OpenFile>;
  /** The lock logic decides when a locked file is published. */
  readonly isLocked: (file: OpenFile) => boolean;
}

export class SyncBatcher {
  readonly #deps: SyncBatcherDeps;
  /** Threads that have not written since they synced an edited file. */
  readonly #syncing = new Set<number>();

  constructor(deps: SyncBatcherDeps) {
    this.#deps = deps;
  }

  recordWrite(thread: number): void {
    this.#syncing.delete(thread);
  }

  /** A file that fails here stays unpublished, and its own `fsync` or `close` reports that. */
  async maybeSyncOthers(file: OpenFile, thread: number): Promise<void> {
    if (!file.isEditedBy(thread)) return;
    if (!this.#syncing.delete(thread)) {
      if (this.#syncing.size >= limits.mountSyncingThreadsMax) this.#syncing.clear();
      this.#syncing.add(thread);
      return;
    }
    const { files, isLocked } = this.#deps;
    const edited = [...files()].filter((each) => each.isEditedBy(thread) && !isLocked(each));
    edited.length = Math.min(edited.length, limits.mountSyncedTogetherMax);
    // Small files join the open group, which the publish of a large one would close.
    await syncAll(edited.filter(({ info }) => info.bytes <= limits.mountHeldFileBytesMax));
    await syncAll(edited.filter(({ info }) => info.bytes > limits.mountHeldFileBytesMax));
  }
}

async function syncAll(files: readonly OpenFile[]): Promise<void> {
  await Promise.all(files.map((file) => file.sync().catch(ignoreOffshoreError)));
}
