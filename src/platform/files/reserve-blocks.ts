// fallocate(2), which Node.js lacks (docs/decisions/0098).

import { execFile } from 'node:child_process';
import { open } from 'node:fs/promises';
import { promisify } from 'node:util';
import { loadFfi } from '../bundled-file.ts';

type Fallocate = (descriptor: number, mode: number, offset: number, bytes: number) => Promise<unknown>;

let fallocate: Fallocate | undefined;

/** False if the disk is full, or if the system cannot reserve blocks. */
export async function reserveBlocks(path: string, bytes: number): Promise<boolean> {
  fallocate ??= maybeLoadFallocate();
  try {
    if (fallocate === undefined) {
      await promisify(execFile)('fallocate', ['-l', String(bytes), path]);
      return true;
    }
    // The caller's descriptor could be closed and reused while the call waits for a thread.
    const file = await open(path, 'r+');
    return (await fallocate(file.fd, 0, 0, bytes).finally(() => file.close())) === 0;
  } catch {
    return false;
  }
}

function maybeLoadFallocate(): Fallocate | undefined {
  try {
    const call = loadFfi()?.load(null).func('int fallocate(int, int, int64_t, int64_t)');
    return call && (promisify(call.async) as Fallocate);
  } catch {
    return undefined;
  }
}
