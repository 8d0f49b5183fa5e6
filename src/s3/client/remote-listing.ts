// Lists the objects, or all versions, of a bucket on another S3 server. Keys come in that server's order, which need not
// be lexicographic.

import { OffshoreError } from '../../base/errors.ts';
import type { Xml } from '../../model/s3.ts';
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
    const query = { ...kind, ...position, prefix, 'encoding-type': 'url' };
    const page = await bucket.readXml({ query }, root, signal, (each) => defectOf(each, versions));
    const keyOf = (text = ''): string =>
      textOf(page, 'EncodingType') === 'url' ? decode(text.replaceAll('+', ' ')) : text;
    const rows = rowsOf(page).map((row) => ({
      key: keyOf(textOf(row, 'Key')),
      versionId: versions === 'all' ? textOf(row, 'VersionId') : undefined,
      isLatest: textOf(row, 'IsLatest') !== 'false',
      isDeleteMarker: row[0] === 'DeleteMarker',
      bytes: Number(textOf(row, 'Size') ?? 0),
      etag: (textOf(row, 'ETag') ?? '').replaceAll('"', ''),
      modifiedMs: Date.parse(textOf(row, 'LastModified') ?? '') || 0,
    }));
    const isLast = textOf(page, 'IsTruncated') === 'false';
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

function rowsOf(page: Xml): readonly Xml[] {
  return childrenOf(page).filter(([name]) => ['Contents', 'Version', 'DeleteMarker'].includes(name));
}

/** A caller takes an unlisted key for a deleted one, so nothing that the page omits is guessed. */
function defectOf(page: Xml, versions: 'all' | 'current'): string | undefined {
  const isTruncated = textOf(page, 'IsTruncated');
  if (isTruncated !== 'true' && isTruncated !== 'false') return 'a listing without IsTruncated';
  const marker = versions === 'all' ? 'NextKeyMarker' : 'NextContinuationToken';
  if (isTruncated === 'true' && !textOf(page, marker)) return `a truncated listing without ${marker}`;
  const isWhole = (row: Xml): boolean =>
    Boolean(textOf(row, 'Key')) && (row[0] === 'DeleteMarker' || /^\d+$/.test(textOf(row, 'Size') ?? ''));
  return rowsOf(page).every(isWhole) ? undefined : 'a listing with an object that has no key or size';
}
