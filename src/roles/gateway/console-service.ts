// The console as a service of the HTTP pipeline: its page, logging in and out, calls, file downloads and the change feed.

import { anySignal } from '../../async/abort.ts';
import { randomBytes } from 'node:crypto';
import { sleep } from '../../async/sleep.ts';
import type { Clock } from '../../base/clock.ts';
import { OffshoreError } from '../../base/errors.ts';
import { limits, second } from '../../base/limits.ts';
import { inLines, itemsOf, problemReply } from '../../console/api/answer-call.ts';
import { assetReply, isPagePath } from '../../console/api/assets.ts';
import type { Caller } from '../../console/api/call.ts';
import { fileBytes } from '../../console/api/file-bytes.ts';
import { Newsroom, type Watching } from '../../console/api/news.ts';
import { whenNamed } from '../../gateway/when-named.ts';
import { FairPool } from '../../async/fair-pool.ts';
import type { HttpReply } from '../../http/reply.ts';
import { type HttpRequest, wholeBody } from '../../http/request.ts';
import type { HttpExchange, HttpService } from '../../http/service.ts';
import { drawKeyPair, hashOfSecret } from '../../security/key-pair.ts';
import { headlineOf } from '../../shell/reports/health-text.ts';
import type { RoleDeps } from '../role.ts';
import { guardHeaders, type UserRequests } from './user-requests.ts';
import type { Visitor } from './visitors.ts';

export class ConsoleService implements HttpService {
  readonly methods = ['GET', 'HEAD'];
  readonly bodyBytesHeld = limits.consoleBodyBytesMax;
  readonly #users: UserRequests;
  readonly #clock: Clock;
  readonly #ownLoad: NonNullable<Caller['ownLoad']>;
  readonly #newsroom: Newsroom;
  readonly #requests = new FairPool({ resource: 'console requests', size: limits.consoleRequestsMax });
  readonly #followers = new FairPool({ resource: 'open console pages', size: limits.consoleFollowersMax });
  readonly #stopping = new AbortController();

  constructor(deps: Pick<RoleDeps, 'clock' | 'metrics'> & { readonly name: string; readonly users: UserRequests }) {
    const { users, clock, name, metrics } = deps;
    this.#ownLoad = () => ({ name, minutes: metrics.lastDay?.() ?? [] });
    this.#users = users;
    this.#clock = clock;
    this.#newsroom = new Newsroom({ clock, verdictOf: headlineOf });
  }

  /** Closes the change feeds, which would keep the server from shutting down. */
  stop(): void {
    this.#stopping.abort(new OffshoreError('stopping'));
  }

  async answer(exchange: HttpExchange): Promise<HttpReply> {
    const { method, path, query, header, signal } = exchange.request;
    const { visitors } = this.#users;
    const isCall = path.startsWith('/api/');
    exchange.route = path === '/api/live' ? 'live' : 'console';
    exchange.headers = guardHeaders;
    if (isCall ? method !== 'POST' : !this.methods.includes(method)) throw new OffshoreError('method-not-allowed');
    if (path.startsWith('/assets/')) return mustAsset(exchange.request);
    const route = await visitors.routeOf(exchange);
    const request = { ...exchange.request, base: route.base };
    if (isPagePath(path)) return mustAsset(request);
    await this.#users.mustServe(request);
    if (isCall) await visitors.mustBeOwnPage(request);
    await visitors.mustBeSafe(route.way);
    if (path === '/api/login') {
      const code = Buffer.from(await wholeBody(request, 256)).toString();
      const key = await visitors.logIn(code, { way: route.way, device: deviceOf(header('user-agent')) }, signal);
      return this.#lines(exchange, nothing(), visitors.cookie(key, route));
    }
    const key = visitors.keyInCookie(request);
    const visitor = await this.#users.admit(exchange, key, path === '/api/live' ? this.#followers : this.#requests);
    if (path === '/api/logout') {
      if (key !== undefined) await visitor.files.access.removeKey(key.id, signal).finally(() => visitors.forget(key));
      return this.#lines(exchange, nothing(), visitors.cookie(undefined, route));
    }
    if (path === '/api/live') {
      const until = anySignal([signal, this.#stopping.signal]);
      return this.#lines(exchange, this.#newsroom.follow(visitor.files, watchingIn(query), until));
    }
    const caller = { ...callerOf(visitor, request), ownLoad: this.#ownLoad };
    if (!isCall) return fileBytes(request, caller);
    const items = await itemsOf(request, caller);
    if (typeof items === 'string') throw new OffshoreError(items === 'unknown' ? 'no-such-route' : 'permission-denied');
    const isRenewed = path === '/api/me' && key !== undefined && route.way !== 'plain';
    return this.#lines(exchange, items, isRenewed ? visitors.cookie(key, route) : undefined);
  }

  refuse(error: unknown, exchange: HttpExchange): HttpReply {
    const reply = problemReply(this.#users.report(error, exchange));
    const isCall = exchange.request.path.startsWith('/api/');
    return reply.status === 405 && isCall ? { ...reply, headers: { ...reply.headers, allow: 'POST' } } : reply;
  }

  #lines(exchange: HttpExchange, items: AsyncIterable<unknown>, cookie?: string): HttpReply {
    const nextTurn = (): Promise<undefined> =>
      sleep(1, this.#clock, exchange.request.signal).then(
        () => undefined,
        () => undefined,
      );
    const reply = inLines(items, (error) => this.#users.report(error, exchange), nextTurn);
    return { ...reply, headers: { ...reply.headers, 'set-cookie': cookie } };
  }
}

function mustAsset(request: HttpRequest): HttpReply {
  const reply = assetReply(request);
  if (reply === undefined) throw new OffshoreError('no-such-route');
  return reply;
}

function callerOf({ files, me }: Visitor, { signal, atEnd, reserve }: HttpRequest): Omit<Caller, 'ownLoad'> {
  return {
    files,
    me,
    signal,
    reserve,
    operationId: randomBytes(16).toString('hex'),
    drawKey: () => ((pair) => ({ ...pair, hash: hashOfSecret(pair.secret) }))(drawKeyPair()),
    filesAt: async (moment) => {
      if (moment === undefined) return files;
      const past = await files.asOf(whenNamed(moment), signal);
      atEnd(() => void past.close());
      return past;
    },
  };
}

function watchingIn(query: URLSearchParams): Watching {
  return {
    folder: query.get('folder') ?? undefined,
    after: /^[1-9]\d{0,14}$/.test(query.get('after') ?? '') ? Number(query.get('after')) : undefined,
    withStatus: query.has('status'),
    lastsMs: query.has('wait') ? 10 * second : limits.consoleFollowMsMax,
  };
}

async function* nothing(): AsyncGenerator<never, void, undefined> {}

/** The name of a browser's key in `key ls`. */
function deviceOf(userAgent = ''): string {
  const system = /iPhone|iPad|Android|Windows|Mac/.exec(userAgent)?.[0] ?? 'Linux';
  return `${/Firefox|Chrome|Safari/.exec(userAgent)?.[0] ?? 'Browser'} on ${system}`;
}
