// WebDAV as a service of the HTTP pipeline: Basic authentication, and errors as WebDAV reports them.

import { randomBytes } from 'node:crypto';
import { limits } from '../../base/limits.ts';
import { answerDav, davOptions, folderOf, isDavPath } from '../../dav/answer-dav.ts';
import { DavError, davRefusal } from '../../dav/dav-error.ts';
import { RecentChanges } from '../../dav/recent-changes.ts';
import { FairPool } from '../../async/fair-pool.ts';
import type { HttpReply } from '../../http/reply.ts';
import type { HttpExchange, HttpService } from '../../http/service.ts';
import type { RoleDeps } from '../role.ts';
import { guardHeaders, type UserRequests } from './user-requests.ts';

export class DavService implements HttpService {
  readonly methods = davOptions({ path: '/dav' }).headers?.['allow']?.split(', ') ?? [];
  readonly bodyBytesHeld = limits.chunkBytesMax;
  readonly #users: UserRequests;
  readonly #recent: RecentChanges;
  readonly #requests = new FairPool({ resource: 'WebDAV requests', size: limits.davRequestsMax });

  constructor(deps: Pick<RoleDeps, 'clock' | 'rng'> & { readonly users: UserRequests }) {
    this.#users = deps.users;
    this.#recent = new RecentChanges(deps);
  }

  async answer(exchange: HttpExchange): Promise<HttpReply> {
    const { visitors } = this.#users;
    exchange.route = 'dav';
    exchange.headers = guardHeaders;
    await this.#users.mustServe(exchange.request);
    if (exchange.request.method === 'OPTIONS') return davOptions(exchange.request);
    const { way, base } = await visitors.routeOf(exchange);
    visitors.mustKnowSettings();
    const request = { ...exchange.request, base };
    if (!isDavPath(request.path)) return folderOf(request, '/', ['dav', 'past']);
    await visitors.mustBeSafe(way);
    const { files, me } = await this.#users.admit(exchange, visitors.keyInBasic(request), this.#requests);
    const drawToken = (): string => randomBytes(16).toString('hex');
    return answerDav(request, { files, me, recent: this.#recent.of(me.key ?? request.address), drawToken });
  }

  refuse(error: unknown, exchange: HttpExchange): HttpReply {
    const reply = davRefusal(error instanceof DavError ? error : this.#users.report(error, exchange));
    if (reply.status !== 401) return reply;
    return { ...reply, headers: { ...reply.headers, 'www-authenticate': 'Basic realm="OFFSHORE", charset="UTF-8"' } };
  }
}
