// Who changed what, newest first; and what a path was over time.

import { isOffshoreError } from '../../base/errors.ts';
import type { Ino, LogIndex } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { LoggedChange, LogPage, PathVersion, VersionsPage } from '../../model/history.ts';
import type { OperationId, OperationKind } from '../../model/operation.ts';
import { authorOf } from './core/accounts/lookup.ts';
import { u64 } from './core/records/key.ts';
import { parsePath } from './core/namespace/path.ts';
import { sinceIn, type Since } from './core/records/record-parts.ts';
import { type ChangeRow, changeTable, operationTable } from './core/records/records-change.ts';
import { type DirentName, historyPrefix, historyTable, isGivenUp } from './core/records/records-names.ts';
import { inoOf, mustResolve, resolve, rootIno } from './core/namespace/resolve.ts';
import { describeOld, direntVersionAt, endOf, inodeAt, type PastView, pastView } from './past-view.ts';
import { mustBeFounded, type PinnedView } from './pinned-view.ts';

export interface LogQuery {
  readonly path?: string;
  readonly operation?: OperationId;
  /** Older than this change. */
  readonly before?: Since;
  readonly limit: number;
  /** An operation once, however much it did, or every change. */
  readonly each: 'operation' | 'change';
}

/** Of one path, one operation, or everything. A page may hold little, or nothing, when few changes are among many others: `next` goes on. */
export async function log(view: PinnedView, query: LogQuery, isSeen: (row: ChangeRow, index: LogIndex) => boolean = () => true): Promise<LogPage> {
  mustBeFounded(view);
  const operation = query.operation === undefined ? undefined : view.get(operationTable, query.operation);
  if (query.operation !== undefined && operation === undefined) return { changes: [] };
  const from = operation === undefined ? '' : changeTable.key(operation.first);
  const end = query.before ?? (operation === undefined ? undefined : behind(operation.last));
  const isWanted = wanted(view, query);
  const seen = new Map<OperationId, SeenOperation>();
  const changes: LoggedChange[] = [];
  let to = end === undefined ? undefined : changeTable.key(end);
  for (let round = 0; round < limits.logRoundsMax; round += 1) {
    const rows = await view.scan(changeTable, { from, ...(to === undefined ? {} : { to }), order: 'descending' }, limits.listPageMax);
    for (const { body, row } of rows) {
      if (changes.length >= query.limit) return { changes, ...(to === undefined ? {} : { next: sinceIn(to) }) };
      to = body;
      countFiles(changes, seen.get(row.operation), row);
      if (!isWanted(row) || seen.has(row.operation) || !isSeen(row, sinceIn(body).index)) continue;
      changes.push({ ...sinceIn(body), ...(query.each === 'change' ? toChange(row) : toOperation(view, row, isSeen)), user: authorOf(view, row.user, sinceIn(body).index) });
      if (query.each === 'operation') seen.set(row.operation, { at: changes.length - 1, changes: 1, files: new Set(row.what === 'publish' ? [row.ino] : []) });
    }
    if (rows.length < limits.listPageMax) return { changes };
  }
  return { changes, ...(to === undefined ? {} : { next: sinceIn(to) }) };
}

/** What takes everything below a path along. */
const ofTrees: readonly OperationKind[] = ['rename', 'remove', 'take-back', 'attach'];

interface SeenOperation {
  /** Its position in the page. */
  readonly at: number;
  changes: number;
  readonly files: Set<Ino>;
}

function countFiles(page: LoggedChange[], seen: SeenOperation | undefined, { what, ino }: ChangeRow): void {
  const listed = seen && page[seen.at];
  if (seen === undefined || listed === undefined) return;
  seen.changes += 1;
  if (what === 'publish') seen.files.add(ino);
  if (seen.changes === listed.changes && seen.files.size > 0) page[seen.at] = { ...listed, files: seen.files.size };
}

function wanted(view: PinnedView, { path, operation }: LogQuery): (row: ChangeRow) => boolean {
  const isOfPath = path === undefined || path === '/' ? () => true : concerning(view, path);
  return (row) => (operation === undefined || row.operation === operation) && isOfPath(row);
}

