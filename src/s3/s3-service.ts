// The S3 service of the HTTP pipeline. Routes each request to its operation, and renders errors as XML documents.

import { AssertionError } from '../base/assert.ts';
import type { Clock } from '../base/clock.ts';
import { OffshoreError } from '../base/errors.ts';
import { limits } from '../base/limits.ts';
import { randomId } from '../base/random-id.ts';
import type { Rng } from '../base/rng.ts';
import { FairPool } from '../async/fair-pool.ts';
import type { HttpReply } from '../http/reply.ts';
import type { HttpExchange, HttpService } from '../http/service.ts';
import { isBucketName } from '../model/s3.ts';
import { errorFields, type Logger } from '../observe/log.ts';
import { bucketRecordOf } from '../protocol/s3-api.ts';
import { hashSignedText } from '../security/s3-signature.ts';
import type { Shared } from './call.ts';
import { ChunkCache } from './chunk-cache.ts';
import type { S3Cluster } from './cluster.ts';
import { corsHeaders } from './core/cors.ts';
import { errorElement, S3Error, toS3Error } from './core/errors.ts';
import { readRequest, type S3Request } from './core/request.ts';
import { claimOf, withQueryHeaders } from './core/signed-text.ts';
import { toDocument } from './core/xml.ts';
import { KeyTurns } from './key-turns.ts';
import { KnownFolders } from './known-folders.ts';
import { operationOf } from './operation-table.ts';
import { Signatures } from './signatures.ts';

export class S3Service implements HttpService {
  readonly methods = ['GET', 'HEAD', 'PUT', 'POST', 'DELETE', 'OPTIONS'];
  readonly bodyBytesHeld = Math.max(limits.chunkBytesMax, limits.s3XmlBytesMax);
  readonly #domain: string | undefined;
  readonly #shared: Shared;
  readonly #log: Logger;
  readonly #requests = new FairPool({ resource: 'S3 requests', size: limits.s3RequestsMax });

  constructor(
    { domain }: { readonly domain: string | undefined },
    {
      cluster,
      clock,
      rng,
      log,
    }: { readonly cluster: S3Cluster; readonly clock: Clock; readonly rng: Rng; readonly log: Logger },
  ) {
    this.#domain = domain;
    this.#log = log;
    this.#shared = {
      cluster,
      clock,
      rng,
      signatures: new Signatures({ cluster, clock }),
      folders: new KnownFolders({ clock }),
      turns: new KeyTurns(),
      cache: new ChunkCache(limits.s3CacheBytes),
    };
  }

  async answer(exchange: HttpExchange): Promise<HttpReply> {
    const { request: http, record } = exchange;
    const { method, target, headers, signal } = http;
    const id = randomId(this.#shared.rng);
    exchange.headers = { 'x-amz-request-id': id };
    const plain = readRequest({ method, target, headers, nowMs: http.atMs }, this.#domain);
    if (plain.style === 'host') record.path = `/${plain.bucket}${plain.path}`;
    if (headers.has('origin')) {
      const cors = await this.#cors(plain, signal);
      exchange.headers = { ...exchange.headers, ...cors };
      if (method === 'OPTIONS') return preflight(plain, cors);
    }
    if (method === 'OPTIONS') return preflight(plain, undefined);
    const { name, run } = operationOf(plain);
    exchange.route = name;
    const claim = claimOf(plain, hashSignedText);
    const ticket = claim && (await this.#shared.signatures.check(claim, signal));
    record.user = ticket?.user.name;
    // Anonymous requests count as one user, so that they cannot crowd out signed ones.
    exchange.admit(this.#requests, record.user ?? '', claim?.id ?? plain.bucket);
    const request = withQueryHeaders(plain);
    const signing =
      claim?.stamp === undefined || ticket?.signingKey === undefined
        ? undefined
        : { signingKey: ticket.signingKey, stamp: claim.stamp, signature: claim.signature };
    const { cluster, signatures, turns, folders, cache, clock, rng } = this.#shared;
    return await run({
      cluster,
      signatures,
      turns,
      folders,
      cache,
      clock,
      rng,
      http,
      request,
      sent: { headers: request.headers, body: http.body, signing },
      ticket,
      id,
      signal,
      atEnd: http.atEnd,
      describe: (error) => this.refuse(error, exchange).body,
    });
  }

  refuse(error: unknown, exchange: HttpExchange): HttpReply & { readonly body: string } {
    if (error instanceof AssertionError) throw error;
    const { method, path, signal } = exchange.request;
    const told = toS3Error(error);
    const { status, code, headers } = told;
    if (status === 403)
      exchange.noteRefusal(new OffshoreError(code === 'AccessDenied' ? 'permission-denied' : 'key-refused'));
    if (!signal.aborted && (status === 500 || code === 'ServiceUnavailable'))
      this.#log.error('request.failed', { method, path, ...errorFields(error) });
    const body = toDocument(errorElement(told, exchange.headers['x-amz-request-id'] ?? ''));
    const allow = status === 405 && headers['x-amz-delete-marker'] === 'true' ? 'DELETE' : undefined;
    return { status, headers: { allow, ...headers, 'content-type': 'application/xml' }, body };
  }

  async #cors({ bucket, method, headers }: S3Request, signal: AbortSignal): Promise<ReturnType<typeof corsHeaders>> {
    if (!isBucketName(bucket)) return undefined;
    // Errors about the bucket are left for the operation to report.
    const place = await this.#shared.cluster.bucket(bucket, signal).catch(() => undefined);
    return place && corsHeaders(bucketRecordOf(place.bucket).cors, method, headers);
  }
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
