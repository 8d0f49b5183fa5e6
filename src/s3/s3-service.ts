// The S3 service of the HTTP pipeline. Routes each request to its operation, and renders errors as XML documents.

import { AssertionError } from '../base/assert.ts';
import { OffshoreError } from '../base/errors.ts';
import { limits } from '../base/limits.ts';
import { orderedId } from '../base/random-id.ts';
import { FairPool } from '../async/fair-pool.ts';
import type { HttpReply } from '../http/reply.ts';
import type { HttpExchange, HttpService } from '../http/service.ts';
import { isBucketName } from '../model/s3.ts';
import { errorFields, type Logger } from '../observe/log.ts';
import { bucketRecordOf } from '../protocol/s3-api.ts';
import { hashSignedText } from '../security/s3-signature.ts';
import type { S3SharedState } from './call.ts';
import { ChunkCache } from './chunk-cache.ts';
import { corsFor, corsHeaders } from './core/cors.ts';
import { errorElement, S3Error, toS3Error } from './core/errors.ts';
import { readRequest, type S3Request } from './core/request.ts';
import { parseSignature, withQueryHeaders } from './core/string-to-sign.ts';
import { toDocument } from './core/xml.ts';
import { KeyMutexes } from './key-mutexes.ts';
import { S3DirectoryCache } from './directory-cache.ts';
import { operationOf, stsRoute } from './operation-table.ts';
import { SignatureVerifier } from './signatures.ts';
import type { RawBody } from './body/payload.ts';

export class S3Service implements HttpService {
  readonly methods = ['GET', 'HEAD', 'PUT', 'POST', 'DELETE', 'OPTIONS'];
  readonly bodyBufferBytes = Math.max(limits.chunkBytesMax, limits.s3XmlBytesMax);
  readonly #domain: string | undefined;
  readonly #shared: S3SharedState;
  readonly #log: Logger;
  readonly #md5Threads: RawBody['md5Threads'];
  readonly #requests = new FairPool({ resource: 'S3 requests', size: limits.s3RequestsMax });

  constructor(
    { domain }: { readonly domain: string | undefined },
    {
      cluster,
      clock,
      rng,
      log,
      md5Threads,
    }: Pick<S3SharedState, 'cluster' | 'clock' | 'rng'> & Pick<RawBody, 'md5Threads'> & { readonly log: Logger },
  ) {
    this.#domain = domain;
    this.#log = log;
    this.#md5Threads = md5Threads;
    this.#shared = {
      cluster,
      clock,
      rng,
      signatures: new SignatureVerifier({ cluster, clock }),
      directoryCache: new S3DirectoryCache({ clock }),
      keyMutexes: new KeyMutexes(),
      cache: new ChunkCache(limits.s3CacheBytes),
    };
  }

  async handle(exchange: HttpExchange): Promise<HttpReply> {
    const { request: http, record } = exchange;
    const { method, target, headers, signal } = http;
    const id = orderedId(this.#shared.rng, this.#shared.clock);
    exchange.headers = { 'x-amz-request-id': id };
    const parsed = readRequest({ method, target, headers, nowMs: http.atMs }, this.#domain);
    if (parsed.style === 'host') record.path = `/${parsed.bucket}${parsed.path}`;
    if (headers.has('origin')) {
      const cors = await this.#cors(parsed, signal);
      exchange.headers = { ...exchange.headers, ...cors };
      if (method === 'OPTIONS') return preflight(parsed, cors);
    }
    if (method === 'OPTIONS') return preflight(parsed, undefined);
    const { name, run } = operationOf(parsed);
    exchange.route = name;
    const signed = name === stsRoute ? undefined : parseSignature(parsed, hashSignedText);
    const request = withQueryHeaders(parsed);
    const token = request.headers.get('x-amz-security-token');
    const ticket = signed && (await this.#shared.signatures.verify(signed, token, signal));
    record.user = ticket?.user.name;
    // Anonymous requests count as one user, so that they cannot crowd out signed ones.
    exchange.admit(this.#requests, record.user ?? '', signed?.id ?? parsed.bucket);
    const signing =
      signed?.stamp === undefined || ticket?.signingKey === undefined
        ? undefined
        : { signingKey: ticket.signingKey, stamp: signed.stamp, signature: signed.signature };
    const { cluster, signatures, keyMutexes, directoryCache, cache, clock, rng } = this.#shared;
    return await run({
      cluster,
      signatures,
      keyMutexes,
      directoryCache,
      cache,
      clock,
      rng,
      http,
      request,
      rawBody: { headers: request.headers, body: http.body, signing, md5Threads: this.#md5Threads },
      ticket,
      id,
      signal,
      atEnd: http.atEnd,
      renderError: (error) => this.errorResponse(error, exchange).body,
    });
  }

  errorResponse(error: unknown, exchange: HttpExchange): HttpReply & { readonly body: string } {
    if (error instanceof AssertionError) throw error;
    const { method, path, signal } = exchange.request;
    const s3Error = explainMinioAdmin(toS3Error(error), path);
    const { status, code, headers } = s3Error;
    if (status === 403)
      exchange.logRefusal(new OffshoreError(code === 'AccessDenied' ? 'permission-denied' : 'key-refused'));
    if (!signal.aborted && (status === 500 || code === 'ServiceUnavailable'))
      this.#log.error('request.failed', { method, path, ...errorFields(error) });
    const service = exchange.route === stsRoute ? 'sts' : 's3';
    const body = toDocument(errorElement(s3Error, exchange.headers['x-amz-request-id'] ?? '', service));
    const allow = status === 405 && headers['x-amz-delete-marker'] === 'true' ? 'DELETE' : undefined;
    return { status, headers: { allow, ...headers, 'content-type': 'application/xml' }, body };
  }

  async #cors({ bucket, method, headers }: S3Request, signal: AbortSignal): Promise<ReturnType<typeof corsHeaders>> {
    if (!isBucketName(bucket)) return undefined;
    // Errors about the bucket are left for the operation to report.
    const lookup = await this.#shared.cluster.bucket(bucket, signal).catch(() => undefined);
    return lookup && corsHeaders(bucketRecordOf(lookup.bucket).cors ?? corsFor(lookup.corsOrigins), method, headers);
  }
}

/** A bucket may be named `minio`, so only these errors are taken for a command of `mc admin`. */
function explainMinioAdmin(error: S3Error, path: string): S3Error {
  const isAdmin =
    /^\/minio\/admin\/v\d/.test(path) && ['NoSuchBucket', 'MethodNotAllowed', 'NotImplemented'].includes(error.code);
  const message = 'OFFSHORE has no MinIO admin API. docs/from-minio.md lists its command for each of mc admin';
  return isAdmin ? new S3Error('NotImplemented', message) : error;
}

function preflight({ headers }: S3Request, cors: ReturnType<typeof corsHeaders>): HttpReply {
  if (!headers.has('origin') || !headers.has('access-control-request-method'))
    throw new S3Error(
      'BadRequest',
      'A preflight request requires the Origin and Access-Control-Request-Method headers',
    );
  if (cors === undefined) throw new S3Error('AccessForbidden');
  return { status: 200 };
}
