// Duty of the leader: points the domain name at a running gateway, or at the router. Links get the name only once it
// has a certificate and resolves on this network, so that setting a domain never breaks them.

import { isIPv4 } from 'node:net';
import type { Clock } from '../../../base/clock.ts';
import { OffshoreError } from '../../../base/errors.ts';
import { limits } from '../../../base/limits.ts';
import { domainNameOf } from '../../../model/domain.ts';
import type { Logger } from '../../../observe/log.ts';
import type { Leadership } from '../../../raft/driver/raft-status.ts';
import { vaultTable } from '../../../storage/meta/core/accounts/records.ts';
import type { Duty } from '../duties/duty.ts';
import type { GatewayFinder } from '../machines/gateway-finder.ts';
import { resolveName } from './dns-lookups.ts';
import { providerOf } from './dns-providers.ts';
import type { DomainStore, Mandate } from './domain-store.ts';
import { domainServices } from './services.ts';

export interface AddressDutyDeps {
  readonly store: DomainStore;
  readonly finder: Pick<GatewayFinder, 'isUp'>;
  readonly clock: Clock;
  readonly log: Logger;
}

/** What one leader has seen under one version of the settings. */
interface Observations {
  readonly id: string;
  /** Since when the gateway that the name points at has not responded. */
  downSinceMs: number | undefined;
  nextUpdateMs: number;
  nextLookupMs: number;
  isUnresolved: boolean;
}

export class AddressDuty implements Duty {
  readonly name = 'domain';
  readonly restMs = limits.domainPollMs;
  readonly wokenBy = [vaultTable];
  readonly #deps: AddressDutyDeps;
  #seen: Observations | undefined;

  constructor(deps: AddressDutyDeps) {
    this.#deps = deps;
  }

  isUnresolved(mandate: Mandate): boolean {
    return this.#observations(mandate).isUnresolved;
  }

  async round({ term }: Leadership, signal: AbortSignal): Promise<number | undefined> {
    const mandate = this.#deps.store.mandate(term);
    if (mandate === undefined) return undefined;
    const seen = this.#observations(mandate);
    if (this.#deps.clock.monotonicMs() >= seen.nextUpdateMs) await this.#point(mandate, seen, signal);
    await this.#link(mandate, seen, signal);
    return limits.domainCheckMs;
  }

  #observations({ settings, term }: Mandate): Observations {
    const id = `${settings.id} ${term}`;
    if (this.#seen?.id !== id)
      this.#seen = { id, downSinceMs: undefined, nextUpdateMs: 0, nextLookupMs: 0, isUnresolved: false };
    return this.#seen;
  }

  async #point(mandate: Mandate, seen: Observations, signal: AbortSignal): Promise<void> {
    const { store, clock, log } = this.#deps;
    const { name, isPublic } = mandate.settings;
    const before = store.read('domain address') ?? {};
    // An update that failed may have taken effect.
    const current = before.problem === undefined ? before.address : undefined;
    let after = before;
    try {
      const wanted = isPublic ? undefined : await this.#chooseGateway(before.address, seen);
      if (!isPublic && wanted === current) return;
      store.mustHold(mandate);
      const address = await providerOf(mandate.settings, domainServices()).point({ address: wanted, current }, signal);
      after = { ...before, address, problem: undefined };
      seen.nextUpdateMs = isPublic ? clock.monotonicMs() + limits.domainPublicCheckMs : 0;
    } catch (error) {
      after = { ...before, problem: store.problemOf(error, mandate, signal) };
      seen.nextUpdateMs = clock.monotonicMs() + limits.domainRetryMs;
    }
    if (after.address === before.address && after.problem === before.problem) return;
    await store.writeUnder(mandate, { entries: { 'domain address': after } }, signal);
    if (after.address !== before.address) log.info('domain.pointed', { name, address: after.address ?? '' });
  }

  /** The name stays where it is while that gateway runs, and while no other one does. */
  async #chooseGateway(current: string | undefined, seen: Observations): Promise<string> {
    const { store, finder, clock } = this.#deps;
    const all = store.gateways.filter(({ hostname }) => isIPv4(hostname));
    // Links contain the port, so the name cannot move to a gateway with another one.
    const samePort = all.filter(({ port }) => port === this.#port());
    const candidates = samePort.length > 0 ? samePort : all;
    const own = candidates.find(({ hostname }) => hostname === current);
    if (own !== undefined) {
      const nowMs = clock.monotonicMs();
      seen.downSinceMs = (await finder.isUp(own.origin)) ? undefined : (seen.downSinceMs ?? nowMs);
      if (nowMs - (seen.downSinceMs ?? nowMs) < limits.domainCheckMs) return own.hostname;
    }
    seen.downSinceMs = undefined;
    const areUp = await Promise.all(candidates.map(({ origin }) => finder.isUp(origin)));
    const chosen = candidates[areUp.indexOf(true)] ?? own ?? candidates[0];
    if (chosen !== undefined) return chosen.hostname;
    const hint = 'Start a gateway that advertises one, or set the domain with --public.';
    throw new OffshoreError('no-gateway', { hint }, { message: 'No gateway has an IPv4 address' });
  }

  async #link(mandate: Mandate, seen: Observations, signal: AbortSignal): Promise<void> {
    const { store, clock } = this.#deps;
    const { name } = mandate.settings;
    const record = store.read('domain address');
    // An earlier lookup could make the resolver cache that the name has no address.
    if (record?.address === undefined || store.read('domain certificate')?.name !== name) return;
    if (clock.monotonicMs() < seen.nextLookupMs) return;
    const found = await resolveName(name, domainServices());
    // After a move, the resolver may still have the previous address. With split DNS, it has a gateway's.
    const accepted = [record.address, ...store.gateways.map(({ hostname }) => hostname)];
    seen.isUnresolved = !found.some((address) => accepted.includes(address));
    if (seen.isUnresolved) return;
    if (record.isLinked === undefined) {
      const url = `https://${name}:${this.#port()}`.replace(/:443$/, '');
      const gateway = domainNameOf(store.gatewaySetting) === name ? undefined : url;
      await store.writeUnder(
        mandate,
        { entries: { 'domain address': { ...record, isLinked: true } }, gateway },
        signal,
      );
    }
    seen.nextLookupMs = clock.monotonicMs() + limits.domainLookupMs;
  }

  /** The port of links, unless that is a proxy's. */
  #port(): string {
    const { gateways, gatewaySetting } = this.#deps.store;
    const linked = URL.canParse(gatewaySetting) ? new URL(gatewaySetting).port || '443' : '443';
    return (gateways.find(({ port }) => port === linked) ?? gateways[0])?.port ?? linked;
  }
}
