// The changes table as watchers see it: what changed at or below a path. A change belongs there when the user named it so, or when a record that it
// wrote hangs there now: that finds what came through links and other names, and still tells of what has been removed since.

import { OffshoreError } from '../../base/errors.ts';
import type { Ino, LogIndex } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { Change } from '../../model/history.ts';
import { readU32, readU64, u32, u64 } from './core/records/key.ts';
import { sinceIn } from './core/records/record-parts.ts';
import { changeTable, type ChangeRow } from './core/records/records-change.ts';
import { collectionFact, noCollection } from './core/records/records-facts.ts';
import { type RecordName, standingTable } from './core/records/records-names.ts';
import { resolve, rootIno } from './core/namespace/resolve.ts';
import { mustNotBeLost } from './lost-history.ts';
import { mustBeFounded, type PinnedView } from './pinned-view.ts';
import type { ChangesPage } from './query-types.ts';

export interface WatchRequest {
  readonly after: LogIndex;
  readonly path: string;
  readonly scope: 'itself' | 'below';
}

/** Whole entries only. The page may be empty though there is more: `index` says how far it got. `pruned` when changes behind `after` are forgotten. */
export async function watched(view: PinnedView, request: WatchRequest): Promise<ChangesPage> {
  mustBeFounded(view);
  const { after } = request;
  mustNotBeLost(view, after);
  const { prunedThrough } = view.get(collectionFact, 'only') ?? noCollection;
  if (after < prunedThrough) throw new OffshoreError('pruned', { after, oldest: prunedThrough, hint: `Changes after index ${prunedThrough} are still available.` });
  const rows = await view.scan(changeTable, { from: u64(after + 1) }, limits.listPageMax);
  const last = rows.at(-1);
  const isAll = last === undefined || rows.length < limits.listPageMax;
  // The entry that the page ends in may go on.
  const rest = isAll ? [] : await view.scan(changeTable, { from: u64(readU64(last.body, 0)) + u32(readU32(last.body, 8) + 1), to: u64(readU64(last.body, 0) + 1) }, limits.entryCommandsMax);
  const isWatched = watcher(view, request);
  const changes = [...rows, ...rest].filter(({ row }) => isWatched(row)).map(({ body, row }): Change => {
    const { records: _records, ...shown } = row;
    return { ...sinceIn(body), ...shown };
  });
  return { changes, index: (isAll ? Math.max(after, view.index) : readU64(last.body, 0)) as LogIndex };
}

function watcher(view: PinnedView, { path, scope }: WatchRequest): (row: ChangeRow) => boolean {
  if (path === '/' && scope === 'below') return () => true;
  const node = nodeAt(view, path);
  const isNamed = (named: string): boolean => named === path || parentOf(named) === path || (scope === 'below' && named.startsWith(`${path}/`));
  const removesAbove = ({ what, paths }: ChangeRow): boolean => what === 'remove' && path.startsWith(`${paths[0]}/`);
  return (row) => row.paths.some(isNamed) || removesAbove(row) || (node !== undefined && row.records.some((record) => hangsAt(view, record, { node, scope })));
}

/** Undefined while nothing is there, or nothing can be. */
function nodeAt(view: PinnedView, path: string): Ino | undefined {
  try {
    const found = resolve(view, path, 'final-symlink');
    return found.kind === 'root' ? rootIno : found.kind === 'entry' ? found.dirent.ino : undefined;
  } catch (error) {
    if (error instanceof OffshoreError && (error.code === 'not-a-directory' || error.code === 'too-many-links')) return undefined;
    throw error;
  }
}

function hangsAt(view: PinnedView, record: RecordName, watch: { readonly node: Ino; readonly scope: WatchRequest['scope'] }): boolean {
  const first = record.kind === 'inode' ? record.ino : record.parent;
  if (first === watch.node) return true;
  // One step up from an inode is its directory; from an entry it would be the directory's own.
  const steps = watch.scope === 'below' ? limits.directoryDepthMax : record.kind === 'inode' ? 1 : 0;
  let ino: number = first;
  for (let step = 0; step < steps; step += 1) {
    const standing = view.get(standingTable, ino as Ino);
    if (standing === undefined || standing.parent === 0) return false;
    ino = standing.parent;
    if (ino === watch.node) return true;
  }
  return false;
}

function parentOf(path: string): string {
  const cut = path.lastIndexOf('/');
  return cut <= 0 ? '/' : path.slice(0, cut);
}
