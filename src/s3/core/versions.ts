// Version names. The older versions of a key are files in one directory, whose names sort from newest to oldest: 12 hex
// digits that decrease as the log grows, 8 that break ties, then `.null` for the version with that id and `.deleted`
// for a delete marker.

import { inodeDigits, versionAttribute, versionStamp } from '../../model/bucket-settings.ts';
import type { NodeInfo } from '../../model/node-info.ts';
import { attributeText, type BucketRecord, type ObjectRecord } from '../../model/s3.ts';

const nullSuffix = '.null';
const deletedSuffix = '.deleted';
export const versionNamePattern = /^[0-9a-f]{20}(?:\.null)?(?:\.deleted)?$/;

/**
 * `index`: the log index of the read that the write is based on. No version that the read saw is newer, so no clock is
 * needed.
 */
export function newVersionName(index: number, random: string, status: 'Enabled' | 'Suspended'): string {
  return versionStamp(2 * index + 1) + random.slice(-8) + (status === 'Suspended' ? nullSuffix : '');
}

/** The smallest `index` whose new versions sort before this one. */
export function indexAfter(name: string): number {
  return Math.ceil(countOf(name) / 2);
}

/**
 * The version name of the file at the key itself. For a file written by the shell or a mount, it is derived from the
 * file's log entry. The same holds for a copy of an older version, whose record still names the original. In a bucket
 * with Object Lock, `apply` has assigned the name. `newestOlder`: the first name among the older versions.
 */
export function currentVersionName(
  node: NodeInfo,
  record: ObjectRecord | undefined,
  bucket: BucketRecord,
  newestOlder: string | undefined,
): string {
  const assigned = attributeText(node, versionAttribute);
  if (assigned !== undefined && versionNamePattern.test(assigned) && assigned.endsWith(inodeDigits(node.ino)))
    return assigned;
  if (
    record?.version !== undefined &&
    (newestOlder === undefined || sortKeyOf(record.version) < sortKeyOf(newestOlder))
  )
    return record.version;
  const isNull =
    node.kind === 'directory' || bucket.versioning === undefined || node.version <= bucket.versioning.since;
  // A file that was moved to its key can be older than the versions before it.
  const stamp = versionStamp(Math.max(2 * node.version, newestOlder === undefined ? 0 : countOf(newestOlder) + 1));
  return stamp + inodeDigits(node.ino) + (isNull ? nullSuffix : '');
}

export function versionIdOf(name: string): string {
  return name.includes(nullSuffix) ? 'null' : sortKeyOf(name);
}

export function sortKeyOf(name: string): string {
  return name.slice(0, 20);
}

export function isDeleteMarker(name: string): boolean {
  return name.endsWith(deletedSuffix);
}

export function asDeleteMarker(name: string): string {
  return name + deletedSuffix;
}

function countOf(name: string): number {
  return 2 ** 48 - 1 - Number.parseInt(name.slice(0, 12), 16);
}
