// Handles requests that cannot be parsed as HTTP. They never reach the application, and the connection is closed.

import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { totalBytes } from '../base/bytes.ts';
import { OffshoreError } from '../base/errors.ts';
import { toProblemAnswer } from '../protocol/problem.ts';

/** The earlier requests and responses on the connection. */
export interface ConnectionHistory {
  /** The last request that could be parsed. */
  readonly last: IncomingMessage | undefined;
  /** Responses that have not been sent completely. */
  readonly pending: readonly ServerResponse[];
}

/** Sends an error response if the peer will match it to the malformed request; otherwise only closes the connection. */
export function rejectUnparsable(error: Error, socket: Socket, history: ConnectionHistory): void {
  const code = 'code' in error ? error.code : undefined;
  if (socket.destroyed || !socket.writable || code === 'ECONNRESET' || !canRespond(history)) {
    socket.destroy();
    return;
  }
  const problem =
    code === 'HPE_HEADER_OVERFLOW'
      ? { line: '431 Request Header Fields Too Large', code: 'body-too-large' as const }
      : code === 'ERR_HTTP_REQUEST_TIMEOUT'
        ? { line: '408 Request Timeout', code: 'timeout' as const }
        : { line: '400 Bad Request', code: 'bad-request' as const };
  const { headers, body } = toProblemAnswer(new OffshoreError(problem.code, { problem: error.message }));
  const lines = Object.entries({ ...headers, 'content-length': String(totalBytes(body)), connection: 'close' });
  socket.write(`HTTP/1.1 ${problem.line}\r\n${lines.map(([name, value]) => `${name}: ${value}\r\n`).join('')}\r\n`);
  for (const part of body) socket.write(part);
  socket.destroySoon();
}

/**
 * Whether a response written now would belong to the malformed request. While an earlier response is pending, the peer
 * would mistake this one for it, or find it in the middle of a file. A request whose body fails after it got its
 * response must not get a second one.
 */
function canRespond({ last, pending }: ConnectionHistory): boolean {
  if (last === undefined || last.complete) return pending.length === 0;
  return pending.length === 1 && pending[0]?.headersSent === false;
}
