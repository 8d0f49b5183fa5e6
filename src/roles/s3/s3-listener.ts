// Between the sockets of an S3 role and its service. S3 needs the target and the headers as they came, so its requests do not pass through Hono.

import type { IncomingMessage, ServerResponse } from 'node:http';
import { OffshoreError } from '../../base/errors.ts';
import { errorFields } from '../../observe/log.ts';
import { connectionOf } from '../../platform/tls/both-protocols.ts';
import { routes } from '../../protocol/routes.ts';
import type { Exchange, S3Service } from '../../s3/s3-service.ts';
import type { AccessLog } from '../gateway/access-log.ts';
import { RefusalLog } from '../http/refusal-log.ts';
import type { RoleDeps } from '../role.ts';
import { bodyOf, headersOf, sendReply, signalOf } from '../http/raw-exchange.ts';

export interface S3ListenerDeps extends RoleDeps {
  readonly service: Pick<S3Service, 'serve'>;
  readonly accessLog: Pick<AccessLog, 'write'> | undefined;
  readonly onBug: (error: Error) => void;
}

const nodePaths: readonly string[] = Object.values(routes).flatMap(({ roles, pattern }) =>
  roles.includes('s3') ? [pattern] : [],
);

/** Answers false for a request that is for the node itself, such as `/readyz`. One with a signature of S3 means the bucket of that name. */
export function s3Listener(
  domain: string | undefined,
  deps: S3ListenerDeps,
): (incoming: IncomingMessage, outgoing: ServerResponse) => boolean {
  const refusals = new RefusalLog(deps);
  return (incoming, outgoing) => {
    const {
      url = '',
      headers: { authorization = '', host = '' },
    } = incoming;
    const isS3 =
      authorization.startsWith('AWS') ||
      /Signature=/.test(url) ||
      (domain !== undefined && host.includes(`.${domain}`));
    if (!isS3 && nodePaths.includes(url.split('?', 1)[0] ?? '')) return false;
    serve(incoming, outgoing, { ...deps, refusals }).catch((error: unknown) => {
      outgoing.destroy();
      deps.onBug(error instanceof Error ? error : new Error(String(error)));
    });
    return true;
  };
}

async function serve(
  incoming: IncomingMessage,
  outgoing: ServerResponse,
  deps: S3ListenerDeps & { readonly refusals: RefusalLog },
): Promise<void> {
  const { clock, metrics, log } = deps;
  const { method = '', url = '' } = incoming;
  const connection = connectionOf(incoming.socket);
  const [beganMs, nowMs] = [clock.monotonicMs(), clock.wallMs()];
  const [signal, headers] = [signalOf(outgoing), headersOf(incoming)];
  let user: string | undefined;
  const exchange: Exchange = {
    head: { method, target: url, headers, nowMs },
    body: bodyOf(incoming, outgoing),
    signal,
    send: (reply) => sendReply(outgoing, reply),
    signed: (name) => {
      user = name;
      connection.prove();
    },
    failed: (error, { status, code }) => {
      if (signal.aborted) return;
      if (status === 403)
        deps.refusals.note(new OffshoreError(code === 'AccessDenied' ? 'permission-denied' : 'key-refused'), {
          route: exchange.operation ?? 's3',
          address: connection.address,
          user,
        });
      if (status === 500 || code === 'ServiceUnavailable')
        log.error('request.failed', { method, path: url.split('?', 1)[0] ?? '', ...errorFields(error) });
    },
  };
  await deps.service.serve(exchange);
  // What is left of a body that was refused must not be read as the next request.
  incoming.resume();
  const [route, status, ms] = [exchange.operation ?? 'none', outgoing.statusCode, clock.monotonicMs() - beganMs];
  if (status < 400 && method !== 'OPTIONS') connection.prove();
  metrics.count('offshore_requests_total', { route, status });
  metrics.observe('offshore_request_seconds', { route }, ms / 1000);
  deps.accessLog?.write({
    time: new Date(nowMs).toISOString(),
    address: connection.address,
    method,
    user,
    path: url.split('?', 1)[0] ?? '',
    status,
    ms: Math.round(ms),
  });
}
