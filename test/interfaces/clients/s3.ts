// The S3 client. It accepts only paths below `/s3`.

import {
  type S3Response,
  type RequestOptions,
  uriEncode,
  type S3User,
  objectPath,
  elementTexts,
} from '../../s3/s3-user.ts';
import { type Client, mustSucceed, type Upload } from './client.ts';

export class S3Client implements Client {
  readonly name = 's3';
  readonly #user: S3User;

  constructor(user: S3User) {
    this.#user = user;
  }

  async request(method: string, path: string, query = '', options: RequestOptions = {}): Promise<S3Response> {
    const response = await this.#user.request(method, targetOf(path) + query, options);
    return mustSucceed({ ...response, text: response.bytes.toString() });
  }

  async read(path: string, versionId?: string): Promise<string> {
    return (await this.request('GET', path, versionId === undefined ? '' : `?versionId=${versionId}`)).text;
  }

  /** Returns the keys and common prefixes, relative to `path`. */
  async list(path: string): Promise<readonly string[]> {
    const [bucket, key] = split(path);
    const prefix = key === '' ? '' : `${key}/`;
    const query = `?list-type=2&encoding-type=url&delimiter=%2F&prefix=${uriEncode(prefix)}`;
    const { text } = await this.request('GET', `/s3/${bucket}`, query);
    return [...text.matchAll(/<(?:Contents><Key|CommonPrefixes><Prefix)>([^<]*)/g)]
      .map(([, encodedKey = '']) => decodeURIComponent(encodedKey).slice(prefix.length).replace(/\/$/, ''))
      .filter((name) => name !== '');
  }

  /** `KEY VERSION-ID` for each version of the bucket that is not a delete marker. */
  async versions(bucketPath: string): Promise<readonly string[]> {
    const { text } = await this.request('GET', bucketPath, '?versions&encoding-type=url');
    return [...text.matchAll(/<Version>(.*?)<\/Version>/g)].map(
      ([, each = '']) =>
        `${decodeURIComponent(elementTexts(each, 'Key')[0] ?? '')} ${elementTexts(each, 'VersionId')[0]}`,
    );
  }

  async write(path: string, upload: Upload): Promise<void> {
    await this.put(path, upload);
  }

  /** Returns the version id. */
  async put(
    path: string,
    { content, mode = 0 }: Upload,
    headers: RequestOptions['headers'] = {},
  ): Promise<string | undefined> {
    const acl = (mode & 4) === 0 ? {} : { 'x-amz-acl': 'public-read' };
    return versionOf(await this.request('PUT', path, '', { body: content, headers: { ...acl, ...headers } }));
  }

  async copy(from: string, to: string): Promise<void> {
    await this.request('PUT', to, '', { headers: { 'x-amz-copy-source': targetOf(from) } });
  }

  async remove(path: string, versionId?: string): Promise<void> {
    await this.request('DELETE', path, versionId === undefined ? '' : `?versionId=${versionId}`);
  }
}

function versionOf({ headers }: S3Response): string | undefined {
  return headers['x-amz-version-id'] as string | undefined;
}

function split(path: string): readonly [bucket: string, key: string] {
  const [, , bucket = '', ...names] = path.split('/');
  return [bucket, names.join('/')];
}

function targetOf(path: string): string {
  const [bucket, key] = split(path);
  return key === '' ? `/${bucket}` : objectPath(bucket, key);
}
