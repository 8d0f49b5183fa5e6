// What all clients of outside services share: trust, proxies, retries and the wording of failures.

import { X509Certificate } from 'node:crypto';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { writeFileSync } from 'node:fs';
import type { ClientRequest } from 'node:http';
import { createServer } from 'node:net';
import { text } from 'node:stream/consumers';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { certificatesOf } from '../../src/base/certificate-file.ts';
import { limits } from '../../src/base/limits.ts';
import { boundedFetch } from '../../src/platform/outbound/bounded-fetch.ts';
import { outboundHttp } from '../../src/platform/outbound/http-client.ts';
import { proxyFor } from '../../src/platform/outbound/proxy.ts';
import { retryAfterMsOf } from '../../src/protocol/outbound.ts';
import { textEncodings } from '../support/text-encodings.ts';
import {
  closeServers,
  failureOf,
  listen,
  makeCertificate,
  serveHttp,
  serveProxy,
  setVariables,
  signal,
} from './servers.ts';

const get = async (url: string) => (await boundedFetch(url, {}, signal)).text();
const serveHost = (tls?: Parameters<typeof serveHttp>[1]) =>
  serveHttp((request, response) => response.end(request.headers.host?.split(':')[0]), tls);
const named = (origin: string) => origin.replace('127.0.0.1', 'files.example.test');

test.after.each(closeServers);

test('a file of certificates gives the same result in DER, and in PEM as editors save it', async () => {
  const { cert, key } = await makeCertificate();
  const saved = Object.values(textEncodings).map((encode) => encode(`Bag Attributes\n${key}${cert}`));

  for (const bytes of [new X509Certificate(cert).raw, ...saved]) assert.equal(certificatesOf(bytes), [String(cert)]);
  assert.equal(certificatesOf(key), []);
});

test('an unknown authority is refused with a remedy, which works without a restart', async () => {
  const tls = await makeCertificate();
  const [origin, file] = [await serveHost(tls), `${tls.path}.cer`];
  setVariables({ NODE_EXTRA_CA_CERTS: '', SSL_CERT_FILE: '' });
  assert.match(await failureOf(get(origin)), /is not trusted.*set NODE_EXTRA_CA_CERTS/);

  setVariables({ NODE_EXTRA_CA_CERTS: file });
  assert.match(await failureOf(get(origin)), `NODE_EXTRA_CA_CERTS names ${file}, which cannot be read`);
  writeFileSync(file, new X509Certificate(tls.cert).raw);

  assert.is(await get(origin), '127.0.0.1');
});

test('an authority that was given for one request does not count for the next', async () => {
  const tls = await makeCertificate();
  const request = { origin: await serveHost(tls), method: 'GET', path: '/', headers: {} };

  for await (const _ of (await outboundHttp({ ...request, ca: String(tls.cert) }, signal)).body);

  assert.match(await failureOf(outboundHttp(request, signal)), 'is not trusted');
});

test('HTTPS goes through a tunnel in which the name is verified, and HTTP through the proxy itself', async () => {
  const [tls, { seen }] = [await makeCertificate(), await serveProxy()];
  const [secure, plain] = [await serveHost(tls), await serveHost()];
  setVariables({ SSL_CERT_FILE: tls.path });

  assert.equal(
    [await get(named(secure)), await get(named(plain)), await get(secure)],
    ['files.example.test', 'files.example.test', '127.0.0.1'],
  );
  assert.equal(seen, [`CONNECT ${new URL(named(secure)).host}`, `GET ${named(plain)}/`]);
  assert.match(await failureOf(get(secure.replace('127.0.0.1', 'other.test'))), 'Use a host name that the certificate');
});

