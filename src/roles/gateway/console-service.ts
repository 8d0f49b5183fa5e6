// The console as a service of the HTTP pipeline: its page, logging in and out, calls, file downloads and the change feed.

import { anySignal } from '../../async/abort.ts';
import { randomBytes } from 'node:crypto';
import { sleep } from '../../async/sleep.ts';
import type { Clock } from '../../base/clock.ts';
import { OffshoreError } from '../../base/errors.ts';
import { limits, second } from '../../base/limits.ts';
import { jsonLinesReply, dispatchCall, problemReply } from '../../console/api/dispatch.ts';
import { assetReply, isPagePath } from '../../console/api/assets.ts';
import type { BackupBrowser } from '../../console/api/backup-browser.ts';
import type { ConsoleCallContext } from '../../console/api/call.ts';
import { serveFileContent } from '../../console/api/file-content.ts';
import { ChangeFeed, type LiveSubscription } from '../../console/api/change-feed.ts';
import { parsePointInTime } from '../../gateway/point-in-time.ts';
import type { Thumbnails } from '../../gateway/thumbnails.ts';
import { FairPool } from '../../async/fair-pool.ts';
import type { HttpReply } from '../../http/reply.ts';
import type { HttpRequest } from '../../http/request.ts';
import type { HttpExchange, HttpService } from '../../http/service.ts';
import type { TrustedNode } from '../../model/access.ts';
import { lookUpHost } from '../../platform/outbound/look-up-host.ts';
import { ClusterSecret } from '../../security/cluster-secret.ts';
import { generateAccessKey, hashOfSecret } from '../../security/key-pair.ts';
import { headlineOf } from '../../shell/reports/health-text.ts';
import type { RoleDeps } from '../role.ts';
import type { AlarmMonitor } from './alarms/alarm-monitor.ts';
import { authorityReply } from './authority-download.ts';
import type { ConsoleLogins } from './console-logins.ts';
import { securityHeaders, type UserRequests } from './user-requests.ts';
import type { AuthenticatedUser } from './user-authenticator.ts';

export interface ConsoleServiceDeps extends Pick<RoleDeps, 'clock' | 'metrics'> {
  readonly name: string;
  readonly users: UserRequests;
  readonly logins: ConsoleLogins;
  readonly thumbnails: Thumbnails;
  readonly nodes: () => readonly TrustedNode[];
  /** Absent for a gateway without a key. */
  readonly alarms: AlarmMonitor | undefined;
}

export class ConsoleService implements HttpService {
  readonly methods = ['GET', 'HEAD'];
  readonly bodyBufferBytes = limits.consoleBodyBytesMax;
  readonly #users: UserRequests;
  readonly #clock: Clock;
  readonly #logins: ConsoleLogins;
  readonly #thumbnails: Thumbnails;
  readonly #gateway: Pick<ConsoleCallContext, 'gatewayLoad' | 'alarms' | 's3Urls'>;
  readonly #changeFeed: ChangeFeed;
  readonly #requests = new FairPool({ resource: 'console requests', size: limits.consoleRequestsMax });
  readonly #subscribers = new FairPool({ resource: 'open console pages', size: limits.consoleFollowersMax });
  readonly #stopping = new AbortController();
  #backups: Promise<BackupBrowser> | undefined;
  readonly #backupBrowser = (): Promise<BackupBrowser> => {
    this.#backups ??= import('../backup/browse/gateway-backups.ts').then(
      ({ GatewayBackups }) => new GatewayBackups({ clock: this.#clock, stopping: this.#stopping.signal }),
    );
    return this.#backups;
  };

  constructor({ users, logins, alarms, nodes, clock, name, metrics, thumbnails }: ConsoleServiceDeps) {
    this.#thumbnails = thumbnails;
    const s3Urls = () => nodes().flatMap(({ role, state, url }) => (role === 's3' && state !== 'removed' ? [url] : []));
    this.#gateway = { alarms, s3Urls, gatewayLoad: () => ({ name, minutes: metrics.lastDay?.() ?? [] }) };
    this.#logins = logins;
    this.#users = users;
    this.#clock = clock;
    this.#changeFeed = new ChangeFeed({ clock, verdictOf: headlineOf });
  }

  /** Closes the change feeds, which would keep the server from shutting down. */
  stop(): void {
    this.#stopping.abort(new OffshoreError('stopping'));
  }

