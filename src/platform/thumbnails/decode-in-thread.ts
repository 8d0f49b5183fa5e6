// Decodes one picture on a thread of its own, which exits afterwards. So its memory is returned, a decoder that loops
// can be stopped, and no decoder bug can copy pixels from one picture into the thumbnail of another.

import { Worker } from 'node:worker_threads';
import { onAbort, toAbortError } from '../../async/abort.ts';
import { withTimeout } from '../../async/deadline.ts';
import type { Clock } from '../../base/clock.ts';
import { limits } from '../../base/limits.ts';
import type { Decoded } from '../../model/thumbnail.ts';
import { readBundled } from '../bundled-file.ts';

export interface DecodeJob {
  readonly picture: Uint8Array;
  readonly memoryBytesMax: number;
}

/** `folder` is where the program's bundle is. Throws `timeout`, or the error that kept the thread from running. */
export async function decodeInThread(
  job: DecodeJob,
  { clock, folder }: { readonly clock: Clock; readonly folder: string },
  signal: AbortSignal,
): Promise<Decoded> {
  const source = new TextDecoder().decode(readBundled({ folder, name: 'thumbnailer.cjs' }));
  const transferList = [job.picture.buffer as ArrayBuffer];
  const worker = new Worker(source, { eval: true, workerData: job, transferList, env: {}, execArgv: [] });
  using deadline = withTimeout(signal, limits.pictureDecodeMsMax, clock);
  return await new Promise<Decoded>((resolve, reject) => {
    worker.on('message', resolve).on('error', reject);
    onAbort(deadline.signal, () => reject(toAbortError(deadline.signal)));
  }).finally(() => worker.terminate());
}
