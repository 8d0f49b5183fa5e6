// MinIO's `metadata=true` in listings, which `mc find --tags` and `--metadata` rely on. Each object is authorized as for
// a HEAD, so a listing reveals no more than that would.

import { mapLimit } from '../../async/for-each-limit.ts';
import { limits } from '../../base/limits.ts';
import type { Action } from '../../model/bucket-policy/actions.ts';
import type { ObjectRecord } from '../../model/s3.ts';
import type { KeyRow } from '../../protocol/s3-api.ts';
import { authorize } from '../authorized-request.ts';
import type { S3Call } from '../call.ts';
import { S3Error } from '../core/errors.ts';
import { toMinioHeader } from '../core/notifications.ts';
import { encode } from '../core/request.ts';
import { versionIdOf } from '../core/versions.ts';
import { toXml } from '../core/xml.ts';

/** The serialized elements for each row. */
export function listedMetadata(call: S3Call, rows: readonly KeyRow[]): Promise<readonly string[]> {
  const elementsOf = async (row: KeyRow): Promise<string> => {
    const record = row.object && (await maybeRecord(call, row, row.version ? 'GetObjectVersion' : 'GetObject'));
    if (record === undefined) return '';
    const { tags = [] } = (record.tags && (await maybeRecord(call, row, 'GetObjectTagging'))) ?? {};
    const headers = (record.headers ?? [])
      // A header's name can have characters that an element's cannot.
      .filter(([name]) => /^[a-z][\w.-]*$/.test(name))
      .map(toMinioHeader);
    const tagText = tags.map((tag) => tag.map(encode).join('=')).join('&');
    return toXml(['UserMetadata', headers]) + toXml(['UserTags', tagText || undefined]);
  };
  return mapLimit(rows, limits.s3LookupConcurrency, elementsOf, call.signal);
}

/** Undefined if the caller may not read the object, or if it is gone. */
async function maybeRecord(call: S3Call, { key, version }: KeyRow, action: Action): Promise<ObjectRecord | undefined> {
  try {
    const access = { key, version: version && versionIdOf(version.name), right: 'read', need: 'object' } as const;
    return (await authorize(call, { ...access, action })).mustVersion('r').record;
  } catch (error) {
    if (error instanceof S3Error && error.status < 500) return undefined;
    throw error;
  }
}
