// What a gateway serves to the users of the cluster: the console and WebDAV. Here each request gets its visitor, its place among the others, and its guards.

import { randomBytes } from 'node:crypto';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { Semaphore } from '../../async/semaphore.ts';
import { sleep } from '../../async/sleep.ts';
import { AssertionError } from '../../base/assert.ts';
import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import { limits, second } from '../../base/limits.ts';
import { inLines, itemsOf, problemReply } from '../../console/api/answer-call.ts';
import { assetReply, isPagePath } from '../../console/api/assets.ts';
import type { Caller } from '../../console/api/call.ts';
import { fileBytes } from '../../console/api/file-bytes.ts';
import { Newsroom } from '../../console/api/news.ts';
import { answerDav, davOptions, folderOf, isDavPath } from '../../dav/answer-dav.ts';
import { DavError, davRefusal } from '../../dav/dav-error.ts';
import { Runs } from '../../dav/runs.ts';
import { type HttpRequest, wholeBody } from '../../http/request.ts';
import { whenNamed } from '../../gateway/when-named.ts';
import type { HttpReply } from '../../http/reply.ts';
import type { KeyPair } from '../../model/access-strings.ts';
import { errorFields } from '../../observe/log.ts';
import { type Connection, connectionOf } from '../../platform/tls/both-protocols.ts';
import { drawKeyPair, hashOfSecret } from '../../security/key-pair.ts';
import { headlineOf } from '../../shell/health-text.ts';
import { bodyOf, headersOf, sendReply, signalOf } from '../http/raw-exchange.ts';
import { RefusalLog } from '../http/refusal-log.ts';
import type { RoleDeps } from '../role.ts';
import type { AccessLog } from './access-log.ts';
import type { Visitor, Visitors } from './visitors.ts';

export interface UserRoutesDeps extends RoleDeps {
  readonly visitors: Visitors;
  readonly accessLog: Pick<AccessLog, 'write'> | undefined;
  readonly onBug: (error: Error) => void;
}

interface Exchange {
  readonly request: HttpRequest;
  readonly connection: Connection;
  readonly releases: (() => void)[];
  user?: string;
}

/** A page of another port of this host gets the cookie sent too, and must not embed what it opens. */
const guards = {
  'x-content-type-options': 'nosniff',
  'referrer-policy': 'same-origin',
  'cross-origin-resource-policy': 'same-origin',
  'cache-control': 'private, no-cache',
};

const drawId = (): string => randomBytes(16).toString('hex');

export class UserRoutes {
  readonly #serves: 'all' | 'links' | undefined;
  readonly #deps: UserRoutesDeps;
  readonly #runs: Runs;
  readonly #newsroom: Newsroom;
  readonly #refusals: RefusalLog;
  readonly #requests = new Semaphore({ permits: limits.gatewayRequestsMax, waitersMax: limits.gatewayWaitersMax });
  readonly #followers = new Semaphore({ permits: limits.consoleFollowersMax, waitersMax: 0 });
  readonly #bodies = new Semaphore({ permits: limits.consoleBodiesBytesMax, waitersMax: limits.gatewayWaitersMax });
  readonly #stopping = new AbortController();

  /** Without `serve` only a closed cluster gets them: a gateway that strangers reach for links must not show them an open one. */
  constructor({ serve }: { readonly serve?: 'all' | 'links' }, deps: UserRoutesDeps) {
    this.#serves = serve;
    this.#deps = deps;
    this.#runs = new Runs(deps);
    this.#newsroom = new Newsroom({ clock: deps.clock, verdictOf: headlineOf });
    this.#refusals = new RefusalLog(deps);
  }

