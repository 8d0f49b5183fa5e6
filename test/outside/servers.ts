// Servers on the loopback address that stand in for services outside the cluster, a certificate for them, and a proxy.
// `closeServers` stops them all and restores the environment.

import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer, type IncomingMessage, request, type ServerResponse } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { type AddressInfo, connect, type Server, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { requireProgram } from '../support/skip.ts';
import { makeTempFolder, removeTempFolder } from '../support/temp-folder.ts';

export const { signal } = new AbortController();
const cleanups: (() => unknown)[] = [];

export async function closeServers(): Promise<void> {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
}

export function setVariables(values: Readonly<Record<string, string>>): void {
  for (const [name, value] of Object.entries(values)) {
    const before = process.env[name];
    cleanups.push(() =>
      before === undefined ? delete process.env[name] : Object.assign(process.env, { [name]: before }),
    );
    process.env[name] = value;
  }
}

/** Returns the port. */
export async function listen(server: Server): Promise<number> {
  server.on('connection', (socket) => cleanups.push(() => socket.destroy()));
  cleanups.push(() => server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}

/** Returns the origin. */
export async function serveHttp(
  handle: (request: IncomingMessage, response: ServerResponse, body: string) => unknown,
  tls?: { readonly cert: Buffer; readonly key: Buffer },
): Promise<string> {
  const listener = async (incoming: IncomingMessage, response: ServerResponse) =>
    handle(incoming, response, await text(incoming));
  const port = await listen(tls ? createTlsServer(tls, listener) : createServer(listener));
  return `${tls ? 'https' : 'http'}://127.0.0.1:${port}`;
}

export async function makeCertificate(names = 'IP:127.0.0.1,DNS:*.example.test') {
  requireProgram('openssl');
  const folder = await makeTempFolder();
  cleanups.push(() => removeTempFolder(folder));
  const [path, keyPath] = [`${folder}/ca.pem`, `${folder}/key.pem`];
  const options = 'req -x509 -nodes -subj /CN=home -newkey ec -pkeyopt ec_paramgen_curve:P-256'.split(' ');
  execFileSync('openssl', [...options, '-addext', `subjectAltName=${names}`, '-out', path, '-keyout', keyPath], {
    stdio: 'ignore',
  });
  return { path, cert: readFileSync(path), key: readFileSync(keyPath) };
}

/** It connects every name to the loopback address, and requires the user `me` with the password `p@ss`. */
export async function serveProxy(tunnelStatus = 200) {
  const seen: string[] = [];
  const admits = ({ method, url, headers }: IncomingMessage): boolean => {
    seen.push(`${method} ${url}`);
    return headers['proxy-authorization'] === `Basic ${btoa('me:p@ss')}`;
  };
  const server = createServer((incoming, response) => {
    if (!admits(incoming)) return void response.writeHead(407).end();
    const { port, pathname, search } = new URL(incoming.url ?? '');
    const options = {
      host: '127.0.0.1',
      port,
      path: pathname + search,
      method: incoming.method,
      headers: incoming.headers,
    };
    incoming.pipe(request(options, (reply) => reply.pipe(response.writeHead(reply.statusCode ?? 0, reply.headers))));
  });
  server.on('connect', (incoming, socket: Socket) => {
    const status = admits(incoming) ? tunnelStatus : 407;
    socket.on('error', () => undefined).write(`HTTP/1.1 ${status} Status\r\n\r\n`);
    if (status !== 200) return void socket.end();
    const target = connect(Number(incoming.url?.split(':')[1]), '127.0.0.1').on('error', () => socket.destroy());
    socket.pipe(target).pipe(socket);
  });
  const url = `http://me:p%40ss@127.0.0.1:${await listen(server)}`;
  setVariables({ https_proxy: url, http_proxy: url, no_proxy: ' ' });
  return { url, seen };
}

export function failureOf(work: Promise<unknown>): Promise<string> {
  return work.then(
    () => 'it succeeded',
    (error) => `${error.message}. ${error.details?.hint ?? ''}`,
  );
}
