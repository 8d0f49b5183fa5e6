// A proxy in front of an S3 server that answers one request wrongly, as proxies and providers do. It wraps the outbound
// HTTP port, so it needs no socket, and the same request number and way always give the same run.

import { OffshoreError } from '../../src/base/errors.ts';
import type { OutboundHttp, OutboundRequest, OutboundResponse } from '../../src/protocol/outbound.ts';

export interface Answer {
  readonly status: number;
  readonly headers: ReadonlyMap<string, string>;
  readonly body: Buffer;
  /** The connection breaks after the body's bytes. */
  readonly breaks?: true;
}

interface Way {
  /** Absent: every request. */
  readonly fits?: (request: OutboundRequest) => boolean;
  /** The server sees the request only if `forward` is called. */
  readonly answer: (
    forward: (request?: OutboundRequest) => Promise<Answer>,
    request: OutboundRequest,
  ) => Promise<Answer>;
}

const page = '<!DOCTYPE html><html><head><title>Sign in</title></head><body>Please sign in.</body></html>\n';
const row = /<(Contents|Version|DeleteMarker)>.*?<\/\1>/gs;
const isGet = ({ method }: OutboundRequest): boolean => method === 'GET';
const isListing = (request: OutboundRequest): boolean =>
  isGet(request) && /[?&](list-type|versions)=/.test(request.path);
const isRanged = ({ headers }: OutboundRequest): boolean => 'range' in headers;

export const ways = {
  'plain 404': instead(404, '404 page not found\n', { 'content-type': 'text/plain' }),
  'empty 404': instead(404, ''),
  NoSuchKey: s3Error(404, 'NoSuchKey'),
  NoSuchBucket: s3Error(404, 'NoSuchBucket'),
  AccessDenied: s3Error(403, 'AccessDenied'),
  '403 page': instead(403, page, { 'content-type': 'text/html' }),
  '400 page': instead(400, page, { 'content-type': 'text/html' }),
  '405 page': instead(405, page, { 'content-type': 'text/html' }),
  NotImplemented: s3Error(501, 'NotImplemented'),
  'plain 416': instead(416, ''),
  SlowDown: s3Error(503, 'SlowDown'),
  '502 page': instead(502, page, { 'content-type': 'text/html' }),
  'redirect to a login': instead(302, '', { location: '/login' }),
  '200 page': instead(200, page, { 'content-type': 'text/html' }),
  'empty 200': instead(200, ''),
  'error in a 200': s3Error(200, 'InternalError'),
  'no answer': { answer: () => Promise.reject(broken()) },
  'no answer after the effect': { answer: (forward) => forward().then(() => Promise.reject(broken())) },
  'error after the effect': {
    answer: (forward, request) => forward().then(() => s3Error(500, 'InternalError').answer(forward, request)),
  },
  'headers removed': altered(undefined, (answer) => ({ ...answer, headers: new Map() })),
  'body broken off': altered(isGet, (answer) => ({ ...answer, body: firstHalf(answer.body), breaks: true })),
  'body cut short': altered(isGet, (answer) => withBody(answer, firstHalf(answer.body))),
  'bit flipped': altered(
    (request) => isGet(request) && !request.path.includes('?'),
    (answer) =>
      withBody(answer, Buffer.from(answer.body.map((byte, at) => byte ^ Number(at === answer.body.length >> 1)))),
  ),
  'range ignored': { fits: isRanged, answer: (forward, request) => forward(withoutRange(request)) },
  'range as a 200': altered(isRanged, (answer) => ({ ...answer, status: 200 })),
  'empty listing': listing((text) => asLastPage(text.replace(row, ''))),
  'listing without its first row': listing((text) => text.replace(text.match(row)?.[0] ?? '', '')),
  'listing cut short': listing((text) => {
    const rows = text.match(row) ?? [];
    return asLastPage(rows.slice(rows.length >> 1).reduce((rest, each) => rest.replace(each, ''), text));
  }),
  'listing without IsTruncated': listing((text) => text.replace(/<IsTruncated>.*?<\/IsTruncated>/, '')),
  'listing without its marker': listing((text) => text.replace(/<(Next\w+)>.*?<\/\1>/g, '')),
  'listing without sizes': listing((text) => text.replace(/<Size>.*?<\/Size>/g, '')),
} as const satisfies Record<string, Way>;

export type WayName = keyof typeof ways;

export interface WrongAnswer {
  /** The number of the request, from 0. */
  readonly at: number;
  readonly way: WayName;
}

export class WrongProxy {
  /** Every request so far. A run without a wrong answer shows which there are to try. */
  readonly requests: OutboundRequest[] = [];
  readonly #server: OutboundHttp;
  readonly #wrong: WrongAnswer | undefined;

  constructor(server: OutboundHttp, wrong?: WrongAnswer) {
    this.#server = server;
    this.#wrong = wrong;
  }

  readonly http: OutboundHttp = async (request, signal) => {
    const at = this.requests.push({ ...request, body: undefined }) - 1;
    if (at !== this.#wrong?.at || !waysFor(request).includes(this.#wrong.way)) return this.#server(request, signal);
    const forward = async (sent = request): Promise<Answer> => {
      const { status, headers, body } = await this.#server(sent, signal);
      const parts: Uint8Array[] = [];
      for await (const part of body) parts.push(part);
      return { status, headers, body: Buffer.concat(parts) };
    };
    const answer = await ways[this.#wrong.way].answer(forward, request);
    return toResponse(request.method === 'HEAD' ? { ...answer, body: Buffer.alloc(0) } : answer);
  };
}

export function waysFor(request: OutboundRequest): readonly WayName[] {
  return (Object.keys(ways) as WayName[]).filter((name) => (ways[name] as Way).fits?.(request) ?? true);
}

export function toResponse({ status, headers, body, breaks }: Answer): OutboundResponse {
  async function* parts(): AsyncGenerator<Uint8Array, void, undefined> {
    // The caller owns the part, and may free it.
    if (body.length > 0) yield Uint8Array.from(body);
    if (breaks) throw broken();
  }
  return { status, headers, body: parts() };
}

export function answerOf(status: number, body: string | Buffer, headers: Record<string, string> = {}): Answer {
  return withBody({ status, headers: new Map(Object.entries(headers)) }, Buffer.from(body));
}

function instead(status: number, text: string, headers?: Record<string, string>): Way {
  return { answer: async () => answerOf(status, text, headers) };
}

function s3Error(status: number, code: string): Way {
  return instead(status, `<Error><Code>${code}</Code></Error>`, { 'content-type': 'application/xml' });
}

function altered(fits: Way['fits'], alter: (answer: Answer) => Answer): Way {
  return { ...(fits && { fits }), answer: (forward) => forward().then(alter) };
}

function listing(alter: (text: string) => string): Way {
  return altered(isListing, (answer) => withBody(answer, Buffer.from(alter(answer.body.toString()))));
}

function asLastPage(text: string): string {
  return text.replace('<IsTruncated>true', '<IsTruncated>false');
}

function withBody({ status, headers }: Omit<Answer, 'body'>, body: Buffer): Answer {
  return { status, headers: new Map([...headers, ['content-length', String(body.length)]]), body };
}

/** A signed header is missing then, so this is for servers that check no signature. Others refuse the request. */
function withoutRange({ headers: { range: _, ...headers }, ...request }: OutboundRequest): OutboundRequest {
  return { ...request, headers };
}

function firstHalf(bytes: Buffer): Buffer {
  return bytes.subarray(0, bytes.length >> 1);
}

function broken(): OffshoreError {
  return new OffshoreError('remote-unavailable', {}, { message: 'The connection was reset' });
}