test('a proxy that refuses is named, and its password is not', async () => {
  const { url } = await serveProxy(403);
  assert.match(await failureOf(get('https://files.example.test')), /The proxy 127.* 403.*NO_PROXY/);

  const wrong = url.replace('p%40ss', 'wrong-secret');
  setVariables({ https_proxy: wrong, http_proxy: wrong });
  for (const scheme of ['http', 'https']) {
    const failure = await failureOf(get(`${scheme}://files.example.test`));
    assert.match(failure, 'Give its user and password');
    assert.not.match(failure, 'wrong-secret');
  }
  setVariables({ https_proxy: 'socks5://127.0.0.1:1' });
  assert.match(await failureOf(get('https://files.example.test')), 'SOCKS is not supported');
});

test('NO_PROXY takes domains, addresses, ports and networks', () => {
  const isDirect = (host: string, list: string) =>
    proxyFor(new URL(`https://${host}`), { HTTPS_PROXY: 'proxy:3128', NO_PROXY: list }) === undefined;
  const direct = [
    ...['lan', '.lan', '*.lan', 'a, NAS.lan', 'nas.lan:443', '*'].map((list) => ['nas.lan', list]),
    ...['10.1.2.3', '10.0.0.0/8'].map((list) => ['10.1.2.3', list]),
    ...['fd00::1', '[fd00::1]:443', 'fd00::/8'].map((list) => ['[fd00::1]', list]),
    ...['localhost', '127.0.0.2', '[::1]'].map((host) => [host, '']),
  ];
  const proxied = [
    ...['', 'an', 'nas.lan:80', '10.0.0.0/8'].map((list) => ['nas.lan', list]),
    ...['2.3', '10.0.0.0/16', '10.0.0.0/99', 'fd00::/8'].map((list) => ['10.1.2.3', list]),
  ];

  assert.equal(
    [...direct, ...proxied].filter(([host = '', list = '']) => isDirect(host, list)),
    direct,
  );
});

test('a busy server and a closed connection are tried again, and a refusal is not', async () => {
  const statuses = [429, 0, 200, 400, 503, 503, 503];
  const origin = await serveHttp((request, response) => {
    const status = statuses.shift();
    return status ? response.writeHead(status, { 'retry-after': '0.01' }).end(`${status}`) : request.socket.destroy();
  });

  assert.equal([await get(origin), await get(origin), await get(origin), statuses], ['200', '400', '503', []]);
});

test("Retry-After is read as seconds or as a date on the server's clock, up to a limit", () => {
  const date = 'Mon, 01 Jan 2001 00:00:00 GMT';
  const values = ['2', '0.5', 'Mon, 01 Jan 2001 00:00:07 GMT', 'soon', '', '-3', '999999'];

  assert.equal(
    values.map((value) => retryAfterMsOf(new Map(Object.entries({ date, 'retry-after': value })))),
    [2000, 500, 7000, 0, 0, 0, limits.retryAfterMsMax],
  );
});

test('a silent server, a closed port and a port without TLS are told apart', async () => {
  const silent = `http://127.0.0.1:${await listen(createServer())}`;
  const request = { origin: silent, method: 'GET', path: '/', headers: {}, idleMs: 20 };
  assert.match(await failureOf(outboundHttp(request, signal)), 'it stopped responding');
  assert.match(await failureOf(get((await serveHost()).replace('http', 'https'))), 'does not use HTTPS');

  await closeServers();
  assert.match(await failureOf(get(silent)), 'nothing listens on this port');
});

test('a server that falls silent within its body is not said to have closed the connection', async () => {
  const origin = await serveHttp((_, response) => response.write('start'));
  const started: { request: ClientRequest }[] = [];
  const remember = (message: unknown) => void started.push(message as { request: ClientRequest });
  subscribe('http.client.request.start', remember);
  const { body } = await outboundHttp({ origin, method: 'GET', path: '/', headers: {} }, signal);
  unsubscribe('http.client.request.start', remember);

  started[0]?.request.setTimeout(1);

  assert.match(await failureOf(text(body)), 'it stopped responding');
});

test.run();
