// One request and its answer as API routes see them: bodies in, bodies out, the same code on sockets and on Hono's `app.fetch`.
// On sockets bodies never pass through web objects (they cost 0.4 ms a MiB); in tests they do, and nothing else differs.

import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Context, Hono } from 'hono';
import { getDotPath, safeParse, type GenericSchema, type InferOutput } from 'valibot';
import { chunkBuffers } from '../../async/chunk-buffers.ts';
import type { Progress } from '../../async/progress.ts';
import { mustExist } from '../../base/assert.ts';
import { concatBytes, emptyBytes, totalBytes } from '../../base/bytes.ts';
import { OffshoreError } from '../../base/errors.ts';
import { askForBody, type FrameBindings, type SocketBindings } from '../../platform/http-server.ts';
import { countSocketBuffer } from '../../platform/memory/garbage.ts';
import { callsProtocol } from '../../protocol/call-frame.ts';
import { formatTook, headerNames, jsonType } from '../../protocol/headers.ts';
import { decodeJson, encodeJson } from '../../protocol/json-body.ts';
import { routes, type RouteName } from '../../protocol/routes.ts';
import { type Headers as SentHeaders, type Answer } from '../../protocol/send.ts';
import type { BodyBudget } from './body-budget.ts';
import { type ConnectionInfo, connectionOf } from '../../platform/tls/shared-port.ts';
import { authorizeRoute, type RouteCaller, type Gate, type Credentials } from './gate.ts';

/** What `api.ts` puts into every request's context under `frameKey`. */
export interface Frame {
  /** Headers of every answer: cluster and protocol. */
  readonly common: SentHeaders;
  /** Share of this request in the bodies under way; given back when it is answered. */
  readonly budget: BodyBudget;
  readonly gate: Gate;
  /** Known once the route is. */
  caller: RouteCaller;
  readonly wallMs: () => number;
  /** Bytes of the request's body, and of the answer's. */
  readonly moved: { in: number; out: number };
  /** What has moved to other nodes on behalf of this request. Its sender counts that as progress. */
  readonly relayed: Progress;
  /** Time since the request's head came. */
  readonly nodeMs: () => number;
  /** Of that, time that the log took. */
  raftMs: number;
}

export const frameKey = 'offshoreFrame';

/** Answers one request. `signal` aborts when the peer hangs up. Whatever it throws becomes a problem (`api.ts`). */
export type Handler = (c: Context, signal: AbortSignal) => Promise<Response>;

/** What `api.ts` gives an app in place of middleware: Hono calls a route that has none without a chain of promises. */
export interface Serving {
  /** Runs the handler in its frame. `route` is a label of metrics and logs. */
  readonly serve: (c: Context, route: RouteName | 'none', handler: Handler) => Promise<Response>;
  /** Applied to the routes that are mounted later. */
  readonly guards: { readonly prefix: string; readonly around: (handler: Handler) => Handler }[];
}

export const servings = new WeakMap<Hono, Serving>();

export function servingOf(app: Hono): Serving {
  return mustExist(servings.get(app), 'apps come from createApi');
}

/** Serves a route of the table. Hono runs HEAD requests through GET routes, so where the table has both, the method decides here. */
export function mount(app: Hono, route: RouteName, handler: Handler): void {
  const { pattern, method } = routes[route];
  const { serve, guards } = servingOf(app);
  const admitted: Handler = (c, signal) => {
    const frame = frameOf(c);
    const run = (caller: RouteCaller): Promise<Response> => {
      frame.caller = caller;
      frame.budget.countFor(caller.user);
      return handler(c, signal);
    };
    const caller = authorizeRoute(frame.gate, route, knockOf(c));
    return caller instanceof Promise ? caller.then(run) : run(caller);
  };
  const guarded = guards.reduce((inner, { prefix, around }) => (pattern.startsWith(prefix) ? around(inner) : inner), admitted);
  const withHead = Object.values(routes).some((each) => each.method === 'HEAD' && each.pattern === pattern);
  const isMine = (actual: string): boolean => (method === 'HEAD' ? actual === 'HEAD' : !(withHead && actual === 'HEAD'));
  app.on(method === 'HEAD' ? 'GET' : method, pattern, (c, next) => (isMine(c.req.method) ? serve(c, route, guarded) : next()));
}

export interface AnswerParts extends Pick<Answer, 'isVerified'> {
  readonly status: number;
  readonly headers?: SentHeaders;
  readonly body?: readonly Uint8Array[];
}

