// Who asks the console or WebDAV, and whether the way is safe for a key. A visitor's key goes on to the trackers, which judge every request by it.

import { OffshoreError, isOffshoreError } from '../../base/errors.ts';
import { day, limits } from '../../base/limits.ts';
import type { RemoteFiles } from '../../client/remote-files.ts';
import type { Me } from '../../console/api/call.ts';
import type { HttpRequest } from '../../http/request.ts';
import { operators } from '../../model/access.ts';
import type { KeyPair } from '../../model/access-strings.ts';
import { parseLoginCode } from '../../model/console.ts';
import { addKeyAnswer, type LoginRequest } from '../../protocol/access-api.ts';
import type { TrackerClient } from '../../rpc/tracker-client.ts';
import { drawKeyPair, hashOfSecret, parseBearer, toBearer } from '../../security/key-pair.ts';
import type { ClientPool } from '../access/client-pool.ts';
import type { NodeIdentity } from '../access/node-identity.ts';
import { isHostName } from '../http/host-names.ts';
import type { RoleDeps } from '../role.ts';
import { orAborted } from '../../async/abort.ts';
import { within } from '../../async/deadline.ts';

export interface VisitorsDeps extends Pick<RoleDeps, 'clock'> {
  /** Asks as the gateway itself. */
  readonly files: RemoteFiles;
  readonly identity: NodeIdentity | undefined;
  readonly trackers: TrackerClient;
  /** By the header that carries a key; by the empty text for an open cluster. */
  readonly clients: ClientPool<{ readonly files: RemoteFiles; close(): Promise<void> }>;
}

export interface Visitor {
  readonly files: RemoteFiles;
  readonly me: Me;
  readonly release: () => void;
}

/** `plain`: by HTTP from another machine. */
export type Way = 'tls' | 'local' | 'plain';

const everybody: Me = { name: 'anyone', uid: 0, gid: 0, groups: [0], rank: 'root', key: undefined };

export class Visitors {
  readonly #deps: VisitorsDeps;
  readonly #known = new Map<string, { readonly me: Me; readonly untilMs: number }>();
  #settings: { readonly values: ReadonlyMap<string, string>; readonly untilMs: number } | undefined;

  constructor(deps: VisitorsDeps) {
    this.#deps = deps;
  }

  get isClosed(): boolean {
    return this.#deps.identity?.isClosed === true;
  }

  /** The host is what the client believes it talks to, and so tells whether the key leaves its machine in clear. */
  async wayOf({ header, signal }: HttpRequest, protocol: 'tls' | 'http'): Promise<Way> {
    if (protocol === 'tls') return 'tls';
    const isLocal = /^(?:localhost|127(?:\.\d+){3}|\[::1\])(?::\d+)?$/.test(header('host') ?? '');
    if (isLocal && header('x-forwarded-proto') !== 'https') return 'local';
    const base = await this.#setting('gateway', signal);
    return base.startsWith('https:') && (header('x-forwarded-proto') === 'https' || header('host') === hostOf(base))
      ? 'tls'
      : 'plain';
  }

