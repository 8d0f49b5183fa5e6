// Between the sockets of an S3 role and its service. S3 needs the target and the headers as they came, so its requests do not pass through Hono.

import type { IncomingMessage, ServerResponse } from 'node:http';
import { pipeline } from 'node:stream/promises';
import { OffshoreError } from '../../base/errors.ts';
import { errorFields } from '../../observe/log.ts';
import { askForBody } from '../../platform/http-server.ts';
import { connectionOf } from '../../platform/tls/both-protocols.ts';
import { routes } from '../../protocol/routes.ts';
import type { S3Reply } from '../../s3/core/request.ts';
import type { Exchange, S3Service } from '../../s3/s3-service.ts';
import type { AccessLog } from '../gateway/access-log.ts';
import { RefusalLog } from '../http/refusal-log.ts';
import type { RoleDeps } from '../role.ts';

export interface S3ListenerDeps extends RoleDeps {
  readonly service: Pick<S3Service, 'serve'>;
  readonly accessLog: Pick<AccessLog, 'write'> | undefined;
  readonly onBug: (error: Error) => void;
}

const nodePaths: readonly string[] = Object.values(routes).flatMap(({ roles, pattern }) => (roles.includes('s3') ? [pattern] : []));

/** Answers false for a request that is for the node itself, such as `/readyz`. One with a signature of S3 means the bucket of that name. */
export function s3Listener(domain: string | undefined, deps: S3ListenerDeps): (incoming: IncomingMessage, outgoing: ServerResponse) => boolean {
  const refusals = new RefusalLog(deps);
  return (incoming, outgoing) => {
    const { url = '', headers: { authorization = '', host = '' } } = incoming;
    const isS3 = authorization.startsWith('AWS') || /Signature=/.test(url) || (domain !== undefined && host.includes(`.${domain}`));
    if (!isS3 && nodePaths.includes(url.split('?', 1)[0] ?? '')) return false;
    serve(incoming, outgoing, { ...deps, refusals }).catch((error: unknown) => {
      outgoing.destroy();
      deps.onBug(error instanceof Error ? error : new Error(String(error)));
    });
    return true;
  };
}

async function serve(incoming: IncomingMessage, outgoing: ServerResponse, deps: S3ListenerDeps & { readonly refusals: RefusalLog }): Promise<void> {
  const { clock, metrics, log } = deps;
  const { method = '', url = '', rawHeaders } = incoming;
  const connection = connectionOf(incoming.socket);
  const [beganMs, nowMs] = [clock.monotonicMs(), clock.wallMs()];
  const gone = new AbortController();
  outgoing.once('close', () => outgoing.writableFinished || gone.abort(hungUp()));
  const headers = new Map<string, string>();
  for (let at = 0; at < rawHeaders.length; at += 2) {
    const [name, value] = [rawHeaders[at]?.toLowerCase() ?? '', rawHeaders[at + 1] ?? ''];
    headers.set(name, headers.has(name) ? `${headers.get(name)},${value}` : value);
  }
  let user: string | undefined;
  const exchange: Exchange = {
    head: { method, target: url, headers, nowMs },
    body: bodyOf(incoming, outgoing),
    signal: gone.signal,
    send: (reply) => send(outgoing, reply),
    signed: (name) => {
      user = name;
      connection.prove();
    },
    failed: (error, { status, code }) => {
      if (gone.signal.aborted) return;
      if (status === 403) deps.refusals.note(new OffshoreError(code === 'AccessDenied' ? 'permission-denied' : 'key-refused'), { route: exchange.operation ?? 's3', address: connection.address, user });
      if (status === 500 || code === 'ServiceUnavailable') log.error('request.failed', { method, path: url.split('?', 1)[0] ?? '', ...errorFields(error) });
    },
  };
  await deps.service.serve(exchange);
  // What is left of a body that was refused must not be read as the next request.
  incoming.resume();
  const [route, status, ms] = [exchange.operation ?? 'none', outgoing.statusCode, clock.monotonicMs() - beganMs];
  if (status < 400 && method !== 'OPTIONS') connection.prove();
  metrics.count('offshore_requests_total', { route, status });
  metrics.observe('offshore_request_seconds', { route }, ms / 1000);
  deps.accessLog?.write({ time: new Date(nowMs).toISOString(), address: connection.address, method, user, path: url.split('?', 1)[0] ?? '', status, ms: Math.round(ms) });
}

async function* bodyOf(incoming: IncomingMessage, outgoing: ServerResponse): AsyncGenerator<Uint8Array, void, undefined> {
  askForBody(outgoing);
  try {
    yield* { [Symbol.asyncIterator]: () => incoming.iterator({ destroyOnReturn: false }) };
  } catch (cause) {
    throw hungUp(cause);
  }
}

/** What fails before the first piece is thrown while the client can still be told. Later its connection is cut, so that it takes no part for the whole. */
async function send(outgoing: ServerResponse, { status, headers = {}, body = '' }: S3Reply): Promise<void> {
  if (outgoing.destroyed || outgoing.headersSent) return void outgoing.destroy();
  const given = Object.entries(headers).flatMap(([name, value]) => (value === undefined ? [] : [name === 'etag' ? 'ETag' : name, value]));
  if (typeof body === 'string') {
    const bytes = Buffer.from(body);
    const length = status === 204 || status === 304 || headers['content-length'] !== undefined ? [] : ['content-length', String(bytes.length)];
    return void outgoing.writeHead(status, [...given, ...length]).end(bytes);
  }
  const parts = body[Symbol.asyncIterator]();
  try {
    const first = await parts.next();
    outgoing.writeHead(status, given);
    if (first.done === true || String(first.value.length) === headers['content-length']) return void outgoing.end(first.value);
    outgoing.write(first.value);
    await pipeline({ [Symbol.asyncIterator]: () => parts }, outgoing);
  } finally {
    await parts.return?.();
  }
}

function hungUp(cause?: unknown): OffshoreError {
  return new OffshoreError('aborted', { reason: 'the peer hung up' }, { cause });
}
