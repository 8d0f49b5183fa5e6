// The names of versions. Older versions of a key are files in one directory, and their names sort from the newest to the oldest:
// 12 hex digits that fall as the log grows, 8 that keep equal ones apart, then `.null` for the version with that id and `.deleted` for a delete marker.

import type { NodeInfo } from '../../model/node-info.ts';
import type { BucketRecord, ObjectRecord } from '../../model/s3.ts';

const nullMark = '.null';
const deletedMark = '.deleted';
export const versionNameForm = /^[0-9a-f]{20}(?:\.null)?(?:\.deleted)?$/;

/** `index`: of the read that the write builds on. Every version that the read saw was written no later, so no clock is needed. */
export function newVersionName(index: number, random: string, status: 'Enabled' | 'Suspended'): string {
  return stamp(2 * index + 1) + random.slice(0, 8) + (status === 'Suspended' ? nullMark : '');
}

/**
 * Of the file at the key itself. A file that the shell or a mount wrote has a name that follows from its entry in the log; so has a copy of an older version,
 * whose record names that one. `newestOlder`: the first name among the older versions.
 */
export function currentVersionName(
  node: NodeInfo,
  record: ObjectRecord | undefined,
  bucket: BucketRecord,
  newestOlder: string | undefined,
): string {
  if (record?.version !== undefined && (newestOlder === undefined || orderOf(record.version) < orderOf(newestOlder)))
    return record.version;
  const isNull =
    node.kind === 'directory' || bucket.versioning === undefined || node.version <= bucket.versioning.since;
  return stamp(2 * node.version) + (node.ino % 2 ** 32).toString(16).padStart(8, '0') + (isNull ? nullMark : '');
}

export function versionIdOf(name: string): string {
  return name.includes(nullMark) ? 'null' : orderOf(name);
}

export function orderOf(name: string): string {
  return name.slice(0, 20);
}

export function isDeleteMarker(name: string): boolean {
  return name.endsWith(deletedMark);
}

export function asDeleteMarker(name: string): string {
  return name + deletedMark;
}

function stamp(count: number): string {
  return (2 ** 48 - 1 - count).toString(16).padStart(12, '0');
}
