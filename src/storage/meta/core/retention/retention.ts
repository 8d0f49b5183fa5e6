// How much of the past is kept where: rules of directories, and what follows for one version or removed node. Queries that name what may go and apply,
// which looks again, ask the same functions. Nothing here writes.

import type { ClusterAge, Ino } from '../../../../base/ids.ts';
import { limits } from '../../../../base/limits.ts';
import type { Retention } from '../../../../model/retention.ts';
import { accountsFact } from '../access/records.ts';
import { purgedFact } from '../accounts/records.ts';
import { readU64 } from '../records/key.ts';
import { sinceIn, type Since } from '../records/record-parts.ts';
import { type ChangeRow, changeTable } from '../records/records-change.ts';
import { collectionFact, countsFact, foundedFact, noCollection } from '../records/records-facts.ts';
import { detachedTable, type Dirent, type DirentName, direntTable, type FileInode, historyTable, type Inode, inodeTable, isGivenUp, namesTable, type RecordName, standingTable } from '../records/records-names.ts';
import { holdsTable, activeHold, type EffectiveRetention, longerRetention } from './holds.ts';
import { existedAtMark } from './marks.ts';
import type { Settings } from '../settings.ts';
import { shownBy } from '../history/snapshots.ts';
import type { Rows } from '../records/tables.ts';

/** When, and by which settings, something is looked at. */
export interface Judgement {
  readonly settings: Settings;
  readonly age: ClusterAge;
}

/** Most clusters have no rule of a directory, and then nobody looks for one. */
export function hasRules(rows: Rows): boolean {
  return (rows.get(countsFact, 'only')?.retentions ?? 0) > 0;
}

/** Whether changes older than `prunedThrough` may be left: a directory keeps them longer, or they are within their user's share of full disks. */
export function isPrunedUnevenly(rows: Rows): boolean {
  return hasRules(rows) || sharesHistory(rows);
}

/** Whether each user has a share of history that does not give way to new files. */
export function sharesHistory(rows: Rows): boolean {
  return isGuarded(rows) && (rows.get(accountsFact, 'only')?.users.length ?? 0) > 1;
}

/** From format level 5 on, nothing that a user does shortens the past. */
export function isGuarded(rows: Rows): boolean {
  return (rows.get(foundedFact, 'only')?.level ?? 0) >= 5;
}

/** What applies to the versions of a record: the rules of the directories above it, or more where a hold requires it. */
export function retentionOf(rows: Rows, { settings, age }: Judgement, of: RecordName): EffectiveRetention {
  if (!hasRules(rows)) return ruledBy(rows, settings, []);
  const ways = waysTo(rows, of);
  const holds = !isGuarded(rows) ? [] : [
    of.kind === 'inode' ? rows.get(holdsTable, of.ino)?.inside : undefined,
    ...[...new Set(ways.flat())].map((ino) => rows.get(holdsTable, ino)?.carried),
  ];
  return [...ways.map((way) => ruledBy(rows, settings, way)), ...holds.flatMap((hold) => activeHold(hold, settings, age) ?? [])].reduce(longerRetention);
}

/** Each part comes from the nearest directory on the way that sets it. */
export function ruledBy(rows: Rows, settings: Settings, way: readonly Ino[]): EffectiveRetention {
  let found: Retention | undefined;
  for (const directory of way) {
    const inode = rows.get(inodeTable, directory);
    if (inode?.kind === 'directory' && inode.retention !== undefined) found = { ...inode.retention, ...found };
  }
  return { ageMs: settings.historyAgeMs, versions: settings.historyVersions, ...found, source: found === undefined ? 'cluster' : 'rule' };
}

/** Whether some directory above says for itself what is kept. */
export function hasOwnRule(rows: Rows, judgement: Judgement, of: RecordName): boolean {
  return retentionOf(rows, judgement, of).source === 'rule';
}

/** From the record up to the root, once for each directory that has a name of it. */
export function waysTo(rows: Rows, of: RecordName): readonly (readonly Ino[])[] {
  if (of.kind === 'dirent') return [[...above(rows, of.parent)]];
  const names = isGuarded(rows) ? rows.get(namesTable, of.ino) ?? [] : [];
  return [[...above(rows, of.ino)], ...[...new Set(names.map(({ parent }) => parent))].map((parent) => [...above(rows, parent)])];
}

/** The node, then the directories above it, nearest first. */
export function* above(rows: Rows, node: Ino): Generator<Ino> {
  let ino: Ino | undefined = node;
  for (let step = 0; ino !== undefined && step <= limits.directoryDepthMax; step += 1) {
    yield ino;
    ino = directoryOf(rows, ino);
  }
}

/** Of a removed tree, the directory that it was removed from. */
export function directoryOf(rows: Rows, ino: Ino): Ino | undefined {
  const standing = rows.get(standingTable, ino);
  if (standing?.removed !== undefined) return lastNameOf(rows, { since: standing.removed, ino })?.parent;
  return standing === undefined || standing.parent === 0 ? undefined : standing.parent as Ino;
}

/** The name that a node had until it was removed; undefined when nobody knows any more. */
export function lastNameOf(rows: Rows, { since, ino }: Removed): DirentName | undefined {
  for (const record of rows.get(changeTable, since)?.records ?? []) if (record.kind === 'dirent' && leftAt(rows, record, since)?.ino === ino) return record;
  return undefined;
}

