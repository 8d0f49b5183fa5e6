// A request and its answer without Hono, for protocols that need the target and the headers as they came: S3, WebDAV and the console.

import type { IncomingMessage, ServerResponse } from 'node:http';
import { pipeline } from 'node:stream/promises';
import { OffshoreError } from '../../base/errors.ts';
import type { HttpReply } from '../../http/reply.ts';
import { askForBody } from '../../platform/http-server.ts';

/** By names in lower case; the values of a repeated one have commas between them. */
export function headersOf({ rawHeaders }: IncomingMessage): Map<string, string> {
  const headers = new Map<string, string>();
  for (let at = 0; at < rawHeaders.length; at += 2) {
    const [name, value] = [rawHeaders[at]?.toLowerCase() ?? '', rawHeaders[at + 1] ?? ''];
    headers.set(name, headers.has(name) ? `${headers.get(name)},${value}` : value);
  }
  return headers;
}

/** Aborts when the peer hangs up before it has its answer. */
export function signalOf(outgoing: ServerResponse): AbortSignal {
  const gone = new AbortController();
  outgoing.once('close', () => outgoing.writableFinished || gone.abort(hungUp()));
  return gone.signal;
}

/** A client that waits for leave to send is given it when the first piece is asked for. */
export async function* bodyOf(
  incoming: IncomingMessage,
  outgoing: ServerResponse,
): AsyncGenerator<Uint8Array, void, undefined> {
  askForBody(outgoing);
  try {
    yield* { [Symbol.asyncIterator]: () => incoming.iterator({ destroyOnReturn: false }) };
  } catch (cause) {
    throw hungUp(cause);
  }
}

/** What fails before the first piece is thrown while the client can still be told. Later its connection is cut, so that it takes no part for the whole. */
export async function sendReply(
  outgoing: ServerResponse,
  { status, headers = {}, body = '' }: HttpReply,
): Promise<void> {
  if (outgoing.destroyed || outgoing.headersSent) return void outgoing.destroy();
  const given = Object.entries(headers).flatMap(([name, value]) =>
    value === undefined ? [] : [name === 'etag' ? 'ETag' : name, value],
  );
  if (typeof body === 'string' || outgoing.req.method === 'HEAD') {
    const bytes = Buffer.from(typeof body === 'string' ? body : '');
    const isKnown =
      typeof body === 'string' && status !== 204 && status !== 304 && headers['content-length'] === undefined;
    return void outgoing
      .writeHead(status, [...given, ...(isKnown ? ['content-length', String(bytes.length)] : [])])
      .end(bytes);
  }
  const parts = (async function* all() {
    yield* body;
  })();
  try {
    const first = await parts.next();
    outgoing.writeHead(status, given);
    if (first.done === true || String(first.value.length) === headers['content-length'])
      return void outgoing.end(first.value);
    outgoing.write(first.value);
    await pipeline(parts, outgoing).catch((cause: unknown) =>
      Promise.reject(cause instanceof OffshoreError ? cause : hungUp(cause)),
    );
  } finally {
    await parts.return();
  }
}

function hungUp(cause?: unknown): OffshoreError {
  return new OffshoreError('aborted', { reason: 'the peer hung up' }, { cause });
}
