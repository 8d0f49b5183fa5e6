// Frees the chunks that a failed upload has sent. Best effort, even after an abort: the rest is collected after the
// grace period. Seeders keep chunks that another upload has used, and the log protects chunks that a file refers to, so
// this is safe whatever the outcome of the publish.

import { within } from '../../async/deadline.ts';
import { isOffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import type { WriteGrant } from '../wire/layout-cache.ts';
import type { NamedChunk } from './chunk-writer.ts';
import type { UploadContext } from './upload-context.ts';

export async function abandonChunks(
  chunks: readonly NamedChunk[],
  grant: WriteGrant,
  { writer, clock }: Pick<UploadContext, 'writer' | 'clock'>,
): Promise<void> {
  if (chunks.length === 0) return;
  try {
    await within(new AbortController().signal, limits.abandonMsMax, clock, (signal) =>
      writer.abandon(chunks, grant, signal),
    );
  } catch (error) {
    if (!isOffshoreError(error)) throw error;
  }
}

/** Whether the cluster refused the file. After other failures the caller may try again, and then reuses the chunks. */
export function isRefusal(error: unknown): boolean {
  if (!isOffshoreError(error) || error.code === 'changed') return false;
  return error.row.status === 507 || (error.row.status >= 400 && error.row.status < 499 && error.row.retry === 'never');
}
