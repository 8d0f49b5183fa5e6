// In a store that is used as a queue, LevelDB never takes the deletions down to its oldest tables. This compacts such a
// store whenever its tables have grown too large. It goes by their size, so restarts do not postpone it.

import { limits } from '../../base/limits.ts';

export interface Tables {
  bytes(): Promise<number>;
  compact(): Promise<void>;
}

export class QueueCompactor {
  readonly #tables: Tables;
  readonly #slackBytes: number;
  /** What the last compaction left. */
  #liveBytes = 0;
  #uncheckedBytes = 0;
  #running: Promise<void> | undefined;

  constructor(tables: Tables, slackBytes: number) {
    this.#tables = tables;
    this.#slackBytes = slackBytes;
  }

  /** Only a store that accepts writes is compacted, so one that starts on a full disk is left alone. */
  noteWritten(bytes: number): void {
    this.#uncheckedBytes += bytes;
    if (this.#uncheckedBytes < limits.queueCheckBytes || this.#running !== undefined) return;
    this.#uncheckedBytes = 0;
    this.#running = this.#check()
      // After a failed compaction LevelDB fails the next write, which reports the cause.
      .catch(() => undefined)
      .finally(() => {
        this.#running = undefined;
      });
  }

  async whenIdle(): Promise<void> {
    await this.#running;
  }

  async #check(): Promise<void> {
    if ((await this.#tables.bytes()) <= 2 * this.#liveBytes + this.#slackBytes) return;
    await this.#tables.compact();
    this.#liveBytes = await this.#tables.bytes();
  }
}
