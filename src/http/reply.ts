// The response that S3, WebDAV, the console and links give to a request. It is plain data: only the server writes it to a socket.

export interface HttpReply {
  readonly status: number;
  /** Headers with an undefined value are omitted. */
  readonly headers?: Readonly<Record<string, string | undefined>>;
  readonly body?: string | AsyncIterable<Uint8Array> | Iterable<Uint8Array> | undefined;
}
