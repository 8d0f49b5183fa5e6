// Request handling shared by WebDAV and the console: check that this gateway serves the request, authenticate and admit
// its user, and report errors.

import { AssertionError } from '../../base/assert.ts';
import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import type { FairPool } from '../../async/fair-pool.ts';
import type { HttpRequest } from '../../http/request.ts';
import type { HttpExchange } from '../../http/service.ts';
import type { KeyPair } from '../../model/access-strings.ts';
import { errorFields, type Logger } from '../../observe/log.ts';
import { clientAddressOf } from './public-route.ts';
import type { AuthenticatedUser, UserAuthenticator } from './user-authenticator.ts';

/** Browsers also send the cookie for pages on other ports of this host. Such pages must not embed the responses. */
export const securityHeaders = {
  'x-content-type-options': 'nosniff',
  'referrer-policy': 'same-origin',
  'cross-origin-resource-policy': 'same-origin',
  'cache-control': 'private, no-cache',
};

export class UserRequests {
  readonly authenticator: UserAuthenticator;
  readonly #serveMode: 'all' | 'links' | undefined;
  readonly #log: Logger;

  constructor(
    { serve }: { readonly serve?: 'all' | 'links' },
    deps: { readonly authenticator: UserAuthenticator; readonly log: Logger },
  ) {
    this.authenticator = deps.authenticator;
    this.#serveMode = serve;
    this.#log = deps.log;
  }

  /**
   * Without `--serve`, only a closed cluster is served: a gateway that is public for links must not expose an open
   * cluster.
   */
  async mustServe(request: HttpRequest): Promise<void> {
    const hint =
      'Run "offshore secure" to require authentication. Or, if only trusted users can reach this gateway, start it with --serve all';
    if (!this.authenticator.isClosed && this.#serveMode === undefined)
      throw new OffshoreError(
        'permission-denied',
        { hint },
        { message: 'This gateway serves only links, because its cluster is open' },
      );
    await this.authenticator.mustBeAllowedHost(request);
  }

  /** Takes a slot only after authentication, so that unauthenticated clients cannot use up the slots. */
  async admit(exchange: HttpExchange, key: KeyPair | undefined, requests: FairPool): Promise<AuthenticatedUser> {
    const user = await this.authenticator.authenticate(
      key,
      {
        use: exchange.route === 'live' ? 'follow' : 'request',
        address: clientAddressOf(exchange.request.header, exchange.peer),
      },
      exchange.request.signal,
    );
    const { name, key: keyId } = user.me;
    exchange.request.atEnd(user.release);
    exchange.record.user = name;
    exchange.admit(requests, name, keyId ?? '');
    return user;
  }

  /** Logs a refused credential or an unexpected error, and returns what the client may see. */
  report(error: unknown, exchange: HttpExchange): OffshoreError {
    if (error instanceof AssertionError) throw error;
    const { method, path, signal, header } = exchange.request;
    if ((header('cookie') ?? header('authorization')) !== undefined || path === '/api/login')
      exchange.logRefusal(error);
    if (isOffshoreError(error)) return error;
    if (!signal.aborted) this.#log.error('request.failed', { method, path, ...errorFields(error) });
    return new OffshoreError('internal');
  }
}
