// `POST /api/NAME`: dispatches the call and responds in JSON lines. The last line reports success or failure.

import { hintOf, type OffshoreError } from '../../base/errors.ts';
import { KiB, limits } from '../../base/limits.ts';
import { encodeUtf8 } from '../../base/utf8.ts';
import type { HttpReply } from '../../http/reply.ts';
import { type HttpRequest, wholeBody } from '../../http/request.ts';
import type { Call, Caller, Me } from './call.ts';
import { clusterCalls } from './cluster-calls.ts';
import { fileCalls } from './file-calls.ts';
import { byteCalls, parseJson, uploadCalls } from './uploads.ts';

export const calls = { ...fileCalls, ...clusterCalls, ...uploadCalls };

export interface Problem {
  readonly code: string;
  readonly status: number;
  readonly message: string;
  readonly hint?: string | undefined;
}

export type Line = { readonly item?: unknown } | { readonly end: true } | { readonly problem: Problem };

/** Logs an error that is not the caller's fault, and returns the error that the caller may see. */
export type Told = (error: unknown) => OffshoreError;

const ranks: readonly Me['rank'][] = ['user', 'operator', 'root'];
/** nginx buffers responses without `x-accel-buffering`. */
const headers = { 'content-type': 'application/x-ndjson', 'x-accel-buffering': 'no', 'cache-control': 'no-store' };

/** Returns `unknown` if there is no such call, and `forbidden` if the user is not authorized to make it. */
export async function itemsOf(
  request: HttpRequest,
  caller: Caller,
): Promise<AsyncIterable<unknown> | 'unknown' | 'forbidden'> {
  const name = request.path.slice('/api/'.length);
  const isBytes = Object.hasOwn(byteCalls, name);
  const call = (isBytes || Object.hasOwn(calls, name) ? { ...calls, ...byteCalls }[name] : undefined) as
    | Call<unknown, unknown>
    | undefined;
  if (call === undefined) return 'unknown';
  if (ranks.indexOf(caller.me.rank) < ranks.indexOf(call.who)) return 'forbidden';
  const body = await wholeBody(request, isBytes ? limits.consoleBodyBytesMax : limits.jsonBodyBytesMax);
  return call.run(isBytes ? { query: Object.fromEntries(request.query), body } : parseJson(body), caller);
}

/** Items that are ready at the same time are sent together. No item waits for the next. */
export function inLines(items: AsyncIterable<unknown>, told: Told, turn: () => Promise<undefined>): HttpReply {
  async function* body(): AsyncGenerator<Uint8Array, void, undefined> {
    const iterator = items[Symbol.asyncIterator]();
    let text = '';
    const add = (line: Line): void => {
      text += `${JSON.stringify(line)}\n`;
    };
    const take = (): Uint8Array => {
      const bytes = encodeUtf8(text);
      text = '';
      return bytes;
    };
    try {
      for (let pause = turn(); ; ) {
        const coming = iterator.next();
        if (text !== '' && (text.length > 64 * KiB || (await Promise.race([coming, pause])) === undefined)) {
          coming.catch(() => undefined);
          yield take();
        }
        const next = await coming;
        if (next.done === true) break;
        if (text === '') pause = turn();
        add({ item: next.value });
      }
      add({ end: true });
    } catch (error) {
      add({ problem: toProblem(told(error)) });
    } finally {
      iterator.return?.().catch(() => undefined);
    }
    yield take();
  }
  return { status: 200, headers, body: body() };
}

export function problemReply(error: OffshoreError): HttpReply {
  return {
    status: error.row.status,
    headers,
    body: `${JSON.stringify({ problem: toProblem(error) } satisfies Line)}\n`,
  };
}

function toProblem(error: OffshoreError): Problem {
  const { field, problem } = error.details;
  const message = typeof problem === 'string' ? `The ${String(field ?? 'request')} ${problem}` : error.message;
  return { code: error.code, status: error.row.status, message, hint: hintOf(error) };
}