/** Tells @hono/node-server that the answer went out already (`utils/response` of that package). */
export function alreadySent(): Response {
  sent ??= new Response(null, { headers: { 'x-hono-already-sent': 'true' } });
  return sent;
}

/** One for all requests: another one each time would take a tenth of the processor time that HTTP takes for a short request. Nothing changes it. */
let sent: Response | undefined;

const allocators = { fresh: () => undefined, pooled: (bytes: number) => chunkBuffers.take(bytes), shared: Buffer.allocUnsafe } as const;

/**
 * The whole body. Throws `body-too-large` before anything is read when the length says so, `overloaded` when too many bodies are
 * under way, `aborted` when the peer hangs up or `signal` says so. A `pooled` body may be given back to `chunkBuffers`; a `shared` one must not be kept.
 */
export async function readBody(c: Context, bytesMax: number, signal: AbortSignal, memory: keyof typeof allocators = 'fresh'): Promise<Uint8Array> {
  const { incoming, outgoing, framed } = socketOf(c);
  const length = framed?.bodyBytes ?? contentLength(c);
  if (length !== undefined && length > bytesMax) throw tooLarge(bytesMax);
  const { budget, moved } = frameOf(c);
  if ((incoming ?? framed) !== undefined) budget.take(length ?? bytesMax);
  if (outgoing !== undefined) askForBody(outgoing);
  const body = await (framed?.readBody(allocators[memory](framed.bodyBytes)) ?? (incoming === undefined ? readWebBody(c, bytesMax) : collect(incoming, { length, bytesMax, memory }, signal)));
  moved.in += body.length;
  return body;
}

/** Body as JSON of this shape. Throws `bad-request` with `field` and `problem`. */
export async function readJson<const Schema extends GenericSchema>(c: Context, schema: Schema, bytesMax: number, signal: AbortSignal): Promise<InferOutput<Schema>> {
  const body = await readBody(c, bytesMax, signal, 'shared');
  let value: unknown;
  try {
    value = decodeJson(body);
  } catch (cause) {
    throw new OffshoreError('bad-request', { field: 'body', problem: cause instanceof SyntaxError ? 'is not valid JSON' : 'is not valid UTF-8' }, { cause });
  }
  return mustFitSchema(value, schema);
}

/** Of a request's body, or of a part of it. Throws `bad-request` with `field` and `problem`. */
export function mustFitSchema<const Schema extends GenericSchema>(value: unknown, schema: Schema): InferOutput<Schema> {
  const result = safeParse(schema, value, { abortEarly: true });
  if (result.success) return result.output;
  const issue = result.issues[0];
  throw new OffshoreError('bad-request', { field: getDotPath(issue) ?? 'body', problem: issue.message });
}

/** Query parameters of this shape: every value is text, absent ones are undefined. Throws `bad-request`. */
export function readQuery<const Schema extends GenericSchema>(c: Context, schema: Schema): InferOutput<Schema> {
  const result = safeParse(schema, c.req.query(), { abortEarly: true });
  if (result.success) return result.output;
  const issue = result.issues[0];
  throw new OffshoreError('bad-request', { field: getDotPath(issue) ?? 'query', problem: issue.message });
}

export function answerJson(c: Context, value: unknown, status = 200): Promise<Response> {
  return answer(c, jsonAnswer(value, status));
}

export function jsonAnswer(value: unknown, status = 200): AnswerParts {
  return { status, headers: { [headerNames.contentType]: jsonType }, body: [encodeJson(value)] };
}

/** Resolves when the answer was handed to the kernel, or when nobody is there any more to take it. */
export async function answer(c: Context, parts: AnswerParts): Promise<Response> {
  const body = parts.body ?? [];
  const { common, moved, nodeMs, raftMs } = frameOf(c);
  const bytes = totalBytes(body);
  moved.out += bytes;
  const headers: Record<string, string> = { ...common, [headerNames.took]: formatTook({ nodeMs: nodeMs(), raftMs }), ...parts.headers };
  headers[headerNames.contentLength] ??= String(bytes);
  const { outgoing, framed, takesFrames } = socketOf(c);
  if (framed !== undefined) {
    await framed.respond({ ...parts, headers, body });
    return alreadySent();
  }
  if (takesFrames === true) headers[headerNames.frames] = callsProtocol;
  if (outgoing === undefined) return new Response(body.length === 0 ? null : (concatBytes(body) as Uint8Array<ArrayBuffer>), { status: parts.status, headers });
  await sendParts(outgoing, { status: parts.status, headers, body });
  return alreadySent();
}

