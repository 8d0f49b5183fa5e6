// Rechunks a file when that pays: into smaller chunks before a small change, and into larger chunks when a growing file
// would outgrow its manifest.

import type { ByteSpan } from '../core/chunk-plan.ts';
import { fileBytesMax, mustFit } from '../core/chunk-plan.ts';
import { rechunkProbability, chunkBytesAfter } from '../core/chunk-size.ts';
import type { FileBase } from './file-base.ts';
import type { UploadContext } from '../write/upload-context.ts';

/** The base to apply the change to. `spans` are the modified ranges, sorted and disjoint. */
export function rechunkForChange(
  base: FileBase,
  { spans, fileBytes }: { readonly spans: readonly ByteSpan[]; readonly fileBytes: number },
  { chunkBytes, rng }: Pick<UploadContext, 'chunkBytes' | 'rng'>,
): FileBase {
  // An entirely new file counts as written sequentially.
  if (base.bytes === 0 || spans.length === 0) return base;
  // So does a download that is published as it grows, while each step adds more than the last chunk that it rewrites.
  const [{ start, end } = { start: 0, end: 0 }] = spans;
  if (start === base.bytes && end === fileBytes && end - start >= start % base.chunkBytes) return base;
  const change = { spans, fileBytes, dataBytes: base.dataBytes, chunkBytes: base.chunkBytes };
  const probability = rechunkProbability(change, chunkBytes);
  return probability > 0 && rng() < probability ? base.cutAnew(chunkBytesAfter(change, chunkBytes)) : base;
}

/**
 * The base for a file that will grow to this length. Throws `file-too-large` if even the largest chunks cannot hold it.
 */
export function rechunkForLength(
  path: string,
  base: FileBase,
  fileBytes: number,
  { chunkBytes }: Pick<UploadContext, 'chunkBytes'>,
): FileBase {
  if (fileBytes <= fileBytesMax(base.chunkBytes)) return base;
  mustFit(path, fileBytes, Math.max(chunkBytes, base.chunkBytes));
  return base.cutAnew(chunkBytes);
}