/** The node is followed under the names that it had before, too. */
function concerning(view: PinnedView, path: string): (row: ChangeRow) => boolean {
  const found = resolve(view, path, 'never');
  const ino = found.kind === 'entry' ? found.dirent.ino : undefined;
  return ({ what, ino: changed, paths }) => changed === ino
    || paths.some((named) => named === path || named.startsWith(`${path}/`) || (ofTrees.includes(what) && path.startsWith(`${named}/`)));
}

type Shown = Omit<LoggedChange, 'index' | 'position'>;

function toChange({ operation, user, key, wallMs, what, ino, paths }: ChangeRow): Shown {
  return { operation, user, ...(key === undefined ? {} : { key }), wallMs, what, ino, paths };
}

/** Its first change says best what somebody wanted: the tree that was made before it was filled, the copy before its attributes. */
function toOperation(view: PinnedView, row: ChangeRow, isSeen: (row: ChangeRow, index: LogIndex) => boolean): Shown {
  const operation = view.get(operationTable, row.operation);
  const first = operation === undefined ? undefined : view.get(changeTable, operation.first);
  return { ...toChange(operation !== undefined && first !== undefined && isSeen(first, operation.first.index) ? first : row), wallMs: row.wallMs, changes: operation?.changes ?? 1 };
}

function behind({ index, position }: Since): Since {
  return { index, position: position + 1 };
}

/**
 * What was at the path, newest first, whichever nodes that were: one step back for each. The directory is the one that has the name now.
 * `before`: only versions that began before that entry.
 */
export async function versions(view: PinnedView, path: string, page: { readonly before?: LogIndex; readonly limit: number }): Promise<VersionsPage> {
  mustBeFounded(view);
  const name = parsePath(path).at(-1);
  const place = name === undefined ? undefined : { parent: inoOf(mustResolve(view, path.slice(0, -name.length - 1) || '/', 'final-symlink')), name };
  const found: PathVersion[] = [];
  let at: number | undefined = page.before === undefined ? view.index : page.before - 1;
  for (let looks = 0; at !== undefined && at >= 1; looks += 1) {
    if (found.length >= page.limit || looks >= limits.listPageMax) return { versions: found, next: (at + 1) as LogIndex };
    const sight: Sight = await lookAt(view, place, at as LogIndex).catch(endOfMemory);
    if (sight.version !== undefined) found.push(sight.version);
    at = sight.earlier;
  }
  return { versions: found };
}

/** What was at a path at one moment, unless nothing was or its bytes are given up, and when to look next. */
interface Sight {
  readonly version?: PathVersion;
  readonly earlier?: number | undefined;
}

async function lookAt(view: PinnedView, place: DirentName | undefined, at: LogIndex): Promise<Sight> {
  const past = pastView(view, at);
  const here = place === undefined ? { ino: rootIno, since: 0 as LogIndex } : await occupant(past, place);
  const version = here === undefined ? undefined : await inodeAt(past, here.ino);
  if (here === undefined || version === undefined) return { earlier: place === undefined ? undefined : await lastThere(past, place) };
  const index = Math.max(here.since, version.row.since.index) as LogIndex;
  if (isGivenUp(version.row)) return { earlier: index - 1 };
  return { version: { index, node: describeOld(past, here.ino, version), ...(here.until === undefined ? {} : { gone: here.until }) }, earlier: index - 1 };
}

function endOfMemory(error: unknown): Sight {
  if (isOffshoreError(error, 'pruned')) return {};
  throw error;
}

async function occupant(past: PastView, place: DirentName): Promise<{ readonly ino: Ino; readonly since: LogIndex; readonly until?: LogIndex } | undefined> {
  const dirent = await direntVersionAt(past, place);
  if (dirent === undefined) return undefined;
  return { ino: dirent.row.ino, since: dirent.row.since.index, ...(dirent.until === undefined ? {} : { until: dirent.until.index }) };
}

/** The last index before the name became free. */
async function lastThere({ view, at }: PastView, place: DirentName): Promise<number | undefined> {
  const prefix = historyPrefix({ kind: 'dirent', ...place });
  const [last] = await view.scan(historyTable, { from: prefix, to: prefix + u64(at + 1), order: 'descending' }, 1);
  return last === undefined ? undefined : endOf(last.body).index - 1;
}
