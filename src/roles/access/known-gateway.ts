// The gateway through which a client can tunnel, and the route that worked last. Both are saved beside the key, in a
// file of their own: a mount that runs for weeks must not write an old key over a new login.

import { readPrivate, writePrivate } from '../../platform/private-files.ts';
import { noGateway, parseGatewayUrl } from '../../protocol/tunnel.ts';
import { orUndefined } from './node-files.ts';
import type { NetworkRoute } from './route-choice.ts';

export interface SavedGateway {
  readonly url: string;
  /** `typed`: given to `login`, and unlike the cluster's `gateway` setting, which therefore does not replace it. */
  readonly source: 'typed' | 'cluster';
  readonly route: NetworkRoute;
}

export function readGateway(keyPath: string): SavedGateway | undefined {
  const [text = '', source, route] = (orUndefined(() => readPrivate(`${keyPath}.gateway`)) ?? '').split(/\s+/);
  const url = parseGatewayUrl(text);
  if (url === undefined) return undefined;
  return { url, source: source === 'typed' ? source : 'cluster', route: route === 'tunnel' ? route : 'direct' };
}

export function saveGateway(keyPath: string, saved: SavedGateway | undefined): void {
  writePrivate(`${keyPath}.gateway`, saved === undefined ? '' : `${saved.url} ${saved.source} ${saved.route}\n`);
}

export class KnownGateway {
  readonly #given: string | undefined;
  readonly #keyPath: string | undefined;
  #saved: SavedGateway | undefined;
  #route: NetworkRoute;

  /** `given` overrides the saved gateway, and is not saved. */
  constructor({ given, keyPath }: { readonly given?: string | undefined; readonly keyPath?: string | undefined }) {
    this.#given = given;
    this.#keyPath = keyPath;
    this.#saved = keyPath === undefined ? undefined : readGateway(keyPath);
    // Beginning in the tunnel costs no time, because the direct route is tested alongside.
    this.#route = given === undefined ? (this.#saved?.route ?? 'direct') : 'tunnel';
  }

  get url(): string | undefined {
    return this.#given === noGateway ? undefined : (this.#given ?? this.#saved?.url);
  }

  /** The route to the trackers. */
  get route(): NetworkRoute {
    return this.url === undefined ? 'direct' : this.#route;
  }

  noteRoute(route: NetworkRoute): void {
    if (route === this.#route) return;
    this.#route = route;
    if (this.#given === undefined) this.#update((saved) => saved && { ...saved, route });
  }

  /** Takes the gateway that a pass names. */
  noteReported(reported: string | undefined): void {
    this.#update((saved) => withReported(saved, reported));
  }

  /** Reads the file again, because `login` may have changed it. A write error does not fail the command. */
  #update(change: (saved: SavedGateway | undefined) => SavedGateway | undefined): void {
    const path = this.#keyPath;
    if (path === undefined) return;
    const former = readGateway(path);
    const saved = change(former);
    this.#saved = saved;
    if (JSON.stringify(saved) !== JSON.stringify(former)) orUndefined(() => saveGateway(path, saved));
  }
}

export function withReported(saved: SavedGateway | undefined, reported: string | undefined): SavedGateway | undefined {
  const url = parseGatewayUrl(reported ?? '');
  if (saved?.source === 'typed' && saved.url !== url) return saved;
  return url === undefined ? undefined : { url, source: 'cluster', route: saved?.route ?? 'direct' };
}