/** The objects of the socket; empty when the request did not come over one. */
export function socketOf(c: Context): Partial<SocketBindings & FrameBindings> {
  return (c.env ?? {}) as Partial<SocketBindings & FrameBindings>;
}

/** Without a socket, in tests and in the simulation, the environment of the request says what its connection is. */
export function knockOf(c: Context): Credentials {
  const { incoming, framed, connection } = (c.env ?? {}) as Partial<SocketBindings & FrameBindings & { readonly connection: ConnectionInfo }>;
  return { connection: connection ?? connectionOf((framed ?? incoming)?.socket), header: (name) => c.req.header(name) };
}

/** Counts what `work` takes as time of the log. */
export async function inRaft<T>(c: Context, work: () => Promise<T>): Promise<T> {
  const frame = frameOf(c);
  const beganMs = frame.nodeMs();
  try {
    return await work();
  } finally {
    frame.raftMs += frame.nodeMs() - beganMs;
  }
}

export function frameOf(c: Context): Frame {
  const frame: Frame | undefined = c.get(frameKey);
  return mustExist(frame, 'requests come through the frame of api.ts');
}

function contentLength(c: Context): number | undefined {
  const text = c.req.header(headerNames.contentLength);
  return text === undefined ? undefined : Number(text);
}

function tooLarge(bytesMax: number): OffshoreError {
  return new OffshoreError('body-too-large', { bytesMax });
}

function hungUp(cause: unknown): OffshoreError {
  return new OffshoreError('aborted', { reason: 'the peer closed the connection' }, { cause });
}

async function readWebBody(c: Context, bytesMax: number): Promise<Uint8Array> {
  const body = new Uint8Array(await c.req.arrayBuffer());
  if (body.length > bytesMax) throw tooLarge(bytesMax);
  return body;
}

interface Expected {
  readonly length: number | undefined;
  readonly bytesMax: number;
  readonly memory: keyof typeof allocators;
}

function collect(incoming: IncomingMessage, expected: Expected, signal: AbortSignal): Promise<Uint8Array> {
  if (expected.length === 0) return Promise.resolve(emptyBytes);
  return new Promise((resolve, reject) => {
    // Not zeroed: all of it is overwritten, or the body is incomplete and never seen.
    const whole = expected.length === undefined ? undefined : allocators[expected.memory](expected.length) ?? Buffer.allocUnsafeSlow(expected.length);
    const parts: Uint8Array[] = [];
    let at = 0;
    const onData = (part: Uint8Array): void => {
      if (at + part.length > (whole?.length ?? expected.bytesMax)) return fail(tooLarge(expected.bytesMax));
      if (whole === undefined) parts.push(part);
      else whole.set(part, at);
      at += part.length;
      countSocketBuffer(part);
    };
    const onEnd = (): void => {
      if (whole !== undefined && at < whole.length) return fail(hungUp(undefined));
      release();
      resolve(whole ?? concatBytes(parts));
    };
    const onClose = (): void => fail(hungUp(undefined));
    const onError = (error: unknown): void => fail(hungUp(error));
    const onAbort = (): void => fail(new OffshoreError('aborted', {}, { cause: signal.reason }));
    const release = (): void => {
      incoming.off('data', onData).off('end', onEnd).off('close', onClose);
      signal.removeEventListener('abort', onAbort);
    };
    const fail = (error: OffshoreError): void => {
      release();
      reject(error);
    };
    if (signal.aborted || incoming.destroyed) return fail(hungUp(signal.reason));
    signal.addEventListener('abort', onAbort, { once: true });
    // The error listener stays: an error after we stopped listening must not become an uncaught one.
    incoming.on('data', onData).on('end', onEnd).on('close', onClose).on('error', onError);
  });
}

function sendParts(outgoing: ServerResponse, parts: Answer): Promise<void> {
  return new Promise((resolve) => {
    if (outgoing.destroyed || outgoing.headersSent) return resolve();
    outgoing.once('finish', resolve);
    outgoing.once('close', resolve);
    outgoing.writeHead(parts.status, parts.headers);
    // Corked, head and parts leave in one writev; the parts are in memory anyway, so there is nothing to hold back.
    outgoing.cork();
    for (const part of parts.body) outgoing.write(part);
    outgoing.end();
    outgoing.uncork();
  });
}
