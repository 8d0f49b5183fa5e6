// One gateway, whole, on the client it is given: its routes, and how the cluster comes to know it. It keeps nothing, so any number of them may run.

import type { Context, Hono } from 'hono';
import { Semaphore } from '../../async/semaphore.ts';
import { sleep } from '../../async/sleep.ts';
import { AssertionError } from '../../base/assert.ts';
import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import type { RemoteFiles } from '../../client/remote-files.ts';
import type { GatewayOptions } from '../../config/core/role-options.ts';
import { answerShared, refuseShared } from '../../gateway/answer-shared.ts';
import { readNames } from '../../http/core/names-in-url.ts';
import type { Reply, SharedRequest } from '../../gateway/shared-request.ts';
import { type Health, healthy, unhealthy } from '../../observe/health.ts';
import { errorFields } from '../../observe/log.ts';
import { createApi } from '../http/api.ts';
import { knockOf, mount } from '../http/exchange.ts';
import { mountNodeRoutes } from '../http/node-routes.ts';
import { answerStream, streamBody } from '../http/streams.ts';
import type { RoleDeps } from '../role.ts';
import { parseLinkToken } from '../../security/link-token.ts';
import type { Gate } from '../http/gate.ts';
import type { AccessLog } from './access-log.ts';
import type { ClientPool } from '../access/client-pool.ts';
import { RefusalLog } from '../http/refusal-log.ts';

export interface GatewayDeps extends RoleDeps {
  /** Asks as the gateway itself. */
  readonly files: RemoteFiles;
  /** These two are absent for a gateway without a key. */
  readonly links?: Pick<ClientPool<{ readonly files: RemoteFiles; close(): Promise<void> }>, 'take'> | undefined;
  readonly gate?: Gate | undefined;
  readonly accessLog?: Pick<AccessLog, 'write'> | undefined;
}

export class Gateway {
  readonly app: Hono;
  /** Resolves with the reason when the process must end. */
  readonly failed: Promise<Error>;
  readonly #options: Pick<GatewayOptions, 'id' | 'advertise' | 'trackers'>;
  readonly #deps: GatewayDeps;
  readonly #requests = new Semaphore({ permits: limits.gatewayRequestsMax, waitersMax: 0 });
  readonly #refusals: RefusalLog;
  #contact: 'sought' | 'made' = 'sought';
  #fail: (error: Error) => void = () => undefined;

  constructor(options: Pick<GatewayOptions, 'id' | 'advertise' | 'trackers'>, deps: GatewayDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#refusals = new RefusalLog(deps);
    this.failed = new Promise((resolve) => {
      this.#fail = resolve;
    });
    // Strangers need not know which cluster is behind it.
    this.app = createApi({ ...deps, cluster: () => undefined, onBug: this.#fail });
    const reached = (): Health => (this.#contact === 'made' ? healthy : unhealthy('no tracker answered yet'));
    mountNodeRoutes(this.app, {
      name: options.id, role: 'gateway', program: deps.program, metrics: deps.metrics, logs: deps.logs, clock: deps.clock, live: [], ready: [{ name: 'trackers', check: reached }],
    });
    mount(this.app, 'shared', (c, signal) => this.#answer(c, signal));
    mount(this.app, 'sharedUpload', (c, signal) => this.#answer(c, signal));
    mount(this.app, 'sharedForm', (c, signal) => this.#answer(c, signal));
  }

  /** Ends the process. */
  fail(error: Error): void {
    this.#fail(error);
  }

  /** Until a tracker answers, or `signal`. Where nobody said where links lead, they lead here from then on. */
  async begin(signal: AbortSignal): Promise<void> {
    const { files: { settings }, clock, log } = this.#deps;
    for (;;) {
      try {
        const known = (await settings.list(signal)).find(({ name }) => name === 'gateway');
        if (known !== undefined && known.value === known.usual) await settings.change({ name: 'gateway', value: this.#options.advertise, mode: 'run' }, signal);
        this.#contact = 'made';
        return;
      } catch (error) {
        if (signal.aborted) return;
        if (!isOffshoreError(error)) return this.#fail(error instanceof Error ? error : new Error(String(error), { cause: error }));
        if (error.code === 'permission-denied' && this.#deps.gate === undefined) return this.#fail(error);
        log.warn('tracker.unreachable', { url: this.#options.trackers.join(','), ...errorFields(error) });
        await sleep(limits.heartbeatMs, clock, signal).catch(() => undefined);
      }
    }
  }

  async #answer(c: Context, signal: AbortSignal): Promise<Response> {
    const { files, clock } = this.#deps;
    const { header, connection } = knockOf(c);
    const beganMs = clock.monotonicMs();
    let request: SharedRequest | undefined;
    const send = async (reply: Reply): Promise<Response> => {
      const response = await answerStream(c, { ...reply, body: c.req.method === 'HEAD' ? [] : (reply.body ?? []) });
      this.#deps.accessLog?.write({
        time: new Date(clock.wallMs()).toISOString(), address: connection.address, method: c.req.method, link: parseLinkToken(request?.token ?? '')?.id,
        path: `/${request?.place.names.join('/') ?? ''}`, status: reply.status, ms: Math.round(clock.monotonicMs() - beganMs),
      });
      return response;
    };
    try {
      const asked = toRequest(c, header, clock.wallMs());
      request = asked;
      return await this.#requests.run(signal, async () => {
        const share = await files.shares.open(asked.token, signal);
        connection.prove();
        return this.#asLink(asked.token, async (own) => send(await answerShared(asked, share, { files: own, told: (error) => this.#told(error, signal) }, signal)));
      });
    } catch (error) {
      this.#refusals.note(error, { route: 'shared', address: connection.address });
      return send(refuseShared({ header }, this.#told(error, signal)));
    }
  }

  /** Signed links are from an open cluster, where the gateway may read everything. */
  #asLink(token: string, work: (files: RemoteFiles) => Promise<Response>): Promise<Response> {
    const { files, links } = this.#deps;
    const taken = parseLinkToken(token) === undefined ? undefined : links?.take(token);
    return work(taken?.client.files ?? files).finally(taken?.release);
  }

  /** The frame around requests would log what it does not know together with the URL, which is a secret. */
  #told(error: unknown, signal: AbortSignal): OffshoreError {
    if (error instanceof AssertionError) throw error;
    const told = isOffshoreError(error) ? error : new OffshoreError('internal', {}, { cause: error });
    if (!signal.aborted && told.row.status >= 500) this.#deps.log.warn('share.failed', errorFields(error));
    return told;
  }
}

/** Names are read from the URL as it came: Hono has decoded its path already, and twice would be once too often. */
function toRequest(c: Context, header: SharedRequest['header'], atMs: number): SharedRequest {
  const [, , token = '', ...rest] = /^[a-z]+:\/\/[^/]*([^?#]*)/.exec(c.req.url)?.[1]?.split('/') ?? [];
  const place = readNames(rest.length === 0 ? '' : `/${rest.join('/')}`);
  if (place === undefined) throw new OffshoreError('not-found');
  return { method: c.req.method as SharedRequest['method'], token, place, wantsZip: c.req.query('zip') !== undefined, header, atMs, body: streamBody(c) };
}
