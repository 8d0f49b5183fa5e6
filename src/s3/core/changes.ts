// Translates writes and deletes of a key into operations on the tree. Each list is one transaction (`together`), which
// is refused if the key has changed since it was read; the caller then reads it again. Every change to a key's older
// versions also changes their directory, so that two concurrent changes always conflict.

import { limits } from '../../base/limits.ts';
import type { NodeInfo } from '../../model/node-info.ts';
import type { Expect, ExtendedChange, FileContent, GroupedOperation } from '../../model/operation.ts';
import {
  hasAttribute,
  type ObjectRecord,
  reserved,
  s3Attributes,
  toAttribute,
  toStoredRecord,
} from '../../model/s3.ts';
import { S3Error } from './errors.ts';
import { type KeyState, levelOf, type SeenPlace, type Version, versionWith } from './key-state.ts';
import { isMarker, namesOf, olderNames, pathIn, spotOf } from './keys.ts';
import { asDeleteMarker, isDeleteMarker, newVersionName } from './versions.ts';

export interface Change {
  readonly operations: readonly GroupedOperation[];
  /** The name of the version that it writes or deletes; absent in an unversioned bucket. */
  readonly version?: string | undefined;
  /** The operations only create some of the directories of a long path. */
  readonly isPartial?: true;
}

export interface NewObject {
  readonly content: FileContent;
  readonly record: ObjectRecord;
  readonly mode: number;
  readonly lock: string | undefined;
  /** The writer's uid. */
  readonly uid: number;
}

const follow = 'none';
const absent: Expect = { kind: 'absent' };

/** `random`: at least 8 hex digits. */
export function writeObject(state: KeyState, object: NewObject, random: string): Change {
  const { bucket, key, place, settings, current } = state;
  const { names } = spotOf(key, place.way);
  const inTheWay = place.way[names.length - 1];
  if (inTheWay !== undefined && current === undefined) throw obstacle(pathIn(bucket, names));
  const way = makeWay(state, names.slice(0, -1), place.way);
  const version = settings.versioning && newVersionName(place.index, random, settings.versioning.status);
  const room = version === undefined ? replaceAlone(current, object) : makeRoom(state);
  const long = [way, room].find(({ isPartial }) => isPartial);
  if (long !== undefined) return long;
  const isInPlace = current !== undefined && room.operations.length === 0;
  const expect = isInPlace ? same(current.node) : absent;
  const publish = publication(pathIn(bucket, names), { ...object, record: { ...object.record, version } }, expect);
  return { operations: [...way.operations, ...room.operations, publish], version };
}

export function publication(
  path: string,
  { content, mode, record, lock }: Omit<NewObject, 'uid'>,
  expect = absent,
): Extract<GroupedOperation, { kind: 'publish' }> {
  const extended = [
    recordAttribute(record),
    lock === undefined ? { name: s3Attributes.lock } : toAttribute(s3Attributes.lock, lock),
  ];
  return { kind: 'publish', path, content, attributes: { mode }, parents: 'must-exist', follow, extended, expect };
}

/** A key that ends with a slash has no versions. */
export function writeMarker(state: KeyState, record: ObjectRecord): Change {
  const { bucket, key, place } = state;
  const names = namesOf(key);
  const way = makeWay(state, names, place.way);
  const there = way.operations.length === 0 ? place.way[names.length - 1] : undefined;
  return way.isPartial
    ? way
    : { operations: [...way.operations, label(pathIn(bucket, names), recordAttribute(record), there)] };
}

/** A delete without a version id. */
export function deleteKey(state: KeyState, random: string): Change {
  const { bucket, key, place, settings, current } = state;
  if (settings.versioning === undefined || isMarker(key))
    return { operations: current === undefined ? [] : [removal(current)] };
  const room = makeRoom(state, 'always');
  if (room.isPartial) return room;
  const version = asDeleteMarker(newVersionName(place.index, random, settings.versioning.status));
  const content = { kind: 'inline', bytes: new Uint8Array(0) } as const;
  const path = pathIn(bucket, [...olderNames(key), version]);
  return {
    operations: [
      ...room.operations,
      { kind: 'publish', path, content, attributes: { mode: 0o660 }, parents: 'must-exist', follow, expect: absent },
    ],
    version,
  };
}

/**
 * When the newest version is deleted, the next one moves to the key's own path, unless it is a delete marker. `lifted`:
 * the version's lock is removed first.
 */
export function deleteVersion(state: KeyState, id: string, lock: 'kept' | 'lifted' = 'kept'): Change {
  const { bucket, key, place, current, older } = state;
  const version = versionWith(state, id);
  if (version === undefined) return { operations: [] };
  const removed: readonly GroupedOperation[] =
    lock === 'kept'
      ? [removal(version)]
      : [
          label(version.path, { name: s3Attributes.lock }, version.node),
          { kind: 'remove', path: version.path, what: 'file', follow },
        ];
  const shelf = place.olderWay[olderNames(key).length - 1];
  if (isMarker(key) || shelf === undefined) return { operations: removed, version: version.name };
  const [next, ...rest] = older.filter((each) => each !== version);
  const isNewest = version === (current ?? older[0]);
  const moves = isNewest && next !== undefined && !isDeleteMarker(next.name) ? next : undefined;
  const { names } = spotOf(key, place.way);
  const way = moves === undefined ? { operations: [] } : makeWay(state, names.slice(0, -1), place.way);
  if (way.isPartial) return way;
  const to = pathIn(bucket, names);
  const moved: readonly GroupedOperation[] =
    moves === undefined
      ? []
      : [
          { kind: 'rename', from: moves.path, to, replace: 'never', follow },
          label(to, recordAttribute({ ...moves.record, content: moves.node.contentId, version: moves.name })),
        ];
  const left = (shelf.children ?? 0) - (version === current ? 0 : 1) - (moves === undefined ? 0 : 1);
  const shelfPath = pathIn(bucket, olderNames(key));
  const tidy: readonly GroupedOperation[] =
    left === 0 && rest.length === 0 ? [{ kind: 'remove', path: shelfPath, what: 'empty-directory', follow }] : [];
  return {
    operations: [touch(shelfPath, shelf), ...removed, ...way.operations, ...moved, ...tidy],
    version: version.name,
  };
}

