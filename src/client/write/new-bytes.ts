// Measures the space that a file would take on the seeders, without sending it. A file that is larger than the free
// space may still fit: holes take no space, and neither do chunks that the cluster already has.

import { forEachLimit } from '../../async/for-each-limit.ts';
import { isZero } from '../../base/bytes.ts';
import type { ChunkId } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { WriteGrant } from '../wire/layout-cache.ts';
import type { SourceChunk } from './chunker.ts';
import type { UploadContext } from './upload-context.ts';

/** Calls `mustFit` with the growing sum, so that reading stops as soon as it is too large. */
export async function measureNewBytes(
  chunks: AsyncIterable<SourceChunk>,
  { grant, mustFit }: { readonly grant: WriteGrant; readonly mustFit: (bytes: number) => void },
  { hasher, writer }: Pick<UploadContext, 'hasher' | 'writer'>,
  signal: AbortSignal,
): Promise<void> {
  const seen = new Set<ChunkId>();
  let newBytes = 0;
  const measure = async ({ bytes, release }: SourceChunk, inner: AbortSignal): Promise<void> => {
    const chunk = await (isZero(bytes) ? undefined : hasher.name(bytes));
    release();
    if (chunk === undefined || seen.has(chunk)) return;
    seen.add(chunk);
    const reference = { chunk, bytes: bytes.length };
    const holders = (await writer.touch([reference], grant, inner)).get(chunk) ?? new Set();
    if (!writer.judge(reference, holders, grant).enough) newBytes += bytes.length;
    mustFit(newBytes);
  };
  await forEachLimit(chunks, limits.chunksInFlightDefault, measure, signal);
}
