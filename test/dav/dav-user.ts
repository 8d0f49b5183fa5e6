// A WebDAV client for tests. It sends requests verbatim, without normalizing them.

import { type IncomingHttpHeaders, request } from 'node:http';
import type { LiveCluster } from '../cluster/live-cluster.ts';

export interface DavResponse {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly bytes: Buffer;
  readonly text: string;
}

export type Headers = Readonly<Record<string, string>>;

export const lockInfo =
  '<D:lockinfo xmlns:D="DAV:"><D:lockscope><D:exclusive/></D:lockscope><D:locktype><D:write/></D:locktype><D:owner><D:href>PC\\user</D:href></D:owner></D:lockinfo>';

export class DavUser {
  readonly url: string;
  readonly key: { readonly id: string; readonly secret: string } | undefined;

  /** `options` are passed to `key add`. */
  static async withKey(cluster: LiveCluster, ...options: readonly string[]): Promise<DavUser> {
    return new DavUser(
      cluster.url('gateway-1'),
      JSON.parse((await cluster.must(['key', 'add', '--webdav', '--json', ...options])).stdout),
    );
  }

  constructor(url: string, key?: DavUser['key']) {
    this.url = url;
    this.key = key;
  }

  request(method: string, path: string, headers: Headers = {}, body: string | Uint8Array = ''): Promise<DavResponse> {
    const length =
      headers['transfer-encoding'] === undefined ? { 'content-length': String(Buffer.byteLength(body)) } : {};
    const auth = this.key && `${this.key.id}:${this.key.secret}`;
    return new Promise((resolve, reject) => {
      request(this.url, { method, path, auth, headers: { ...length, ...headers } }, (response) => {
        const parts: Buffer[] = [];
        response
          .on('data', (part: Buffer) => parts.push(part))
          .on('error', reject)
          .on('end', () => {
            const bytes = Buffer.concat(parts);
            resolve({
              status: response.statusCode ?? 0,
              headers: response.headers,
              bytes,
              text: bytes.toString('utf8', 0, 1e6),
            });
          });
      })
        .on('error', reject)
        .end(body);
    });
  }

  /** Sends a request, and throws unless the response has the given status. */
  async expectStatus(status: number, ...args: Parameters<DavUser['request']>): Promise<DavResponse> {
    const response = await this.request(...args);
    if (response.status !== status)
      throw new Error(
        `${args[0]} ${args[1]}: expected ${status}, got ${response.status}: ${response.text.slice(0, 500)}`,
      );
    return response;
  }

  /** Returns the lock token, including its angle brackets. */
  async lock(status: number, path: string, headers: Headers = {}): Promise<string> {
    return String((await this.expectStatus(status, 'LOCK', path, headers, lockInfo)).headers['lock-token']);
  }

  /** Returns the URL of a collection, followed by the URLs of its members. */
  async list(path: string, headers: Headers = {}): Promise<string[]> {
    const { text } = await this.expectStatus(207, 'PROPFIND', path, { depth: '1', ...headers });
    return [...text.matchAll(/<D:response><D:href>([^<]*)/g)].map(([, href = '']) => decodeURIComponent(href));
  }
}
