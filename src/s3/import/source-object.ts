// Reads one version from the source of an import: its metadata, tags and lock, and its verified bytes.

import { createHash } from 'node:crypto';
import { isHex } from '../../base/bytes.ts';
import type { OffshoreError } from '../../base/errors.ts';
import { formatLock, type ObjectRecord, parseLock } from '../../model/s3.ts';
import type { OutboundResponse } from '../../protocol/outbound.ts';
import { readResponse } from '../client/remote-bucket.ts';
import { isRefusedWith } from '../client/remote-error.ts';
import type { RemoteVersion } from '../client/remote-listing.ts';
import { objectTagsMax, parseObjectMetadata, parseTagging } from '../core/object-metadata.ts';
import { importError, type ImportJob } from './import-job.ts';

export interface SourceObject {
  readonly record: ObjectRecord;
  readonly lock: string | undefined;
  /** Throws at its end if the bytes do not match the listing. */
  readonly body: AsyncIterable<Uint8Array>;
}

/** `use` must read the body of a GET. It is called again if the connection fails. */
export async function withSourceObject<Result>(
  { source, signal }: ImportJob,
  method: 'GET' | 'HEAD',
  version: RemoteVersion,
  use: (object: SourceObject) => Promise<Result>,
): Promise<Result> {
  const { key, versionId, etag } = version;
  const changed = (): OffshoreError => importError('It changed at the source meanwhile. Run the import again');
  const read = async (response: OutboundResponse): Promise<Result> => {
    const { headers } = response;
    if (method === 'HEAD') await readResponse(response);
    if ((headers.get('etag')?.replaceAll('"', '') ?? etag) !== etag) throw changed();
    const hasTags = Number(headers.get('x-amz-tagging-count') ?? 0) > 0;
    const tagging = hasTags
      ? await source.readXml({ key, query: { tagging: '', versionId } }, 'Tagging', signal)
      : undefined;
    const metadata = parseObjectMetadata(
      new Map([...headers].filter(([name]) => name !== 'x-amz-storage-class').sort()),
    );
    const record = {
      headers: metadata.headers,
      tags: tagging && parseTagging(tagging, objectTagsMax),
      etag,
      origin: 'Import',
    } as const;
    return use({ record, lock: lockFrom(headers), body: verified(response, version) });
  };
  if (!/^[\w+/=.-]{1,128}$/.test(etag)) throw importError('Its ETag has an unsupported form', 'bad-answer');
  return source
    .request({ method, key, query: { versionId } }, signal, read)
    .catch((error: unknown) => Promise.reject(isRefusedWith(error, 404) ? changed() : error));
}

function lockFrom(headers: OutboundResponse['headers']): string | undefined {
  const [mode, until = '', hold] = ['mode', 'retain-until-date', 'legal-hold'].map((name) =>
    headers.get(`x-amz-object-lock-${name}`),
  );
  const text = `${mode || 'NONE'} ${mode ? Date.parse(until) : 0} ${hold || 'NONE'}`;
  if (formatLock(parseLock(text)) !== text) throw importError('Its lock has an unsupported form', 'bad-answer');
  return mode || hold ? text : undefined;
}

/** The ETag of an encrypted or multipart object is not its MD5. */
async function* verified(
  { headers, body }: OutboundResponse,
  { etag, bytes }: RemoteVersion,
): AsyncGenerator<Uint8Array, void, undefined> {
  const md5 = isHex(etag, 32) && !headers.has('x-amz-server-side-encryption') ? createHash('md5') : undefined;
  let received = 0;
  for await (const part of body) {
    md5?.update(part);
    received += part.length;
    yield part;
  }
  if (received !== bytes || (md5?.digest('hex') ?? etag) !== etag)
    throw importError("The source's bytes do not match its size or ETag", 'bad-answer');
}
