// Stores concurrent small writes in groups, as `put -r` does: their bytes share chunks, and one log entry publishes them.
// Each write has its own outcome. An aborted write is dropped unless its group has been sent.

import { orAborted } from '../async/abort.ts';
import { OffshoreError } from '../base/errors.ts';
import { libraryLimits } from '../base/limits/library.ts';
import { limits } from '../base/limits.ts';
import type { RemoteFiles, TreeFile } from '../client/remote-files.ts';
import { nodeClock } from '../platform/node-clock.ts';

interface Write {
  readonly file: TreeFile;
  readonly signal: AbortSignal;
  resolve(): void;
  reject(error: unknown): void;
}

export class WriteGroups {
  readonly #files: RemoteFiles;
  readonly #closing: AbortSignal;
  readonly #waiting = new Set<Write>();
  #groupsInFlight = 0;
  #isScheduled = false;

  constructor(files: RemoteFiles, closing: AbortSignal) {
    this.#files = files;
    this.#closing = closing;
  }

  write(file: TreeFile, signal: AbortSignal): Promise<void> {
    if (this.#waiting.size >= libraryLimits.waitingCallsMax) throw new OffshoreError('overloaded');
    this.#schedule();
    return orAborted(
      new Promise((resolve, reject) => void this.#waiting.add({ file, signal, resolve, reject })),
      signal,
    );
  }

  /** Waits for the other writes of this turn of the event loop. */
  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    nodeClock.schedule(0, () => {
      this.#isScheduled = false;
      while (this.#waiting.size > 0 && this.#groupsInFlight < limits.transfersDefault)
        void this.#send(this.#takeGroup());
    });
  }

  /** Outcomes name only a path, so a group has each path once. */
  #takeGroup(): ReadonlyMap<string, Write> {
    const group = new Map<string, Write>();
    let bytes = 0;
    for (const write of this.#waiting) {
      const { path, source } = write.file;
      bytes += source.bytes;
      if (group.has(path) || group.size === limits.treeGroupFilesMax || bytes > limits.treeGroupBytesMax) break;
      this.#waiting.delete(write);
      if (!write.signal.aborted) group.set(path, write);
    }
    return group;
  }

  async #send(group: ReadonlyMap<string, Write>): Promise<void> {
    async function* files(): AsyncGenerator<TreeFile> {
      for (const { file } of group.values()) yield file;
    }
    this.#groupsInFlight += 1;
    try {
      for await (const outcome of this.#files.uploadTree(files(), { signal: this.#closing })) {
        if (outcome.ok) group.get(outcome.path)?.resolve();
        else group.get(outcome.path)?.reject(outcome.error);
      }
    } catch (error) {
      for (const { reject } of group.values()) reject(error);
    }
    this.#groupsInFlight -= 1;
    this.#schedule();
  }
}
