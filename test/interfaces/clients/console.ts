// The console client. It makes the same API calls as the web page, authenticated by a session cookie.

import { randomBytes } from 'node:crypto';
import { basename, dirname } from 'node:path';
import { DavUser } from '../../dav/dav-user.ts';
import { type Client, encodePath, mustSucceed, Refused, type TrashEntry, type Upload } from './client.ts';

type Item = Record<string, string | undefined>;

export class ConsoleClient implements Client {
  readonly name = 'console';
  readonly #gateway: DavUser;
  readonly #headers: Readonly<Record<string, string>>;

  /** `link` is the login URL that the `console` command prints. */
  static async logIn(link: string): Promise<ConsoleClient> {
    const { origin, hash } = new URL(link);
    const gateway = new DavUser(origin);
    const { headers } = mustSucceed(await gateway.request('POST', '/api/login', { origin }, hash.slice(1)));
    return new ConsoleClient(gateway, (headers['set-cookie'] ?? []).map((each) => each.split(';')[0]).join('; '));
  }

  private constructor(gateway: DavUser, cookie: string) {
    this.#gateway = gateway;
    this.#headers = { cookie, origin: gateway.url };
  }

  async read(path: string, query = ''): Promise<string> {
    return mustSucceed(await this.#gateway.request('GET', `/files${encodePath(path)}${query}`, this.#headers)).text;
  }

  readAt(path: string, index: number): Promise<string> {
    return this.read(path, `?at=${index}`);
  }

  async list(path: string): Promise<readonly string[]> {
    return (await this.call('list', { path, limit: 1000 })).map(({ name = '' }) => name);
  }

  async write(path: string, { content, mtimeMs = Date.now() }: Upload): Promise<void> {
    const body = `${JSON.stringify({ path, bytes: Buffer.byteLength(content), mtimeMs })}\n${content}`;
    const [refused] = (await this.call(`files?operation=${randomBytes(16).toString('hex')}`, body)).flat();
    if (refused !== undefined) throw new Refused(refused['message']);
  }

  async remove(path: string): Promise<void> {
    await this.call('remove', { folder: dirname(path), names: [basename(path)] });
  }

  async mkdir(path: string): Promise<void> {
    await this.call('makeFolder', { folder: dirname(path), name: basename(path) });
  }

  /** The console can rename within a directory or move to another one, but not both at once. */
  async rename(from: string, to: string): Promise<void> {
    const folder = dirname(from);
    if (folder === dirname(to)) await this.call('rename', { folder, from: basename(from), name: basename(to) });
    else await this.call('move', { folder, names: [basename(from)], to: dirname(to) });
  }

  async copy(from: string, to: string): Promise<void> {
    await this.call('copy', { pairs: [[from, to]] });
  }

  async restore(path: string, index: number, to = path): Promise<void> {
    await this.call('copy', { pairs: [[path, to]], at: String(index) });
  }

  async putBack({ ino }: TrashEntry, to: string): Promise<void> {
    await this.call('putBack', { ino, to });
  }

  async purge({ ino }: TrashEntry): Promise<void> {
    await this.call('purge', { ino });
  }

  async undo(operation: string): Promise<void> {
    await this.call('undo', { operation });
  }

  async grant(path: string, name: string, level: string | undefined): Promise<void> {
    await this.call('setGrant', { path, name, level });
  }

  async share(path: string, kind: 'read' | 'add'): Promise<string> {
    const [link] = await this.call('share', { path, kind, lastsMs: 86_400_000 });
    return this.#gateway.url + link?.['path'];
  }

  async call(name: string, body: object | string): Promise<Item[]> {
    const payload = typeof body === 'string' ? body : JSON.stringify(body);
    const { text } = mustSucceed(await this.#gateway.request('POST', `/api/${name}`, this.#headers, payload));
    const lines = text
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line));
    const { problem } = lines.at(-1);
    if (problem !== undefined) throw problem.code === 'internal' ? new Error(text) : new Refused(problem.code);
    const items: Item[] = lines.slice(0, -1).map(({ item }) => item);
    if (items[0]?.['problem'] !== undefined) throw new Refused(items[0]['problem']);
    return items;
  }
}
