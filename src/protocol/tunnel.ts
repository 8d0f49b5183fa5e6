// `GET /tunnel?to=URL` at a gateway: a WebSocket whose binary frames carry a client's TLS connection to a node. With
// several `to`, the first that the gateway knows counts.

export const tunnelPath = '/tunnel';

/** As `to`: any tracker that runs. */
export const anyTracker = 'tracker';

/** In place of a client's gateway: it never tunnels. */
export const noGateway = 'none';

/** Names the refusal. A client shows only its own texts, because it has not authenticated the gateway. */
export const refusalHeader = 'offshore-tunnel';

export const tunnelRefusals = {
  'no-upgrade': {
    status: 426,
    text: 'is behind a proxy that drops the Upgrade header. Configure the proxy to pass WebSocket connections on (docs/anywhere.md)',
  },
  browser: { status: 403, text: 'refuses tunnels with an Origin header, as web pages send it' },
  links: { status: 403, text: 'serves only links. Use a gateway that was started without --serve links' },
  open: { status: 403, text: 'refuses tunnels, because its cluster is open. To close it: offshore secure' },
  off: { status: 403, text: 'refuses tunnels. Root can allow them: offshore config set tunnels on' },
  unlisted: { status: 404, text: 'does not know this tracker or seeder' },
  unreachable: { status: 502, text: 'cannot reach the node either. Check that the cluster is running' },
} as const;

export type TunnelRefusal = keyof typeof tunnelRefusals;

/** The base URL of a gateway, without a slash at its end. Undefined for anything but HTTP and HTTPS. */
export function parseGatewayUrl(text: string): string | undefined {
  const url = /^https?:\/\//i.test(text) && URL.canParse(text) ? new URL(text) : undefined;
  return url?.username === '' && url.password === '' ? url.origin + url.pathname.replace(/\/+$/, '') : undefined;
}
