// The request that S3, WebDAV, the console and links see. It has no socket, and everything that it holds is charged to
// its caller's share.

import type { ByteRange } from '../base/byte-range.ts';
import { concatBytes } from '../base/bytes.ts';
import { OffshoreError } from '../base/errors.ts';
import type { BlockCache } from '../client/read/block-cache.ts';
import type { RemoteFile } from '../client/remote-files.ts';
import type { HeaderGetter } from './conditions.ts';

export interface HttpRequest {
  readonly method: string;
  /** Path and query, not decoded. */
  readonly target: string;
  /** Not decoded, without the query and without `base`. */
  readonly path: string;
  readonly query: URLSearchParams;
  /** By lower-case name; the values of a repeated header are joined with commas. */
  readonly headers: ReadonlyMap<string, string>;
  readonly header: HeaderGetter;
  /** Scheme and host as the client sees them, such as `https://example.org`. */
  readonly origin: string;
  /** The prefix that a proxy has removed from the path, such as `/files`; else empty. Every path in a response starts with it. */
  readonly base: string;
  /** The address of the peer, which may be a proxy. */
  readonly address: string;
  /** The arrival time, in milliseconds since 1970. */
  readonly atMs: number;
  /** Can be read once, and throws if the upload is interrupted. The first read sends `100 Continue`. */
  readonly body: AsyncIterable<Uint8Array>;
  /** Aborts when the client disconnects. */
  readonly signal: AbortSignal;
  /** Runs `release` when the response has been sent, or has failed. */
  readonly atEnd: (release: () => void) => void;
  /** Charges memory to the caller until the response ends. Throws `overloaded` beyond the caller's share. */
  readonly reserve: (bytes: number) => void;
  /** The bytes of a file for the response. Reads ahead only for a fast client, and within the caller's share. */
  readonly read: (file: Pick<RemoteFile, 'read'>, range: ByteRange, cache?: BlockCache) => AsyncIterable<Uint8Array>;
}

/** Throws `body-too-large`. */
export async function readWholeBody(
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
