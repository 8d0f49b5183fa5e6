// After `reupload`: makes stored chunks valid under a new stamp. One that too few seeders hold is read from those that
// have it, and sent again.

import { forEachLimit } from '../../async/for-each-limit.ts';
import { limits } from '../../base/limits.ts';
import type { WriteGrant } from '../wire/layout-cache.ts';
import type { NamedChunk } from '../write/chunk-writer.ts';
import { sendChunk } from '../write/store-chunk.ts';
import type { EditContext } from './file-base.ts';

export async function renewChunks(
  file: { readonly path: string; readonly storageClass: string },
  chunks: readonly NamedChunk[],
  context: EditContext,
  signal: AbortSignal,
): Promise<WriteGrant> {
  const { layouts, writer, reader } = context;
  const grant = await layouts.grant(file.storageClass, signal);
  for (let at = 0; at < chunks.length; at += limits.touchChunksMax) {
    const batch = chunks.slice(at, at + limits.touchChunksMax);
    const holders = await writer.touch(batch, grant, signal);
    await forEachLimit(
      batch.filter((each) => !writer.judge(each, holders.get(each.chunk) ?? new Set(), grant).enough),
      limits.chunksInFlightDefault,
      async ({ chunk, bytes }, inner) => {
        await sendChunk({ chunk, bytes: await reader.read({ ...file, chunk, bytes }, inner) }, grant, context, inner);
      },
      signal,
    );
  }
  return grant;
}
