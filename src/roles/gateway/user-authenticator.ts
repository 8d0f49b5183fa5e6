// Authenticates users of the console and WebDAV, and checks that the connection is safe for a key. The user's key is
// forwarded to the trackers, which authorize every request with it.

import { crc32 } from 'node:zlib';
import { Lanes } from '../../async/lanes.ts';
import { Semaphore } from '../../async/semaphore.ts';
import { OffshoreError, isOffshoreError } from '../../base/errors.ts';
import { day, limits } from '../../base/limits.ts';
import type { RemoteFiles } from '../../client/remote-files.ts';
import type { CurrentUser } from '../../console/api/call.ts';
import { FairCache } from '../../base/fair-cache.ts';
import type { HttpRequest } from '../../http/request.ts';
import type { HttpExchange } from '../../http/service.ts';
import { operators } from '../../model/access.ts';
import type { KeyPair } from '../../model/access-strings.ts';
import type { ClusterIdentity } from '../../rpc/cluster-identity.ts';
import { parseBearer, toBearer } from '../../security/key-pair.ts';
import type { ClientPool } from '../access/client-pool.ts';
import type { NodeIdentity } from '../access/node-identity.ts';
import { isAllowedHost } from '../http/host-names.ts';
import type { RoleDeps } from '../role.ts';
import { type PublicRoute, publicRouteOf, type ConnectionSecurity } from './public-route.ts';
import { orAborted } from '../../async/abort.ts';
import { within } from '../../async/deadline.ts';

export interface UserAuthenticatorDeps extends Pick<RoleDeps, 'clock'> {
  /** Acts as the gateway itself. */
  readonly files: RemoteFiles;
  readonly identity: NodeIdentity | undefined;
  /** Known once a tracker has responded to `files`. */
  readonly cluster: Pick<ClusterIdentity, 'cluster'>;
  /** Keyed by the `Bearer` header of a key. Any other name yields a keyless client with its own connections. */
  readonly clients: ClientPool<{ readonly files: RemoteFiles; close(): Promise<void> }>;
}

export interface AuthenticatedUser {
  readonly files: RemoteFiles;
  readonly me: CurrentUser;
  readonly release: () => void;
}

const anonymousUser: CurrentUser = { name: 'anyone', uid: 0, gid: 0, groups: [0], rank: 'root', key: undefined };

