// Connects a gateway's thumbnails to decoder threads, sized for this machine. Nothing is loaded or started until the
// first picture is decoded.

import { availableParallelism, totalmem } from 'node:os';
import { GiB, limits } from '../../base/limits.ts';
import { Thumbnails } from '../../gateway/thumbnails.ts';
import { errorFields } from '../../observe/log.ts';
import { decodeInThread } from '../../platform/thumbnails/decode-in-thread.ts';
import type { RoleDeps } from '../role.ts';

export function openThumbnails({ clock, log }: Pick<RoleDeps, 'clock' | 'log'>): Thumbnails {
  const machineBytes = Math.min(totalmem(), process.constrainedMemory() || Infinity);
  const threads = Math.min(limits.pictureThreadsMax, availableParallelism(), Math.floor(machineBytes / (2 * GiB)));
  const memoryBytesMax = Math.min(limits.pictureMemoryBytesMax, machineBytes / 8);
  return new Thumbnails(
    { threads: Math.max(2, threads) },
    {
      clock,
      decode: (picture, signal) =>
        decodeInThread({ picture, memoryBytesMax }, { clock, folder: __dirname }, signal).catch((error: unknown) => {
          if (!signal.aborted) log.warn('thumbnail.failed', errorFields(error));
          return { kind: 'stopped' };
        }),
    },
  );
}
