// Links as a service of the HTTP pipeline: resolves a token to the client that acts for it. The URL is a secret and is
// never logged.

import { Lanes } from '../../async/lanes.ts';
import { AssertionError } from '../../base/assert.ts';
import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import type { RemoteFiles } from '../../client/remote-files.ts';
import { answerShared, linkMethods, refuseShared } from '../../gateway/answer-shared.ts';
import type { Thumbnails } from '../../gateway/thumbnails.ts';
import { readNames } from '../../http/core/names-in-url.ts';
import { FairPool } from '../../async/fair-pool.ts';
import type { HttpReply } from '../../http/reply.ts';
import { pathOfNames } from '../../http/request.ts';
import type { HttpExchange, HttpService } from '../../http/service.ts';
import type { OpenedShare } from '../../model/share.ts';
import { errorFields, type Logger } from '../../observe/log.ts';
import { headerNames, protocolVersion } from '../../protocol/headers.ts';
import type { TrackerClient } from '../../rpc/tracker-client.ts';
import { parseLinkToken } from '../../security/link-token.ts';
import type { ClientPool } from '../access/client-pool.ts';
import { unlockLink } from './link-password.ts';
import { clientAddressOf } from './public-route.ts';

export interface LinkServiceDeps {
  /** Acts as the gateway itself. */
  readonly files: RemoteFiles;
  /** Absent for a gateway without a key. */
  readonly links?: Pick<ClientPool<{ readonly files: RemoteFiles; close(): Promise<void> }>, 'acquire'> | undefined;
  /** Verifies the passwords of links. */
  readonly trackers?: TrackerClient;
  readonly thumbnails: Thumbnails;
  readonly log: Logger;
}

const commonHeaders = { [headerNames.protocol]: String(protocolVersion) };

export class LinkService implements HttpService {
  readonly methods = linkMethods;
  readonly bodyBufferBytes = limits.chunkBytesMax;
  readonly #deps: LinkServiceDeps;
  readonly #requests = new FairPool({ resource: 'link requests', size: limits.linkRequestsMax });
  /** Until its link is open, a request has no share in that pool, and uses the gateway's own tracker connections. */
  readonly #opens = new Lanes({ permits: limits.linkOpensPerAddressMax, waitersMax: limits.httpConnectionsMax });
  readonly #unlocks = new Lanes({ permits: limits.gatewayLoginsPerAddressMax, waitersMax: limits.httpConnectionsMax });

  constructor(deps: LinkServiceDeps) {
    this.#deps = deps;
  }

  async handle(exchange: HttpExchange): Promise<HttpReply> {
    const { request, record } = exchange;
    const { method, signal } = request;
    const [, , token = ''] = request.path.split('/', 3);
    const place = readNames(request.path.slice(`/shared/${token}`.length));
    record.link = parseLinkToken(token)?.id;
    record.path = pathOfNames(place?.names ?? []);
    exchange.route = method === 'PUT' ? 'sharedUpload' : method === 'POST' ? 'sharedForm' : 'shared';
    exchange.headers = commonHeaders;
    if (!linkMethods.includes(method)) throw new OffshoreError('method-not-allowed');
    if (place === undefined) throw new OffshoreError('not-found');
    const opened = await this.#open(exchange, token);
    if (!('share' in opened)) return opened;
    const { share, credential } = opened;
    // Trackers of an open cluster or an older release do not report who created the link.
    const owner = share.user ?? record.link ?? token;
    exchange.admit(this.#requests, owner, record.link ?? token);
    // Signed links are from an open cluster, where the gateway may read everything.
    const pooled = record.link === undefined ? undefined : this.#deps.links?.acquire(credential, owner);
    if (pooled !== undefined) request.atEnd(pooled.release);
    const files = pooled?.client.files ?? this.#deps.files;
    const thumbnails = this.#deps.thumbnails.forCaller({ user: owner, credential: record.link ?? token });
    return answerShared(
      { ...request, token, place },
      share,
      { files, thumbnails, reportError: (error) => this.#report(error, signal) },
      signal,
    );
  }

  errorResponse(error: unknown, exchange: HttpExchange): HttpReply {
    exchange.logRefusal(error);
    return refuseShared(exchange.request, this.#report(error, exchange.request.signal));
  }

  /** Returns a response instead if the link requires a password. `credential`: the token that the trackers accept. */
  async #open(
    exchange: HttpExchange,
    token: string,
  ): Promise<{ readonly share: OpenedShare; readonly credential: string } | HttpReply> {
    const { header, signal } = exchange.request;
    const address = clientAddressOf(header, exchange.peer);
    const open = async (credential: string) => ({
      credential,
      share: await this.#opens
        .run(address, signal, () => this.#deps.files.shares.open(credential, signal))
        .catch((error: unknown) => {
          // Opening a link changes nothing, so no outcome is in doubt.
          throw isOffshoreError(error, 'outcome-unknown')
            ? new OffshoreError('no-leader', {}, { cause: error })
            : error;
        }),
    });
    try {
      return await open(token);
    } catch (error) {
      if (!isOffshoreError(error, 'password-required') || this.#deps.trackers === undefined) throw error;
      const unlocked = await unlockLink(exchange, token, { trackers: this.#deps.trackers, lanes: this.#unlocks });
      return typeof unlocked === 'string' ? open(unlocked) : unlocked;
    }
  }

  #report(error: unknown, signal: AbortSignal): OffshoreError {
    if (error instanceof AssertionError) throw error;
    const reported = isOffshoreError(error) ? error : new OffshoreError('internal', {}, { cause: error });
    if (!signal.aborted && reported.row.status >= 500 && reported.code !== 'overloaded')
      this.#deps.log.warn('share.failed', errorFields(error));
    return reported;
  }
}
