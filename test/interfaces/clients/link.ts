// A guest who has the URL of a link but no key. `relativePath` is a path relative to the shared directory, or empty.

import { DavUser } from '../../dav/dav-user.ts';
import { encodePath, mustSucceed } from './client.ts';

export class LinkClient {
  readonly #gateway: DavUser;
  readonly #path: string;

  constructor(url: string) {
    const { origin, pathname } = new URL(url);
    this.#gateway = new DavUser(origin);
    this.#path = pathname;
  }

  async read(relativePath: string): Promise<string> {
    return mustSucceed(await this.#gateway.request('GET', this.#path + encodePath(relativePath))).text;
  }

  async list(relativePath: string): Promise<readonly string[]> {
    const lines = (await this.read(relativePath === '' ? '' : `${relativePath}/`)).split('\n');
    return lines.filter((line) => line !== '').map((line) => decodeURIComponent(line.replace(/\/$/, '')));
  }

  async upload(name: string, content: string): Promise<void> {
    mustSucceed(await this.#gateway.request('PUT', this.#path + encodePath(name), {}, content));
  }
}
