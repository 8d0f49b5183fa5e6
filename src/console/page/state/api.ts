// The client for the gateway's API, typed by the gateway's own table of calls. A response is JSON lines; the last
// reports success or failure.

import { signal } from '@preact/signals';
import type { calls, Line, Problem } from '../../api/answer-call.ts';
import type { Call } from '../../api/call.ts';
import type { byteCalls } from '../../api/uploads.ts';
import { base } from './base.ts';

type Calls = typeof calls;
type ByteCalls = typeof byteCalls;
export type CallName = keyof Calls;
export type Ask<Name extends CallName> = Parameters<Calls[Name]['run']>[0];
type ItemOf<Each> = Each extends Call<never, infer Item> ? Item : never;
export type Item<Name extends CallName> = ItemOf<Calls[Name]>;

/** `status` is 0 if the response was missing or truncated. */
export class Failure extends Error {
  readonly problem: Problem;

  constructor(problem: Problem) {
    super(problem.message);
    this.problem = problem;
  }

  /** Whether the failure is transient, so that a retry may succeed. */
  get isPassing(): boolean {
    const { status } = this.problem;
    return status === 0 || status === 401 || status === 429 || (status >= 499 && status !== 507);
  }
}

export const hasLoginEnded = signal(false);

const early = new Map<string, Promise<Response>>();

export function toFailure(error: unknown): Failure {
  return error instanceof Failure
    ? error
    : new Failure({ code: 'no-answer', status: 0, message: 'The gateway is not responding' });
}

/** Prefetches a response that the first page will need, in parallel with the request for the logged-in user. */
export function askEarly<Name extends CallName>(name: Name, ask: Ask<Name>): void {
  const body = JSON.stringify(ask);
  const unused = new AbortController();
  const asked = fetch(`${base}/api/${name}`, { method: 'POST', body, signal: unused.signal });
  early.set(`${name} ${body}`, asked);
  const forget = (): void => void (early.delete(`${name} ${body}`) && unused.abort());
  asked.then(({ ok }) => ok || forget(), forget);
  setTimeout(forget, 2000);
}

/** Yields items in the batches in which they arrive. */
export async function* request<Each>(
  path: string,
  body: BodyInit,
  abort?: AbortSignal,
): AsyncGenerator<Each[], void, undefined> {
  const asked =
    early.get(`${path} ${body}`) ?? fetch(`${base}/api/${path}`, { method: 'POST', body, signal: abort ?? null });
  early.delete(`${path} ${body}`);
  const response = await asked;
  abort?.throwIfAborted();
  const reader = response.body?.pipeThrough(new TextDecoderStream()).getReader();
  if (reader === undefined || response.headers.get('content-type') !== 'application/x-ndjson')
    throw fromProxy(response.status);
  for (let rest = ''; ; ) {
    const { value, done } = await reader.read();
    if (done) throw toFailure(undefined);
    const texts = (rest + value).split('\n');
    rest = texts.pop() ?? '';
    const lines = texts.map((text) => JSON.parse(text) as Line);
    const last = lines.at(-1) ?? {};
    const items = ('end' in last || 'problem' in last ? lines.slice(0, -1) : lines) as { readonly item: Each }[];
    if (items.length > 0) yield items.map(({ item }) => item);
    if ('end' in last) return;
    if (!('problem' in last)) continue;
    if (last.problem.code === 'key-refused') hasLoginEnded.value = true;
    throw new Failure(last.problem);
  }
}

export function stream<Name extends CallName>(
  name: Name,
  ask: Ask<Name>,
  abort?: AbortSignal,
): AsyncGenerator<Item<Name>[], void, undefined> {
  return request(name, JSON.stringify(ask), abort);
}

export async function gathered<Each>(parts: AsyncIterable<Each[]>): Promise<Each[]> {
  const all: Each[][] = [];
  for await (const part of parts) all.push(part);
  return all.flat();
}

export async function call<Name extends CallName>(
  name: Name,
  ask: Ask<Name>,
  abort?: AbortSignal,
): Promise<Item<Name>> {
  return (await gathered(stream(name, ask, abort)))[0] as Item<Name>;
}

/** Adds a checksum if it can: browsers provide hashing only in secure contexts (TLS or localhost). */
export async function sendBytes<Name extends keyof ByteCalls>(
  name: Name,
  query: Readonly<Record<string, string>>,
  body: ArrayBuffer,
  abort?: AbortSignal,
): Promise<ItemOf<ByteCalls[Name]>> {
  const asked = new URLSearchParams(query);
  if (isSecureContext) asked.set('sha256', toHex(new Uint8Array(await crypto.subtle.digest('SHA-256', body))));
  return (await gathered(request(`${name}?${asked}`, body, abort)))[0] as ItemOf<ByteCalls[Name]>;
}

export function drawId(): string {
  return toHex(crypto.getRandomValues(new Uint8Array(16)));
}

function toHex(bytes: Uint8Array): string {
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');
}

function fromProxy(status: number): Failure {
  if (status !== 413) return toFailure(undefined);
  return new Failure({
    code: 'proxy',
    status,
    message: 'A proxy in front of the gateway rejected the request as too large',
    hint: 'Raise the proxy’s request size limit to at least 17 MiB. For nginx: client_max_body_size 20m',
  });
}
