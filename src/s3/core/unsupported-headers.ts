// Request headers for features that are not implemented. Every operation refuses them by name, so that none is silently
// ignored.

import { checksumAlgorithms } from '../../model/s3.ts';
import { S3Error } from './errors.ts';
import type { S3Request } from './request.ts';

const checksumSuffixes = [...checksumAlgorithms.map((each) => each.toLowerCase()), 'algorithm', 'mode', 'type'];

/** For each header, the only value that matches the cluster's behaviour. */
const supportedValues = new Map([
  ['x-amz-bucket-namespace', 'global'],
  ['x-amz-server-side-encryption-bucket-key-enabled', 'false'],
  ['x-amz-transition-default-minimum-object-size', 'all_storage_classes_128K'],
  ['x-minio-extract', 'false'],
  ['x-minio-force-delete', 'false'],
]);

const unsupported =
  /^x-amz-(?:mfa$|write-offset-bytes$|rename-source|object-lock-(?!(?:mode|retain-until-date|legal-hold)$))/;

const unsupportedByMethod: Readonly<Partial<Record<string, readonly string[]>>> = {
  PUT: ['content-range', 'if-modified-since', 'if-unmodified-since'],
  DELETE: ['if-none-match', 'if-modified-since', 'if-unmodified-since'],
};

/** Nearly every request has these, and none of the checks concerns them. */
const commonHeaders = new Set([
  'host',
  'user-agent',
  'authorization',
  'content-length',
  'x-amz-date',
  'x-amz-content-sha256',
]);

export function checkHeaders({ method, headers }: Pick<S3Request, 'method' | 'headers'>): void {
  for (const [name, value] of headers) {
    if (commonHeaders.has(name)) continue;
    if (/^x-amz-(?:copy-source-server-side-encryption|server-side-encryption-(?!bucket-key-enabled$))/.test(name))
      throw new S3Error(
        'NotImplemented',
        'Server-side encryption is not supported with KMS or customer keys. Use AES256, or client-side encryption',
      );
    if (unsupported.test(name) || unsupportedByMethod[method]?.includes(name) === true)
      throw new S3Error('NotImplemented', `The header ${name} is not supported`);
    if (value !== (supportedValues.get(name) ?? value))
      throw new S3Error(
        'NotImplemented',
        `The header ${name} is only supported with the value ${supportedValues.get(name)}`,
      );
    if (name === 'x-amz-bucket-object-lock-enabled' && !/^(?:true|false)$/i.test(value))
      throw new S3Error('InvalidArgument', `The header ${name} must be true or false`);
    if (name.startsWith('x-amz-checksum-') && !checksumSuffixes.includes(name.slice('x-amz-checksum-'.length)))
      throw new S3Error(
        'InvalidRequest',
        `The header ${name} is not supported. The supported checksums are ${checksumAlgorithms.join(', ')}`,
      );
  }
}
