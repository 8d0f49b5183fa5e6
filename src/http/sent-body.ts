// What the headers of an upload say about its body, where storing the body as the file would be wrong.

import { OffshoreError } from '../base/errors.ts';
import type { Header } from './conditions.ts';

/** Its message is written for strangers and names nothing of the cluster. */
export class BodyRefusal extends OffshoreError {}

/**
 * Throws unless the body is the file itself, whole. A part cannot be put behind what an earlier try sent, as `curl -C` asks, because uploads that break off
 * leave nothing: what is at the path is another file, or an older version (RFC 9110, section 14.5).
 */
export function mustSendFile(header: Header): void {
  const range = header('content-range');
  if (range !== undefined && !isWhole(range, header('content-length'))) {
    throw new BodyRefusal(
      'bad-request',
      {},
      {
        message:
          'This is a part of a file, and nothing is kept of an upload that broke off. Send the whole file (curl: without -C)',
      },
    );
  }
  const codings = `${header('content-encoding') ?? ''},${header('transfer-encoding') ?? ''}`.toLowerCase().split(',');
  if (codings.some((coding) => !plainCodings.has(coding.trim()))) throw new BodyRefusal('coding-unsupported');
}

/** Those that leave the bytes of a file as they are. */
const plainCodings = new Set(['', 'identity', 'chunked']);

/** `bytes 0-99/100`, of a body of 100 bytes. */
function isWhole(range: string, length: string | undefined): boolean {
  const [, last, bytes] = /^bytes 0-(\d+)\/(\d+)$/i.exec(range) ?? [];
  return last !== undefined && bytes === length && Number(last) + 1 === Number(bytes);
}
