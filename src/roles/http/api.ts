// The Hono app of a role: the frame around every request. Cluster and protocol checks, common headers, errors as problems, metrics.
// No error of a handler ends the process; a failed assertion does, after it was answered and logged.

import { Hono, type Context } from 'hono';
import { progressOf, RelayProgress } from '../../async/progress.ts';
import { AssertionError } from '../../base/assert.ts';
import type { Clock } from '../../base/clock.ts';
import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import type { ClusterId } from '../../base/ids.ts';
import { errorFields, type Logger } from '../../observe/log.ts';
import type { Metrics } from '../../observe/metrics.ts';
import { headerNames, protocolVersion } from '../../protocol/headers.ts';
import { toProblemAnswer } from '../../protocol/problem.ts';
import { receiptHeader } from '../../protocol/receipts.ts';
import type { Headers } from '../../protocol/send.ts';
import { BodyBudget, BodyPool } from './body-budget.ts';
import { answer, frameKey, knockOf, type Serving, servings, socketOf, type Frame } from './exchange.ts';
import { refuseWebPages } from './web-pages.ts';
import { type Gate, openGate, unauthenticatedCaller } from './gate.ts';
import { RefusalLog } from './refusal-log.ts';
import { sendReceipts } from './send-receipts.ts';

export interface ApiDeps {
  readonly log: Logger;
  readonly clock: Clock;
  readonly metrics: Metrics;
  /** Undefined until this node knows its cluster; from then on requests that name another one are refused. */
  readonly cluster: () => ClusterId | undefined;
  /** Absent for a node without a key. */
  readonly gate?: Gate | undefined;
  /** A failed assertion: the process must end, non-zero. */
  readonly onBug: (error: AssertionError) => void;
}

/** An app without routes; `mount` of exchange.ts adds them. */
export function createApi(deps: ApiDeps): Hono {
  const app = new Hono();
  const serve = frameRequests(deps, new BodyPool(deps));
  servings.set(app, { serve, guards: [] });
  app.notFound((c) => serve(c, 'none', () => Promise.reject(unrouted(app, c))));
  return app;
}

function frameRequests(deps: ApiDeps, bodies: BodyPool): Serving['serve'] {
  const unfounded: Headers = { [headerNames.protocol]: String(protocolVersion) };
  const { gate = openGate } = deps;
  const refusals = new RefusalLog(deps);
  const wallMs = (): number => deps.clock.wallMs();
  let common = unfounded;
  return async (c, route, handler) => {
    const startMs = deps.clock.monotonicMs();
    const cluster = deps.cluster();
    // A node learns its cluster once, and answers thousands of times.
    const trust = gate.trustChanged?.()?.toString();
    if (common[headerNames.cluster] !== cluster || common[headerNames.trust] !== trust) {
      common = { ...unfounded, ...(cluster === undefined ? {} : { [headerNames.cluster]: cluster }), ...(trust === undefined ? {} : { [headerNames.trust]: trust }) };
    }
    const relayed = new RelayProgress(startMs, progressOf(c.req.raw.signal));
    const stopReceipts = c.req.header(receiptHeader) === undefined ? undefined : sendReceipts(socketOf(c), relayed, deps.clock);
    const frame: Frame = { common, gate, caller: unauthenticatedCaller, wallMs, budget: new BodyBudget(bodies), moved: { in: 0, out: 0 }, relayed, nodeMs: () => deps.clock.monotonicMs() - startMs, raftMs: 0 };
    c.set(frameKey, frame);
    let response: Response;
    try {
      refuseWebPages({ method: c.req.method, path: c.req.path, header: (name) => c.req.header(name) });
      checkHeaders(c, cluster);
      response = await handler(c, c.req.raw.signal);
    } catch (error) {
      response = await problemAnswer(c, error, deps);
      refusals.note(error, { route, address: knockOf(c).connection.address, user: frame.caller.user });
    } finally {
      stopReceipts?.();
      frame.budget.release();
    }
    const { framed, outgoing } = socketOf(c);
    deps.metrics.count('offshore_requests_total', { route, status: framed?.status ?? outgoing?.statusCode ?? response.status });
    for (const direction of ['in', 'out'] as const) if (frame.moved[direction] > 0) deps.metrics.count('offshore_body_bytes_total', { direction }, frame.moved[direction]);
    deps.metrics.observe('offshore_request_seconds', { route }, (deps.clock.monotonicMs() - startMs) / 1000);
    deps.metrics.set('offshore_request_body_bytes_in_flight', {}, bodies.bytesInFlight);
    return response;
  };
}

/** Throws `wrong-cluster` or `version-unsupported`. A peer that does not know its cluster yet sends no header. */
function checkHeaders(c: Context, cluster: ClusterId | undefined): void {
  const named = c.req.header(headerNames.cluster);
  if (named !== undefined && cluster !== undefined && named !== cluster) throw new OffshoreError('wrong-cluster', { cluster, named });
  const protocol = c.req.header(headerNames.protocol);
  if (protocol !== undefined && protocol !== String(protocolVersion)) throw new OffshoreError('version-unsupported', { supported: protocolVersion, named: protocol });
}

/** `method-not-allowed` where the path is served with another method. */
function unrouted(app: Hono, c: Context): OffshoreError {
  const { method, path } = c.req;
  // GET answers HEAD as well.
  const allowed = new Set(app.routes.filter((route) => route.method !== 'ALL' && matches(route.path, path)).flatMap((route) => (route.method === 'GET' ? ['GET', 'HEAD'] : [route.method])));
  return allowed.size === 0 ? new OffshoreError('no-such-route', { method, path }) : new OffshoreError('method-not-allowed', { method, path, allowed: [...allowed] });
}

function matches(pattern: string, path: string): boolean {
  const wanted = pattern.split('/');
  const actual = path.split('/');
  const isOpen = wanted.at(-1) === '*';
  return (isOpen ? wanted.length <= actual.length : wanted.length === actual.length) && wanted.every((segment, i) => segment.startsWith(':') || segment === '*' || segment === actual[i]);
}

/** Any error as a problem. What no code stands for is `internal` to the peer and logged here with its stack, unless the peer has hung up. */
async function problemAnswer(c: Context, error: unknown, deps: ApiDeps): Promise<Response> {
  if (isOffshoreError(error)) {
    const problem = toProblemAnswer(error);
    const { allowed } = error.details;
    return answer(c, error.code === 'method-not-allowed' && Array.isArray(allowed) ? { ...problem, headers: { ...problem.headers, allow: allowed.join(', ') } } : problem);
  }
  const response = await answer(c, toProblemAnswer(new OffshoreError('internal')));
  if (error instanceof AssertionError) {
    deps.log.error('bug', errorFields(error));
    deps.onBug(error);
  } else if (!c.req.raw.signal.aborted) {
    deps.log.error('request.failed', { method: c.req.method, path: c.req.path, ...errorFields(error) });
  }
  return response;
}
