// The outbound HTTP port on Node's client. Unlike `fetch`, it leaves paths and content encodings alone, and does not
// copy bodies. Every HTTP request to a server outside the cluster passes here, and gets the same trust and proxy.

import { type ClientRequest, type IncomingMessage, request as plainRequest } from 'node:http';
import { Agent, type RequestOptions, request as tlsRequest } from 'node:https';
import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import type { SecureContext } from 'node:tls';
import { KiB } from '../../base/limits/measures.ts';
import { mustNotBeAborted, onAbort, toAbortError } from '../../async/abort.ts';
import { totalBytes } from '../../base/bytes.ts';
import { limits } from '../../base/limits.ts';
import type { OutboundHttp } from '../../protocol/outbound.ts';
import { connectionError } from './connection-error.ts';
import { openTunnel, proxyFor, proxyRefusal, requestToProxy } from './proxy.ts';
import { trustedContext } from './trust.ts';

/** By default a socket reads 64 KiB at a time into new memory. The HTTP parser copies bodies, so one buffer serves all sockets. */
const onread = {
  buffer: Buffer.allocUnsafeSlow(512 * KiB),
  callback(this: Socket, length: number, buffer: Uint8Array): boolean {
    if (!this.emit('data', buffer.subarray(0, length))) this.destroy();
    return true;
  },
};

export const outboundHttp: OutboundHttp = ({ origin, method, path, headers, body, ca, idleMs }, signal) =>
  new Promise((resolve, reject) => {
    mustNotBeAborted(signal);
    const server = new URL(origin);
    const proxy = proxyFor(server);
    const name = proxy === undefined ? origin : `${origin} through the proxy ${proxy.host}`;
    // The body of a destroyed request reports only that its connection was closed.
    let stall: Error | undefined;
    const toError = (cause: unknown): unknown =>
      signal.aborted ? toAbortError(signal) : connectionError(name, stall ?? cause);
    // Some firewalls refuse a request without a user agent.
    const all = {
      host: server.host,
      'user-agent': 'offshore',
      ...headers,
      ...(body && { 'content-length': totalBytes(body) }),
    };
    const outgoing = startRequest(
      server,
      proxy,
      { method, path, headers: all, timeout: idleMs ?? limits.remoteIdleMsMax },
      ca,
    );
    const abort = (): void => {
      // A request that waits for its tunnel has no socket yet, and reports nothing.
      reject(toAbortError(signal));
      outgoing.destroy(new Error('aborted'));
    };
    outgoing.once('close', onAbort(signal, abort));
    outgoing.on('timeout', () => {
      stall = new Error('it stopped responding');
      outgoing.destroy(stall);
    });
    outgoing.on('error', (error) => reject(toError(error)));

    async function* bodyOf(incoming: IncomingMessage): AsyncGenerator<Uint8Array, void, undefined> {
      try {
        yield* incoming;
      } catch (error) {
        throw toError(error);
      } finally {
        // After an early refusal, the caller may reuse the memory of the request's body.
        if (!outgoing.writableFinished) outgoing.destroy();
      }
    }
    outgoing.on('response', (incoming) => {
      if (proxy !== undefined && incoming.statusCode === 407)
        return void outgoing.destroy(proxyRefusal(proxy, server.host, 407));
      const pairs = Object.entries(incoming.headers).map(([name, value]) => [name, String(value)] as const);
      resolve({ status: incoming.statusCode ?? 0, headers: new Map(pairs), body: bodyOf(incoming) });
    });
    for (const part of body ?? []) outgoing.write(part);
    outgoing.end();
  });

function startRequest(
  server: URL,
  proxy: URL | undefined,
  options: RequestOptions,
  ca: string | undefined,
): ClientRequest {
  if (server.protocol === 'https:') return tlsRequest(server, { ...options, agent: agentOf(trustedContext(ca)) });
  if (proxy !== undefined) return requestToProxy(proxy, { ...options, path: server.origin + options.path });
  return plainRequest(server, { ...options, ...{ onread } });
}

/** A connection is reused only under the trust that verified it. */
const agents = new WeakMap<SecureContext, Agent>();

function agentOf(secureContext: SecureContext): Agent {
  const agent = agents.get(secureContext) ?? new TunnelAgent({ secureContext, keepAlive: true, timeout: 5000 });
  agents.set(secureContext, agent);
  return agent;
}

class TunnelAgent extends Agent {
  override createConnection(
    options: RequestOptions,
    done?: (error: Error | null, socket: Duplex) => void,
  ): Duplex | null | undefined {
    const target = `${options.host?.includes(':') ? `[${options.host}]` : options.host}:${options.port}`;
    const proxy = proxyFor(new URL(`https://${target}`));
    if (proxy === undefined) return super.createConnection(options);
    openTunnel(proxy, target).then(
      (socket) => done?.(null, super.createConnection({ ...options, ...{ socket } }) as Duplex),
      done as (error: Error) => void,
    );
    return undefined;
  }
}
