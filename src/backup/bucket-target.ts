// A backup target in an S3 bucket.

import { createHash } from 'node:crypto';
import { crc32 } from 'node:zlib';
import { freeBuffer } from '../async/free-buffer.ts';
import { toBase64 } from '../base/base64.ts';
import { ByteWriter } from '../base/codec.ts';
import { OffshoreError } from '../base/errors.ts';
import type { OutboundResponse } from '../protocol/outbound.ts';
import { readResponse, type RemoteBucket } from '../s3/client/remote-bucket.ts';
import { isRefusedWith } from '../s3/client/remote-error.ts';
import { listRemote } from '../s3/client/remote-listing.ts';
import type { BackupTarget } from './target.ts';

export function bucketTarget(url: string, bucket: RemoteBucket): BackupTarget {
  const { prefix } = bucket.address;
  if (bucket.address.bucket === '')
    throw new OffshoreError('bad-option', {}, { message: 'The URL must name a bucket: https://HOST/BUCKET' });
  // Buckets with object lock require a checksum. CRC-32 is much faster than MD5, but some servers refuse it.
  let checksumOf = crcHeader;
  const put: BackupTarget['put'] = async (name, body, signal) => {
    const usesCrc = checksumOf === crcHeader;
    try {
      await bucket.read({ method: 'PUT', key: prefix + name, headers: checksumOf(body), body }, signal);
    } catch (error) {
      if (!usesCrc || !isRefusedWith(error, 400, 501)) throw error;
      checksumOf = md5Header;
      await put(name, body, signal);
    }
  };
  const unlessMissing = (error: unknown): undefined => {
    if (!isRefusedWith(error, 404, 416)) throw error;
  };
  return {
    url,
    put,
    get: (name, range, signal) => {
      const headers = range === undefined ? {} : { range: `bytes=${range.start}-${range.end - 1}` };
      const read = async (response: OutboundResponse): Promise<Uint8Array> => {
        if (response.status !== 206) return (await readResponse(response)).subarray(range?.start, range?.end);
        return range?.into === undefined ? readResponse(response) : readInto(range.into, response);
      };
      return bucket.request({ method: 'GET', key: prefix + name, headers }, signal, read).catch(unlessMissing);
    },
    async list(area, signal) {
      const sizes = new Map<string, number>();
      for await (const page of listRemote(bucket, { prefix: `${prefix}${area}/`, versions: 'current' }, signal))
        for (const { key, bytes } of page.rows) sizes.set(key.slice(prefix.length), bytes);
      return sizes;
    },
    delete: async (name, signal) =>
      void (await bucket.read({ method: 'DELETE', key: prefix + name }, signal).catch(unlessMissing)),
  };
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
