// The WebDAV client.

import type { DavUser } from '../../dav/dav-user.ts';
import { type Client, inUrl, mustSucceed, type Upload } from './client.ts';

export class DavClient implements Client {
  readonly name = 'dav';
  readonly #user: DavUser;

  constructor(user: DavUser) {
    this.#user = user;
  }

  read(path: string): Promise<string> {
    return this.#request('GET', `/dav${inUrl(path)}`);
  }

  readAt(path: string, index: number): Promise<string> {
    return this.#request('GET', `/past/${index}${inUrl(path)}`);
  }

  async list(path: string): Promise<readonly string[]> {
    const text = await this.#request('PROPFIND', `/dav${inUrl(path)}/`, { depth: '1' });
    return [...text.matchAll(/<D:response><D:href>[^<]*?([^</]*)\/?<\/D:href>/g)]
      .slice(1)
      .map(([, name = '']) => decodeURIComponent(name));
  }

  async write(path: string, { content, mtimeMs }: Upload): Promise<void> {
    const headers = mtimeMs === undefined ? {} : { 'x-oc-mtime': String(mtimeMs / 1000) };
    await this.#request('PUT', `/dav${inUrl(path)}`, headers, content);
  }

  async remove(path: string): Promise<void> {
    await this.#request('DELETE', `/dav${inUrl(path)}`);
  }

  async mkdir(path: string): Promise<void> {
    await this.#request('MKCOL', `/dav${inUrl(path)}`);
  }

  async rename(from: string, to: string): Promise<void> {
    await this.#request('MOVE', `/dav${inUrl(from)}`, { destination: `/dav${inUrl(to)}` });
  }

  async copy(from: string, to: string): Promise<void> {
    await this.#request('COPY', `/dav${inUrl(from)}`, { destination: `/dav${inUrl(to)}` });
  }

  async #request(...request: Parameters<DavUser['ask']>): Promise<string> {
    return mustSucceed(await this.#user.ask(...request)).text;
  }
}
