// S3 for one process: from the head and body of a request to its answer. It knows no socket. No request makes it throw, but for a failed assertion.

import { hash } from 'node:crypto';
import { Semaphore } from '../async/semaphore.ts';
import { AssertionError } from '../base/assert.ts';
import type { Clock } from '../base/clock.ts';
import { limits } from '../base/limits.ts';
import { randomId } from '../base/random-id.ts';
import type { Rng } from '../base/rng.ts';
import type { HttpReply } from '../http/reply.ts';
import { isBucketName } from '../model/s3.ts';
import { bucketRecordOf } from '../protocol/s3-api.ts';
import type { Shared } from './call.ts';
import { ChunkCache } from './chunk-cache.ts';
import type { S3Cluster } from './cluster.ts';
import { corsHeaders } from './core/cors.ts';
import { S3Error, toS3Error } from './core/errors.ts';
import { type RequestHead, readRequest, type S3Request } from './core/request.ts';
import { claimOf, withQueryHeaders } from './core/signed-text.ts';
import { toDocument } from './core/xml.ts';
import { KeyTurns } from './key-turns.ts';
import { operationOf } from './operation-table.ts';
import { Signatures } from './signatures.ts';

/** One request and what becomes known of it, for metrics and logs. */
export interface Exchange {
  readonly head: RequestHead;
  readonly body: AsyncIterable<Uint8Array>;
  readonly signal: AbortSignal;
  send(reply: HttpReply): Promise<void>;
  /** Told when the signature has been found right. */
  signed(user: string): void;
  failed(error: unknown, told: S3Error): void;
  operation?: string;
}

export class S3Service {
  readonly #domain: string | undefined;
  readonly #shared: Shared;
  #requests = 0;

  constructor(
    { domain }: { readonly domain: string | undefined },
    deps: { readonly cluster: S3Cluster; readonly clock: Clock; readonly rng: Rng },
  ) {
    this.#domain = domain;
    this.#shared = {
      ...deps,
      signatures: new Signatures(deps),
      turns: new KeyTurns(),
      cache: new ChunkCache(limits.s3CacheBytes),
      xmlBudget: new Semaphore({ permits: limits.s3XmlBudgetBytes, waitersMax: 0 }),
      fastReads: new Semaphore({ permits: limits.s3FastReadsMax, waitersMax: 0 }),
    };
  }

  async serve(exchange: Exchange): Promise<void> {
    const id = randomId(this.#shared.rng);
    const releases: (() => void)[] = [];
    let common: NonNullable<HttpReply['headers']> = { 'x-amz-request-id': id };
    const send = (reply: HttpReply): Promise<void> =>
      exchange.send({ ...reply, headers: { ...common, ...reply.headers } });
    const refusal = (error: unknown): HttpReply & { readonly body: string } => {
      if (error instanceof AssertionError) throw error;
      const told = toS3Error(error);
      exchange.failed(error, told);
      const body = toDocument([
        'Error',
        [
          ['Code', told.code],
          ['Message', told.message],
          ['RequestId', id],
        ],
      ]);
      return { status: told.status, headers: { ...told.headers, 'content-type': 'application/xml' }, body };
    };
    this.#requests += 1;
    try {
      if (this.#requests > limits.s3RequestsMax) throw new S3Error('SlowDown');
      const plain = readRequest(exchange.head, this.#domain);
      const cors = await this.#cors(plain, exchange.signal);
      common = { ...common, ...cors };
      if (plain.method === 'OPTIONS') return await send(preflight(plain, cors));
      const { name, run } = operationOf(plain);
      exchange.operation = name;
      const claim = claimOf(plain, (text) => hash('sha256', Buffer.from(text, 'latin1')));
      const ticket = claim && (await this.#shared.signatures.check(claim, exchange.signal));
      if (ticket !== undefined) exchange.signed(ticket.user.name);
      const request = withQueryHeaders(plain);
      const signing =
        claim?.stamp === undefined || ticket?.signingKey === undefined
          ? undefined
          : { signingKey: ticket.signingKey, stamp: claim.stamp, signature: claim.signature };
      const sent = { headers: request.headers, body: exchange.body, signing };
      await send(
        await run({
          ...this.#shared,
          request,
          sent,
          ticket,
          id,
          signal: exchange.signal,
          atEnd: (release) => releases.push(release),
          describe: (error) => refusal(error).body,
        }),
      );
    } catch (error) {
      await send(refusal(error));
    } finally {
      this.#requests -= 1;
      for (const release of releases) release();
    }
  }

  async #cors({ bucket, method, headers }: S3Request, signal: AbortSignal): Promise<ReturnType<typeof corsHeaders>> {
    if (!headers.has('origin') || !isBucketName(bucket)) return undefined;
    // What is wrong with the bucket is for the operation to tell.
    const place = await this.#shared.cluster.bucket(bucket, signal).catch(() => undefined);
    return place && corsHeaders(bucketRecordOf(place.bucket).cors, method, headers);
  }
}

function preflight({ headers }: S3Request, cors: ReturnType<typeof corsHeaders>): HttpReply {
  if (!headers.has('origin') || !headers.has('access-control-request-method'))
    throw new S3Error('BadRequest', 'A preflight request has Origin and Access-Control-Request-Method');
  if (cors === undefined) throw new S3Error('AccessForbidden');
  return { status: 200 };
}
