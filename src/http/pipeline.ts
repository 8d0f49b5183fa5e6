// The path of every request from an outside client: admission, the service's response or error, release of what the
// request held, metrics and the access log. One pipeline serves all interfaces of a process.

import { withExactLength } from '../async/exact-length.ts';
import type { Clock } from '../base/clock.ts';
import { memoizeLast3 } from '../base/memoize-last.ts';
import { limits } from '../base/limits.ts';
import type { Metrics } from '../observe/metrics.ts';
import { accountsOf, FairPool } from '../async/fair-pool.ts';
import { chargedBody, pacedRead } from './pacing.ts';
import type { HttpReply } from './reply.ts';
import type { HttpRequest } from './request.ts';
import type { AccessLogEntry, HttpExchange, HttpService, HttpPeer } from './service.ts';

/** Port: one request on a connection. Implementation: roles/http/socket-transport.ts. */
export interface HttpTransport extends Pick<HttpRequest, 'method' | 'target' | 'headers' | 'body' | 'signal'> {
  readonly peer: HttpPeer;
  readonly status: number;
  readonly bytesIn: number;
  readonly bytesOut: number;
  /**
   * Resolves when the response has left the process. A second call after the headers have been sent closes the
   * connection.
   */
  send(reply: HttpReply): Promise<void>;
}

export interface HttpPipelineDeps {
  readonly clock: Clock;
  readonly metrics: Metrics;
  readonly accessLog?: { write(line: AccessLogEntry): void } | undefined;
  readonly refusals: {
    note(
      error: unknown,
      request: { readonly route: string; readonly address: string; readonly user?: string | undefined },
    ): void;
  };
}

export class HttpPipeline {
  readonly #deps: HttpPipelineDeps;
  readonly #memory = new FairPool({ resource: 'memory', size: limits.httpMemoryBytesMax });
  readonly #readAhead = new FairPool({ resource: 'read-ahead', size: limits.httpFastReadsMax });

  constructor(deps: HttpPipelineDeps) {
    this.#deps = deps;
  }

  /** Rejects only for a bug. */
  async serve(transport: HttpTransport, service: HttpService): Promise<void> {
    const startedMs = this.#deps.clock.monotonicMs();
    const releases: (() => void)[] = [];
    let isFinished = false;
    // Work that the client has abandoned can still acquire a resource after the response has ended.
    const exchange = this.#open(
      transport,
      service,
      (release) => void (isFinished ? release() : releases.push(release)),
    );
    try {
      await transport.send(withDefaultHeaders(await service.handle(exchange), exchange, service));
    } catch (error) {
      await transport.send(withDefaultHeaders(service.errorResponse(error, exchange), exchange, service));
    } finally {
      isFinished = true;
      for (const release of releases) release();
    }
    this.#record(transport, exchange, this.#deps.clock.monotonicMs() - startedMs);
  }

  #open(transport: HttpTransport, service: HttpService, atEnd: HttpRequest['atEnd']): HttpExchange {
    const { clock, refusals } = this.#deps;
    const { method, target, headers, signal, peer } = transport;
    const { address } = peer;
    const queryAt = target.indexOf('?');
    const path = queryAt < 0 ? target : target.slice(0, queryAt);
    const isSecure = peer.protocol === 'tls' || headers.get('x-forwarded-proto')?.startsWith('https') === true;
    const declaredBytes = headers.has('content-length') ? Number(headers.get('content-length')) : undefined;
    let accounts = unauthenticated;
    const takeMemory = async (): Promise<void> => {
      const bytes = Math.min(declaredBytes || service.bodyBufferBytes, service.bodyBufferBytes);
      atEnd(await this.#memory.take(accounts, bytes, signal));
    };
    const exchange: HttpExchange = {
      request: {
        method,
        target,
        path,
        query: new URLSearchParams(queryAt < 0 ? undefined : target.slice(queryAt)),
        headers,
        header: (name) => headers.get(name),
        origin: `${isSecure ? 'https' : 'http'}://${headers.get('host') ?? 'localhost'}`,
        base: '',
        address,
        atMs: clock.wallMs(),
        body: chargedBody(withExactLength(transport.body, declaredBytes), takeMemory),
        signal,
        atEnd,
        reserve: (bytes) => atEnd(this.#memory.mustTake(accounts, bytes)),
        read: (file, range, cache) =>
          pacedRead(file, range, { signal, cache, clock, tryReadAhead: () => this.#readAhead.tryTake(accounts) }),
      },
      peer,
      record: { path, user: undefined },
      route: 'none',
      headers: {},
      admit: (requests, user, credential) => {
        accounts = cachedAccountsOf(user, credential, address);
        atEnd(requests.mustTake(accounts));
        peer.prove();
      },
      logRefusal: (error) => refusals.note(error, { route: exchange.route, address, user: exchange.record.user }),
    };
    return exchange;
  }

  #record({ status, bytesIn, bytesOut }: HttpTransport, { request, route, record }: HttpExchange, ms: number): void {
    const { metrics, accessLog } = this.#deps;
    metrics.count('offshore_requests_total', { route, status });
    metrics.observe('offshore_request_seconds', { route }, ms / 1000);
    if (bytesIn > 0) metrics.count('offshore_body_bytes_total', { direction: 'in' }, bytesIn);
    if (bytesOut > 0) metrics.count('offshore_body_bytes_total', { direction: 'out' }, bytesOut);
    const { atMs, address, method } = request;
    accessLog?.write({ time: new Date(atMs).toISOString(), address, method, ...record, status, ms: Math.round(ms) });
  }
}

const cachedAccountsOf = memoizeLast3(accountsOf);
const unauthenticated = accountsOf('', '', '');

/** A 405 response must have `Allow` (RFC 9110, 15.5.6). */
function withDefaultHeaders(reply: HttpReply, exchange: HttpExchange, { methods }: HttpService): HttpReply {
  const headers = { ...exchange.headers, ...reply.headers };
  if (reply.status === 405) headers['allow'] ??= methods.filter((each) => each !== exchange.request.method).join(', ');
  return { status: reply.status, headers, body: reply.body };
}
