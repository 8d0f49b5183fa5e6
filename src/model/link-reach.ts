// From where a link can be opened, judged by its host, and what the shell and the console say about it.
// Resolving a name is left to the caller.

export type LinkReach = 'machine' | 'network' | 'anywhere';

export const reachTexts = {
  machine: 'This link works on this machine only.',
  network: 'This link works only at home: its address belongs to a private network.',
} as const;

export const reachRemedy = 'For links that work anywhere, see docs/anywhere.md and: offshore domain set NAME --public';

const loopback = /^(?:127\.|0\.0\.0\.0$|::1?$)/;
/** RFC 1918, link-local, carrier NAT and VPNs (RFC 6598), and their IPv6 counterparts. */
const privateAddress =
  /^(?:10\.|172\.(?:1[6-9]|2\d|3[01])\.|192\.168\.|169\.254\.|100\.(?:6[4-9]|[7-9]\d|1[01]\d|12[0-7])\.|f[cd][\da-f]{2}:|fe[89ab][\da-f]:)/;
const privateName = /^[^.]+$|\.(?:local|lan|home|internal|localdomain|home\.arpa)$/;
/** RFC 2606. */
const reservedName = /(?:^|\.)(?:test|example|invalid|example\.(?:com|net|org))$/;

/** Returns the host if it must be resolved first. */
export function judgeLink(url: string): LinkReach | { readonly host: string } {
  const [, ipv6, name = ''] = /^https?:\/\/(?:\[([^\]]+)\]|([^/:?#]+))/.exec(url.toLowerCase()) ?? [];
  const host = name.replace(/\.$/, '');
  if (ipv6 !== undefined || /^[\d.]+$/.test(host)) return reachOfAddress(ipv6 ?? host);
  if (/(?:^|\.)localhost$/.test(host)) return 'machine';
  if (privateName.test(host)) return 'network';
  return host === '' || reservedName.test(host) ? 'anywhere' : { host };
}

/** Other machines may resolve the name differently, so loopback addresses do not prove `machine`. */
export function reachOfAddresses(addresses: readonly string[]): LinkReach {
  return addresses.length > 0 && addresses.every((each) => reachOfAddress(each) !== 'anywhere')
    ? 'network'
    : 'anywhere';
}

function reachOfAddress(text: string): LinkReach {
  const address = text.replace(/^::ffff:(?=\d+\.)/, '');
  return loopback.test(address) ? 'machine' : privateAddress.test(address) ? 'network' : 'anywhere';
}