export class UserAuthenticator {
  readonly #hasCertificate: boolean;
  readonly #deps: UserAuthenticatorDeps;
  readonly #userCache = new FairCache<{ readonly me: CurrentUser; readonly untilMs: number }>({
    entriesMax: limits.gatewayKeysMax,
  });
  /** Each unknown key costs a client and a tracker connection, and an attacker can invent any number of keys. */
  readonly #logins = new Semaphore({ permits: limits.gatewayLoginsMax, waitersMax: limits.httpConnectionsMax });
  readonly #addresses = new Lanes({
    permits: limits.gatewayLoginsPerAddressMax,
    waitersMax: limits.httpConnectionsMax,
  });
  #subscriberCount = 0;
  #settings: ReadonlyMap<string, string> | undefined;
  #refresh: { readonly done: Promise<void>; untilMs: number } | undefined;

  constructor({ hasCertificate }: { readonly hasCertificate: boolean }, deps: UserAuthenticatorDeps) {
    this.#hasCertificate = hasCertificate;
    this.#deps = deps;
  }

  get isClosed(): boolean {
    return this.#deps.identity?.isClosed === true;
  }

  /** How the request reached this gateway, according to the `gateway` setting. */
  async routeOf({ request, peer }: HttpExchange): Promise<PublicRoute> {
    const url = await this.setting('gateway');
    return publicRouteOf(request.header, peer, { url, hasCertificate: this.#hasCertificate });
  }

  /** Throws until a tracker has responded: a listing with the wrong base path looks empty to WebDAV clients. */
  mustHaveSettings(): void {
    if (this.#settings === undefined) throw new OffshoreError('no-tracker');
  }

  async mustBeSecure(security: ConnectionSecurity): Promise<void> {
    if (security !== 'plain' || !this.isClosed || (await this.setting('console-http')) === 'on') return;
    const hint =
      'Use https:// in the address. For a trusted certificate, start the gateway with --certificate, or put it behind a TLS proxy. On a trusted network, root can allow plain HTTP: offshore config set console-http on';
    throw new OffshoreError(
      'permission-denied',
      { hint },
      { message: 'HTTPS is required to log in from another machine' },
    );
  }

  /** Prevents DNS rebinding: any site can point its own name at this gateway, and an open cluster requires no key. */
  async mustBeAllowedHost({ header }: HttpRequest): Promise<void> {
    const host = header('host') ?? '';
    if (this.isClosed || isAllowedHost(host) || host === hostOf(await this.setting('gateway'))) return;
    throw new OffshoreError(
      'permission-denied',
      {},
      { message: `The host name ${host} is not allowed. If it belongs to this gateway, add it to --allowed-hosts` },
    );
  }

  async mustBeSameOrigin({ header }: HttpRequest): Promise<void> {
    const origin = hostOf(header('origin') ?? '');
    if (origin !== '' && (origin === header('host') || origin === hostOf(await this.setting('gateway')))) return;
    throw new OffshoreError('permission-denied', {}, { message: 'This request must come from the console page' });
  }

  /** Throws `key-refused`. */
  async authenticate(
    key: KeyPair | undefined,
    { use, address }: { readonly use: 'request' | 'follow'; readonly address: string },
    signal: AbortSignal,
  ): Promise<AuthenticatedUser> {
    const { clients, clock } = this.#deps;
    if (this.isClosed && key === undefined) throw new OffshoreError('key-refused');
    if (key === undefined || !this.isClosed) {
      // All users share one client here, and pages that wait for changes would occupy all of its connections.
      if (use === 'follow') this.#subscriberCount += 1;
      const { client, release } = clients.acquire(
        use === 'follow' ? `${this.#subscriberCount % limits.consoleFollowerClients}` : '',
        '',
      );
      return { files: client.files, me: anonymousUser, release };
    }
    const bearer = toBearer(key);
    const cached = this.#userCache.get(bearer);
    const admit = async (): Promise<AuthenticatedUser> => {
      const { client, release } = clients.acquire(bearer, cached?.me.name ?? '');
      const { files } = client;
      try {
        const isFresh = cached !== undefined && cached.untilMs > clock.monotonicMs();
        return { files, me: isFresh ? cached.me : await this.#fetchUser(files, bearer, cached?.me, signal), release };
      } catch (error) {
        release();
        throw error;
      }
    };
    return cached === undefined ? this.#addresses.run(address, signal, () => this.#logins.run(signal, admit)) : admit();
  }

  evict(key: KeyPair): void {
    this.#userCache.remove(toBearer(key));
  }

  /** Without a key it deletes the cookie. */
  cookie(key: KeyPair | undefined, { security, base }: PublicRoute): string {
    const seconds = key === undefined ? 0 : (security === 'plain' ? day : limits.browserKeyMs) / 1000;
    return `${this.#cookieName(base)}=${key === undefined ? '' : `${key.id}.${key.secret}`}; Path=${base.split(';', 1)[0] || '/'}; Max-Age=${seconds}; HttpOnly; SameSite=Strict${security === 'tls' ? '; Secure' : ''}`;
  }

  /** A page on another port of this host can set a cookie of the same name, and the two cannot be told apart. */
  keyInCookie({ header, base }: HttpRequest): KeyPair | undefined {
    if (!this.isClosed) return undefined;
    const cookies = (header('cookie') ?? '').split(/[;,] */);
    const named = (name: string): readonly string[] => cookies.filter((each) => each.startsWith(`${name}=`));
    const current = named(this.#cookieName(base));
    // Earlier releases named the cookie after the first node on the list.
    const legacyName = `offshore-${this.#deps.identity?.list.trust.nodes[0]?.key.slice(0, 12)}`;
    const [cookie, other] = new Set(current.length > 0 ? current : named(legacyName));
    if (other === undefined) return parseBearer(`Bearer ${cookie?.slice(cookie.indexOf('=') + 1)}`);
    throw new OffshoreError(
      'permission-denied',
      { hint: "Delete this site's cookies in the browser, and log in again." },
      { message: 'The browser sent two login cookies. Another page on this host may have set one of them' },
    );
  }

  keyInBasic({ header }: HttpRequest): KeyPair | undefined {
    const [, base64 = ''] = /^Basic +(\S+)$/i.exec(header('authorization') ?? '') ?? [];
    return parseBearer(`Bearer ${Buffer.from(base64, 'base64').toString().replace(':', '.')}`);
  }

  /** Cookies ignore ports, and several clusters may run on one machine. Each base path has its own cookie name. */
  #cookieName(base: string): string {
    const suffix = base === '' ? '' : `-${crc32(base).toString(16)}`;
    const { cluster } = this.#deps.cluster;
    if (cluster === undefined) throw new OffshoreError('no-tracker');
    return `offshore-${cluster.slice(0, 12)}${suffix}`;
  }

  /** While there is no leader, the cached identity stays valid, so that the page can show what is wrong. */
  async #fetchUser(
    files: RemoteFiles,
    bearer: string,
    cachedUser: CurrentUser | undefined,
    outer: AbortSignal,
  ): Promise<CurrentUser> {
    const { clock } = this.#deps;
    const fetchIdentity = (signal: AbortSignal): ReturnType<typeof files.access.me> => files.access.me(signal);
    const user = await (cachedUser === undefined
      ? fetchIdentity(outer)
      : within(outer, limits.consoleStatusMs, clock, fetchIdentity)
    ).catch((error: unknown) => {
      if (cachedUser === undefined || (isOffshoreError(error) && error.row.status < 499)) throw error;
    });
    const rank =
      user?.scopes.length !== 0
        ? 'user'
        : user.uid === 0
          ? 'root'
          : user.isAdmin
            ? 'admin'
            : user.groups.includes(operators.gid)
              ? 'operator'
              : 'user';
    const me =
      user === undefined
        ? cachedUser
        : ({ name: user.name, uid: user.uid, gid: user.gid, groups: user.groups, key: user.key, rank } as const);
    if (me === undefined) throw new OffshoreError('key-refused');
    this.#userCache.set(bearer, { me, untilMs: clock.monotonicMs() + limits.consoleKeepAliveMs }, me.name);
    return me;
  }

  /** Cached for a second. Without a quorum the last known value is used, so that the console can say what is wrong. */
  async setting(name: string): Promise<string> {
    const { files, clock } = this.#deps;
    if (this.#refresh === undefined || this.#refresh.untilMs < clock.monotonicMs()) {
      const { signal } = new AbortController();
      const pending = files.settings.list(signal).then((all) => {
        this.#settings = new Map(all.map((each) => [each.name, each.value]));
      });
      const waitMs = this.#refresh === undefined ? limits.gatewaySettingsMsMax : limits.consoleStatusMs;
      const done = within(signal, waitMs, clock, (inner) => orAborted(pending, inner)).catch(() => undefined);
      const refresh = { done, untilMs: Number.POSITIVE_INFINITY };
      const expire = (): void => {
        refresh.untilMs = clock.monotonicMs() + limits.consoleStatusMs;
      };
      pending.then(expire, expire);
      this.#refresh = refresh;
    }
    await this.#refresh.done;
    return this.#settings?.get(name) ?? '';
  }
}

function hostOf(url: string): string {
  return /^https?:\/\/([^/]+)/.exec(url)?.[1] ?? '';
}
