// How the parts of a multipart upload are split into chunks. The object's content id depends on it, so a restore splits
// them the same way.

import { KiB, limits, MiB } from '../base/limits.ts';

/**
 * All chunks of a file except the last have the same length. A part is therefore split into equal chunks where
 * possible, so that equal parts can be joined without a copy even if different processes received them.
 */
export function chunkBytesOfPart(bytes: number): number {
  const defaultBytes = limits.chunkBytesDefault;
  if (bytes <= defaultBytes || (bytes % (64 * KiB) !== 0 && bytes % 1000 !== 0)) return defaultBytes;
  for (let count = Math.ceil(bytes / defaultBytes); bytes / count >= MiB; count += 1)
    if (bytes % count === 0) return bytes / count;
  return defaultBytes;
}
