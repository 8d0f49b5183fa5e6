// WebDAV as a service of the HTTP pipeline: Basic authentication, and errors as WebDAV reports them.

import { randomBytes } from 'node:crypto';
import { limits } from '../../base/limits.ts';
import { handleDav, davOptions, virtualDirectory, isDavPath } from '../../dav/handle-dav.ts';
import { DavError, davErrorResponse } from '../../dav/dav-error.ts';
import { RecentChanges } from '../../dav/recent-changes.ts';
import { FairPool } from '../../async/fair-pool.ts';
import type { HttpReply } from '../../http/reply.ts';
import type { HttpExchange, HttpService } from '../../http/service.ts';
import type { RoleDeps } from '../role.ts';
import { securityHeaders, type UserRequests } from './user-requests.ts';

export class DavService implements HttpService {
  readonly methods = davOptions({ path: '/dav' }).headers?.['allow']?.split(', ') ?? [];
  readonly bodyBufferBytes = limits.chunkBytesMax;
  readonly #users: UserRequests;
  readonly #recent: RecentChanges;
  readonly #requests = new FairPool({ resource: 'WebDAV requests', size: limits.davRequestsMax });

  constructor(deps: Pick<RoleDeps, 'clock' | 'rng'> & { readonly users: UserRequests }) {
    this.#users = deps.users;
    this.#recent = new RecentChanges(deps);
  }

  async handle(exchange: HttpExchange): Promise<HttpReply> {
    const { authenticator } = this.#users;
    exchange.route = 'dav';
    exchange.headers = securityHeaders;
    await this.#users.mustServe(exchange.request);
    if (exchange.request.method === 'OPTIONS') return davOptions(exchange.request);
    const { security, base } = await authenticator.routeOf(exchange);
    authenticator.mustHaveSettings();
    const request = { ...exchange.request, base };
    if (!isDavPath(request.path)) return virtualDirectory(request, '/', ['dav', 'past']);
    await authenticator.mustBeSecure(security);
    const { files, me } = await this.#users.admit(exchange, authenticator.keyInBasic(request), this.#requests);
    const generateToken = (): string => randomBytes(16).toString('hex');
    return handleDav(request, { files, me, recent: this.#recent.of(me.key ?? request.address), generateToken });
  }

  errorResponse(error: unknown, exchange: HttpExchange): HttpReply {
    const reply = davErrorResponse(error instanceof DavError ? error : this.#users.report(error, exchange));
    if (reply.status !== 401) return reply;
    return { ...reply, headers: { ...reply.headers, 'www-authenticate': 'Basic realm="OFFSHORE", charset="UTF-8"' } };
  }
}
