// The pass of a client, seeder or gateway: its ticket with a proof for each node, and the list of nodes. The leader
// issues it. A pass that cannot be renewed stays in use, because tickets do not age while there is no leader.

import { Coalesce } from '../../async/coalesce.ts';
import { sleep } from '../../async/sleep.ts';
import type { Clock } from '../../base/clock.ts';
import { limits } from '../../base/limits.ts';
import { type PassAnswer, type PassRequest, passAnswer } from '../../protocol/access-api.ts';
import type { TrackerClient } from '../../rpc/tracker-client.ts';
import type { PeerList } from './peer-list.ts';

export interface Pass {
  readonly own: PassAnswer['own'];
  readonly gateway: string | undefined;
  /** When the client requested the pass. */
  readonly requestedMs: number;
  /** The header for the node with this key. */
  ticketFor(node: string): string | undefined;
}

export interface PassesDeps {
  readonly trackers: Pick<TrackerClient, 'ask'>;
  readonly list: PeerList;
  readonly clock: Clock;
  /** Nodes only: the number of the secret that issued the node's certificate. */
  readonly certified?: () => number;
  readonly onPass?: (pass: Pass) => void;
}

export class Passes {
  readonly #deps: PassesDeps;
  readonly #renewing = new Coalesce<'pass', Pass>();
  readonly #closing = new AbortController();
  #pass: Pass | undefined;
  #requestedMs = Number.NEGATIVE_INFINITY;

  constructor(deps: PassesDeps) {
    this.#deps = deps;
  }

  get cached(): Pass | undefined {
    return this.#pass;
  }

  /** Waits only for the first pass; later ones are renewed in the background. */
  async current(signal: AbortSignal): Promise<Pass> {
    const pass = this.#pass;
    if (pass === undefined) return this.renew(signal);
    if (this.#deps.clock.monotonicMs() - pass.requestedMs > limits.ticketRenewMs) this.renewSoon();
    return pass;
  }

  renew(signal: AbortSignal): Promise<Pass> {
    return this.#renewing.run('pass', signal, (inner) => this.#fetch(inner));
  }

  /** Renews in the background and ignores failures, which surface when the pass is needed. */
  renewSoon(): void {
    if (this.#renewing.size === 0) this.renew(this.#closing.signal).catch(() => undefined);
  }

  close(): void {
    this.#closing.abort();
  }

  async #fetch(signal: AbortSignal): Promise<Pass> {
    const { trackers, list, clock, certified, onPass } = this.#deps;
    const cooldownMs = this.#requestedMs + limits.passRenewMsMin - clock.monotonicMs();
    if (cooldownMs > 0) await sleep(cooldownMs, clock, signal);
    const requestedMs = clock.monotonicMs();
    this.#requestedMs = requestedMs;
    const request: PassRequest = {
      known: list.trust.changed,
      ...(certified === undefined ? {} : { certified: certified() }),
    };
    const { trust, ticket, proofs, own, gateway } = await trackers.ask('pass', request, passAnswer, signal);
    const headers = new Map(proofs.map(({ node, proof }) => [node, `${ticket}.${proof}`]));
    const pass: Pass = { own, gateway, requestedMs, ticketFor: (node) => headers.get(node) };
    this.#pass = pass;
    if (trust !== undefined) list.update(trust);
    onPass?.(pass);
    return pass;
  }
}
