// The context of one request in an operation: its caller, the resources that it holds, and helpers that all operations
// use.

import { sleep } from '../async/sleep.ts';
import type { Clock } from '../base/clock.ts';
import { limits } from '../base/limits.ts';
import type { Rng } from '../base/rng.ts';
import { encodeUtf8 } from '../base/utf8.ts';
import type { BlockCache } from '../client/read/block-cache.ts';
import type { HttpReply } from '../http/reply.ts';
import type { HttpRequest } from '../http/request.ts';
import type { Xml } from '../model/s3.ts';
import { Payload, type RawBody } from './body/payload.ts';
import type { S3Identity, S3Client, S3Cluster } from './cluster.ts';
import { S3Error } from './core/errors.ts';
import type { S3Request } from './core/request.ts';
import { type Element, toDocument, xmlDeclaration } from './core/xml.ts';
import type { KeyMutexes } from './key-mutexes.ts';
import type { S3DirectoryCache } from './directory-cache.ts';
import { readXml } from './read-xml.ts';
import type { S3Caller } from './sessions.ts';
import type { SignatureVerifier } from './signatures.ts';

/** State shared by all requests of a role. */
export interface S3SharedState {
  readonly cluster: S3Cluster;
  readonly signatures: SignatureVerifier;
  readonly keyMutexes: KeyMutexes;
  readonly directoryCache: S3DirectoryCache;
  readonly cache: BlockCache;
  readonly clock: Clock;
  readonly rng: Rng;
}

export interface S3Call extends S3SharedState {
  readonly http: HttpRequest;
  readonly request: S3Request;
  readonly rawBody: RawBody;
  /** Absent for a request without a signature. */
  readonly ticket: S3Caller | undefined;
  /** 32 hex digits that identify the request in its response, and its changes in the log. */
  readonly id: string;
  readonly signal: AbortSignal;
  /** Registers a callback that runs after the response is sent. */
  readonly atEnd: (release: () => void) => void;
  /** Renders an error as an XML document. */
  readonly renderError: (error: unknown) => string;
}

export type S3Handler = (call: S3Call) => Promise<HttpReply>;

export const noContent: HttpReply = { status: 204 };

export function xmlReply(element: Element, headers: HttpReply['headers'] = {}): HttpReply {
  return { status: 200, headers: { ...headers, 'content-type': 'application/xml' }, body: toDocument(element) };
}

export function clientFor(call: S3Call, { as, bucket }: Pick<S3Identity, 'as' | 'bucket'>): S3Client {
  const { client, release } = call.cluster.acquire({
    as,
    bucket,
    proof: call.ticket?.proof,
    user: call.ticket?.user.name,
  });
  call.atEnd(release);
  return client;
}

/** `other`: the checksum in the headers does not refer to this body. */
export async function readSmallBody(call: S3Call, checksum?: 'other'): Promise<Buffer> {
  try {
    return await new Payload(call.rawBody, { bytesMax: limits.s3XmlBytesMax, checksum }).readAll();
  } catch (error) {
    throw error instanceof S3Error && error.code === 'EntityTooLarge' ? new S3Error('MaxMessageLengthExceeded') : error;
  }
}

export async function readXmlBody(call: S3Call, ...names: readonly string[]): Promise<Xml> {
  return readXml(await readSmallBody(call), ...names);
}

/**
 * As on AWS, slow work gets an early 200, then keep-alive spaces, and finally its result or error document.
 * `earlyHeaders` is called only in that case, because the headers of the finished work come too late.
 */
export async function withKeepAlive(
  call: S3Call,
  work: Promise<HttpReply>,
  earlyHeaders: () => Readonly<Record<string, string>> = () => ({}),
): Promise<HttpReply> {
  const done = new AbortController();
  const settled = work.catch((error: unknown) => ({ error })).finally(() => done.abort());
  const isDone = (): Promise<boolean> =>
    sleep(limits.s3KeepAliveMs, call.clock, done.signal).then(
      () => false,
      () => true,
    );
  if (await isDone()) return work;
  const headers = earlyHeaders();
  const documentOf = (result: Awaited<typeof settled>): string => {
    if ('error' in result) return call.renderError(result.error);
    // A retried request can find its object stored under another version id. The next retry is fast and returns that
    // id.
    const isAsAnnounced = Object.entries(headers).every(([name, value]) => result.headers?.[name] === value);
    return isAsAnnounced && typeof result.body === 'string' ? result.body : call.renderError(new S3Error('SlowDown'));
  };
  async function* body(): AsyncGenerator<Uint8Array, void, undefined> {
    yield encodeUtf8(xmlDeclaration);
    while (!(await isDone())) yield encodeUtf8(' ');
    yield encodeUtf8(documentOf(await settled).slice(xmlDeclaration.length));
  }
  return { status: 200, headers: { ...headers, 'content-type': 'application/xml' }, body: body() };
}
