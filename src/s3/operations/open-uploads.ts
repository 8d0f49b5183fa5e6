// The open multipart uploads of a bucket, and each user's share of them.

import { isOffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { nobody } from '../../model/access.ts';
import type { DirectoryEntry, NodeInfo } from '../../model/node-info.ts';
import { reserved } from '../../model/s3.ts';
import { objectRecordOf } from '../../protocol/s3-api.ts';
import type { S3Call } from '../call.ts';
import { S3Error } from '../core/errors.ts';
import { pathIn } from '../core/keys.ts';
import type { AuthorizedRequest } from '../authorized-request.ts';

/**
 * The name of the user who starts an upload. Users admitted by a policy all act as the bucket's owner, so the uid does
 * not distinguish them.
 */
export function initiatorOf({ ticket }: S3Call): string {
  return ticket?.user.name ?? nobody.name;
}

/**
 * A user may open another upload only while holding fewer slots than remain free, so that one user cannot use up the
 * bucket's limit.
 */
export async function checkUploadShare(
  call: S3Call,
  authorized: AuthorizedRequest,
  uploadsDirectory: NodeInfo | undefined,
): Promise<void> {
  const open = uploadsDirectory?.children ?? 0;
  const free = limits.s3UploadsMax - open;
  if (open < free) return;
  let ownCount = 0;
  for await (const { node } of uploadsIn(call, authorized)) {
    const { writer } = objectRecordOf(node) ?? {};
    if (writer === undefined ? node.uid === authorized.user.uid : writer === initiatorOf(call)) ownCount += 1;
  }
  if (ownCount >= free)
    throw new S3Error(
      'QuotaExceeded',
      `Too many open uploads in this bucket (you have ${ownCount}). Complete or abort some first`,
    );
}

export async function* uploadsIn(
  { request, signal }: S3Call,
  { client }: AuthorizedRequest,
): AsyncGenerator<DirectoryEntry, void, undefined> {
  try {
    yield* client.files.list(pathIn(request.bucket, [reserved.uploads]), signal, undefined, 'none');
  } catch (error) {
    if (!isOffshoreError(error, 'not-found')) throw error;
  }
}
