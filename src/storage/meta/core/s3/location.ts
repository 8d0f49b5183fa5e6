// Locates a name in `/s3`: its bucket, and the area within the bucket.

import type { Ino } from '../../../../base/ids.ts';
import { reserved } from '../../../../model/s3.ts';
import { type DirentName, standingTable } from '../records/records-names.ts';
import { rootIno } from '../namespace/resolve.ts';
import type { Rows } from '../records/tables.ts';
import { bucketsIno } from './actor.ts';

export interface BucketLocation {
  readonly bucket: Ino;
  /** `.s3~versions` and `.s3~uploads` belong to their own areas. */
  readonly area: 'objects' | 'versions' | 'uploads';
}

/** A node that has received a name among a bucket's objects, or a file there that has received new content. */
export interface IncomingNode {
  readonly ino: Ino;
  readonly name: DirentName;
  readonly location: BucketLocation;
  /** The node that had the name, or the file before the write. */
  readonly replaced: { readonly mode: number } | undefined;
  /** The bucket that the node was moved from. */
  readonly from: Ino | undefined;
}

/** Undefined outside buckets, in removed trees, and for the name of a bucket itself. */
export type Locate = (name: DirentName) => BucketLocation | undefined;

/** Caches the directories that it has resolved, so use it only while none of them moves. */
export function locator(rows: Rows): Locate {
  const bucketsRoot = bucketsIno(rows);
  const cache = new Map<Ino, BucketLocation | undefined>();
  const walkUp = (entry: DirentName): BucketLocation | undefined => {
    for (let { parent, name } = entry; ; ) {
      if (cache.has(parent)) return cache.get(parent);
      const row = rows.get(standingTable, parent);
      if (row === undefined || row.parent === 0) return undefined;
      if (row.parent === bucketsRoot) return { bucket: parent, area: areaOf(name) };
      [parent, name] = [row.parent as Ino, row.name];
    }
  };
  return (entry) => {
    const location = bucketsRoot === undefined ? undefined : walkUp(entry);
    // At the bucket and above, the result depends on the name, so it cannot be cached by directory.
    if (location?.bucket !== entry.parent && entry.parent !== bucketsRoot && entry.parent !== rootIno)
      cache.set(entry.parent, location);
    return location;
  };
}

/** The names from the bucket down to this one. */
export function namesBelow(rows: Rows, bucket: Ino, entry: DirentName): readonly string[] {
  const names = [entry.name];
  for (let directory = entry.parent; directory !== bucket; ) {
    const row = rows.get(standingTable, directory);
    if (row === undefined || row.parent === 0) break;
    names.push(row.name);
    directory = row.parent as Ino;
  }
  return names.reverse();
}

function areaOf(name: string): BucketLocation['area'] {
  return name === reserved.versions ? 'versions' : name === reserved.uploads ? 'uploads' : 'objects';
}
