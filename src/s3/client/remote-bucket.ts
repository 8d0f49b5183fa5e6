// A client for a bucket on another S3 server: requests with signature version 4, retries, and error messages that name
// the cause. Backups and `s3 import` use it.

import { joinSignals } from '../../async/join-signals.ts';
import { retry, type RetryDeps } from '../../async/retry.ts';
import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { day } from '../../base/limits/measures.ts';
import type { RemoteCredentials } from '../../model/backup.ts';
import type { Xml } from '../../model/s3.ts';
import type { OutboundHttp, OutboundRequest, OutboundResponse } from '../../protocol/outbound.ts';
import { hashSignedText, signingKeyOf, signV4 } from '../../security/s3-signature.ts';
import { S3Error } from '../core/errors.ts';
import { encode } from '../core/request.ts';
import { readXml } from '../read-xml.ts';
import { type BucketRoute, correctedRoute, firstRoute, pathOn, toPathStyle } from './bucket-route.ts';
import { remoteError } from './remote-error.ts';
import { resumedBody } from './resumed-body.ts';

export interface BucketAddress {
  readonly origin: string;
  /** Empty for the server itself. */
  readonly bucket: string;
  /** Empty, or ends with a slash. */
  readonly prefix: string;
}

export interface RemoteRequest {
  readonly method: 'GET' | 'HEAD' | 'PUT' | 'DELETE';
  readonly key?: string;
  readonly query?: Readonly<Record<string, string | undefined>>;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: readonly Uint8Array[];
}

export interface RemoteBucketDeps extends RetryDeps {
  readonly http: OutboundHttp;
}

