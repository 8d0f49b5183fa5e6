// Lists the objects, or all versions, of a bucket on another S3 server. Keys come in that server's order, which need not
// be lexicographic.

import { OffshoreError } from '../../base/errors.ts';
import { decode } from '../core/request.ts';
import { childrenOf, textOf } from '../core/xml.ts';
import type { RemoteBucket } from './remote-bucket.ts';

export interface RemoteVersion {
  readonly key: string;
  /** Absent in a listing without versions. */
  readonly versionId: string | undefined;
  readonly isLatest: boolean;
  readonly isDeleteMarker: boolean;
  readonly bytes: number;
  /** Without quotes. */
  readonly etag: string;
  readonly modifiedMs: number;
}

export interface RemotePage {
  readonly rows: readonly RemoteVersion[];
  /** The next page may have more versions of this key. */
  readonly continuedKey: string | undefined;
}

export async function* listRemote(
  bucket: RemoteBucket,
  { prefix, versions }: { readonly prefix: string; readonly versions: 'all' | 'current' },
  signal: AbortSignal,
): AsyncGenerator<RemotePage, void, undefined> {
  const [root, kind] =
    versions === 'all' ? ['ListVersionsResult', { versions: '' }] : ['ListBucketResult', { 'list-type': '2' }];
  for (let position = {}; ; ) {
    const page = await bucket.readXml(
      { query: { ...kind, ...position, prefix, 'encoding-type': 'url' } },
      root,
      signal,
    );
    const keyOf = (text = ''): string =>
      textOf(page, 'EncodingType') === 'url' ? decode(text.replaceAll('+', ' ')) : text;
    const rows = childrenOf(page)
      .filter(([name]) => ['Contents', 'Version', 'DeleteMarker'].includes(name))
      .map((row) => ({
        key: keyOf(textOf(row, 'Key')),
        versionId: versions === 'all' ? textOf(row, 'VersionId') : undefined,
        isLatest: textOf(row, 'IsLatest') !== 'false',
        isDeleteMarker: row[0] === 'DeleteMarker',
        bytes: Number(textOf(row, 'Size') ?? 0),
        etag: (textOf(row, 'ETag') ?? '').replaceAll('"', ''),
        modifiedMs: Date.parse(textOf(row, 'LastModified') ?? '') || 0,
      }));
    const isLast = textOf(page, 'IsTruncated') !== 'true';
    const marker = keyOf(textOf(page, 'NextKeyMarker'));
    // MinIO appends the state of its listing to the marker.
    yield { rows, continuedKey: isLast ? undefined : marker.replace(/\[minio_cache:[^[]*\]$/, '') };
    if (isLast) return;
    const next =
      versions === 'all'
        ? { 'key-marker': marker, 'version-id-marker': textOf(page, 'NextVersionIdMarker') || undefined }
        : { 'continuation-token': textOf(page, 'NextContinuationToken') };
    if (JSON.stringify(next) === JSON.stringify(position))
      throw new OffshoreError(
        'remote-refused',
        {},
        { message: `${bucket.address.origin} repeats a page of its listing` },
      );
    position = next;
  }
}
