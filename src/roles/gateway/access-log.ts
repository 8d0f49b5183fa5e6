// `--access-log FILE` of a gateway or an S3 role: one JSON line per request, without link secrets or query strings.

import { createWriteStream, openSync, type WriteStream } from 'node:fs';
import { messageOf, OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import type { AccessLogEntry } from '../../http/service.ts';

export class AccessLog {
  readonly #stream: WriteStream;

  /** Throws `bad-option` when the file cannot be opened. */
  constructor(path: string) {
    try {
      this.#stream = createWriteStream(path, { fd: openSync(path, 'a', 0o640) });
    } catch (cause) {
      throw new OffshoreError(
        'bad-option',
        { option: '--access-log' },
        { cause, message: `--access-log: ${messageOf(cause)}` },
      );
    }
    // A full disk must not stop the gateway.
    this.#stream.on('error', () => undefined);
  }

  /** Lines are dropped while the disk cannot keep up. */
  write(line: AccessLogEntry): void {
    if (this.#stream.writable && this.#stream.writableLength < limits.streamBufferBytesMax)
      this.#stream.write(`${JSON.stringify(line)}\n`);
  }

  close(): Promise<void> {
    return new Promise((resolve) => this.#stream.close(() => resolve()));
  }
}
