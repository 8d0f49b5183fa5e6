// Everything that the S3 role must know about one key before it reads or changes it, out of one pinned state.

import { OffshoreError } from '../../../base/errors.ts';
import type { WallMillis } from '../../../base/ids.ts';
import type { Actor } from '../../../model/access.ts';
import type { DirectoryEntry, NodeInfo } from '../../../model/node-info.ts';
import { reserved } from '../../../model/s3.ts';
import { bucketRecordOf, type S3Place, type S3PlaceQuery } from '../../../protocol/s3-api.ts';
import { isKey, isMarker, namesOf, olderNames, pathIn, spotOf } from '../../../s3/core/keys.ts';
import { May } from '../../../storage/meta/core/access/may.ts';
import { describe } from '../../../storage/meta/core/describe.ts';
import { foundedFact, settingsFact } from '../../../storage/meta/core/records-facts.ts';
import { direntTable } from '../../../storage/meta/core/records-names.ts';
import { bucketsIno } from '../../../storage/meta/core/s3/actor.ts';
import type { PinnedView } from '../../../storage/meta/pinned-view.ts';
import { policy } from '../../../storage/meta/query-names.ts';
import { arrivalMs } from './arrival.ts';
import { olderWith, someOlder } from './key-list.ts';

/** Throws `not-found`. */
export function mustBucket(view: PinnedView, name: string): NodeInfo {
  const top = bucketsIno(view);
  const found = top === undefined ? undefined : view.get(direntTable, { parent: top, name });
  if (found?.kind !== 'directory') throw new OffshoreError('not-found', { bucket: name });
  return describe(view, found.ino);
}

/** Without an actor, and where the way is closed to it, only the bucket is told: its policy may let the caller in. */
export async function placeOf(
  view: PinnedView,
  { bucket: name, key, version }: S3PlaceQuery,
  actor: Actor | undefined,
): Promise<S3Place> {
  const bucket = mustBucket(view, name);
  if (key !== undefined && !isKey(key))
    throw new OffshoreError('bad-request', { field: 'key', problem: 'is no key of S3' });
  const names = key === undefined ? [] : [...namesOf(key), reserved.self];
  const way = nodesOn(view, bucket, names);
  const directories = way.filter(({ kind }) => kind === 'directory');
  const storageClass = await policy(view, pathIn(name, names.slice(0, directories.length)));
  const level = view.get(foundedFact, 'only')?.level ?? 0;
  const told = {
    index: view.index,
    bucket,
    allOpen: view.get(settingsFact, 'only')?.s3Public === 'on',
    storageClass,
    level,
  };
  const may = actor && new May(view, actor);
  if (may === undefined || !may.canReach(bucket.ino) || ![bucket, ...directories].every((each) => may.has(each, 'x')))
    return { ...told, way: [], olderWay: [], older: [] };
  const { versioning, lifecycle } = bucketRecordOf(bucket);
  const spot = key === undefined || lifecycle === undefined ? undefined : spotOf(key, way);
  const shelfNames = key === undefined || isMarker(key) || versioning === undefined ? [] : olderNames(key);
  const olderWay = nodesOn(view, bucket, shelfNames);
  // Older versions stay closed when the folder of their key has been renamed or removed. A writer still needs their names, to add a newer one.
  if (version !== undefined && olderWay.some((each) => each.kind === 'directory' && !may.has(each, 'x')))
    return { ...told, way: [], olderWay: [], older: [] };
  const shelf = olderWay[shelfNames.length - 1];
  const ids = [version, versioning?.status === 'Suspended' ? 'null' : undefined].filter((id) => id !== undefined);
  const { name: user, uid, gid, groups } = may.actor;
  return {
    ...told,
    user: { name: user, uid, gid, groups },
    way,
    ...(spot?.node === undefined ? {} : { arrivedMs: arrivalMs(view, name, spot.names) as WallMillis }),
    olderWay,
    older: shelf?.kind === 'directory' ? await olderOf(view, shelf, ids) : [],
  };
}

function nodesOn(view: PinnedView, bucket: NodeInfo, names: readonly string[]): readonly NodeInfo[] {
  const nodes: NodeInfo[] = [];
  for (const name of names) {
    const parent = nodes.at(-1) ?? bucket;
    const found = parent.kind === 'directory' ? view.get(direntTable, { parent: parent.ino, name }) : undefined;
    if (found === undefined) break;
    nodes.push(describe(view, found.ino));
  }
  return nodes;
}

async function olderOf(view: PinnedView, shelf: NodeInfo, ids: readonly string[]): Promise<readonly DirectoryEntry[]> {
  const entries = [...(await someOlder(view, shelf.ino, 2))];
  for (const id of ids) {
    const found = await olderWith(view, shelf.ino, id);
    if (found !== undefined && !entries.some(({ name }) => name === found.name)) entries.push(found);
  }
  return entries;
}