  async mustBeSafe(way: Way, signal: AbortSignal): Promise<void> {
    if (way !== 'plain' || !this.isClosed || (await this.#setting('console-http', signal)) === 'on') return;
    const hint =
      'Give the gateway a certificate, or put a proxy with TLS before it. On a network that you trust, root can allow it: offshore config set console-http on';
    throw new OffshoreError('permission-denied', { hint }, { message: 'Keys do not travel without TLS' });
  }

  /** A page of any site can make its own name lead here ("DNS rebinding"), and an open cluster asks for no key. */
  async mustBeOwnHost({ header, signal }: HttpRequest): Promise<void> {
    const host = header('host') ?? '';
    if (this.isClosed || isHostName(host) || host === hostOf(await this.#setting('gateway', signal))) return;
    throw new OffshoreError(
      'permission-denied',
      {},
      { message: `If ${host} is a name of this gateway, start it with --allowed-hosts` },
    );
  }

  async mustBeOwnPage({ header, signal }: HttpRequest): Promise<void> {
    const origin = hostOf(header('origin') ?? '');
    if (origin !== '' && (origin === header('host') || origin === hostOf(await this.#setting('gateway', signal))))
      return;
    throw new OffshoreError('permission-denied', {}, { message: 'Only the page of this console may ask that' });
  }

  /** Throws `key-refused`. */
  async visitor(key: KeyPair | undefined, signal: AbortSignal): Promise<Visitor> {
    const { clients, clock } = this.#deps;
    if (this.isClosed && key === undefined) throw new OffshoreError('key-refused');
    const bearer = key === undefined || !this.isClosed ? '' : toBearer(key);
    const {
      client: { files },
      release,
    } = clients.take(bearer);
    try {
      const known = this.#known.get(bearer);
      const me =
        bearer === ''
          ? everybody
          : known !== undefined && known.untilMs > clock.monotonicMs()
            ? known.me
            : await this.#ask(files, bearer, known?.me, signal);
      return { files, me, release };
    } catch (error) {
      release();
      throw error;
    }
  }

  /** Spends a code, and answers the new key. By plain HTTP it lasts a day, and is never root's. */
  async logIn(
    code: string,
    { way, device }: { readonly way: Way; readonly device: string },
    signal: AbortSignal,
  ): Promise<KeyPair> {
    const invited = parseLoginCode(code);
    if (invited === undefined || !this.isClosed) throw new OffshoreError('invitation-refused');
    if (way === 'plain' && invited.name === 'root')
      throw new OffshoreError('permission-denied', {}, { message: 'root does not log in without TLS' });
    const key = drawKeyPair();
    const request: LoginRequest = {
      user: invited.name,
      token: invited.token,
      key: { id: key.id, hash: hashOfSecret(key.secret) },
      name: device,
      browser: way === 'plain' ? 'day' : 'in-use',
    };
    await this.#deps.trackers.ask('login', request, addKeyAnswer, signal);
    return key;
  }

  forget(key: KeyPair): void {
    this.#known.delete(toBearer(key));
  }

  /** Without a key it ends the cookie. */
  cookie(key: KeyPair | undefined, way: Way): string {
    const seconds = key === undefined ? 0 : (way === 'plain' ? day : limits.browserKeyMs) / 1000;
    return `${this.#cookieName()}=${key === undefined ? '' : `${key.id}.${key.secret}`}; Path=/; Max-Age=${seconds}; HttpOnly; SameSite=Strict${way === 'tls' ? '; Secure' : ''}`;
  }

  keyInCookie({ header }: HttpRequest): KeyPair | undefined {
    const lead = `${this.#cookieName()}=`;
    const cookie = (header('cookie') ?? '').split(/[;,] */).find((each) => each.startsWith(lead));
    return parseBearer(`Bearer ${cookie?.slice(lead.length)}`);
  }

  keyInBasic({ header }: HttpRequest): KeyPair | undefined {
    const [, base64 = ''] = /^Basic +(\S+)$/i.exec(header('authorization') ?? '') ?? [];
    return parseBearer(`Bearer ${Buffer.from(base64, 'base64').toString().replace(':', '.')}`);
  }

  /** Cookies know no ports, and several clusters may run on one machine. The first node on the list stays the first. */
  #cookieName(): string {
    return `offshore-${this.#deps.identity?.list.trust.nodes[0]?.key.slice(0, 12)}`;
  }

  /** While no tracker leads, a visitor stays who it was, so that the page can say what is wrong. */
  async #ask(files: RemoteFiles, bearer: string, before: Me | undefined, outer: AbortSignal): Promise<Me> {
    const { clock } = this.#deps;
    const asking = (signal: AbortSignal): ReturnType<typeof files.access.me> => files.access.me(signal);
    const user = await (before === undefined
      ? asking(outer)
      : within(outer, limits.consoleStatusMs, clock, asking)
    ).catch((error: unknown) => {
      if (before === undefined || (isOffshoreError(error) && error.row.status < 499)) throw error;
    });
    const rank =
      user?.scopes.length !== 0
        ? 'user'
        : user.uid === 0
          ? 'root'
          : user.groups.includes(operators.gid)
            ? 'operator'
            : 'user';
    const me =
      user === undefined
        ? before
        : ({ name: user.name, uid: user.uid, gid: user.gid, groups: user.groups, key: user.key, rank } as const);
    if (me === undefined) throw new OffshoreError('key-refused');
    if (this.#known.size >= limits.s3TicketsMax) this.#known.clear();
    this.#known.set(bearer, { me, untilMs: clock.monotonicMs() + limits.consoleSilenceMsMax });
    return me;
  }

  async #setting(name: string, signal: AbortSignal): Promise<string> {
    const { files, clock } = this.#deps;
    const last = this.#settings;
    if (last === undefined || last.untilMs < clock.monotonicMs()) {
      const untilMs = clock.monotonicMs() + limits.consoleStatusMs;
      const asked = files.settings.list(last === undefined ? signal : new AbortController().signal).then((all) => {
        this.#settings = { values: new Map(all.map((each) => [each.name, each.value])), untilMs };
      });
      if (last === undefined) await asked;
      else {
        this.#settings = { ...last, untilMs };
        await within(signal, limits.consoleStatusMs, clock, (inner) => orAborted(asked, inner)).catch(() => undefined);
      }
    }
    return this.#settings?.values.get(name) ?? '';
  }
}

function hostOf(url: string): string {
  return /^https?:\/\/([^/]+)/.exec(url)?.[1] ?? '';
}
