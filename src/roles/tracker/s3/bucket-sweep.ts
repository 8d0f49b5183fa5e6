// One pass through one bucket. It removes expired items (`expiration.ts`) as the bucket's owner. It also restricts directories
// of older versions that grant more access than their keys' directories, which was possible before format level 5. It
// yields after each page, so that other buckets get their turns.

import { isOffshoreError } from '../../../base/errors.ts';
import type { Ino } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import type { Requester } from '../../../model/access.ts';
import type { DirectoryEntry, NodeInfo } from '../../../model/node-info.ts';
import type { GroupedOperation } from '../../../model/operation.ts';
import { reserved } from '../../../model/s3.ts';
import { expectUnchanged } from '../../../s3/core/changes.ts';
import { pathIn } from '../../../s3/core/keys.ts';
import { describe } from '../../../storage/meta/core/namespace/describe.ts';
import { restrictedPermissions, directoryPairs } from '../../../storage/meta/core/s3/version-directories.ts';
import type { PinnedView } from '../../../storage/meta/pinned-view.ts';
import { list } from '../../../storage/meta/query-names.ts';
import { expiredKeys, expiredUploads, isAbandoned, type Removals, type SweepContext } from './expiration.ts';

export interface SweepPorts {
  read<Value>(read: (view: PinnedView) => Promise<Value>): Promise<Value>;
  /** Runs each list as one transaction, and returns how many succeeded. */
  change(changes: Removals, by: Requester): Promise<number>;
}

export interface BucketSweep extends SweepContext {
  readonly node: NodeInfo;
  /** Implied directories that have been empty since then are removed. */
  readonly emptyBeforeMs: number;
  /** Directories that keys are limited to. Such a key would stop working if its directory were removed. */
  readonly scoped: ReadonlySet<Ino>;
}

export type SweepIterator = AsyncGenerator<undefined, void, undefined>;

const asRoot: Requester = { kind: 's3', id: '', as: 'upkeep' };

export function asOwnerOf(bucket: Ino): Requester {
  return { kind: 's3', id: '', as: 'upkeep', bucket };
}

export async function* sweepBucket(sweep: BucketSweep, ports: SweepPorts): SweepIterator {
  const by = asOwnerOf(sweep.node.ino);
  yield* sweepDirectories(sweep, ports);
  for (let after: string | undefined = ''; after !== undefined; ) {
    const start: string = after;
    const page = await ports.read((view) => expiredUploads(view, sweep, start));
    await ports.change(page.removals, by);
    after = page.next;
    yield;
  }
  for (let from: string | undefined = ''; from !== undefined; ) {
    const start: string = from;
    const page = await ports.read((view) => expiredKeys(view, sweep, start));
    // After a removal the page is read again, because the same key may have more expired versions.
    if ((await ports.change(page.removals, by)) === 0) from = page.next;
    yield;
  }
}

/** One page of subdirectories. */
export function directoriesIn(view: PinnedView, path: string, after: string | undefined) {
  const wants = (_: string, kind: string): boolean => kind === 'directory';
  return list(view, path, {
    limit: limits.listPageDefault,
    follow: 'none',
    wants,
    ...(after === undefined ? {} : { after }),
  });
}

async function* sweepDirectories(sweep: BucketSweep, ports: SweepPorts): SweepIterator {
  const { bucket, node: bucketNode, emptyBeforeMs, scoped } = sweep;
  const pending: { readonly names: readonly string[]; readonly after?: string }[] = [{ names: [] }];
  for (let next = pending.pop(); next !== undefined; next = pending.pop()) {
    const { names, after } = next;
    const path = pathIn(bucket, names);
    const isVersionTree = names[0] === reserved.versions;
    const page = await ports.read(async (view) => {
      const listing = await directoriesIn(view, path, after).catch(ignoreMissing);
      return (
        listing && {
          ...listing,
          restrictions: isVersionTree
            ? listing.entries.flatMap((each) => restrictionsFor(view, sweep, names, each))
            : [],
        }
      );
    });
    if (page === undefined) continue;
    if (page.next !== undefined) pending.push({ names, after: page.next });
    const removals: (readonly GroupedOperation[])[] = [];
    for (const { name, node } of page.entries) {
      if (isAbandoned(node, isVersionTree ? undefined : page.directory, emptyBeforeMs) && !scoped.has(node.ino))
        removals.push([
          {
            kind: 'remove',
            path: `${path}/${name}`,
            what: 'empty-directory',
            follow: 'none',
            expect: expectUnchanged(node),
          },
        ]);
      else if (node.children !== 0 && path.length < limits.pathBytesMax / 2 && name !== reserved.uploads)
        pending.push({ names: [...names, name] });
    }
    await ports.change(page.restrictions, asRoot);
    await ports.change(removals, asOwnerOf(bucketNode.ino));
    yield;
  }
}

function restrictionsFor(
  view: PinnedView,
  sweep: BucketSweep,
  parentNames: readonly string[],
  { name, node }: DirectoryEntry,
): Removals {
  const names = [...parentNames.slice(1), name];
  const pair = directoryPairs(view, sweep.node.ino, names)[names.length - 1];
  const change = pair && restrictedPermissions(sweep.node, node, describe(view, pair.live));
  const path = pathIn(sweep.bucket, [...parentNames, name]);
  return change === undefined
    ? []
    : [[{ kind: 'set-attributes', path, change, follow: 'none', expect: expectUnchanged(node) }]];
}

/** A directory may be removed or replaced between two pages. */
function ignoreMissing(error: unknown): undefined {
  if ((['not-found', 'not-a-directory', 'symlink-in-path'] as const).some((code) => isOffshoreError(error, code)))
    return undefined;
  throw error;
}
