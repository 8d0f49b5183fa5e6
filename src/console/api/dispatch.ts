// `POST /api/NAME`: dispatches the call and responds in JSON lines. The last line reports success or failure.

import { hintOf, type OffshoreError } from '../../base/errors.ts';
import { KiB, limits } from '../../base/limits.ts';
import { encodeUtf8 } from '../../base/utf8.ts';
import type { HttpReply } from '../../http/reply.ts';
import { type HttpRequest, readWholeBody } from '../../http/request.ts';
import { accountCalls } from './account-calls.ts';
import { backupCalls } from './backup-calls.ts';
import { type ConsoleCall, type ConsoleCallContext, type CurrentUser, invalidFieldText } from './call.ts';
import { clusterCalls } from './cluster-calls.ts';
import { domainCalls } from './domain-calls.ts';
import { fileCalls } from './file-calls.ts';
import { binaryCalls, parseJson, uploadCalls } from './uploads.ts';

export const calls = { ...fileCalls, ...accountCalls, ...clusterCalls, ...domainCalls, ...backupCalls, ...uploadCalls };

export interface ApiProblem {
  readonly code: string;
  readonly status: number;
  readonly message: string;
  readonly hint?: string | undefined;
}

export type ResponseLine = { readonly item?: unknown } | { readonly end: true } | { readonly problem: ApiProblem };

/** Logs an error that is not the caller's fault, and returns the error that the caller may see. */
export type ErrorReporter = (error: unknown) => OffshoreError;

const ranks: readonly CurrentUser['rank'][] = ['user', 'operator', 'admin', 'root'];
/** nginx buffers responses without `x-accel-buffering`. */
const headers = { 'content-type': 'application/x-ndjson', 'x-accel-buffering': 'no', 'cache-control': 'no-store' };

/** Returns `unknown` if there is no such call, and `forbidden` if the user is not authorized to make it. */
export async function dispatchCall(
  request: HttpRequest,
  context: ConsoleCallContext,
): Promise<AsyncIterable<unknown> | 'unknown' | 'forbidden'> {
  const name = request.path.slice('/api/'.length);
  const isBinary = Object.hasOwn(binaryCalls, name);
  const call = (isBinary || Object.hasOwn(calls, name) ? { ...calls, ...binaryCalls }[name] : undefined) as
    | ConsoleCall<unknown, unknown>
    | undefined;
  if (call === undefined) return 'unknown';
  if (ranks.indexOf(context.me.rank) < ranks.indexOf(call.who)) return 'forbidden';
  const body = await readWholeBody(request, isBinary ? limits.consoleBodyBytesMax : limits.jsonBodyBytesMax);
  return call.run(isBinary ? { query: Object.fromEntries(request.query), body } : parseJson(body), context);
}

/** Items that are ready at the same time are sent together. No item waits for the next. */
export function jsonLinesReply(
  items: AsyncIterable<unknown>,
  reportError: ErrorReporter,
  nextTick: () => Promise<undefined>,
): HttpReply {
  async function* body(): AsyncGenerator<Uint8Array, void, undefined> {
    const iterator = items[Symbol.asyncIterator]();
    let text = '';
    const add = (line: ResponseLine): void => {
      text += `${JSON.stringify(line)}\n`;
    };
    const flush = (): Uint8Array => {
      const bytes = encodeUtf8(text);
      text = '';
      return bytes;
    };
    try {
      for (let tick = nextTick(); ; ) {
        const pending = iterator.next();
        if (text !== '' && (text.length > 64 * KiB || (await Promise.race([pending, tick])) === undefined)) {
          pending.catch(() => undefined);
          yield flush();
        }
        const next = await pending;
        if (next.done === true) break;
        if (text === '') tick = nextTick();
        add({ item: next.value });
      }
      add({ end: true });
    } catch (error) {
      add({ problem: toProblem(reportError(error)) });
    } finally {
      iterator.return?.().catch(() => undefined);
    }
    yield flush();
  }
  return { status: 200, headers, body: body() };
}

export function problemReply(error: OffshoreError): HttpReply {
  return {
    status: error.row.status,
    headers,
    body: `${JSON.stringify({ problem: toProblem(error) } satisfies ResponseLine)}\n`,
  };
}

function toProblem(error: OffshoreError): ApiProblem {
  const { field, problem } = error.details;
  let { message } = error;
  if (typeof problem === 'string')
    message = typeof field === 'string' ? invalidFieldText(field, problem) : `${message}: ${problem}`;
  return { code: error.code, status: error.row.status, message, hint: hintOf(error) };
}
