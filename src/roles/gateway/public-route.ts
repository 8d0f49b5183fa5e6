// How a request reached the gateway: whether it was encrypted, and which path prefix a proxy removed. Both are derived
// from the request and the `gateway` setting. A client that forges these headers affects only its own request.

import type { HeaderGetter } from '../../http/conditions.ts';
import type { HttpPeer } from '../../http/service.ts';
import { isAllowedHost, isClusterName } from '../http/host-names.ts';

/** `plain`: unencrypted HTTP from another machine. */
export type ConnectionSecurity = 'tls' | 'local' | 'plain';

export interface PublicRoute {
  readonly security: ConnectionSecurity;
  /** See `HttpRequest.base`. */
  readonly base: string;
}

export interface PublicAddress {
  /** The `gateway` setting. */
  readonly url: string;
  /** The gateway was started with `--certificate`, so the URL may be its own. */
  readonly hasCertificate: boolean;
}

const loopbackHost = /^(?:localhost|127(?:\.\d+){3}|\[::1\])(?::\d+)?$/;
const loopbackAddress = /^(?:(?:::ffff:)?127\.|::1$)/;

export function publicRouteOf(
  header: HeaderGetter,
  peer: Omit<HttpPeer, 'prove'>,
  { url, hasCertificate }: PublicAddress,
): PublicRoute {
  const [, scheme, authority = '', path = ''] = /^(https?):\/\/([^/]+)(.*?)\/*$/.exec(url) ?? [];
  const publicHost = withoutDefaultPort(authority, scheme);
  const firstHeaderValue = (name: string): string | undefined => header(name)?.split(',', 1)[0]?.trim().toLowerCase();
  const [forwardedHost, forwardedScheme] = [
    firstHeaderValue('x-forwarded-host'),
    firstHeaderValue('x-forwarded-proto'),
  ];
  const host = withoutDefaultPort(forwardedHost ?? header('host') ?? '', scheme);
  // By default nginx replaces Host with the gateway's address, adds no header, and speaks HTTP/1.0.
  const isProxied =
    peer.httpVersion === '1.0' || (forwardedScheme ?? header('x-forwarded-for') ?? header('via')) !== undefined;
  const isPublic =
    host === publicHost ||
    host === publicHost.replace(/:\d+$/, '') ||
    (isProxied && forwardedHost === undefined && isAllowedHost(host));
  const base = isPublic ? path : '';
  if (peer.protocol === 'tls' || (scheme === 'https' && forwardedScheme === 'https')) return { security: 'tls', base };
  if (loopbackHost.test(host) && forwardedScheme !== 'https') return { security: 'local', base };
  // A proxy that sends no X-Forwarded-Proto is recognizable only by Host, which proves nothing if the URL points at the
  // gateway itself.
  const mayBeOwnUrl =
    Number(/:(\d+)$/.exec(publicHost)?.[1] ?? 443) === peer.localPort ||
    ((hasCertificate || isClusterName(publicHost)) && !loopbackAddress.test(peer.address));
  const isBehindTls = scheme === 'https' && forwardedScheme === undefined && host === publicHost && !mayBeOwnUrl;
  return { security: isBehindTls ? 'tls' : 'plain', base };
}

/**
 * The address by which guesses are throttled. Only a proxy on this machine is trusted to report it. One client can have
 * a whole IPv6 network.
 */
export function clientAddressOf(header: HeaderGetter, peer: Pick<HttpPeer, 'address'>): string {
  const forwarded = loopbackAddress.test(peer.address)
    ? header('x-forwarded-for')?.split(',').at(-1)?.trim()
    : undefined;
  const address = (forwarded ?? peer.address).replace(/^::ffff:/, '').slice(0, 64);
  return address.replace(/::.*/, '').split(':', 4).join(':') || address;
}

function withoutDefaultPort(host: string, scheme: string | undefined): string {
  return host.toLowerCase().replace(scheme === 'https' ? /:443$/ : /:80$/, '');
}
