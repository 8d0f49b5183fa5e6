// Writes to an open file through a second descriptor with O_DSYNC, which returns when the bytes are durable.
// That is one round trip to the thread pool, where a write and an fdatasync are two.

import { constants, writev } from 'node:fs';
import type { FileHandle } from 'node:fs/promises';
import { totalBytes } from '../../base/bytes.ts';
import { limits } from '../../base/limits.ts';
import { reopen } from './reopen.ts';

export class SyncedFile {
  readonly #opened: Promise<FileHandle | undefined>;

  constructor(file: FileHandle) {
    this.#opened = reopen(file, constants.O_WRONLY | constants.O_DSYNC);
  }

  /**
   * Returns false unless all bytes are durable, as on a system without /proc. The caller then writes and syncs as
   * usual.
   */
  async write(offset: number, parts: readonly Uint8Array[]): Promise<boolean> {
    const file = await this.#opened;
    if (file === undefined || parts.length > limits.writePartsMax) return false;
    return new Promise((resolve, reject) => {
      writev(file.fd, [...parts], offset, (error, written) =>
        error ? reject(error) : resolve(written === totalBytes(parts)),
      );
    });
  }

  async close(): Promise<void> {
    await (await this.#opened)?.close();
  }
}
