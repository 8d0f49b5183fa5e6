// How the parts of a multipart upload are cut into chunks. The content id of the object depends on it, so a restore cuts the same way.

import { KiB, limits, MiB } from '../base/limits.ts';

/**
 * All chunks of a file but the last have one length. So a part is cut into equal chunks where that is possible: equal parts then join without a copy,
 * although they arrive at different processes.
 */
export function chunkBytesOfPart(bytes: number): number {
  const usual = limits.chunkBytesDefault;
  if (bytes <= usual || (bytes % (64 * KiB) !== 0 && bytes % 1000 !== 0)) return usual;
  for (let count = Math.ceil(bytes / usual); bytes / count >= MiB; count += 1)
    if (bytes % count === 0) return bytes / count;
  return usual;
}
