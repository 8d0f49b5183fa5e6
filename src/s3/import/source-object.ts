// Reads one version from the source of an import: its metadata, tags and lock, and its verified bytes. Servers omit the
// headers of tags and locks for a key that may not read them, so a missing header never counts as their removal.

import { createHash } from 'node:crypto';
import { isHex } from '../../base/bytes.ts';
import { isOffshoreError, type OffshoreError } from '../../base/errors.ts';
import { formatLock, lockOf, noLock, type ObjectLock, type ObjectRecord, parseLock, type Xml } from '../../model/s3.ts';
import type { OutboundResponse } from '../../protocol/outbound.ts';
import { readResponse } from '../client/remote-bucket.ts';
import { isRefusedWith } from '../client/remote-error.ts';
import type { RemoteVersion } from '../client/remote-listing.ts';
import type { ObjectVersion } from '../core/key-state.ts';
import { objectTagsMax, parseObjectMetadata, parseTagging } from '../core/object-metadata.ts';
import { textOf } from '../core/xml.ts';
import { changedAtSource, importError, type ImportJob, unreadable } from './import-job.ts';

export interface SourceObject {
  readonly record: ObjectRecord;
  readonly lock: string | undefined;
  /** Why a part of `record` or `lock` is not the source's. That part has the value of the local version. */
  readonly gap: OffshoreError | undefined;
  /** Throws at its end if the bytes do not match the listing. */
  readonly body: AsyncIterable<Uint8Array>;
}

export interface MatchedVersion {
  readonly remote: RemoteVersion;
  readonly local: ObjectVersion | undefined;
}

const subresources = {
  tagging: { root: 'Tagging', action: 'GetObjectTagging', subject: 'its tags' },
  retention: { root: 'Retention', action: 'GetObjectRetention', subject: 'its retention' },
  'legal-hold': { root: 'LegalHold', action: 'GetObjectLegalHold', subject: 'its legal hold' },
} as const;

/** Returns an empty document if the source states that there is none, and undefined if it does not tell. */
type ReadSubresource = (name: keyof typeof subresources) => Promise<Xml | undefined>;

/** `use` must read the body of a GET. It is called again if the connection fails. */
export async function withSourceObject<Result>(
  { source, hasLock, signal }: ImportJob,
  method: 'GET' | 'HEAD',
  { remote, local }: MatchedVersion,
  use: (object: SourceObject) => Promise<Result>,
): Promise<Result> {
  const { key, versionId, etag } = remote;
  const read = async (response: OutboundResponse): Promise<Result> => {
    const { headers } = response;
    if (method === 'HEAD') await readResponse(response);
    if (!headers.has('etag') && !headers.has('last-modified'))
      throw importError(
        'The response has neither an ETag nor a date. Check for a proxy before the source',
        'bad-answer',
      );
    if ((headers.get('etag')?.replaceAll('"', '') ?? etag) !== etag) throw changedAtSource();
    let gap: OffshoreError | undefined;
    const hidden: (typeof subresources)[keyof typeof subresources][] = [];
    const ask: ReadSubresource = async (name) => {
      const { root } = subresources[name];
      try {
        return await source.readXml({ key, query: { [name]: '', versionId } }, root, signal);
      } catch (error) {
        if (!isOffshoreError(error, 'remote-refused')) throw error;
        if (name !== 'tagging' && noLockCodes.includes(error.details['s3Code'])) return [root, []];
        hidden.push(subresources[name]);
        gap = unreadable(
          hidden.map(({ subject }) => subject).join(', '),
          hidden.map(({ action }) => action).join(', s3:'),
          error,
        );
        // A later run reads the locks of a copied version again, but not always its tags.
        if (name === 'tagging' && local === undefined) throw gap;
        return undefined;
      }
    };
    const hasTags = Number(headers.get('x-amz-tagging-count') ?? 0) > 0 || local?.record.tags !== undefined;
    const tagging = hasTags ? await ask('tagging') : undefined;
    const metadata = parseObjectMetadata(
      new Map([...headers].filter(([name]) => name !== 'x-amz-storage-class').sort()),
    );
    const record = {
      headers: metadata.headers,
      tags: tagging === undefined ? local?.record.tags : parseTagging(tagging, objectTagsMax),
      etag,
      origin: 'Import',
    } as const;
    const kept = lockOf(local?.node ?? {});
    const lock = await readLock(headers, kept, hasLock || kept !== noLock ? ask : async () => undefined);
    return use({ record, lock, gap, body: verified(response, remote) });
  };
  if (!/^[\w+/=.-]{1,128}$/.test(etag)) throw importError('Its ETag has an unsupported form', 'bad-answer');
  return source
    .request({ method, key, query: { versionId } }, signal, read)
    .catch((error: unknown) => Promise.reject(isRefusedWith(error, 404) ? changedAtSource() : error));
}

const noLockCodes: readonly unknown[] = ['NoSuchObjectLockConfiguration', 'ObjectLockConfigurationNotFoundError'];

async function readLock(
  headers: OutboundResponse['headers'],
  kept: ObjectLock,
  ask: ReadSubresource,
): Promise<string | undefined> {
  let [mode, until, hold] = ['mode', 'retain-until-date', 'legal-hold'].map((name) =>
    headers.get(`x-amz-object-lock-${name}`),
  );
  let retention = `${kept.mode} ${kept.untilMs}`;
  const document = mode ? undefined : await ask('retention');
  if (document !== undefined) [mode, until] = [textOf(document, 'Mode') || 'NONE', textOf(document, 'RetainUntilDate')];
  if (mode) retention = `${mode} ${mode === 'NONE' ? 0 : Date.parse(until ?? '')}`;
  if (!hold) {
    const status = textOf(await ask('legal-hold'), 'Status');
    // A released hold is OFF. If the source has none at all, the hold was placed in this cluster, and stays.
    hold = !status || (status === 'OFF' && kept.hold === 'NONE') ? kept.hold : status;
  }
  const text = `${retention} ${hold}`;
  if (formatLock(parseLock(text)) !== text) throw importError('Its lock has an unsupported form', 'bad-answer');
  return text === formatLock(noLock) ? undefined : text;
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
