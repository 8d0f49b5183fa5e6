// A backup target in an S3 bucket. Only an S3 server can say that an object is absent, stored or deleted: an answer that
// may come from a proxy is checked, or is an error.

import { createHash } from 'node:crypto';
import { crc32 } from 'node:zlib';
import { freeBuffer } from '../async/free-buffer.ts';
import { toBase64 } from '../base/base64.ts';
import { emptyBytes, equalBytes, totalBytes } from '../base/bytes.ts';
import { ByteWriter } from '../base/codec.ts';
import { isOffshoreError, OffshoreError } from '../base/errors.ts';
import type { OutboundResponse } from '../protocol/outbound.ts';
import { readResponse, type RemoteBucket } from '../s3/client/remote-bucket.ts';
import { isRefusedWith } from '../s3/client/remote-error.ts';
import { listRemote } from '../s3/client/remote-listing.ts';
import { bucketLocks } from './bucket-locks.ts';
import type { BackupTarget, TargetRange } from './target.ts';

export function bucketTarget(url: string, bucket: RemoteBucket): BackupTarget {
  const { prefix } = bucket.address;
  if (bucket.address.bucket === '')
    throw new OffshoreError('bad-option', {}, { message: 'The URL must name a bucket: https://HOST/BUCKET' });
  const notDone = (verb: string, name: string): OffshoreError =>
    new OffshoreError(
      'remote-unavailable',
      { hint: 'Check the proxy in front of it.' },
      { message: `${url} reported success, but did not ${verb} ${name}` },
    );
  const sizesOf = async (start: string, signal: AbortSignal): Promise<Map<string, number>> => {
    const sizes = new Map<string, number>();
    for await (const page of listRemote(bucket, { prefix: prefix + start, versions: 'current' }, signal))
      for (const { key, bytes } of page.rows) sizes.set(key.slice(prefix.length), bytes);
    return sizes;
  };
  const unlessMissing = async (error: unknown, name: string, signal: AbortSignal): Promise<undefined> => {
    const code = isOffshoreError(error) ? error.details['s3Code'] : undefined;
    if (code === 'NoSuchKey' || code === 'InvalidRange') return;
    if (!isRefusedWith(error, 404) || (await sizesOf(name, signal)).has(name)) throw error;
  };
  const get: BackupTarget['get'] = (name, range, signal) =>
    getObject(bucket, { key: prefix + name, range }, signal).catch((error) => unlessMissing(error, name, signal));

  // Buckets with object lock require a checksum. CRC-32 is much faster than MD5, but some servers refuse it.
  let checksumOf = crcHeader;
  const put: BackupTarget['put'] = async (name, body, signal) => {
    const usesCrc = checksumOf === crcHeader;
    const confirm = async (response: OutboundResponse): Promise<void> => {
      if ((await readResponse(response)).length === 0 && response.headers.has('etag')) return;
      const [end, last = emptyBytes] = [totalBytes(body), body.at(-1)];
      const found = await get(name, { start: end - last.length, end }, signal);
      if (found === undefined || !equalBytes(found, last)) throw notDone('store', name);
    };
    try {
      await bucket.request({ method: 'PUT', key: prefix + name, headers: checksumOf(body), body }, signal, confirm);
    } catch (error) {
      if (!usesCrc || !isRefusedWith(error, 400, 501)) throw error;
      checksumOf = md5Header;
      await put(name, body, signal);
    }
  };
  const remove: BackupTarget['delete'] = async (name, signal) => {
    const confirm = async (response: OutboundResponse): Promise<void> => {
      await readResponse(response);
      if (response.status !== 204 && (await sizesOf(name, signal)).has(name)) throw notDone('delete', name);
    };
    await bucket.request({ method: 'DELETE', key: prefix + name }, signal, confirm).catch(async (error: unknown) => {
      if (!isRefusedWith(error, 404) || (await sizesOf(name, signal)).has(name)) throw error;
    });
  };
  const current: BackupTarget = { url, put, get, list: (area, signal) => sizesOf(`${area}/`, signal), delete: remove };
  return { ...current, originals: originalsOf(current, bucket), locks: bucketLocks(bucket) };
}

/** Where the server has no versions, or the key may not read them, these are the current objects. */
function originalsOf(current: BackupTarget, bucket: RemoteBucket): BackupTarget {
  const { prefix } = bucket.address;
  const versionIds = new Map<string, string | undefined>();
  const orCurrent =
    <Result>(read: () => Promise<Result>) =>
    (error: unknown): Promise<Result> =>
      isOffshoreError(error, 'remote-refused') ? read() : Promise.reject(error);
  const listVersions: BackupTarget['list'] = async (area, signal) => {
    const sizes = new Map<string, number>();
    // The versions of a key are listed newest first.
    for await (const page of listRemote(bucket, { prefix: `${prefix}${area}/`, versions: 'all' }, signal))
      for (const { key, bytes, versionId, isLatest } of page.rows.filter((row) => !row.isDeleteMarker)) {
        sizes.set(key.slice(prefix.length), bytes);
        if (!isLatest) versionIds.set(key, versionId);
      }
    return sizes;
  };
  return {
    ...current,
    // Only a listing leads to a hidden pack, so its absence needs a second one too.
    list: async (area, signal) => {
      const list = () => listVersions(area, signal).catch(orCurrent(() => current.list(area, signal)));
      return new Map([...(await list()), ...(area === 'packs' ? await list() : [])]);
    },
    get: (name, range, signal) => {
      const [key, getCurrent] = [prefix + name, () => current.get(name, range, signal)];
      const versionId = versionIds.get(key);
      return versionId === undefined
        ? getCurrent()
        : getObject(bucket, { key, range, versionId }, signal).catch(orCurrent(getCurrent));
    },
  };
}

function getObject(
  bucket: RemoteBucket,
  {
    key,
    range,
    versionId,
  }: { readonly key: string; readonly range: TargetRange | undefined; readonly versionId?: string },
  signal: AbortSignal,
): Promise<Uint8Array> {
  const headers = range === undefined ? {} : { range: `bytes=${range.start}-${range.end - 1}` };
  return bucket.request({ method: 'GET', key, query: { versionId }, headers }, signal, async (response) => {
    if (response.headers.get('content-type')?.startsWith('text/html'))
      throw new OffshoreError(
        'remote-unavailable',
        { hint: 'Check the proxy in front of it.' },
        { message: `${bucket.address.origin} answered with a web page instead of ${key}` },
      );
    if (response.status !== 206) return (await readResponse(response)).subarray(range?.start, range?.end);
    return range?.into === undefined ? readResponse(response) : readInto(range.into, response);
  });
}

async function readInto(buffer: Uint8Array, { body }: OutboundResponse): Promise<Uint8Array> {
  let length = 0;
  for await (const part of body) {
    if (length + part.length > buffer.length) break;
    buffer.set(part, length);
    length += part.length;
    freeBuffer(part);
  }
  return buffer.subarray(0, length);
}

function crcHeader(parts: readonly Uint8Array[]): Record<string, string> {
  const crc = parts.reduce((sum, part) => (part.length === 0 ? sum : crc32(part, sum)), 0);
  return { 'x-amz-checksum-crc32': toBase64(new ByteWriter().u32(crc).finish()) };
}

function md5Header(parts: readonly Uint8Array[]): Record<string, string> {
  return { 'content-md5': parts.reduce((hash, part) => hash.update(part), createHash('md5')).digest('base64') };
}
