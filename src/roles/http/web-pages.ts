// Blocks requests from web pages. Nodes respond to every client that reaches them, and a browser on the same machine or
// network makes requests for any page that it shows. Only links are meant for browsers; their URLs are secrets.

import { OffshoreError } from '../../base/errors.ts';
import { routes } from '../../protocol/routes.ts';
import { isAllowedHost } from './host-names.ts';

type HeaderGetter = (name: string) => string | undefined;

interface IncomingRequest {
  readonly method: string;
  readonly path: string;
  readonly header: HeaderGetter;
}

const linkPath = routes.shared.pattern.replace(/:.*$/, '');
/** Monitors request these paths under any host name and with any headers, and the responses are not sensitive. */
const exemptPaths: readonly string[] = [routes.healthz.pattern, routes.readyz.pattern, routes.version.pattern];

/** Throws `permission-denied` for requests from a page of another site, or from a page that poses as this node. */
export function refuseWebPages({ method, path, header }: IncomingRequest): void {
  if (path.startsWith(linkPath) || exemptPaths.includes(path)) return;
  // Browsers send Origin with every request of a page, except plain same-site GET and HEAD, images and the like.
  const origin = header('origin');
  if (origin !== undefined) throw permissionDenied({ origin }, 'Nodes do not accept requests from web pages');
  const site = header('sec-fetch-site');
  if (
    (site === 'cross-site' || site === 'same-site') &&
    !(method === 'GET' && header('sec-fetch-dest') === 'document')
  ) {
    throw permissionDenied({ site }, 'Nodes do not accept requests from web pages');
  }
  const host = header('host');
  if (host === undefined || !mayBeBrowser(header) || isAllowedHost(host)) return;
  const name = host.replace(/:\d*$/, '');
  throw permissionDenied(
    { host },
    `Browser requests for host "${name}" are not allowed. To allow them, start this node with --allowed-hosts=${name}`,
  );
}

/**
 * Every browser sends Accept-Encoding, and a page cannot change or omit it (Fetch, "forbidden request-header").
 * OFFSHORE's own programs and curl never send it; Prometheus and other Go clients accept only gzip, and wget only
 * identity. These clients may use any host name that resolves to this node.
 */
function mayBeBrowser(header: HeaderGetter): boolean {
  const codings = header('accept-encoding');
  return codings !== undefined && codings !== 'gzip' && !(codings === 'identity' && header('range') === undefined);
}

function permissionDenied(details: Readonly<Record<string, string>>, message: string): OffshoreError {
  return new OffshoreError('permission-denied', details, { message });
}
