// A request to the console or to WebDAV, free of HTTP servers, and what both do with bodies.

import { concatBytes } from '../base/bytes.ts';
import { OffshoreError } from '../base/errors.ts';
import type { Header } from './conditions.ts';

export interface HttpRequest {
  readonly method: string;
  /** As it came, without its query. */
  readonly path: string;
  readonly query: URLSearchParams;
  readonly header: Header;
  /** When it came, in milliseconds since 1970. */
  readonly atMs: number;
  /** Can be read once; throws when it breaks off. */
  readonly body: AsyncIterable<Uint8Array>;
  readonly signal: AbortSignal;
}

/** Throws `body-too-large`. */
export async function wholeBody(
  { header, body }: Pick<HttpRequest, 'header' | 'body'>,
  bytesMax: number,
): Promise<Uint8Array> {
  const parts: Uint8Array[] = [];
  let bytes = 0;
  if (Number(header('content-length') ?? 0) > bytesMax) throw new OffshoreError('body-too-large', { bytesMax });
  for await (const part of body) {
    bytes += part.length;
    if (bytes > bytesMax) throw new OffshoreError('body-too-large', { bytesMax });
    parts.push(part);
  }
  return concatBytes(parts);
}

export function pathOfNames(names: readonly string[]): string {
  return `/${names.join('/')}`;
}
