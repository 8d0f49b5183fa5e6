// The contract between the pipeline and an interface (S3, WebDAV, the console, links).

import type { FairPool } from '../async/fair-pool.ts';
import type { HttpReply } from './reply.ts';
import type { HttpRequest } from './request.ts';

export interface HttpService {
  /** For `Allow`, when a 405 response does not set it. */
  readonly methods: readonly string[];
  /** The maximum memory that one request body uses while it is received. */
  readonly bodyBufferBytes: number;
  /** Authenticates the caller, calls `exchange.admit`, and does the work. */
  handle(exchange: HttpExchange): Promise<HttpReply>;
  /** The response to an error of `handle` or of a response body. Rethrows a failed assertion. */
  errorResponse(error: unknown, exchange: HttpExchange): HttpReply;
}

/** One request in progress. */
export interface HttpExchange {
  readonly request: HttpRequest;
  readonly peer: HttpPeer;
  /** The service's part of the line in the access log. */
  readonly record: Pick<AccessLogEntry, 'link' | 'user' | 'path'>;
  /** The label in metrics and in the log of refusals. */
  route: string;
  /** Added to the response, and to an error response too. */
  headers: NonNullable<HttpReply['headers']>;
  /** Takes a slot until the response ends, and charges all further resources to this caller. Throws `overloaded`. */
  admit(requests: FairPool, user: string, credential: string): void;
  /** Logs the error if it is a refused credential or permission. */
  logRefusal(error: unknown): void;
}

/** The other end of the connection: the client, or a proxy. */
export interface HttpPeer {
  readonly address: string;
  readonly protocol: 'tls' | 'http';
  readonly httpVersion: string;
  /** The port on which this server accepted the connection. */
  readonly localPort: number;
  /** Exempts the connection from the limit on unauthenticated ones. */
  prove(): void;
}

/** Contains neither a link's secret nor a query. */
export interface AccessLogEntry {
  time: string;
  address: string;
  method: string;
  /** The id that `share --list` shows. Absent for a signed link and for an invalid link. */
  link?: string | undefined;
  user?: string | undefined;
  /** For a link, the path below it. For S3, it starts with the bucket. */
  path: string;
  status: number;
  ms: number;
}
