// deSEC and DuckDNS as one HTTP server, and one DNS server that is both their name server and the home's resolver.
// It follows their documented APIs, and never forwards a query.

import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { type Answer, AUTHORITATIVE_ANSWER, decode, encode, RECURSION_AVAILABLE } from 'dns-packet';

const nameServer = 'ns.provider.test';
const minimumTtl = 3600;

export class MockProviders {
  readonly token = 'mock-token-4f1c9b7e2d8a6053';
  /** The domains of the token's account. */
  readonly zones = ['smith.dedyn.io', 'jones.dedyn.io', 'smith.duckdns.org'];
  /** A records. A test may add its own. */
  readonly addresses = new Map<string, string>();
  readonly texts = new Map<string, string>();
  /** Where the providers see requests coming from. */
  routerAddress = '203.0.113.7';
  /** Refuses every request with a text that repeats the token. */
  isFailing = false;
  /** As a router with DNS rebind protection does. */
  hidesAddresses = false;
  /** How many TXT queries miss a new record. */
  lateQueries = 0;
  addressUpdates = 0;
  url = '';
  /** `IP:PORT`. */
  dns = '';
  readonly #http = createServer(async (request, response) => {
    const [status, body] = this.#respond(request, await text(request));
    response.writeHead(status).end(typeof body === 'string' ? body : JSON.stringify(body));
  });
  readonly #udp = createSocket('udp4', (packet, { port, address }) => {
    const { id, questions = [] } = decode(packet);
    const answers = questions.flatMap(({ name, type }) => this.#lookUp(name, type));
    const flags = AUTHORITATIVE_ANSWER | RECURSION_AVAILABLE;
    this.#udp.send(encode({ type: 'response', id, flags, questions, answers }), port, address);
  });
  #misses = 0;

  async listen(address = '127.0.0.1', dnsPort = 0): Promise<this> {
    await Promise.all([
      once(this.#http.listen(0, address), 'listening'),
      once(this.#udp.bind(dnsPort, address), 'listening'),
    ]);
    this.url = `http://${address}:${(this.#http.address() as AddressInfo).port}`;
    this.dns = `${address}:${this.#udp.address().port}`;
    return this;
  }

  close(): void {
    this.#http.close().closeAllConnections();
    this.#udp.close();
  }

  #lookUp(name: string, type: string): Answer[] {
    const key = name.toLowerCase();
    const address = key === nameServer ? this.#udp.address().address : !this.hidesAddresses && this.addresses.get(key);
    const value = this.texts.get(key);
    if (type === 'A' && address) return [{ name, type, ttl: 1, data: address }];
    if (type === 'NS' && this.zones.includes(key)) return [{ name, type, ttl: 1, data: nameServer }];
    if (type === 'TXT' && value !== undefined && this.#misses-- <= 0) return [{ name, type, ttl: 1, data: value }];
    return [];
  }

  #respond({ method, url = '', headers }: IncomingMessage, body: string): readonly [number, unknown] {
    const { pathname, searchParams: query } = new URL(url, this.url);
    if (this.isFailing) return [403, `Account locked: ${headers.authorization ?? url}`];
    if (pathname === '/') return [200, `${this.routerAddress}\n`];
    if (pathname === '/update') return [200, this.#duckDns(query)];
    if (headers.authorization !== `Token ${this.token}`) return [401, { detail: 'Invalid token.' }];
    const zonesOf = (name: string | null): string[] => this.zones.filter((zone) => `.${name}`.endsWith(`.${zone}`));
    if (pathname === '/api/v1/domains/')
      return [200, zonesOf(query.get('owns_qname')).map((name) => ({ name, minimum_ttl: minimumTtl }))];
    if (pathname === '/nic/update') {
      if (zonesOf(query.get('hostname')).length === 0) return [404, 'nohost'];
      this.#setAddress(query.get('hostname') ?? '', query.get('myipv4'));
      return [200, 'good'];
    }
    const zone = this.zones.find((each) => pathname === `/api/v1/domains/${each}/rrsets/`);
    if (method !== 'PATCH' || zone === undefined) return [404, { detail: 'Not found.' }];
    if (headers['content-type'] !== 'application/json') return [415, { detail: 'Unsupported media type.' }];
    const [{ subname, type, ttl, records }] = JSON.parse(body);
    const value = /^"(.+)"$/.exec(records[0])?.[1];
    if (type !== 'TXT' || ttl < minimumTtl || (records.length > 0 && !value))
      return [400, { detail: 'Invalid RRset.' }];
    this.#setText(`${subname}.${zone}`, value);
    return [200, []];
  }

  #duckDns(query: URLSearchParams): string {
    const name = `${query.get('domains')}.duckdns.org`;
    if (query.get('token') !== this.token || !this.zones.includes(name)) return 'KO';
    const value = query.get('txt');
    if (value === null) this.#setAddress(name, query.get('ip'));
    else this.#setText(`_acme-challenge.${name}`, query.get('clear') === 'true' ? undefined : value);
    return query.get('verbose') === 'true' ? `OK\n${value ?? `${this.addresses.get(name)}\n`}\nUPDATED` : 'OK';
  }

  #setAddress(name: string, address: string | null): void {
    this.addresses.set(name, address || this.routerAddress);
    this.addressUpdates += 1;
  }

  #setText(name: string, value: string | undefined): void {
    this.#misses = this.lateQueries;
    if (value === undefined) this.texts.delete(name);
    else this.texts.set(name, value);
  }
}