  /** Answers whether the request is one of these. */
  readonly take = (incoming: IncomingMessage, outgoing: ServerResponse): boolean => {
    const [path = ''] = (incoming.url ?? '').split('?', 1);
    if (this.#serves === 'links' || !(isPagePath(path) || isDavPath(path) || /^\/(?:api|assets|files)\//.test(path)))
      return false;
    this.#serve(path, incoming, outgoing).catch((error: unknown) => {
      outgoing.destroy();
      this.#deps.log.error('bug', errorFields(error));
      this.#deps.onBug(error instanceof Error ? error : new Error(String(error)));
    });
    return true;
  };

  /** Ends the answers that would never end. */
  stop(): void {
    this.#stopping.abort(new OffshoreError('stopping'));
  }

  async #serve(path: string, incoming: IncomingMessage, outgoing: ServerResponse): Promise<void> {
    const { clock, metrics, accessLog } = this.#deps;
    const { method = '', url = '' } = incoming;
    const [headers, beganMs] = [headersOf(incoming), clock.monotonicMs()];
    const request = {
      method,
      path,
      query: new URLSearchParams(url.slice(path.length)),
      header: (name: string) => headers.get(name),
      atMs: clock.wallMs(),
      body: bodyOf(incoming, outgoing),
      signal: signalOf(outgoing),
    };
    const exchange: Exchange = { request, connection: connectionOf(incoming.socket), releases: [] };
    const route = isDavPath(path) || method === 'OPTIONS' || method === 'PROPFIND' ? 'dav' : 'console';
    const send = (reply: HttpReply): Promise<void> =>
      sendReply(outgoing, { ...reply, headers: { ...guards, ...reply.headers } });
    try {
      await send(await (route === 'dav' ? this.#dav(exchange) : this.#console(exchange)));
    } catch (error) {
      const told = error instanceof DavError ? error : this.#told(error, exchange);
      const refusal = route === 'dav' || told instanceof DavError ? davRefusal(told) : problemReply(told);
      await send(
        route === 'dav' && refusal.status === 401
          ? {
              ...refusal,
              headers: { ...refusal.headers, 'www-authenticate': 'Basic realm="OFFSHORE", charset="UTF-8"' },
            }
          : refusal,
      );
    } finally {
      for (const release of exchange.releases) release();
    }
    incoming.resume();
    const [status, ms] = [outgoing.statusCode, Math.round(clock.monotonicMs() - beganMs)];
    metrics.count('offshore_requests_total', { route, status });
    accessLog?.write({
      time: new Date(request.atMs).toISOString(),
      address: exchange.connection.address,
      method,
      user: exchange.user,
      path,
      status,
      ms,
    });
  }

  async #dav(exchange: Exchange): Promise<HttpReply> {
    const { request, connection, releases } = exchange;
    const { visitors } = this.#deps;
    await this.#mustServe(request);
    if (request.method === 'OPTIONS') return davOptions(request);
    if (!isDavPath(request.path)) return folderOf(request, '/', ['dav', 'past']);
    await visitors.mustBeSafe(await visitors.wayOf(request, connection.protocol), request.signal);
    const { files, me } = await this.#admit(exchange, visitors.keyInBasic(request), this.#requests);
    const operationId: Parameters<typeof answerDav>[1]['operationId'] = (kind, path) =>
      this.#runs.operationId(me.key ?? connection.address, kind, path);
    return answerDav(request, { files, user: me.name, operationId, drawToken: drawId }, (release) =>
      releases.push(release),
    );
  }

  async #console(exchange: Exchange): Promise<HttpReply> {
    const { request, connection, releases } = exchange;
    const { method, path, query, header, signal } = request;
    const { visitors, clock } = this.#deps;
    const isCall = path.startsWith('/api/');
    if (isCall ? method !== 'POST' : method !== 'GET' && method !== 'HEAD')
      throw new OffshoreError('method-not-allowed');
    if (!isCall && !path.startsWith('/files/'))
      return assetReply(request) ?? Promise.reject(new OffshoreError('no-such-route'));
    await this.#mustServe(request);
    if (isCall) await visitors.mustBeOwnPage(request);
    const way = await visitors.wayOf(request, connection.protocol);
    await visitors.mustBeSafe(way, signal);
    const answer = (items: AsyncIterable<unknown>, cookie?: string): HttpReply => {
      const reply = inLines(
        items,
        (error) => this.#told(error, exchange),
        () =>
          sleep(1, clock, signal).then(
            () => undefined,
            () => undefined,
          ),
      );
      return { ...reply, headers: { ...reply.headers, 'set-cookie': cookie } };
    };
    if (path === '/api/login') {
      const code = Buffer.from(await wholeBody(request, 256)).toString();
      return answer(
        nothing(),
        visitors.cookie(await visitors.logIn(code, { way, device: deviceOf(header('user-agent')) }, signal), way),
      );
    }
    const key = visitors.keyInCookie(request);
    const { files, me } = await this.#admit(exchange, key, path === '/api/live' ? this.#followers : this.#requests);
    if (path === '/api/logout') {
      if (key !== undefined) await files.access.removeKey(key.id, signal).finally(() => visitors.forget(key));
      return answer(nothing(), visitors.cookie(undefined, way));
    }
    if (path === '/api/live') {
      const after = /^[1-9]\d{0,14}$/.test(query.get('after') ?? '') ? Number(query.get('after')) : undefined;
      const watching = {
        folder: query.get('folder') ?? undefined,
        after,
        withStatus: query.has('status'),
        lastsMs: query.has('wait') ? 10 * second : limits.consoleFollowMsMax,
      };
      return answer(this.#newsroom.follow(files, watching, AbortSignal.any([signal, this.#stopping.signal])));
    }
    const caller: Caller = {
      files,
      me,
      signal,
      operationId: drawId(),
      drawKey: () => ((pair) => ({ ...pair, hash: hashOfSecret(pair.secret) }))(drawKeyPair()),
      filesAt: async (moment) => {
        const past = moment === undefined ? undefined : await files.asOf(whenNamed(moment), signal);
        releases.push(() => void past?.close());
        return past ?? files;
      },
    };
    if (!isCall) return fileBytes(request, caller);
    const bytes = Math.min(Number(header('content-length') ?? limits.consoleBodyBytesMax), limits.consoleBodyBytesMax);
    if (bytes > limits.s3SmallBodyBytesMax) releases.push(await this.#bodies.acquire(signal, bytes));
    const items = await itemsOf(request, caller);
    if (typeof items === 'string') throw new OffshoreError(items === 'unknown' ? 'no-such-route' : 'permission-denied');
    return answer(
      items,
      path === '/api/me' && key !== undefined && way !== 'plain' ? visitors.cookie(key, way) : undefined,
    );
  }

  async #mustServe(request: HttpRequest): Promise<void> {
    const { visitors } = this.#deps;
    const hint =
      'Close the cluster: offshore secure. Or, if only people whom you trust reach this gateway, start it with --serve all';
    if (!visitors.isClosed && this.#serves === undefined)
      throw new OffshoreError(
        'permission-denied',
        { hint },
        { message: 'This gateway serves only links, because its cluster is open' },
      );
    await visitors.mustBeOwnHost(request);
  }

  /** A place is taken only when the key is known: strangers cannot keep users waiting. */
  async #admit(exchange: Exchange, key: KeyPair | undefined, places: Semaphore): Promise<Visitor> {
    const {
      request: { signal },
      connection,
      releases,
    } = exchange;
    const visitor = await this.#deps.visitors.visitor(key, signal);
    releases.push(visitor.release);
    exchange.user = visitor.me.name;
    connection.prove();
    releases.push(await places.acquire(signal));
    return visitor;
  }

  #told(error: unknown, { request: { method, path, signal, header }, connection, user }: Exchange): OffshoreError {
    if (error instanceof AssertionError) throw error;
    if ((header('cookie') ?? header('authorization')) !== undefined || path === '/api/login')
      this.#refusals.note(error, { route: path.split('/')[1] ?? '', address: connection.address, user });
    if (isOffshoreError(error)) return error;
    if (!signal.aborted) this.#deps.log.error('request.failed', { method, path, ...errorFields(error) });
    return new OffshoreError('internal');
  }
}

async function* nothing(): AsyncGenerator<never, void, undefined> {}

/** The name of a browser's key in `key ls`. */
function deviceOf(userAgent = ''): string {
  const system = /iPhone|iPad|Android|Windows|Mac/.exec(userAgent)?.[0] ?? 'Linux';
  return `${/Firefox|Chrome|Safari/.exec(userAgent)?.[0] ?? 'Browser'} on ${system}`;
}
