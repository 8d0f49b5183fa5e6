// Changes the records of a name at deSEC (https://desec.readthedocs.io) or DuckDNS (https://www.duckdns.org/spec.jsp).
// No error contains the token.

import { isIPv4 } from 'node:net';
import * as v from 'valibot';
import { OffshoreError } from '../../../base/errors.ts';
import { boundedFetch, refusalOf, type SmallRequest } from '../../../platform/outbound/bounded-fetch.ts';
import type { DomainSettings } from '../../../protocol/domain-api.ts';
import type { DomainServices } from './services.ts';

export interface DnsProvider {
  /** Sets the TXT record of `_acme-challenge.NAME`, or deletes it. */
  setChallenge(value: string | undefined, signal: AbortSignal): Promise<void>;
  /** Sets the A record, and returns its address. Without `address`, the provider uses the router's. */
  point(change: AddressChange, signal: AbortSignal): Promise<string>;
}

interface AddressChange {
  readonly address: string | undefined;
  /** What the record is known to contain. */
  readonly current: string | undefined;
}

type Account = Pick<DomainSettings, 'name' | 'token'>;

export function providerOf(account: Account, services: DomainServices): DnsProvider {
  return account.name.endsWith('.duckdns.org') ? duckDns(account, services) : desec(account, services);
}

const desecZones = v.array(v.object({ name: v.string(), minimum_ttl: v.number() }));

function desec({ name, token }: Account, services: DomainServices): DnsProvider {
  const call = async (url: string, request: SmallRequest, signal: AbortSignal): Promise<Response> => {
    const headers = { authorization: `Token ${token}`, 'content-type': 'application/json' };
    const response = await boundedFetch(url, { ...request, headers }, signal);
    if (response.ok) return response;
    if (response.status === 401)
      throw refused('deSEC does not accept the token', 'Create a new one at desec.io, and set the domain again.');
    // `refusalOf` removes the parts of this URL from the text that it quotes.
    throw refused(await refusalOf(new URL(`/${token}`, url).href, response));
  };
  return {
    async setChallenge(value, signal) {
      const domains = `${services.desecApi}/api/v1/domains/`;
      const zones: unknown = await (await call(`${domains}?owns_qname=${name}`, {}, signal)).json().catch(() => null);
      if (!v.is(desecZones, zones)) throw refused('deSEC sent an invalid response');
      const [zone] = zones;
      if (zone === undefined)
        throw refused(`The deSEC account of this token does not have ${name}`, 'Add the domain at desec.io.');
      const subname = `_acme-challenge.${name}`.slice(0, -zone.name.length - 1);
      const records = value === undefined ? [] : [`"${value}"`];
      const body = JSON.stringify([{ subname, type: 'TXT', ttl: zone.minimum_ttl, records }]);
      await call(`${domains}${encodeURIComponent(zone.name)}/rrsets/`, { method: 'PATCH', body }, signal);
    },
    async point({ address, current }, signal) {
      const wanted =
        address ?? mustBeAddress(await (await boundedFetch(`${services.desecCheckIp}/`, {}, signal)).text(), 'deSEC');
      // Unlike the main API, this one sets a TTL of 60 s. An AAAA record would lead browsers elsewhere, so it is deleted.
      const url = `${services.desecUpdate}/nic/update?hostname=${name}&myipv4=${wanted}&myipv6=`;
      if (wanted !== current) await call(url, {}, signal);
      return wanted;
    },
  };
}

function duckDns({ name, token }: Account, services: DomainServices): DnsProvider {
  const update = async (query: string, signal: AbortSignal): Promise<readonly string[]> => {
    const url = `${services.duckDns}/update?domains=${name.split('.').at(-3)}&token=${token}&verbose=true&${query}`;
    const response = await boundedFetch(url, {}, signal);
    if (!response.ok) throw refused(await refusalOf(url, response));
    const [verdict, ...lines] = (await response.text()).split('\n').map((line) => line.trim());
    if (verdict === 'OK') return lines;
    if (verdict !== 'KO') throw refused('DuckDNS sent an invalid response');
    throw refused(
      `DuckDNS does not accept the token for ${name}`,
      'Check both at duckdns.org, and set the domain again.',
    );
  };
  return {
    async setChallenge(value, signal) {
      await update(value === undefined ? 'txt=none&clear=true' : `txt=${value}`, signal);
    },
    point: async ({ address = '' }, signal) =>
      mustBeAddress((await update(`ip=${address}`, signal))[0] ?? '', 'DuckDNS'),
  };
}

function mustBeAddress(text: string, provider: string): string {
  if (!isIPv4(text.trim())) throw refused(`${provider} did not report an IPv4 address`);
  return text.trim();
}

function refused(message: string, hint?: string): OffshoreError {
  return new OffshoreError('remote-refused', hint === undefined ? {} : { hint }, { message });
}
