// Questions about the namespace as it was right after an earlier entry, and which entry people mean by a time.

import { mustExist } from '../../base/assert.ts';
import { OffshoreError } from '../../base/errors.ts';
import type { Ino, LogIndex, WallMillis } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { DirectoryEntry, NodeInfo } from '../../model/node-info.ts';
import type { Follow } from '../../model/operation.ts';
import type { When } from '../../model/when.ts';
import { readU64, u64 } from './core/records/key.ts';
import { changeTable } from './core/records/records-change.ts';
import { dayMarkTable, dayOf } from './core/records/records-cluster.ts';
import { collectionFact, noCollection } from './core/records/records-facts.ts';
import { historyPrefix, historyTable, type Inode, inodeTable } from './core/records/records-names.ts';
import { rootIno } from './core/namespace/resolve.ts';
import { isPrunedUnevenly } from './core/retention/retention.ts';
import { timeRecordOf } from './core/time/time-record.ts';
import { latestMsOf } from './core/time/trusted-time.ts';
import { direntsAt } from './past-listing.ts';
import { mustNotBeLost } from './lost-history.ts';
import { below, describeAt, describeOld, inodeAt, mustInodeAt, type PastView, pruned, resolveAt, type Version } from './past-view.ts';
import { mustBeFounded, type PinnedView } from './pinned-view.ts';
import { mustSnapshot } from './query-kept.ts';
import { manifestOf } from './query-names.ts';
import type { FileManifest, FileTarget, Listing, ListPage, ManifestRange } from './query-types.ts';

export async function stat(past: PastView, path: string, follow: Follow): Promise<NodeInfo> {
  return describeAt(past, await resolveAt(past, path, follow));
}

export async function list(past: PastView, path: string, page: ListPage): Promise<Listing> {
  const directory = await stat(past, path, page.follow ?? 'final-symlink');
  if (directory.kind === 'symlink') throw new OffshoreError('symlink-in-path', { path });
  if (directory.kind !== 'directory') throw new OffshoreError('not-a-directory', { path });
  const { wants = () => true, ...range } = page;
  const { entries: all, next } = await direntsAt(past, directory.ino, { ...range, limit: Math.max(1, Math.min(page.limit, limits.listPageMax)) });
  const entries = all.filter(({ name, dirent }) => wants(name, dirent.kind));
  const inos = entries.map(({ dirent }) => dirent.ino);
  const present = await past.view.getMany(inodeTable, inos);
  const shown: DirectoryEntry[] = [];
  for (const [i, { name, dirent: { ino } }] of entries.entries()) {
    shown.push({ name, node: describeOld(past, ino, await versionOf(past, ino, present[i])) });
  }
  return { directory, entries: shown, ...(next === undefined ? {} : { next }) };
}

async function versionOf(past: PastView, ino: Ino, present: Inode | undefined): Promise<Version<Inode>> {
  return present !== undefined && present.since.index <= past.at ? { row: present } : mustInodeAt(past, ino);
}

/** The version of that time, whatever the range says. */
export async function manifest(past: PastView, target: FileTarget, range: ManifestRange): Promise<FileManifest> {
  const ino = target.kind === 'ino' ? target.ino : await resolveAt(past, target.path, target.follow ?? 'final-symlink');
  const version = target.kind === 'ino' ? await inodeAt(past, ino) : await mustInodeAt(past, ino);
  if (version === undefined) throw new OffshoreError('not-found', { ino });
  if (target.kind === 'path' && version.row.kind === 'symlink') throw new OffshoreError('symlink-in-path', { path: target.path });
  return manifestOf(past.view, { ino, inode: version.row, target }, range);
}

/** The newest entry that counts for the moment. `pruned` when its history is gone. */
export async function indexOf(view: PinnedView, when: When): Promise<LogIndex> {
  mustBeFounded(view);
  const { prunedThrough, prunedWallMs } = view.get(collectionFact, 'only') ?? noCollection;
  if (when.kind === 'index') {
    mustNotBeLost(view, when.index);
    return when.index;
  }
  if (when.kind === 'now') return view.index;
  if (when.kind === 'snapshot') return mustSnapshot(view, when.name).index;
  const isBehind = when.wallMs < prunedWallMs;
  if (isBehind && !isPrunedUnevenly(view)) throw pruned(0 as LogIndex, prunedThrough);
  const record = timeRecordOf(view);
  // Changes are in the order of the log, and so of time. The first one that may have come later ends what counts.
  let [low, high] = [isBehind ? 1 : prunedThrough + 1, view.index + 1];
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    const [change] = await view.scan(changeTable, { from: u64(middle) }, 1);
    if (change === undefined || latestMsOf(record, readU64(change.body, 0), change.row) > when.wallMs) high = middle;
    else low = readU64(change.body, 0) + 1;
  }
  return Math.max(low - 1, isBehind ? await markedIndex(view, when.wallMs) : 0, await firstIndex(view)) as LogIndex;
}

/**
 * Of changes so far back only those are left whose directories keep them. Any index since the last of these answers for them; one of that day says most
 * about what never changed.
 */
async function markedIndex(view: PinnedView, wallMs: WallMillis): Promise<number> {
  const marks = await view.scan(dayMarkTable, { to: u64(dayOf(wallMs) + 1), order: 'descending' }, 2);
  return marks.find(({ row }) => row.wallMs <= wallMs)?.row.index ?? 0;
}

/** The first entry whose tree is known: nobody can go back behind the beginning. */
async function firstIndex(view: PinnedView): Promise<LogIndex> {
  const [oldest] = await view.scan(historyTable, below(historyPrefix({ kind: 'inode', ino: rootIno })), 1);
  const root = oldest === undefined ? view.get(inodeTable, rootIno) : inodeTable.decode(oldest.row);
  return mustExist(root, 'a founded state has a root').since.index;
}
