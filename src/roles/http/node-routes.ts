// The routes that every role answers alike: /healthz, /readyz, /metrics, /version, and the last lines of its log.

import type { Context, Hono } from 'hono';
import type { Clock } from '../../base/clock.ts';
import { encodeUtf8 } from '../../base/utf8.ts';
import { isFrontendRole } from '../../model/access.ts';
import type { ProgramVersion } from '../../model/program-version.ts';
import { reportHealth, type Health, type HealthCheck } from '../../observe/health.ts';
import type { LogMemory } from '../../observe/log-memory.ts';
import type { OpenMetrics } from '../../observe/metrics.ts';
import { headerNames, protocolVersion } from '../../protocol/headers.ts';
import { type LogsAnswer, logsQuery } from '../../protocol/log-api.ts';
import { mountAlarmArbiter } from './alarm-arbiter.ts';
import { answer, answerJson, mount, readQuery } from './exchange.ts';
import { processRun } from './process-run.ts';

export interface NodeRoutesDeps {
  readonly name: string;
  readonly role: string;
  readonly program: ProgramVersion;
  readonly metrics: OpenMetrics;
  readonly logs: LogMemory;
  readonly clock: Clock;
  /** Its stores take writes. No restart makes room on a disk or heals it, so `/readyz` tells, and `/healthz` does not. */
  readonly live: readonly HealthCheck[];
  /** It can serve clients now. */
  readonly ready: readonly HealthCheck[];
  /** A further check for `/readyz?copies`. It runs only if all others pass. */
  readonly copies?: () => Promise<Health>;
  /** Brings gauges up to date before they are read. */
  readonly measure?: () => Promise<void> | void;
}

export function mountNodeRoutes(app: Hono, deps: NodeRoutesDeps): void {
  const checks = [...deps.live, ...deps.ready];
  // Whoever asks this restarts what fails: a process that can answer needs none, and one that cannot go on ends by itself.
  if (!isFrontendRole(deps.role)) mountAlarmArbiter(app, deps.clock);
  mount(app, 'healthz', (c) => health(c, [], deps));
  mount(app, 'readyz', async (c) => {
    const copies = c.req.query('copies') !== undefined && reportHealth(checks).body.ok ? await deps.copies?.() : undefined;
    return health(c, copies === undefined ? checks : [...checks, { name: 'copies', check: () => copies }], deps);
  });
  mount(app, 'metrics', async (c) => {
      await deps.measure?.();
      deps.metrics.set('offshore_ready', { role: deps.role }, reportHealth(checks).body.ok ? 1 : 0);
      return answer(c, { status: 200, headers: { [headerNames.contentType]: deps.metrics.contentType }, body: [encodeUtf8(await deps.metrics.text())] });
    })
  const startedMs = Math.floor(deps.clock.wallMs());
  mount(app, 'logs', async (c) => {
    const { began, after, ...wanted } = readQuery(c, logsQuery);
    // The numbers of a process that ended say nothing here.
    return answerJson(c, { began: startedMs, records: deps.logs.read({ ...wanted, after: began === startedMs ? after : 0 }) } satisfies LogsAnswer);
  });
  mount(app, 'day', async (c) => {
    await deps.measure?.();
    return answerJson(c, { minutes: deps.metrics.lastDay?.() ?? [] });
  });
  mount(app, 'version', (c) => answerJson(c, { ...deps.program, protocol: protocolVersion, node: deps.name, role: deps.role, run: processRun }));
}

function health(c: Context, checks: readonly HealthCheck[], deps: NodeRoutesDeps): Promise<Response> {
  const { status, body } = reportHealth(checks);
  return answerJson(c, { node: deps.name, role: deps.role, ...body }, status);
}
