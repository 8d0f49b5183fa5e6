// Chooses the base URL for new links. It is the `gateway` setting, unless that names a gateway of the cluster that is
// down while another one is up. The URL of a proxy or a domain is never replaced.

import { limits } from '../../../base/limits.ts';
import { LruCache } from '../../../base/lru-cache.ts';
import { pathTo } from '../../../protocol/routes.ts';
import { sendWithin } from '../../../rpc/send-within.ts';
import { nodesFact } from '../../../storage/meta/core/access/records.ts';
import { noGateway } from '../../../storage/meta/core/settings.ts';
import { readSettings } from '../read-settings.ts';
import { metaMachine } from '../tracker-raft.ts';
import type { TrackerViewDeps } from '../tracker-view.ts';

export class GatewayFinder {
  readonly #deps: TrackerViewDeps;
  readonly #probes = new LruCache<string, { readonly isUp: Promise<boolean>; readonly atMs: number }>(limits.nodesMax);

  constructor(deps: TrackerViewDeps) {
    this.#deps = deps;
  }

  async url(signal: AbortSignal): Promise<string | undefined> {
    const { gateway } = (await readSettings(this.#deps.raft, signal)).settings;
    if (gateway === noGateway) return undefined;
    const nodes = metaMachine(this.#deps.raft).rows.get(nodesFact, 'only') ?? [];
    const gateways = nodes.filter(({ role }) => role === 'gateway');
    const asLink = (url: string): string => (gateway.startsWith('https:') ? url.replace('http:', 'https:') : url);
    const named = gateways.findLast(({ url }) => asLink(url) === gateway);
    const others = gateways
      .filter(({ url, state }) => state !== 'removed' && url !== named?.url)
      .slice(0, limits.pingsInFlight);
    if (named === undefined || others.length === 0 || (await this.isUp(named.url))) return gateway;
    const areUp = await Promise.all(others.map(({ url }) => this.isUp(url)));
    return asLink(others[areUp.indexOf(true)]?.url ?? named.url);
  }

  isUp(url: string): Promise<boolean> {
    const [cached, atMs] = [this.#probes.get(url), this.#deps.clock.monotonicMs()];
    if (cached !== undefined && atMs - cached.atMs < limits.gatewayProbeMs) return cached.isUp;
    const message = { to: url, method: 'GET', path: pathTo('healthz'), headers: {}, body: [] } as const;
    const isUp = sendWithin(message, limits.gatewayProbeMs, this.#deps, new AbortController().signal).then(
      ({ status }) => status === 200,
      () => false,
    );
    this.#probes.set(url, { isUp, atMs });
    return isUp;
  }
}