export function parseBucketUrl(text: string): BucketAddress {
  const [, origin = '', bucket = '', prefix = ''] =
    /^(https?:\/\/[^/?#@\s]+)(?:\/([\w.-]+)(?:\/([^?#]*?))?)?\/*$/i.exec(toPathStyle(text)) ?? [];
  if (URL.canParse(origin)) return { origin: new URL(origin).origin, bucket, prefix: prefix && `${prefix}/` };
  const message = 'The URL must have the form https://HOST/BUCKET or https://HOST/BUCKET/PREFIX, without a key in it';
  throw new OffshoreError('bad-option', {}, { message });
}

export class RemoteBucket {
  readonly address: BucketAddress;
  readonly #credentials: RemoteCredentials;
  readonly #deps: RemoteBucketDeps;
  readonly #firstRoute: BucketRoute;
  #route: BucketRoute;

  constructor(address: BucketAddress, credentials: RemoteCredentials, deps: RemoteBucketDeps) {
    this.address = address;
    this.#credentials = credentials;
    this.#deps = deps;
    this.#firstRoute = firstRoute(address.origin, { bucket: address.bucket, region: credentials.region });
    this.#route = this.#firstRoute;
  }

  /** Calls `use` with a successful response. If the connection fails and the body cannot be resumed, both are repeated. */
  request<Result>(
    request: RemoteRequest,
    signal: AbortSignal,
    use: (response: OutboundResponse) => Promise<Result>,
  ): Promise<Result> {
    const attempt = async (): Promise<Result> => {
      const done = new AbortController();
      const joined = joinSignals(signal, done.signal);
      try {
        const response = await this.#send(request, joined.signal);
        const sendRest = (headers: RemoteRequest['headers']): Promise<OutboundResponse> =>
          this.#retry(
            () => this.#send({ ...request, headers: { ...request.headers, ...headers } }, joined.signal),
            joined.signal,
          );
        const isObject = request.method === 'GET' && request.key !== undefined && response.status === 200;
        return await use(isObject ? { ...response, body: resumedBody(response, sendRest) } : response);
      } catch (error) {
        done.abort();
        throw error;
      } finally {
        joined.off();
      }
    };
    return this.#retry(attempt, signal);
  }

  #retry<Result>(attempt: () => Promise<Result>, signal: AbortSignal): Promise<Result> {
    const options = {
      attemptsMax: limits.remoteAttemptsMax,
      deadlineMs: 20 * day,
      backoff: { baseMs: 200, capMs: 5000 },
    };
    return retry(attempt, { ...options, ways: ['later'] }, this.#deps, signal);
  }

  read(request: RemoteRequest, signal: AbortSignal): Promise<Uint8Array> {
    return this.request(request, signal, readResponse);
  }

  /** If `defectOf` describes a defect of the document, the request is repeated. */
  readXml(
    request: Omit<RemoteRequest, 'method'>,
    root: string,
    signal: AbortSignal,
    defectOf?: (document: Xml) => string | undefined,
  ): Promise<Xml> {
    const { origin } = this.address;
    return this.request({ method: 'GET', ...request }, signal, async (response) => {
      const bytes = await readResponse(response);
      const xml = maybeXml(bytes, root);
      // A server that has sent its status before it fails reports the error in the body.
      const error = xml === undefined ? maybeXml(bytes, 'Error') : undefined;
      if (error !== undefined) throw remoteError(this.address, { method: 'GET', ...request }, response, error);
      const hint = 'Use the address of its S3 API, not of its web console.';
      if (xml === undefined)
        throw new OffshoreError('remote-refused', { hint }, { message: `${origin} does not respond as an S3 server` });
      const defect = defectOf?.(xml);
      if (defect === undefined) return xml;
      throw new OffshoreError('remote-unavailable', {}, { message: `${origin} sent ${defect}` });
    });
  }

  async #send(request: RemoteRequest, signal: AbortSignal): Promise<OutboundResponse> {
    for (let [route, redirects] = [this.#route, 0]; ; redirects += 1) {
      const response = await this.#deps.http(this.#sign(request, route), signal).catch((cause: unknown) => {
        // The host of a temporary redirect may be gone.
        if (route.origin !== this.#firstRoute.origin) this.#route = this.#firstRoute;
        if (!isOffshoreError(cause) || cause.details['failure'] !== 'unknown-authority') throw cause;
        const hint = 'If the server has a private certificate authority, set AWS_CA_BUNDLE to its certificate file.';
        throw new OffshoreError(cause.code, { hint }, { cause, message: cause.message });
      });
      if (response.status < 300) return response;
      const error = maybeXml(await readResponse(response), 'Error');
      const next = correctedRoute(route, { ...this.address, ...request }, response, error);
      if (next === undefined || redirects === limits.remoteRedirectsMax) {
        if (route.origin !== this.#firstRoute.origin && response.status !== 404) this.#route = this.#firstRoute;
        throw remoteError(this.address, request, response, error);
      }
      [this.#route, route] = [next, next];
    }
  }

  #sign({ method, key, query = {}, headers: extra, body }: RemoteRequest, route: BucketRoute): OutboundRequest {
    const [{ origin, region }, { accessKey, secretKey, sessionToken, ca }] = [route, this.#credentials];
    const path = pathOn(route, key);
    const parameters = sortedEntries(query)
      .map(([name, value]) => `${name}=${encode(value)}`)
      .join('&');
    const time = new Date(this.#deps.clock.wallMs()).toISOString().replace(/[-:]|\.\d+/g, '');
    const payload = body === undefined ? hashSignedText('') : 'UNSIGNED-PAYLOAD';
    const host = origin.slice(origin.indexOf('//') + 2);
    const headers = sortedEntries({
      ...extra,
      host,
      'x-amz-date': time,
      'x-amz-content-sha256': payload,
      'x-amz-security-token': sessionToken,
    });
    const names = headers.map(([name]) => name).join(';');
    const canonical = [method, path, parameters, ...headers.map((pair) => pair.join(':')), '', names, payload].join(
      '\n',
    );
    const signingDay = { date: time.slice(0, 8), region };
    const scope = `${signingDay.date}/${signingDay.region}/s3/aws4_request`;
    const signature = signV4(
      signingKeyOf(secretKey, signingDay),
      ['AWS4-HMAC-SHA256', time, scope, hashSignedText(canonical)].join('\n'),
    );
    const authorization = `AWS4-HMAC-SHA256 Credential=${accessKey}/${scope}, SignedHeaders=${names}, Signature=${signature}`;
    return {
      origin,
      method,
      path: parameters === '' ? path : `${path}?${parameters}`,
      headers: { ...Object.fromEntries(headers), authorization },
      body,
      ca,
    };
  }
}

export async function readResponse({ body }: Pick<OutboundResponse, 'body'>): Promise<Uint8Array> {
  const parts: Uint8Array[] = [];
  let bytes = 0;
  for await (const part of body) {
    parts.push(part);
    bytes += part.length;
    if (bytes > limits.remoteResponseBytesMax)
      throw new OffshoreError('remote-refused', {}, { message: 'The response of the other server is too large' });
  }
  return Buffer.concat(parts, bytes);
}

function sortedEntries(fields: Readonly<Record<string, string | undefined>>): (readonly [string, string])[] {
  return Object.keys(fields)
    .sort()
    .flatMap((name) => (fields[name] === undefined ? [] : [[name, fields[name]] as const]));
}

function maybeXml(bytes: Uint8Array, root: string): Xml | undefined {
  try {
    return readXml(bytes, root);
  } catch (error) {
    if (error instanceof S3Error) return undefined;
    throw error;
  }
}
