// The outbound HTTP port on Node's client. Unlike `fetch`, it leaves paths and content encodings alone, and does not
// copy bodies.

import { type IncomingMessage, request as plainRequest } from 'node:http';
import { request as tlsRequest } from 'node:https';
import type { Socket } from 'node:net';
import { KiB } from '../../base/limits/measures.ts';
import { mustNotBeAborted, onAbort, toAbortError } from '../../async/abort.ts';
import { totalBytes } from '../../base/bytes.ts';
import { OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import type { OutboundHttp } from '../../protocol/outbound.ts';
import { reasonOf } from './bounded-fetch.ts';

/** By default a socket reads 64 KiB at a time into new memory. The HTTP parser copies bodies, so one buffer serves all sockets. */
const onread = {
  buffer: Buffer.allocUnsafeSlow(512 * KiB),
  callback(this: Socket, length: number, buffer: Uint8Array): boolean {
    if (!this.emit('data', buffer.subarray(0, length))) this.destroy();
    return true;
  },
};

export const outboundHttp: OutboundHttp = ({ origin, method, path, headers, body, ca }, signal) =>
  new Promise((resolve, reject) => {
    mustNotBeAborted(signal);
    const toError = (cause: unknown): unknown =>
      signal.aborted ? toAbortError(signal) : connectionError(origin, cause);
    const length = body && { 'content-length': totalBytes(body) };
    const options = { method, path, headers: { ...headers, ...length }, ca, timeout: limits.remoteIdleMsMax };
    const outgoing = origin.startsWith('https:')
      ? tlsRequest(origin, options)
      : plainRequest(origin, { ...options, ...{ onread } });
    outgoing.once(
      'close',
      onAbort(signal, () => outgoing.destroy(new Error('aborted'))),
    );
    outgoing.on('timeout', () => outgoing.destroy(new Error('it stopped responding')));
    outgoing.on('error', (error) => reject(toError(error)));

    async function* bodyOf(incoming: IncomingMessage): AsyncGenerator<Uint8Array, void, undefined> {
      try {
        yield* incoming;
      } catch (error) {
        throw toError(error);
      } finally {
        // After an early refusal, the caller may reuse the memory of the request's body.
        if (!outgoing.writableFinished) outgoing.destroy();
      }
    }
    outgoing.on('response', (incoming) => {
      const pairs = Object.entries(incoming.headers).map(([name, value]) => [name, String(value)] as const);
      resolve({ status: incoming.statusCode ?? 0, headers: new Map(pairs), body: bodyOf(incoming) });
    });
    for (const part of body ?? []) outgoing.write(part);
    outgoing.end();
  });

function connectionError(origin: string, cause: unknown): OffshoreError {
  const code = (cause as NodeJS.ErrnoException | undefined)?.code ?? '';
  if (/CERT|SIGNATURE/.test(code)) {
    const hint = 'If the server has a private certificate authority, set AWS_CA_BUNDLE to its certificate file.';
    const message = `The certificate of ${origin} is not trusted: ${reasonOf(cause)}`;
    return new OffshoreError('remote-refused', { hint }, { cause, message });
  }
  const reason = code === 'EPROTO' ? 'it does not use HTTPS' : reasonOf(cause);
  return new OffshoreError(
    'remote-unavailable',
    {},
    { cause, message: `The connection to ${origin} failed: ${reason}` },
  );
}
