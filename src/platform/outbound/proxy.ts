// Chooses the proxy for a server outside the cluster from HTTPS_PROXY, HTTP_PROXY and NO_PROXY, and opens tunnels
// through it. Messages never contain the proxy's password.

import { type ClientRequest, request as plainRequest, type RequestOptions } from 'node:http';
import { request as tlsRequest } from 'node:https';
import { BlockList, isIP, type Socket } from 'node:net';
import { unescape as decodeLeniently } from 'node:querystring';
import { OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { connectionError } from './connection-error.ts';
import { trustedContext } from './trust.ts';

/** This machine is always reached directly. */
const loopback = ['localhost', '127.0.0.0/8', '::1'];

export function proxyFor(server: URL, env: NodeJS.ProcessEnv = process.env): URL | undefined {
  const variable = (name: string): string => (env[name.toLowerCase()] || env[name] || '').trim();
  const name = server.protocol === 'http:' ? 'HTTP_PROXY' : 'HTTPS_PROXY';
  const [text, exceptions] = [variable(name), variable('NO_PROXY').toLowerCase()];
  if (text === '' || [...loopback, ...exceptions.split(/[\s,;]+/)].some((each) => covers(each, server)))
    return undefined;
  const url = text.includes('://') ? text : `http://${text}`;
  if (/^https?:/i.test(url) && URL.canParse(url)) return new URL(url);
  const message = `${name} must have the form http://HOST:PORT. SOCKS is not supported`;
  throw new OffshoreError('remote-refused', {}, { message });
}

export function requestToProxy(proxy: URL, options: RequestOptions): ClientRequest {
  const login = basicAuthorization(proxy);
  const headers = { ...options.headers, ...(login && { 'proxy-authorization': login }) };
  if (proxy.protocol === 'http:') return plainRequest(proxy.origin, { ...options, headers });
  // Otherwise the name in the Host header would be expected in the proxy's certificate.
  const tls = { secureContext: trustedContext(), servername: isIP(bareHost(proxy)) ? '' : proxy.hostname };
  return tlsRequest(proxy.origin, { ...options, headers, ...tls });
}

/** `target`: `HOST:PORT`. If the proxy refuses, the error's details have its `status`. */
export function openTunnel(proxy: URL, target: string): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const options = { method: 'CONNECT', path: target, headers: { host: target }, timeout: limits.outboundIdleMs };
    const outgoing = requestToProxy(proxy, { ...options, agent: false });
    outgoing.on('timeout', () => outgoing.destroy(new Error('it stopped responding')));
    outgoing.on('error', (cause) => reject(connectionError(`the proxy ${proxy.host}`, cause)));
    outgoing.on('connect', ({ statusCode: status = 0 }, socket, head) => {
      // A mail server speaks first.
      socket.setTimeout(0).unshift(head);
      if (status >= 200 && status < 300) return resolve(socket);
      socket.destroy();
      reject(proxyRefusal(proxy, target, status));
    });
    outgoing.end();
  });
}

export function proxyRefusal(proxy: URL, target: string, status: number): OffshoreError {
  const hint =
    status === 407
      ? 'Give its user and password: http://USER:PASSWORD@HOST:PORT'
      : 'To reach the server directly, add it to NO_PROXY.';
  const message = `The proxy ${proxy.host} did not connect to ${target} (HTTP status ${status})`;
  return new OffshoreError(status >= 500 ? 'remote-unavailable' : 'remote-refused', { hint, status }, { message });
}

/** For the user and password in a URL. */
export function basicAuthorization({ username, password }: URL): string | undefined {
  if (username + password === '') return undefined;
  return `Basic ${Buffer.from(decodeLeniently(`${username}:${password}`)).toString('base64')}`;
}

/** `entry`: `*`, a domain or an address with an optional port, or a network such as `10.0.0.0/8`. */
function covers(entry: string, server: URL): boolean {
  const [host, ownPort] = [bareHost(server), server.port || (server.protocol === 'http:' ? '80' : '443')];
  const [, network, bits] = /^(.+)\/(\d+)$/.exec(entry) ?? [];
  if (network !== undefined) {
    const [family, list] = [isIP(host) === 6 ? ('ipv6' as const) : ('ipv4' as const), new BlockList()];
    if (isIP(host) === 0 || isIP(host) !== isIP(network) || Number(bits) > (family === 'ipv6' ? 128 : 32)) return false;
    list.addSubnet(network, Number(bits), family);
    return list.check(host, family);
  }
  const [, name = entry, port = ownPort] = (!isIP(entry) && /^\*?\.?\[?(.+?)\]?(?::(\d+))?$/.exec(entry)) || [];
  return entry === '*' || (port === ownPort && (host === name || (!isIP(host) && host.endsWith(`.${name}`))));
}

function bareHost({ hostname }: URL): string {
  return hostname.replace(/^\[|[\].]$/g, '');
}
