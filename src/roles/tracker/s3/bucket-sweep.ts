// One pass through one bucket. It removes expired items (`due.ts`) as the bucket's owner. It also restricts directories
// of older versions that grant more access than their keys' directories, which was possible before format level 5. It
// yields after each page, so that other buckets get their turns.

import { isOffshoreError } from '../../../base/errors.ts';
import type { Ino } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import type { Asker } from '../../../model/access.ts';
import type { DirectoryEntry, NodeInfo } from '../../../model/node-info.ts';
import type { GroupedOperation } from '../../../model/operation.ts';
import { reserved } from '../../../model/s3.ts';
import { same } from '../../../s3/core/changes.ts';
import { pathIn } from '../../../s3/core/keys.ts';
import { describe } from '../../../storage/meta/core/namespace/describe.ts';
import { narrowed, pairsOn } from '../../../storage/meta/core/s3/version-directories.ts';
import type { PinnedView } from '../../../storage/meta/pinned-view.ts';
import { list } from '../../../storage/meta/query-names.ts';
import { dueKeys, dueUploads, isAbandoned, type Removals, type Sweep } from './due.ts';

export interface SweepPorts {
  read<Value>(read: (view: PinnedView) => Promise<Value>): Promise<Value>;
  /** Runs each list as one transaction, and returns how many succeeded. */
  change(changes: Removals, by: Asker): Promise<number>;
}

export interface BucketSweep extends Sweep {
  readonly node: NodeInfo;
  /** Implied directories that have been empty since then are removed. */
  readonly emptyBeforeMs: number;
  /** Directories that keys are limited to. Such a key would stop working if its directory were removed. */
  readonly scoped: ReadonlySet<Ino>;
}

export type Pages = AsyncGenerator<undefined, void, undefined>;

const asRoot: Asker = { kind: 's3', id: '', as: 'upkeep' };

export function asOwnerOf(bucket: Ino): Asker {
  return { kind: 's3', id: '', as: 'upkeep', bucket };
}

export async function* sweepBucket(sweep: BucketSweep, ports: SweepPorts): Pages {
  const by = asOwnerOf(sweep.node.ino);
  yield* sweepDirectories(sweep, ports);
  for (let after: string | undefined = ''; after !== undefined; ) {
    const start: string = after;
    const page = await ports.read((view) => dueUploads(view, sweep, start));
    await ports.change(page.removals, by);
    after = page.next;
    yield;
  }
  for (let from: string | undefined = ''; from !== undefined; ) {
    const start: string = from;
    const page = await ports.read((view) => dueKeys(view, sweep, start));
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

async function* sweepDirectories(sweep: BucketSweep, ports: SweepPorts): Pages {
  const { bucket, node: top, emptyBeforeMs, scoped } = sweep;
  const pending: { readonly names: readonly string[]; readonly after?: string }[] = [{ names: [] }];
  for (let next = pending.pop(); next !== undefined; next = pending.pop()) {
    const { names, after } = next;
    const path = pathIn(bucket, names);
    const isOlder = names[0] === reserved.versions;
    const page = await ports.read(async (view) => {
      const listing = await directoriesIn(view, path, after).catch(unlessGone);
      return (
        listing && {
          ...listing,
          closings: isOlder ? listing.entries.flatMap((each) => closingOf(view, sweep, names, each)) : [],
        }
      );
    });
    if (page === undefined) continue;
    if (page.next !== undefined) pending.push({ names, after: page.next });
    const removals: (readonly GroupedOperation[])[] = [];
    for (const { name, node } of page.entries) {
      if (isAbandoned(node, isOlder ? undefined : page.directory, emptyBeforeMs) && !scoped.has(node.ino))
        removals.push([
          { kind: 'remove', path: `${path}/${name}`, what: 'empty-directory', follow: 'none', expect: same(node) },
        ]);
      else if (node.children !== 0 && path.length < limits.pathBytesMax / 2 && name !== reserved.uploads)
        pending.push({ names: [...names, name] });
    }
    await ports.change(page.closings, asRoot);
    await ports.change(removals, asOwnerOf(top.ino));
    yield;
  }
}

function closingOf(
  view: PinnedView,
  sweep: BucketSweep,
  above: readonly string[],
  { name, node }: DirectoryEntry,
): Removals {
  const names = [...above.slice(1), name];
  const pair = pairsOn(view, sweep.node.ino, names)[names.length - 1];
  const change = pair && narrowed(sweep.node, node, describe(view, pair.live));
  const path = pathIn(sweep.bucket, [...above, name]);
  return change === undefined ? [] : [[{ kind: 'set-attributes', path, change, follow: 'none', expect: same(node) }]];
}

/** A directory may be removed or replaced between two pages. */
function unlessGone(error: unknown): undefined {
  if ((['not-found', 'not-a-directory', 'symlink-in-path'] as const).some((code) => isOffshoreError(error, code)))
    return undefined;
  throw error;
}
