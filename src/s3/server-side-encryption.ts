// SSE-S3. The nodes encrypt their disks, so a request changes nothing: it is accepted once all nodes encrypt new data, and
// objects are reported as encrypted only once all older data has been converted.

import { authorize } from './authorized-request.ts';
import type { S3Call, S3Handler } from './call.ts';
import { S3Error } from './core/errors.ts';

export const sseHeader = 'x-amz-server-side-encryption';

export async function mustEncryptNewData({ cluster, signal }: S3Call): Promise<void> {
  if (cluster.encrypted() === 'none') await cluster.refreshEncryption(signal);
  if (cluster.encrypted() === 'none')
    throw new S3Error(
      'NotImplemented',
      'Server-side encryption is not supported until the disks are encrypted. To encrypt them, root runs: offshore encrypt on',
    );
}

export function mustBeAes256(algorithm: string | undefined): void {
  if (algorithm?.startsWith('aws:'))
    throw new S3Error('NotImplemented', `Server-side encryption with ${algorithm} is not supported. Use AES256`);
  if (algorithm !== 'AES256')
    throw new S3Error('InvalidArgument', 'The server-side encryption algorithm must be AES256');
}

/** For a request that has the header. */
export async function checkSseHeader(call: S3Call): Promise<void> {
  const { method, headers, key } = call.request;
  await mustEncryptNewData(call);
  if (key === '' || (method !== 'PUT' && method !== 'POST'))
    throw new S3Error('InvalidArgument', `The header ${sseHeader} can only be used to write an object`);
  // A policy that requires AES256 denies other values before they are validated.
  if (headers.get(sseHeader) !== 'AES256')
    await authorize(call, { right: 'write', need: 'write', action: 'PutObject' });
  mustBeAes256(headers.get(sseHeader));
}

/** For operations that read or write the bytes of an object. */
export function reportingSse(handler: S3Handler): S3Handler {
  return (call) =>
    call.cluster.encrypted() === 'all'
      ? handler(call).then((reply) => ({ ...reply, headers: { ...reply.headers, [sseHeader]: 'AES256' } }))
      : handler(call);
}