  async handle(exchange: HttpExchange): Promise<HttpReply> {
    const { method, path, query, signal } = exchange.request;
    const { authenticator } = this.#users;
    const isCall = path.startsWith('/api/');
    exchange.route = path === '/api/live' ? 'live' : 'console';
    exchange.headers = securityHeaders;
    if (isCall ? method !== 'POST' : !this.methods.includes(method)) throw new OffshoreError('method-not-allowed');
    if (path.startsWith('/assets/'))
      return authorityReply(path, () => this.#logins.issuers()) ?? serveAsset(exchange.request);
    const route = await authenticator.routeOf(exchange);
    const request = { ...exchange.request, base: route.base };
    if (isPagePath(path)) return serveAsset(request);
    await this.#users.mustServe(request);
    if (isCall) await authenticator.mustBeSameOrigin(request);
    await authenticator.mustBeSecure(route.security);
    if (`${path}/`.startsWith('/api/login/')) {
      const { item, key } = await this.#logins.handle(exchange, route);
      return this.#streamReply(exchange, itemsOf(item), key && authenticator.cookie(key, route));
    }
    const key = authenticator.keyInCookie(request);
    const user = await this.#users.admit(exchange, key, path === '/api/live' ? this.#subscribers : this.#requests);
    if (path === '/api/logout') {
      if (key !== undefined) await user.files.access.removeKey(key.id, signal).finally(() => authenticator.evict(key));
      return this.#streamReply(exchange, itemsOf(undefined), authenticator.cookie(undefined, route));
    }
    if (path === '/api/live') {
      const feedSignal = anySignal([signal, this.#stopping.signal]);
      return this.#streamReply(
        exchange,
        this.#changeFeed.follow(
          user.files,
          { ...parseSubscription(query), isOperator: user.me.rank !== 'user' },
          feedSignal,
        ),
      );
    }
    const context = {
      ...callContextOf(user, request),
      backupBrowser: this.#backupBrowser,
      holdFiles: () => authenticator.authenticate(key, { use: 'request', address: '' }, signal),
      ...this.#gateway,
    };
    if (!isCall)
      return serveFileContent(
        request,
        context,
        this.#thumbnails.forCaller({ user: user.me.name, credential: key?.id ?? '' }),
      );
    const items = await dispatchCall(request, context);
    if (typeof items === 'string') throw new OffshoreError(items === 'unknown' ? 'no-such-route' : 'permission-denied');
    const isRenewed = path === '/api/me' && key !== undefined && route.security !== 'plain';
    return this.#streamReply(exchange, items, isRenewed ? authenticator.cookie(key, route) : undefined);
  }

  errorResponse(error: unknown, exchange: HttpExchange): HttpReply {
    const reply = problemReply(this.#users.report(error, exchange));
    const isCall = exchange.request.path.startsWith('/api/');
    return reply.status === 405 && isCall ? { ...reply, headers: { ...reply.headers, allow: 'POST' } } : reply;
  }

  #streamReply(exchange: HttpExchange, items: AsyncIterable<unknown>, cookie?: string): HttpReply {
    const nextTick = (): Promise<undefined> =>
      sleep(1, this.#clock, exchange.request.signal).then(
        () => undefined,
        () => undefined,
      );
    const reply = jsonLinesReply(items, (error) => this.#users.report(error, exchange), nextTick);
    return { ...reply, headers: { ...reply.headers, 'set-cookie': cookie } };
  }
}

function serveAsset(request: HttpRequest): HttpReply {
  const reply = assetReply(request);
  if (reply === undefined) throw new OffshoreError('no-such-route');
  return reply;
}

function callContextOf(
  { files, me }: AuthenticatedUser,
  { signal, atEnd, reserve }: HttpRequest,
): Omit<ConsoleCallContext, 'backupBrowser' | 'holdFiles' | 'gatewayLoad' | 'alarms' | 's3Urls'> {
  return {
    files,
    me,
    signal,
    reserve,
    lookUpHost,
    operationId: randomBytes(16).toString('hex'),
    generateKey: () => ((pair) => ({ ...pair, hash: hashOfSecret(pair.secret) }))(generateAccessKey()),
    authorityOf: (secret) => ClusterSecret.parse(1, secret)?.authority.key,
    addBackupTarget: async (target) =>
      (await import('../backup/targets.ts')).addTargetFromConsole(target, files, signal),
    filesAt: async (moment) => {
      if (moment === undefined) return files;
      const historicalFiles = await files.asOf(parsePointInTime(moment), signal);
      atEnd(() => void historicalFiles.close());
      return historicalFiles;
    },
  };
}

function parseSubscription(query: URLSearchParams): Omit<LiveSubscription, 'isOperator'> {
  return {
    folder: query.get('folder') ?? undefined,
    after: /^[1-9]\d{0,14}$/.test(query.get('after') ?? '') ? Number(query.get('after')) : undefined,
    withStatus: query.has('status'),
    durationMs: query.has('wait') ? 10 * second : limits.consoleFollowMsMax,
  };
}

async function* itemsOf(item: unknown): AsyncGenerator<unknown, void, undefined> {
  if (item !== undefined) yield item;
}