/** Changes only the record of a version. The version keeps its id, although its file gets a new log entry. */
export function relabel(
  { settings }: KeyState,
  version: Version,
  changed: ObjectRecord,
  more: readonly ExtendedChange[] = [],
): Change {
  const { path, node, record, name } = version;
  const named = settings.versioning === undefined || node.kind !== 'file' ? {} : { version: name };
  const first = label(path, recordAttribute({ ...record, content: node.contentId, ...named, ...changed }), node);
  return { operations: [first, ...more.map((each) => label(path, each))], version: named.version };
}

export function recordAttribute(record: ObjectRecord): ExtendedChange {
  return toAttribute(s3Attributes.object, JSON.stringify(toStoredRecord(record)));
}

export function label(path: string, change: ExtendedChange, seen?: NodeInfo): GroupedOperation {
  return { kind: 'set-extended', path, ...change, follow, ...(seen === undefined ? {} : { expect: same(seen) }) };
}

export function same({ version, ino }: NodeInfo): Expect {
  return { kind: 'version', version, ino };
}

/**
 * Creates the directories of this path that `seen` lacks. An object at one of these names moves into the directory that
 * replaces it.
 */
export function makeWay(
  { bucket, place }: { readonly bucket: string; readonly place: Pick<SeenPlace, 'level'> },
  names: readonly string[],
  seen: readonly NodeInfo[],
): Change {
  const operations: GroupedOperation[] = [];
  for (let depth = 0; depth < names.length; depth += 1) {
    const node = seen[depth];
    if (node?.kind === 'directory') continue;
    if (operations.length >= limits.s3WayOperationsMax) return { operations, isPartial: true };
    const path = pathIn(bucket, names.slice(0, depth + 1));
    // Trackers give it the owner and mode of its parent.
    const directory = { kind: 'make-directory', path, mode: 0o700, parents: 'must-exist', follow } as const;
    const made = levelOf(place) >= 5 ? [{ ...directory, implied: true } as const] : [directory, label(path, implied)];
    if (node !== undefined && (node.kind !== 'file' || !hasAttribute(node, s3Attributes.object))) throw obstacle(path);
    const aside = pathIn(bucket, [...names.slice(0, depth), `${reserved.self}-moves`]);
    operations.push(
      ...(node === undefined
        ? made
        : [
            { kind: 'rename', from: path, to: aside, replace: 'never', follow, expect: same(node) } as const,
            ...made,
            { kind: 'rename', from: aside, to: `${path}/${reserved.self}`, replace: 'never', follow } as const,
          ]),
    );
  }
  return { operations };
}

const implied = toAttribute(s3Attributes.implied, '');

/**
 * Overwrites in place only the writer's own file with one link: an object belongs to its writer, and a file's other
 * hard links must keep their content.
 */
function replaceAlone(current: Version | undefined, { uid }: NewObject): Change {
  return {
    operations:
      current === undefined || (current.node.uid === uid && current.node.links === 1) ? [] : [removal(current)],
  };
}

/**
 * Prepares for a new version by moving the current one to the older versions. While versioning is suspended, the
 * version with the id `null` is removed.
 */
function makeRoom(state: KeyState, shelf: 'if-needed' | 'always' = 'if-needed'): Change {
  const { bucket, key, place, settings, current } = state;
  const names = olderNames(key);
  const path = pathIn(bucket, names);
  const dropped = settings.versioning?.status === 'Suspended' ? versionWith(state, 'null') : undefined;
  const kept = current === dropped ? undefined : current;
  const there = place.olderWay[names.length - 1];
  const way =
    there === undefined && (kept !== undefined || shelf === 'always')
      ? makeWay(state, names, place.olderWay)
      : { operations: [] };
  if (way.isPartial) return way;
  return {
    operations: [
      ...(there === undefined ? way.operations : [touch(path, there)]),
      ...(dropped === undefined ? [] : [removal(dropped)]),
      ...(kept === undefined
        ? []
        : [
            {
              kind: 'rename',
              from: kept.path,
              to: `${path}/${kept.name}`,
              replace: 'never',
              follow,
              expect: same(kept.node),
            } as const,
          ]),
    ],
  };
}

function touch(path: string, directory: NodeInfo): GroupedOperation {
  return label(path, implied, directory);
}

/** A non-empty directory stays, but is no longer a key. */
function removal({ path, node }: Version): GroupedOperation {
  if (node.kind === 'directory' && node.children !== 0) return label(path, { name: s3Attributes.object }, node);
  return { kind: 'remove', path, what: node.kind === 'file' ? 'file' : 'empty-directory', follow, expect: same(node) };
}

function obstacle(path: string): S3Error {
  return new S3Error('InvalidArgument', `The key conflicts with ${path}, which was not created through S3`);
}
