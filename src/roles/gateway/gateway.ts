// One gateway, whole, on the client it is given: the routes of the node itself, and how the cluster comes to know it. It keeps nothing, so any number of them may run.

import type { Hono } from 'hono';
import { sleep } from '../../async/sleep.ts';
import { isOffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import type { RemoteFiles } from '../../client/remote-files.ts';
import type { GatewayOptions } from '../../config/core/role-options.ts';
import { type Health, healthy, unhealthy } from '../../observe/health.ts';
import { errorFields } from '../../observe/log.ts';
import { createApi } from '../http/api.ts';
import { mountNodeRoutes } from '../http/node-routes.ts';
import type { RoleDeps } from '../role.ts';
import type { Gate } from '../http/gate.ts';

export interface GatewayDeps extends RoleDeps {
  /** Asks as the gateway itself. */
  readonly files: RemoteFiles;
  /** Absent for a gateway without a key. */
  readonly gate?: Gate | undefined;
}

export class Gateway {
  readonly app: Hono;
  /** Resolves with the reason when the process must end. */
  readonly failed: Promise<Error>;
  readonly #options: Pick<GatewayOptions, 'id' | 'advertise' | 'publicUrl' | 'trackers'>;
  readonly #deps: GatewayDeps;
  #contact: 'sought' | 'made' = 'sought';
  #fail: (error: Error) => void = () => undefined;

  constructor(options: Pick<GatewayOptions, 'id' | 'advertise' | 'publicUrl' | 'trackers'>, deps: GatewayDeps) {
    this.#options = options;
    this.#deps = deps;
    this.failed = new Promise((resolve) => {
      this.#fail = resolve;
    });
    // Strangers need not know which cluster is behind it.
    this.app = createApi({ ...deps, cluster: () => undefined, onBug: this.#fail });
    const reached = (): Health => (this.#contact === 'made' ? healthy : unhealthy('no tracker has responded yet'));
    mountNodeRoutes(this.app, {
      name: options.id, role: 'gateway', program: deps.program, metrics: deps.metrics, logs: deps.logs, clock: deps.clock, live: [], ready: [{ name: 'trackers', check: reached }],
    });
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
        if (known !== undefined && known.value === known.usual) await settings.change({ name: 'gateway', value: this.#options.publicUrl ?? this.#options.advertise, mode: 'run' }, signal);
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
}
