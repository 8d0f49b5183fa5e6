// Locates a name in `/s3`: its bucket, and the area within the bucket.

import type { Ino } from '../../../../base/ids.ts';
import { reserved } from '../../../../model/s3.ts';
import { type DirentName, standingTable } from '../records/records-names.ts';
import { rootIno } from '../namespace/resolve.ts';
import type { Rows } from '../records/tables.ts';
import { bucketsIno } from './actor.ts';

export interface Location {
  readonly bucket: Ino;
  /** `.s3~versions` and `.s3~uploads` belong to their own areas. */
  readonly area: 'objects' | 'versions' | 'uploads';
}

/** A node that has received a name among a bucket's objects, or a file there that has received new content. */
export interface Arrival {
  readonly ino: Ino;
  readonly name: DirentName;
  readonly location: Location;
  /** The node that had the name, or the file before the write. */
  readonly replaced: { readonly mode: number } | undefined;
  /** The bucket that the node was moved from. */
  readonly from: Ino | undefined;
}

/** Undefined outside buckets, in removed trees, and for the name of a bucket itself. */
export type Locate = (name: DirentName) => Location | undefined;

/** Caches the directories that it has resolved, so use it only while none of them moves. */
export function locator(rows: Rows): Locate {
  const top = bucketsIno(rows);
  const known = new Map<Ino, Location | undefined>();
  const walkUp = (place: DirentName): Location | undefined => {
    for (let { parent, name } = place; ; ) {
      if (known.has(parent)) return known.get(parent);
      const standing = rows.get(standingTable, parent);
      if (standing === undefined || standing.parent === 0) return undefined;
      if (standing.parent === top) return { bucket: parent, area: areaOf(name) };
      [parent, name] = [standing.parent as Ino, standing.name];
    }
  };
  return (place) => {
    const location = top === undefined ? undefined : walkUp(place);
    // At the bucket and above, the result depends on the name, so it cannot be cached by directory.
    if (location?.bucket !== place.parent && place.parent !== top && place.parent !== rootIno)
      known.set(place.parent, location);
    return location;
  };
}

/** The names from the bucket down to this one. */
export function namesBelow(rows: Rows, bucket: Ino, place: DirentName): readonly string[] {
  const names = [place.name];
  for (let directory = place.parent; directory !== bucket; ) {
    const standing = rows.get(standingTable, directory);
    if (standing === undefined || standing.parent === 0) break;
    names.push(standing.name);
    directory = standing.parent as Ino;
  }
  return names.reverse();
}

function areaOf(name: string): Location['area'] {
  return name === reserved.versions ? 'versions' : name === reserved.uploads ? 'uploads' : 'objects';
}
