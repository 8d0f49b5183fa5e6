// A node's protection against cross-site requests and DNS rebinding, tested with the headers that browsers and other
// clients send.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { isOffshoreError } from '../../base/errors.ts';
import { isAllowedHost, allowHostNames } from './host-names.ts';
import { refuseWebPages } from './web-pages.ts';

type Headers = Readonly<Record<string, string>>;

/** Headers that Chrome, Firefox and Safari send over plain HTTP. */
const browser: Headers = { host: '127.0.0.1:7001', 'accept-encoding': 'gzip, deflate', 'accept-language': 'en' };

function verdict(headers: Headers, { method = 'GET', path = '/v1/status' } = {}): string {
  try {
    refuseWebPages({ method, path, header: (name) => headers[name] });
    return 'allowed';
  } catch (error) {
    assert.ok(isOffshoreError(error, 'permission-denied'));
    return error.message;
  }
}

test('requests from pages of other origins are rejected', () => {
  const refused = 'Nodes do not accept requests from web pages';
  assert.is(verdict({ ...browser, origin: 'https://evil.example' }), refused);
  assert.is(
    verdict({ ...browser, origin: 'null' }, { method: 'POST', path: '/v1/batch' }),
    refused,
    'a form in a sandbox',
  );
  assert.is(verdict({ ...browser, 'sec-fetch-site': 'cross-site', 'sec-fetch-dest': 'image' }), refused);
  assert.is(
    verdict({ ...browser, 'sec-fetch-site': 'same-site', 'sec-fetch-dest': 'script' }),
    refused,
    'another port of this machine',
  );
});

test('typing the address or following a link is allowed', () => {
  assert.is(verdict(browser), 'allowed');
  assert.is(verdict({ ...browser, 'sec-fetch-site': 'none', 'sec-fetch-dest': 'document' }), 'allowed');
  assert.is(verdict({ ...browser, 'sec-fetch-site': 'cross-site', 'sec-fetch-dest': 'document' }), 'allowed');
});

test('DNS rebinding is rejected with a message that explains how to allow the host name', () => {
  const rebound = { ...browser, host: 'evil.example:7001', 'offshore-protocol': '1' };
  const expectedMessage =
    'Browser requests for host "evil.example" are not allowed. To allow them, start this node with --allowed-hosts=evil.example';
  assert.is(verdict(rebound), expectedMessage);
  assert.is(verdict({ ...rebound, 'accept-encoding': 'identity', range: 'bytes=0-' }), expectedMessage);
  allowHostNames(['http://Files.Example.org:7000', 'node.example.net']);
  for (const host of ['files.example.org', 'files.example.org:1', 'NODE.example.net.'])
    assert.is(verdict({ ...browser, host }), 'allowed', host);
});

test('clients other than browsers may use any host name', () => {
  const host = 'tracker.example.com:7000';
  const programs: Readonly<Record<string, Headers>> = {
    'offshore of any version': { 'offshore-protocol': '1' },
    curl: { 'user-agent': 'curl/8.5.0', accept: '*/*' },
    Prometheus: { 'user-agent': 'Prometheus/2.53.0', accept: 'text/plain;version=0.0.4', 'accept-encoding': 'gzip' },
    wget: { 'user-agent': 'Wget/1.21', accept: '*/*', 'accept-encoding': 'identity' },
  };
  for (const [name, headers] of Object.entries(programs)) assert.is(verdict({ host, ...headers }), 'allowed', name);
});

test('shared links and health checks are exempt', () => {
  const crossSite = { ...browser, host: 'files.example.com', origin: 'https://blog.example' };
  for (const path of ['/shared/token/film.mp4', '/healthz', '/readyz', '/version'])
    assert.is(verdict(crossSite, { path }), 'allowed', path);
  for (const path of ['/metrics', '/v1/logs', '/sharedness'])
    assert.is.not(verdict(crossSite, { path }), 'allowed', path);
});

test('IP addresses, single-label names and local domains are allowed, because an outsider cannot register them', () => {
  const localHosts = [
    '127.0.0.1:7001',
    '[::1]:7001',
    '10.0.0.1',
    'localhost:7001',
    'tracker-1',
    'nas.local',
    't-0.t.default.svc.cluster.local:7000',
    'a.localhost',
    'pc.home.arpa',
    'x.internal',
  ];
  for (const host of localHosts) assert.ok(isAllowedHost(host), host);
  for (const host of [
    'evil.example',
    '127.0.0.1.evil.example',
    'local.example',
    'localhost.evil.example',
    '1.2.3.4.5',
    '::1.evil.example',
  ])
    assert.not.ok(isAllowedHost(host), host);
});

test.run();
