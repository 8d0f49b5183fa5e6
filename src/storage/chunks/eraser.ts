// Overwrites deleted chunks in place, when their data must not be recoverable from the disk. The rest of each record
// stays intact, so a rebuilt index treats such a chunk as damaged.

import { limits } from '../../base/limits.ts';
import type { FileIo } from '../file-io.ts';
import type { QuarantineRow } from './core/index-codec.ts';
import { segmentPath } from './segment-pool.ts';

export class Eraser {
  readonly #directory: string;
  readonly #io: FileIo;

  constructor(options: { readonly folder: string }, deps: { readonly io: FileIo }) {
    this.#directory = options.folder;
    this.#io = deps.io;
  }

  /**
   * The erasure is durable when this resolves. Call it only in the writer's turn, so that nothing is appended
   * concurrently.
   */
  async erase(rows: readonly QuarantineRow[]): Promise<void> {
    for (const slot of new Set(rows.map(({ at }) => at.slot))) {
      const handle = await this.#io.open(segmentPath(this.#directory, slot), 'update');
      try {
        for (const row of rows) {
          if (row.at.slot !== slot) continue;
          const start = row.at.offset + row.headBytes;
          for (let done = 0; done < row.bytes; done += limits.preallocateStepBytes) {
            await handle.write(start + done, [new Uint8Array(Math.min(limits.preallocateStepBytes, row.bytes - done))]);
          }
        }
        await handle.sync();
      } finally {
        await handle.close();
      }
    }
  }
}
