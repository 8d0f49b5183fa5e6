// An S3 client for tests. It implements its own request signing, so it can send requests that no SDK would.

import { createHmac, hash } from 'node:crypto';
import { Agent, type IncomingHttpHeaders, request } from 'node:http';
import type { LiveCluster } from '../cluster/live-cluster.ts';

export interface S3Key {
  readonly id: string;
  readonly secret: string;
  readonly token?: string;
}

export interface RequestOptions {
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string | Uint8Array;
  /** Added after the request is signed. */
  readonly unsigned?: Readonly<Record<string, string>>;
  readonly atMs?: number;
  readonly service?: 'sts';
  /** Signs the parameters in the given order, as MinIO's clients do. */
  readonly isUnsorted?: true;
}

export interface S3Response {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly bytes: Buffer;
  readonly text: string;
  /** The status, followed by the error code if there is one: `404 NoSuchKey`. */
  readonly statusAndCode: string;
}

const agent = new Agent({ keepAlive: true, timeout: 120_000 });

export const uriEncode = (text: string): string =>
  encodeURIComponent(text).replace(/[!'()*]/g, (character) => `%${character.charCodeAt(0).toString(16).toUpperCase()}`);

export const objectPath = (bucket: string, key: string): string =>
  `/${bucket}/${uriEncode(key).replaceAll('%2F', '/')}`;

/** `options` are passed to `key add`. */
export async function addS3Key(cluster: LiveCluster, ...options: readonly string[]): Promise<S3Key> {
  return JSON.parse((await cluster.must(['key', 'add', '--s3', '--json', ...options])).stdout) as S3Key;
}

export class S3User {
  readonly url: string;
  readonly key: S3Key | undefined;

  /** Creates the user and an unscoped key. */
  static async add(cluster: LiveCluster, name: string, ...options: readonly string[]): Promise<S3User> {
    await cluster.must(['user', 'add', name, ...options]);
    return new S3User(cluster.url('s3-1'), await addS3Key(cluster, '--user', name));
  }

  /** Without a key, requests are anonymous. */
  constructor(url: string, key?: S3Key) {
    this.url = url;
    this.key = key;
  }

  request(method: string, path: string, requestOptions: RequestOptions = {}): Promise<S3Response> {
    const body = Buffer.from(requestOptions.body ?? '');
    const headers = {
      'content-length': String(body.length),
      ...this.signed(method, path, requestOptions).headers,
      ...requestOptions.unsigned,
    };
    return new Promise((resolve, reject) => {
      request(this.url, { method, path, headers, agent }, (response) => {
        const parts: Buffer[] = [];
        response
          .on('data', (part: Buffer) => parts.push(part))
          .on('error', reject)
          .on('end', () => {
            const [bytes, status] = [Buffer.concat(parts), response.statusCode ?? 0];
            const text =
              response.headers['content-type']?.includes('xml') || bytes.length < 4096 ? bytes.toString() : '';
            const code = /<Error><Code>(\w+)/.exec(status === 200 && !/^[^\n]*\n *<Error>/.test(text) ? '' : text)?.[1];
            resolve({
              status,
              headers: response.headers,
              bytes,
              text,
              statusAndCode: code === undefined ? String(status) : `${status} ${code}`,
            });
          });
      })
        .on('error', reject)
        .end(body);
    });
  }

  async must(method: string, path: string, requestOptions: RequestOptions = {}): Promise<S3Response> {
    const response = await this.request(method, path, requestOptions);
    if (!/^20\d$/.test(response.statusAndCode))
      throw new Error(`${method} ${path}: ${response.status} ${response.text}`);
    return response;
  }

  /** Returns the signed headers. `next` computes the chained signature of each chunk of a streaming body. */
  signed(
    method: string,
    path: string,
    { headers = {}, body = '', atMs = Date.now(), isUnsorted, service }: RequestOptions,
  ): { readonly headers: Record<string, string>; next(kind: string, hashes: string): string } {
    if (this.key === undefined) return { headers: { ...headers }, next: () => '' };
    const { time, scope } = signingTimeAndScope(atMs, service);
    const signedHeaders: Record<string, string> = {
      host: new URL(this.url).host,
      'x-amz-date': time,
      'x-amz-content-sha256': headers['x-amz-content-sha256'] ?? hash('sha256', Buffer.from(body)),
      ...(this.key.token && { 'x-amz-security-token': this.key.token }),
      ...headers,
    };
    const names = Object.keys(signedHeaders).sort();
    const [resource, query = ''] = path.split('?');
    const parameters = query
      .split('&')
      .filter((each) => each !== '')
      .map((each) => (each.includes('=') ? each : `${each}=`).replace('=', '\0'))
      .sort()
      .join('&')
      .replaceAll('\0', '=');
    const canonical = [
      method,
      resource,
      isUnsorted ? query : parameters,
      ...names.map((name) => `${name}:${signedHeaders[name]}`),
      '',
      names.join(';'),
      signedHeaders['x-amz-content-sha256'],
    ].join('\n');
    const key = this.#signingKey(scope);
    const sign = (kind: string, rest: string): string =>
      createHmac('sha256', key).update(`AWS4-HMAC-SHA256${kind}\n${time}\n${scope}\n${rest}`).digest('hex');
    let last = sign('', hash('sha256', canonical));
    const authorization = `AWS4-HMAC-SHA256 Credential=${this.key.id}/${scope}, SignedHeaders=${names.join(';')}, Signature=${last}`;
    const next = (kind: string, hashes: string): string => {
      last = sign(`-${kind}`, `${last}\n${hashes}`);
      return last;
    };
    return { headers: { ...signedHeaders, authorization }, next };
  }

  /** Returns the path and query of a SigV4 presigned URL. The signature covers `parameters`. */
  presigned(
    method: string,
    resource: string,
    parameters: Readonly<Record<string, string>> = {},
    atMs = Date.now(),
  ): string {
    const { time, scope } = signingTimeAndScope(atMs);
    const query = Object.entries({
      'X-Amz-Algorithm': 'AWS4-HMAC-SHA256',
      'X-Amz-Credential': `${this.key?.id}/${scope}`,
      'X-Amz-Date': time,
      'X-Amz-Expires': '3600',
      'X-Amz-SignedHeaders': 'host',
      ...parameters,
    })
      .sort(([left], [right]) => compareBytes(left, right))
      .map(([name, value]) => `${uriEncode(name)}=${uriEncode(value)}`)
      .join('&');
    const canonical = `${method}\n${resource}\n${query}\nhost:${new URL(this.url).host}\n\nhost\nUNSIGNED-PAYLOAD`;
    const signature = this.#sign(scope, `AWS4-HMAC-SHA256\n${time}\n${scope}\n${hash('sha256', canonical)}`);
    return `${resource}?${query}&X-Amz-Signature=${signature}`;
  }

  /** Returns the policy and signature fields of a POST form. */
  formFields(conditions: readonly unknown[], expiresMs = Date.now() + 3_600_000): Readonly<Record<string, string>> {
    const { time, scope } = signingTimeAndScope(Date.now());
    const credentialFields = {
      'x-amz-algorithm': 'AWS4-HMAC-SHA256',
      'x-amz-credential': `${this.key?.id}/${scope}`,
      'x-amz-date': time,
    };
    const document = { expiration: new Date(expiresMs).toISOString(), conditions: [...conditions, credentialFields] };
    const policy = Buffer.from(JSON.stringify(document)).toString('base64');
    return { ...credentialFields, policy, 'x-amz-signature': this.#sign(scope, policy) };
  }

  /** Posts a form as a browser does, without a signature in the headers. */
  postForm(
    bucket: string,
    fields: Readonly<Record<string, string>>,
    file: string,
    headers: RequestOptions['headers'] = {},
  ): Promise<S3Response> {
    const part = (disposition: string, value: string): string =>
      `--edge\r\nContent-Disposition: form-data; ${disposition}\r\n\r\n${value}\r\n`;
    const parts = Object.entries(fields).map(([name, value]) => part(`name="${name}"`, value));
    return new S3User(this.url).request('POST', `/${bucket}`, {
      headers: { ...headers, 'content-type': 'multipart/form-data; boundary=edge' },
      body: `${parts.join('')}${part('name="file"; filename="my file.txt"', file)}--edge--\r\n`,
    });
  }

  /** Returns the keys and common prefixes from all pages, in order. */
  async list(bucket: string, { prefix = '', delimiter = '', page = 1000 } = {}): Promise<string[]> {
    const all: string[] = [];
    for (let token: string | undefined = ''; token !== undefined; ) {
      const query: string = `list-type=2&encoding-type=url&max-keys=${page}&prefix=${uriEncode(prefix)}&delimiter=${uriEncode(delimiter)}${token && `&continuation-token=${uriEncode(token)}`}`;
      const { text }: S3Response = await this.must('GET', `/${bucket}?${query}`);
      const keys = [...text.matchAll(/<(?:Contents><Key|CommonPrefixes><Prefix)>([^<]*)/g)].map(([, key = '']) =>
        decodeURIComponent(key),
      );
      all.push(...keys.sort(compareBytes));
      [token] = elementTexts(text, 'NextContinuationToken');
    }
    return all;
  }

  /** Starts a multipart upload and sends the parts. Returns the upload id and the body of the completion request. */
  async uploadParts(
    path: string,
    parts: readonly Uint8Array[],
    headers: RequestOptions['headers'] = {},
  ): Promise<{ readonly id: string; readonly body: string }> {
    const [id = ''] = elementTexts((await this.must('POST', `${path}?uploads`, { headers })).text, 'UploadId');
    let body = '';
    for (const [at, part] of parts.entries()) {
      const { etag } = (await this.must('PUT', `${path}?partNumber=${at + 1}&uploadId=${id}`, { body: part })).headers;
      body += `<Part><PartNumber>${at + 1}</PartNumber><ETag>${etag}</ETag></Part>`;
    }
    return { id, body: `<CompleteMultipartUpload>${body}</CompleteMultipartUpload>` };
  }

  #signingKey(scope: string): Buffer {
    return scope
      .split('/')
      .reduce(
        (before, part) => createHmac('sha256', before).update(part).digest(),
        Buffer.from(`AWS4${this.key?.secret}`),
      );
  }

  #sign(scope: string, text: string): string {
    return createHmac('sha256', this.#signingKey(scope)).update(text).digest('hex');
  }
}

function signingTimeAndScope(atMs: number, service = 's3'): { readonly time: string; readonly scope: string } {
  const time = new Date(atMs).toISOString().replace(/[-:]|\.\d+/g, '');
  return { time, scope: `${time.slice(0, 8)}/us-east-1/${service}/aws4_request` };
}

export function elementTexts(xml: string, element: string): string[] {
  return [...xml.matchAll(new RegExp(`<${element}>([^<]*)`, 'g'))].map(([, text = '']) => text);
}

export function compareBytes(left: string, right: string): number {
  return Buffer.compare(Buffer.from(left), Buffer.from(right));
}

export const versioning = (status: string): RequestOptions => ({
  body: `<VersioningConfiguration><Status>${status}</Status></VersioningConfiguration>`,
});
