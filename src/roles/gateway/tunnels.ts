// Admits tunnels to listed trackers and seeders. They need no key, because a gateway must not see one, so users cannot
// be told from strangers. A new tunnel is therefore never refused for lack of room: it evicts the least busy one.

import { type IncomingMessage, type ServerResponse, STATUS_CODES } from 'node:http';
import type { Socket } from 'node:net';
import { sleep } from '../../async/sleep.ts';
import type { Clock } from '../../base/clock.ts';
import { tunnelLimits as limits } from '../../base/limits/tunnels.ts';
import { isFrontendRole, type Trust } from '../../model/access.ts';
import type { HttpNode } from '../../platform/http-connection.ts';
import { parseNodeUrl } from '../../platform/http-send.ts';
import { connectionOf } from '../../platform/tls/shared-port.ts';
import { relay } from '../../platform/tunnel/relay.ts';
import { anyTracker, refusalHeader, tunnelPath, type TunnelRefusal, tunnelRefusals } from '../../protocol/tunnel.ts';
import { clientAddressOf } from './public-route.ts';

export interface TunnelsDeps {
  readonly clock: Clock;
  /** Undefined for a gateway without a key. */
  readonly trust: () => Trust | undefined;
  /** The setting `tunnels`; empty until a tracker has responded. */
  readonly setting: () => Promise<string>;
  readonly onBug: (error: Error) => void;
}

interface OpenTunnel {
  readonly client: Socket;
  readonly address: string;
  /** Starts at the present. Traffic advances it, but not beyond the present. */
  busyMs: number;
}

export class Tunnels {
  readonly #serve: 'all' | 'links' | undefined;
  readonly #deps: TunnelsDeps;
  readonly #open = new Set<OpenTunnel>();
  readonly #countByAddress = new Map<string, number>();
  #review: AbortController | undefined;

  constructor({ serve }: { readonly serve?: 'all' | 'links' | undefined }, deps: TunnelsDeps) {
    this.#serve = serve;
    this.#deps = deps;
  }

  readonly accept = (request: IncomingMessage, client: Socket, head: Buffer): void => {
    client.on('error', () => client.destroy());
    // A client must wait for the response before it sends frames (RFC 6455, 4.1).
    if (head.length > 0) client.destroy();
    else this.#connect(request, client).then((refusal) => refusal && refuse(client, refusal), this.#deps.onBug);
  };

  /** Responds to a request for a tunnel that has lost its Upgrade header. Returns false for all other requests. */
  refusePlain({ url = '' }: IncomingMessage, outgoing: ServerResponse): boolean {
    if (url !== tunnelPath && !url.startsWith(`${tunnelPath}?`)) return false;
    const { status, headers, body } = responseFor('no-upgrade');
    outgoing.writeHead(status, headers).end(body);
    return true;
  }

  async #connect({ url = '', headers }: IncomingMessage, client: Socket): Promise<TunnelRefusal | undefined> {
    const key = headers['sec-websocket-key'];
    if (key === undefined) return 'no-upgrade';
    const refusal = headers.origin === undefined ? await this.#refusal() : 'browser';
    if (refusal !== undefined || client.destroyed) return refusal;
    const nodes = this.#nodesFor(new URLSearchParams(url.slice(tunnelPath.length)).getAll('to'));
    if (nodes.length === 0) return 'unlisted';
    const { clock } = this.#deps;
    const tunnel = this.#add(
      client,
      clientAddressOf((name) => headers[name]?.toString(), connectionOf(client)),
    );
    const onBytes = (count: number): void => {
      tunnel.busyMs = Math.min(clock.monotonicMs(), tunnel.busyMs + count / limits.tunnelBusyBytesPerMs);
    };
    for (const node of nodes)
      if (client.destroyed || (await relay({ client, key, node }, { clock, onBytes })) === 'relaying') return undefined;
    return 'unreachable';
  }

  async #refusal(): Promise<TunnelRefusal | undefined> {
    if (this.#serve === 'links') return 'links';
    if (this.#deps.trust()?.access !== 'closed') return 'open';
    const setting = await this.#deps.setting();
    return setting === 'on' ? undefined : setting === '' ? 'unreachable' : 'off';
  }

  #nodesFor(targets: readonly string[]): readonly HttpNode[] {
    const listed =
      this.#deps.trust()?.nodes.filter(({ role, state }) => !isFrontendRole(role) && state !== 'removed') ?? [];
    const matching = (to: string) =>
      listed.filter(({ url, role }) => (to === anyTracker ? role === 'tracker' : url === to));
    const nodes =
      targets
        .slice(0, 2)
        .map(matching)
        .find((each) => each.length > 0) ?? [];
    return nodes.flatMap(({ url }) => parseNodeUrl(url) ?? []);
  }

  #add(client: Socket, address: string): OpenTunnel {
    if (this.#open.size >= limits.tunnelsMax) this.#evictOne();
    const tunnel = { client, address, busyMs: this.#deps.clock.monotonicMs() };
    this.#open.add(tunnel);
    this.#countByAddress.set(address, this.#countOf(tunnel) + 1);
    client.once('close', () => this.#remove(tunnel));
    // The port's own eviction takes the oldest connection first, which behind a proxy would be a user's.
    connectionOf(client).prove();
    if (this.#review === undefined) {
      this.#review = new AbortController();
      const { signal } = this.#review;
      this.#closeWhenRefused(signal).catch((error: Error) => signal.aborted || this.#deps.onBug(error));
    }
    return tunnel;
  }

  #evictOne(): void {
    const excessOf = (tunnel: OpenTunnel): number => Math.max(0, this.#countOf(tunnel) - limits.tunnelsPerAddressShare);
    this.#remove(
      [...this.#open].reduce((worst, each) =>
        (excessOf(each) - excessOf(worst) || worst.busyMs - each.busyMs) > 0 ? each : worst,
      ),
    );
  }

  #countOf({ address }: OpenTunnel): number {
    return this.#countByAddress.get(address) ?? 0;
  }

  #remove(tunnel: OpenTunnel): void {
    if (!this.#open.delete(tunnel)) return;
    tunnel.client.destroy();
    if (this.#countOf(tunnel) === 1) this.#countByAddress.delete(tunnel.address);
    else this.#countByAddress.set(tunnel.address, this.#countOf(tunnel) - 1);
    if (this.#open.size > 0) return;
    this.#review?.abort();
    this.#review = undefined;
  }

  /** Runs while there are tunnels, so that turning them off, or opening the cluster, also ends those that exist. */
  async #closeWhenRefused(signal: AbortSignal): Promise<void> {
    for (;;) {
      await sleep(limits.tunnelReviewMs, this.#deps.clock, signal);
      if ((await this.#refusal()) !== undefined) for (const tunnel of this.#open) this.#remove(tunnel);
    }
  }
}

function responseFor(refusal: TunnelRefusal): { status: number; headers: Record<string, string>; body: string } {
  const { status, text } = tunnelRefusals[refusal];
  const body = `This gateway ${text}\n`;
  const headers = {
    [refusalHeader]: refusal,
    'content-type': 'text/plain',
    'content-length': String(body.length),
    connection: 'close',
  };
  return { status, headers, body };
}

function refuse(client: Socket, refusal: TunnelRefusal): void {
  const { status, headers, body } = responseFor(refusal);
  const lines = Object.entries(headers).map(([name, value]) => `${name}: ${value}\r\n`);
  client.end(`HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\n${lines.join('')}\r\n${body}`, () => client.destroy());
}
