// The open multipart uploads of a bucket, and each user's share of them.

import { isOffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { nobody } from '../../model/access.ts';
import type { DirectoryEntry, NodeInfo } from '../../model/node-info.ts';
import { reserved } from '../../model/s3.ts';
import { objectRecordOf } from '../../protocol/s3-api.ts';
import type { Call } from '../call.ts';
import { S3Error } from '../core/errors.ts';
import { pathIn } from '../core/keys.ts';
import type { Entered } from '../entered.ts';

/**
 * The name of the user who starts an upload. Users admitted by a policy all act as the bucket's owner, so the uid does
 * not distinguish them.
 */
export function initiatorOf({ ticket }: Call): string {
  return ticket?.user.name ?? nobody.name;
}

/**
 * `all` is the bucket's uploads directory. A user may open another upload while holding fewer than remain free, so
 * there is always room for the next user.
 */
export async function checkUploadShare(call: Call, entered: Entered, all: NodeInfo | undefined): Promise<void> {
  const open = all?.children ?? 0;
  const free = limits.s3UploadsMax - open;
  if (open < free) return;
  let own = 0;
  for await (const { node } of uploadsIn(call, entered)) {
    const { writer } = objectRecordOf(node) ?? {};
    if (writer === undefined ? node.uid === entered.user.uid : writer === initiatorOf(call)) own += 1;
  }
  if (own >= free)
    throw new S3Error(
      'QuotaExceeded',
      `Too many open uploads in this bucket (you have ${own}). Complete or abort some first`,
    );
}

export async function* uploadsIn(
  { request, signal }: Call,
  { client }: Entered,
): AsyncGenerator<DirectoryEntry, void, undefined> {
  try {
    yield* client.files.list(pathIn(request.bucket, [reserved.uploads]), signal, undefined, 'none');
  } catch (error) {
    if (!isOffshoreError(error, 'not-found')) throw error;
  }
}