/** What a name stood for until a change. */
export function leftAt(rows: Rows, { parent, name }: DirentName, until: Since): Dirent | undefined {
  const stored = rows.get(historyTable, { of: { kind: 'dirent', parent, name }, until });
  return stored === undefined ? undefined : direntTable.decode(stored);
}

/**
 * Whether a change keeps its history though the cluster's time for it is over: some directory keeps what it replaced there for longer, or is itself what was
 * removed.
 */
export function isKeptLonger(rows: Rows, change: Since, row: ChangeRow, judgement: Judgement): boolean {
  return concerns(rows, change, row, (of) => row.age + retentionOf(rows, judgement, of).ageMs > judgement.age);
}

/** Whether a directory asks for what a change replaced or removed there: then it does not give way to new files. */
export function isAskedFor(rows: Rows, change: Since, row: ChangeRow, judgement: Judgement): boolean {
  return isKeptLonger(rows, change, row, judgement) && concerns(rows, change, row, (of) => hasOwnRule(rows, judgement, of));
}

function concerns(rows: Rows, change: Since, row: ChangeRow, lasts: (of: RecordName) => boolean): boolean {
  return hasRules(rows) && row.records.some((of) => {
    const ino = of.kind === 'dirent' ? leftAt(rows, of, change)?.ino : undefined;
    return lasts(of) || (ino !== undefined && lasts({ kind: 'inode', ino }));
  });
}

/** A file version in history. */
export interface ReplacedFile {
  readonly ino: Ino;
  readonly until: Since;
}

/** Whether a replaced version may lose its bytes now: there are enough newer ones, its directory keeps less than the cluster, or the file itself is forgotten. */
export function isSurplus(rows: Rows, { ino, until, inode }: ReplacedFile & { readonly inode: FileInode }, judgement: Judgement): boolean {
  if (isGivenUp(inode)) return false;
  const { ageMs, versions } = retentionOf(rows, judgement, { kind: 'inode', ino });
  const present = rows.get(inodeTable, ino);
  const isPushedOut = (newest: Inode): boolean =>
    newest.ordinal - inode.ordinal >= versions && !(sparesMarks(rows, versions) && existedAtMark(rows, { since: inode.since, until }, judgement));
  const isOver = present === undefined || (present.links === 1 && isPurged(rows, ino)) || isPushedOut(present) || isOverEarly(rows, until, { ...judgement, ageMs });
  return isOver && shownBy(rows, inode.since, until) === undefined;
}

/** A removed file or the top of a removed tree. */
export interface Removed {
  readonly since: Since;
  readonly ino: Ino;
}

/** What the key of a removed tree says. */
export function removedIn(body: string): Removed {
  return { since: sinceIn(body), ino: readU64(body, 12) as Ino };
}

/** Whether the removal is forgotten, so that nobody can see any more what was removed. */
export function isPruned(rows: Rows, { since }: Removed): boolean {
  const { prunedThrough } = rows.get(collectionFact, 'only') ?? noCollection;
  return since.index <= prunedThrough && rows.get(changeTable, since) === undefined;
}

/** Whether the node is the root of a removed tree that a user has deleted permanently. */
export function isPurged(rows: Rows, ino: Ino): boolean {
  const since = rows.get(purgedFact, 'only') === undefined ? undefined : rows.get(standingTable, ino)?.removed;
  return since !== undefined && rows.get(detachedTable, { since, ino })?.left === 'purged';
}

/** Whether a removed file can lose its bytes and stay listed: no other name and no snapshot needs them. */
export function isEmptiable(rows: Rows, { since, ino }: Removed, inode: Inode): inode is FileInode {
  return inode.kind === 'file' && !isGivenUp(inode) && rows.get(namesTable, ino) === undefined && shownBy(rows, inode.since, since) === undefined;
}

/** Whether a removed file or tree may go before its removal is pruned: its name stood for enough others since, or its directory keeps less than the cluster. */
export function isShortLived(rows: Rows, removed: Removed, judgement: Judgement): boolean {
  const { ageMs, versions } = retentionOf(rows, judgement, { kind: 'inode', ino: removed.ino });
  if (isPurged(rows, removed.ino) || isOverEarly(rows, removed.since, { ...judgement, ageMs })) return true;
  if (!isOutnumbered(rows, removed, versions)) return false;
  if (!sparesMarks(rows, versions)) return true;
  const inode = rows.get(inodeTable, removed.ino);
  return inode?.kind === 'file' && !existedAtMark(rows, { since: inode.since, until: removed.since }, judgement);
}

/** Anybody who can write a file can make a thousand versions of it. They push out older ones only where root has asked for fewer. */
function sparesMarks(rows: Rows, versions: number): boolean {
  return versions >= limits.historyVersionsDefault && isGuarded(rows);
}

/** Many programs save a file by giving its name to another one. */
function isOutnumbered(rows: Rows, removed: Removed, versions: number): boolean {
  const name = lastNameOf(rows, removed);
  const [old, present] = name === undefined ? [] : [leftAt(rows, name, removed.since), rows.get(direntTable, name)];
  return old !== undefined && present !== undefined && present.ordinal - old.ordinal >= versions;
}

/** Without its change it waits for something else: a snapshot, or whoever builds a tree. */
function isOverEarly(rows: Rows, ended: Since, { ageMs, settings, age }: Judgement & { readonly ageMs: number }): boolean {
  if (ageMs >= settings.historyAgeMs) return false;
  const change = rows.get(changeTable, ended);
  return change !== undefined && change.age + ageMs <= age;
}
