// Which requests count as encrypted, and which have come through the proxy that the `gateway` setting names.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { allowClusterName } from '../http/host-names.ts';
import { type PublicRoute, publicRouteOf } from './public-route.ts';

interface ConnectionOptions {
  readonly address?: string;
  readonly protocol?: 'tls' | 'http';
  readonly httpVersion?: string;
  readonly hasCertificate?: boolean;
}

function routeOf(
  url: string,
  headers: Readonly<Record<string, string>>,
  { hasCertificate = false, ...peer }: ConnectionOptions = {},
): PublicRoute {
  const defaults = { address: '192.0.2.7', protocol: 'http', httpVersion: '1.1', localPort: 7200 } as const;
  return publicRouteOf((name) => headers[name], { ...defaults, ...peer }, { url, hasCertificate });
}

test("plain HTTP to the gateway's own https address is not encrypted", () => {
  assert.is(routeOf('https://nas:7200', { host: 'nas:7200' }).security, 'plain');
  assert.is(
    routeOf('https://nas:8443', { host: 'nas:8443' }, { hasCertificate: true }).security,
    'plain',
    'a forwarded port',
  );
  assert.is(routeOf('https://nas:7200', { host: 'nas:7200' }, { protocol: 'tls' }).security, 'tls');
  assert.is(routeOf('https://nas:7200', { host: 'localhost:7200' }).security, 'local');
});

test("plain HTTP to the cluster's domain, through a forwarded port 80, is not encrypted", () => {
  allowClusterName('smith.dedyn.io');
  const { security } = routeOf('https://smith.dedyn.io', { host: 'smith.dedyn.io' });
  allowClusterName(undefined);
  assert.is(security, 'plain');
});

test('a TLS proxy is recognized by Host or X-Forwarded-Proto, and a plain HTTP proxy does not count as encrypted', () => {
  const url = 'https://files.example.org';
  assert.is(routeOf(url, { host: 'files.example.org' }).security, 'tls');
  assert.is(routeOf(url, { host: '127.0.0.1:7200', 'x-forwarded-proto': 'https' }).security, 'tls');
  assert.is(
    routeOf(url, { host: 'files.example.org' }, { hasCertificate: true, address: '127.0.0.1' }).security,
    'tls',
  );
  assert.is(routeOf(url, { host: 'files.example.org', 'x-forwarded-proto': 'http' }).security, 'plain');
  assert.is(
    routeOf(url, { host: '127.0.0.1:7200', 'x-forwarded-host': 'files.example.org' }, { hasCertificate: true })
      .security,
    'plain',
  );
  assert.is(routeOf(url, { host: '10.0.0.9:7200' }).security, 'plain');
});

test('the base path applies to proxied requests only', () => {
  const url = 'https://example.org:8443/files';
  assert.is(routeOf(url, { host: 'Example.org:8443' }).base, '/files');
  assert.is(routeOf(url, { host: 'example.org' }).base, '/files', "nginx's $host has no port");
  assert.is(routeOf(url, { host: '127.0.0.1:7200' }, { httpVersion: '1.0' }).base, '/files', "nginx's defaults");
  assert.is(routeOf(url, { host: '127.0.0.1:7200', 'x-forwarded-host': 'example.org:8443' }).base, '/files');
  assert.is(routeOf(url, { host: 'example.org:7200' }).base, '');
  assert.is(routeOf(url, { host: 'other.example.org', 'x-forwarded-for': '192.0.2.1' }).base, '');
  assert.is(routeOf('none', { host: 'example.org' }).base, '');
});

test.run();
