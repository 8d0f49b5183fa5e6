// A guest who has the URL of a link but no key. `below` is a path relative to the shared directory, or empty.

import { DavUser } from '../../dav/dav-user.ts';
import { inUrl, mustSucceed } from './client.ts';

export class LinkClient {
  readonly #gateway: DavUser;
  readonly #path: string;

  constructor(url: string) {
    const { origin, pathname } = new URL(url);
    this.#gateway = new DavUser(origin);
    this.#path = pathname;
  }

  async read(below: string): Promise<string> {
    return mustSucceed(await this.#gateway.ask('GET', this.#path + inUrl(below))).text;
  }

  async list(below: string): Promise<readonly string[]> {
    const lines = (await this.read(below === '' ? '' : `${below}/`)).split('\n');
    return lines.filter((line) => line !== '').map((line) => decodeURIComponent(line.replace(/\/$/, '')));
  }

  async add(name: string, content: string): Promise<void> {
    mustSucceed(await this.#gateway.ask('PUT', this.#path + inUrl(name), {}, content));
  }
}
