// Rejects uploads whose headers show that the body is not the whole, unencoded file.

import { OffshoreError } from '../base/errors.ts';
import type { HeaderGetter } from './conditions.ts';

/** Its message is safe to show to anonymous clients: it reveals nothing about the cluster. */
export class InvalidBodyError extends OffshoreError {}

/**
 * Throws unless the body is the whole, unencoded file. An upload cannot be resumed as `curl -C` requests, because an
 * interrupted upload stores nothing: the path holds another file or an older version (RFC 9110, section 14.5).
 */
export function checkUploadHeaders(header: HeaderGetter): void {
  const range = header('content-range');
  if (range !== undefined && !isWhole(range, header('content-length'))) {
    throw new InvalidBodyError(
      'bad-request',
      {},
      {
        message: 'Partial and resumed uploads are not supported. Send the whole file (run curl without -C)',
      },
    );
  }
  const codings = `${header('content-encoding') ?? ''},${header('transfer-encoding') ?? ''}`.toLowerCase().split(',');
  if (codings.some((coding) => !plainCodings.has(coding.trim()))) throw new InvalidBodyError('coding-unsupported');
}

/** Codings that leave the bytes of a file unchanged. */
const plainCodings = new Set(['', 'identity', 'chunked']);

/** Whether the range covers the whole file, such as `bytes 0-99/100` with a body of 100 bytes. */
function isWhole(range: string, length: string | undefined): boolean {
  const [, last, bytes] = /^bytes 0-(\d+)\/(\d+)$/i.exec(range) ?? [];
  return last !== undefined && bytes === length && Number(last) + 1 === Number(bytes);
}
