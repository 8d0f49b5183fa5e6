// Port: streamed HTTP requests to servers outside the cluster. Implementation: platform/outbound/http-client.ts.

import { limits } from '../base/limits.ts';
import { second } from '../base/limits/measures.ts';

export interface OutboundRequest {
  /** Such as `https://s3.example.org`. */
  readonly origin: string;
  readonly method: string;
  /** With its query, encoded. It is sent without normalization. */
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: readonly Uint8Array[] | undefined;
  /** PEM certificates to trust in addition to the system's authorities. */
  readonly ca?: string | undefined;
  /** The request fails if no byte moves for this long. The default is `limits.remoteIdleMsMax`. */
  readonly idleMs?: number;
}

export interface OutboundResponse {
  readonly status: number;
  /** Names are in lower case, and values have one character for each byte. */
  readonly headers: ReadonlyMap<string, string>;
  /** Not decompressed. The caller owns the parts. It must read them all, or abort the request's signal. */
  readonly body: AsyncIterable<Uint8Array>;
}

/** Does not follow redirects. The call and the body throw `remote-unavailable`, or `remote-refused` for a certificate. */
export type OutboundHttp = (request: OutboundRequest, signal: AbortSignal) => Promise<OutboundResponse>;

/** These say that the server is busy or away, and nothing about the request. */
export const transientStatuses: readonly number[] = [408, 429, 502, 503, 504];

/** A date is compared with the server's own clock. 0 if the response asks for no pause. */
export function retryAfterMsOf(headers: OutboundResponse['headers']): number {
  const text = headers.get('retry-after') ?? '';
  const ms = Number(text) * second || Date.parse(text) - Date.parse(headers.get('date') ?? '') || 0;
  return Math.min(Math.max(ms, 0), limits.retryAfterMsMax);
}
