// Port: streamed HTTP requests to servers outside the cluster. Implementation: platform/outbound/http-client.ts.

export interface OutboundRequest {
  /** Such as `https://s3.example.org`. */
  readonly origin: string;
  readonly method: string;
  /** With its query, encoded. It is sent without normalization. */
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: readonly Uint8Array[] | undefined;
  /** PEM certificates to trust instead of the public authorities. */
  readonly ca?: string | undefined;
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
