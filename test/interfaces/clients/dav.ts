// The WebDAV client.

import type { DavUser } from '../../dav/dav-user.ts';
import { type Client, encodePath, mustSucceed, type Upload } from './client.ts';

export class DavClient implements Client {
  readonly name = 'dav';
  readonly #user: DavUser;

  constructor(user: DavUser) {
    this.#user = user;
  }

  read(path: string): Promise<string> {
    return this.#request('GET', `/dav${encodePath(path)}`);
  }

  readAt(path: string, index: number): Promise<string> {
    return this.#request('GET', `/past/${index}${encodePath(path)}`);
  }

  async list(path: string): Promise<readonly string[]> {
    const text = await this.#request('PROPFIND', `/dav${encodePath(path)}/`, { depth: '1' });
    return [...text.matchAll(/<D:response><D:href>[^<]*?([^</]*)\/?<\/D:href>/g)]
      .slice(1)
      .map(([, name = '']) => decodeURIComponent(name));
  }

  async write(path: string, { content, mtimeMs }: Upload): Promise<void> {
    const headers = mtimeMs === undefined ? {} : { 'x-oc-mtime': String(mtimeMs / 1000) };
    await this.#request('PUT', `/dav${encodePath(path)}`, headers, content);
  }

  async remove(path: string): Promise<void> {
    await this.#request('DELETE', `/dav${encodePath(path)}`);
  }

  async mkdir(path: string): Promise<void> {
    await this.#request('MKCOL', `/dav${encodePath(path)}`);
  }

  async rename(from: string, to: string): Promise<void> {
    await this.#request('MOVE', `/dav${encodePath(from)}`, { destination: `/dav${encodePath(to)}` });
  }

  async copy(from: string, to: string): Promise<void> {
    await this.#request('COPY', `/dav${encodePath(from)}`, { destination: `/dav${encodePath(to)}` });
  }

  async #request(...request: Parameters<DavUser['request']>): Promise<string> {
    return mustSucceed(await this.#user.request(...request)).text;
  }
}
