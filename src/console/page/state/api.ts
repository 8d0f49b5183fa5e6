// The client for the gateway's API, typed by the gateway's own table of calls. A response is JSON lines; the last
// reports success or failure.

import { signal } from '@preact/signals';
import type { calls, ResponseLine, ApiProblem } from '../../api/dispatch.ts';
import type { ConsoleCall } from '../../api/call.ts';
import type { binaryCalls } from '../../api/uploads.ts';
import { base } from './base.ts';

type Calls = typeof calls;
type BinaryCalls = typeof binaryCalls;
export type CallName = keyof Calls;
export type CallParams<Name extends CallName> = Parameters<Calls[Name]['run']>[0];
type ItemOf<Value> = Value extends ConsoleCall<never, infer Item> ? Item : never;
export type Item<Name extends CallName> = ItemOf<Calls[Name]>;

/** `status` is 0 if the response was missing or truncated. */
export class ApiError extends Error {
  readonly problem: ApiProblem;

  constructor(problem: ApiProblem) {
    super(problem.message);
    this.problem = problem;
  }

  /** Whether the failure is transient, so that a retry may succeed. */
  get isTransient(): boolean {
    const { status } = this.problem;
    return status === 0 || status === 401 || status === 429 || (status >= 499 && status !== 507);
  }
}

export const isLoggedOut = signal(false);

const prefetched = new Map<string, Promise<Response>>();

export function toApiError(error: unknown): ApiError {
  return error instanceof ApiError
    ? error
    : new ApiError({ code: 'no-answer', status: 0, message: 'The gateway is not responding' });
}

/** Prefetches a response that the first page will need, in parallel with the request for the logged-in user. */
export function prefetch<Name extends CallName>(name: Name, params: CallParams<Name>): void {
  const body = JSON.stringify(params);
  const controller = new AbortController();
  const pending = fetch(`${base}/api/${name}`, { method: 'POST', body, signal: controller.signal });
  prefetched.set(`${name} ${body}`, pending);
  const discard = (): void => void (prefetched.delete(`${name} ${body}`) && controller.abort());
  pending.then(({ ok }) => ok || discard(), discard);
  setTimeout(discard, 2000);
}

/** Yields items in the batches in which they arrive. */
export async function* request<Value>(
  path: string,
  body: BodyInit,
  abort?: AbortSignal,
): AsyncGenerator<Value[], void, undefined> {
  const pending =
    prefetched.get(`${path} ${body}`) ?? fetch(`${base}/api/${path}`, { method: 'POST', body, signal: abort ?? null });
  prefetched.delete(`${path} ${body}`);
  const response = await pending;
  abort?.throwIfAborted();
  const reader = response.body?.pipeThrough(new TextDecoderStream()).getReader();
  if (reader === undefined || response.headers.get('content-type') !== 'application/x-ndjson')
    throw proxyError(response.status);
  for (let rest = ''; ; ) {
    const { value, done } = await reader.read();
    if (done) throw toApiError(undefined);
    const texts = (rest + value).split('\n');
    rest = texts.pop() ?? '';
    const lines = texts.map((text) => JSON.parse(text) as ResponseLine);
    const last = lines.at(-1) ?? {};
    const items = ('end' in last || 'problem' in last ? lines.slice(0, -1) : lines) as { readonly item: Value }[];
    if (items.length > 0) yield items.map(({ item }) => item);
    if ('end' in last) return;
    if (!('problem' in last)) continue;
    if (last.problem.code === 'key-refused') isLoggedOut.value = true;
    throw new ApiError(last.problem);
  }
}

export function stream<Name extends CallName>(
  name: Name,
  params: CallParams<Name>,
  abort?: AbortSignal,
): AsyncGenerator<Item<Name>[], void, undefined> {
  return request(name, JSON.stringify(params), abort);
}

export async function collect<Value>(parts: AsyncIterable<Value[]>): Promise<Value[]> {
  const all: Value[][] = [];
  for await (const part of parts) all.push(part);
  return all.flat();
}

export async function call<Name extends CallName>(
  name: Name,
  params: CallParams<Name>,
  abort?: AbortSignal,
): Promise<Item<Name>> {
  return (await collect(stream(name, params, abort)))[0] as Item<Name>;
}

/** Adds a checksum if it can: browsers provide hashing only in secure contexts (TLS or localhost). */
export async function sendBytes<Name extends keyof BinaryCalls>(
  name: Name,
  query: Readonly<Record<string, string>>,
  body: ArrayBuffer,
  abort?: AbortSignal,
): Promise<ItemOf<BinaryCalls[Name]>> {
  const searchParams = new URLSearchParams(query);
  if (isSecureContext) searchParams.set('sha256', toHex(new Uint8Array(await crypto.subtle.digest('SHA-256', body))));
  return (await collect(request(`${name}?${searchParams}`, body, abort)))[0] as ItemOf<BinaryCalls[Name]>;
}

export function generateId(): string {
  return toHex(crypto.getRandomValues(new Uint8Array(16)));
}

function toHex(bytes: Uint8Array): string {
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');
}

function proxyError(status: number): ApiError {
  if (status !== 413) return toApiError(undefined);
  return new ApiError({
    code: 'proxy',
    status,
    message: 'A proxy in front of the gateway rejected the request as too large',
    hint: 'Raise the proxy’s request size limit to at least 17 MiB. For nginx: client_max_body_size 20m',
  });
}
