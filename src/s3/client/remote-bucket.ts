// A client for a bucket on another S3 server: path-style requests with signature version 4, retries, and error messages
// that name the cause. Backups and `s3 import` use it.

import { joinSignals } from '../../async/join-signals.ts';
import { retry, type RetryDeps } from '../../async/retry.ts';
import { OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { day } from '../../base/limits/measures.ts';
import type { RemoteCredentials } from '../../model/backup.ts';
import type { Xml } from '../../model/s3.ts';
import type { OutboundHttp, OutboundRequest, OutboundResponse } from '../../protocol/outbound.ts';
import { hashSignedText, signingKeyOf, signV4 } from '../../security/s3-signature.ts';
import { S3Error } from '../core/errors.ts';
import { encode, encodePath } from '../core/request.ts';
import { textOf } from '../core/xml.ts';
import { readXml } from '../read-xml.ts';
import { remoteError } from './remote-error.ts';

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
    /^(https?:\/\/[^/?#@\s]+)(?:\/([\w.-]+)(?:\/([^?#]*?))?)?\/*$/i.exec(text) ?? [];
  if (URL.canParse(origin)) return { origin: new URL(origin).origin, bucket, prefix: prefix && `${prefix}/` };
  const message = 'The URL must have the form https://HOST/BUCKET or https://HOST/BUCKET/PREFIX, without a key in it';
  throw new OffshoreError('bad-option', {}, { message });
}

export class RemoteBucket {
  readonly address: BucketAddress;
  readonly #credentials: RemoteCredentials;
  readonly #deps: RemoteBucketDeps;
  #region: string;

  constructor(address: BucketAddress, credentials: RemoteCredentials, deps: RemoteBucketDeps) {
    this.address = address;
    this.#credentials = credentials;
    this.#deps = deps;
    this.#region = credentials.region ?? /\/\/s3\.([a-z]+-[\w-]+)\./.exec(address.origin)?.[1] ?? 'us-east-1';
  }

  /** Calls `use` with a successful response. If the connection fails, even while `use` reads the body, both are repeated. */
  request<Result>(
    request: RemoteRequest,
    signal: AbortSignal,
    use: (response: OutboundResponse) => Promise<Result>,
  ): Promise<Result> {
    const attempt = async (): Promise<Result> => {
      const done = new AbortController();
      const joined = joinSignals(signal, done.signal);
      try {
        return await use(await this.#send(request, joined.signal));
      } catch (error) {
        done.abort();
        throw error;
      } finally {
        joined.off();
      }
    };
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
      const xml = maybeXml(await readResponse(response), root);
      const hint = 'Use the address of its S3 API, not of its web console.';
      if (xml === undefined)
        throw new OffshoreError('remote-refused', { hint }, { message: `${origin} does not respond as an S3 server` });
      const defect = defectOf?.(xml);
      if (defect === undefined) return xml;
      throw new OffshoreError('remote-unavailable', {}, { message: `${origin} sent ${defect}` });
    });
  }

  async #send(request: RemoteRequest, signal: AbortSignal): Promise<OutboundResponse> {
    const region = this.#region;
    const response = await this.#deps.http(this.#sign(request), signal);
    if (response.status < 300) return response;
    const error = maybeXml(await readResponse(response), 'Error');
    const expected = textOf(error, 'Region') ?? response.headers.get('x-amz-bucket-region') ?? '';
    const isWrongRegion = response.status === 400 && expected !== region && /^[\w-]{1,64}$/.test(expected);
    if (isWrongRegion) this.#region = expected;
    const failure = remoteError(this.address, response.status, error);
    throw isWrongRegion ? new OffshoreError('remote-unavailable', {}, { message: failure.message }) : failure;
  }

  #sign({ method, key, query = {}, headers: extra, body }: RemoteRequest): OutboundRequest {
    const [{ origin, bucket }, { accessKey, secretKey, sessionToken, ca }] = [this.address, this.#credentials];
    const path = encodePath(key === undefined ? `/${bucket}` : `/${bucket}/${key}`);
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
    const signingDay = { date: time.slice(0, 8), region: this.#region };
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
