// Finds the paths in buckets that a log entry may have changed. A path too many is harmless, because events come from
// comparing the states before and after the entry.

import type { Ino, LogIndex } from '../../../base/ids.ts';
import { memoizeLast } from '../../../base/memoize-last.ts';
import { bucketsPath } from '../../../model/s3.ts';
import { u64 } from '../../../storage/meta/core/records/key.ts';
import { sinceIn } from '../../../storage/meta/core/records/record-parts.ts';
import { type ChangeRow, changeTable } from '../../../storage/meta/core/records/records-change.ts';
import { type DirentName, type RecordName, standingTable } from '../../../storage/meta/core/records/records-names.ts';
import { type PinnedView, scanPages } from '../../../storage/meta/pinned-view.ts';
import { pathOf } from '../../../storage/meta/query-names.ts';
import { namesOf } from '../../../storage/meta/core/namespace/names.ts';

export interface ChangedEntry {
  readonly index: LogIndex;
  readonly changes: readonly ChangeRow[];
}

/** By bucket, then by the path below the bucket. `tree`: a whole directory may have come or gone there. */
export type ChangedPaths = ReadonlyMap<string, ReadonlyMap<string, 'node' | 'tree'>>;

export async function* changedEntries(
  view: PinnedView,
  after: LogIndex,
): AsyncGenerator<ChangedEntry, void, undefined> {
  let entry = { index: after, changes: [] as ChangeRow[] };
  for await (const page of scanPages(view, changeTable, { from: u64(after + 1) })) {
    for (const { body, row } of page) {
      const { index } = sinceIn(body);
      if (index !== entry.index && entry.changes.length > 0) yield entry;
      if (index !== entry.index) entry = { index, changes: [] };
      entry.changes.push(row);
    }
  }
  if (entry.changes.length > 0) yield entry;
}

export function changedPaths(view: PinnedView, { changes }: ChangedEntry): ChangedPaths {
  const buckets = new Map<string, Map<string, 'node' | 'tree'>>();
  const directoryPath = memoizeLast((directory: Ino) => pathOf(view, directory));
  const namesOfRecord = (record: RecordName): readonly DirentName[] =>
    record.kind === 'dirent'
      ? [record]
      : view.get(standingTable, record.ino) === undefined
        ? []
        : namesOf(view, record.ino);
  for (const { what, paths, records } of changes) {
    const extent = ['rename', 'remove', 'attach', 'take-back'].includes(what) ? 'tree' : 'node';
    // The typed paths may lead through symbolic links, and the current paths may be the result of a later move.
    const current = records.flatMap(namesOfRecord).map(({ parent, name }) => `${directoryPath(parent)}/${name}`);
    for (const path of [...paths, ...current].filter((each) => each.startsWith(`${bucketsPath}/`))) {
      const [bucket = '', ...names] = path.split('/').filter(Boolean).slice(1);
      const below = buckets.get(bucket) ?? new Map<string, 'node' | 'tree'>();
      if (below.get(names.join('/')) !== 'tree') buckets.set(bucket, below.set(names.join('/'), extent));
    }
  }
  return buckets;
}
