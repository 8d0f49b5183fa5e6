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
import { type KeyState, levelOf, type KeyView, type ObjectVersion, findVersion } from './key-state.ts';
import { isFolderMarker, namesOf, versionsDirectoryNames, pathIn, locateObject } from './keys.ts';
import { asDeleteMarker, isDeleteMarker, newVersionName } from './versions.ts';

export interface KeyChange {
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
export function writeObject(state: KeyState, object: NewObject, random: string): KeyChange {
  const { bucket, key, place, settings, current } = state;
  const { names } = locateObject(key, place.way);
  const existing = place.way[names.length - 1];
  if (existing !== undefined && current === undefined) throw pathConflict(pathIn(bucket, names));
  const parentCreation = createDirectories(state, names.slice(0, -1), place.way);
  const version = settings.versioning && newVersionName(place.index, random, settings.versioning.status);
  const preparation = version === undefined ? prepareOverwrite(current, object) : archiveCurrent(state);
  const partial = [parentCreation, preparation].find(({ isPartial }) => isPartial);
  if (partial !== undefined) return partial;
  const isInPlace = current !== undefined && preparation.operations.length === 0;
  const expect = isInPlace ? expectUnchanged(current.node) : absent;
  const publish = publishObjectOperation(
    pathIn(bucket, names),
    { ...object, record: { ...object.record, version } },
    expect,
  );
  return { operations: [...parentCreation.operations, ...preparation.operations, publish], version };
}

export function publishObjectOperation(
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
export function writeMarker(state: KeyState, record: ObjectRecord): KeyChange {
  const { bucket, key, place } = state;
  const names = namesOf(key);
  const parentCreation = createDirectories(state, names, place.way);
  const existing = parentCreation.operations.length === 0 ? place.way[names.length - 1] : undefined;
  return parentCreation.isPartial
    ? parentCreation
    : {
        operations: [
          ...parentCreation.operations,
          setExtendedOperation(pathIn(bucket, names), recordAttribute(record), existing),
        ],
      };
}

/** A delete without a version id. */
export function deleteKey(state: KeyState, random: string): KeyChange {
  const { bucket, key, place, settings, current } = state;
  if (settings.versioning === undefined || isFolderMarker(key))
    return { operations: current === undefined ? [] : [removal(current)] };
  const preparation = archiveCurrent(state, 'always');
  if (preparation.isPartial) return preparation;
  const version = asDeleteMarker(newVersionName(place.index, random, settings.versioning.status));
  const content = { kind: 'inline', bytes: new Uint8Array(0) } as const;
  const path = pathIn(bucket, [...versionsDirectoryNames(key), version]);
  return {
    operations: [
      ...preparation.operations,
      { kind: 'publish', path, content, attributes: { mode: 0o660 }, parents: 'must-exist', follow, expect: absent },
    ],
    version,
  };
}

/**
 * When the newest version is deleted, the next one moves to the key's own path, unless it is a delete marker. `bypass`:
 * the version's lock is removed first.
 */
export function deleteVersion(state: KeyState, id: string, lock: 'enforce' | 'bypass' = 'enforce'): KeyChange {
  const { bucket, key, place, current, older } = state;
  const version = findVersion(state, id);
  if (version === undefined) return { operations: [] };
  const removed: readonly GroupedOperation[] =
    lock === 'enforce'
      ? [removal(version)]
      : [
          setExtendedOperation(version.path, { name: s3Attributes.lock }, version.node),
          { kind: 'remove', path: version.path, what: 'file', follow },
        ];
  const versionsDirectory = place.olderWay[versionsDirectoryNames(key).length - 1];
  if (isFolderMarker(key) || versionsDirectory === undefined) return { operations: removed, version: version.name };
  const [next, ...rest] = older.filter((each) => each !== version);
  const isNewest = version === (current ?? older[0]);
  const promoted = isNewest && next !== undefined && !isDeleteMarker(next.name) ? next : undefined;
  const { names } = locateObject(key, place.way);
  const parentCreation =
    promoted === undefined ? { operations: [] } : createDirectories(state, names.slice(0, -1), place.way);
  if (parentCreation.isPartial) return parentCreation;
  const to = pathIn(bucket, names);
  const promotion: readonly GroupedOperation[] =
    promoted === undefined
      ? []
      : [
          { kind: 'rename', from: promoted.path, to, replace: 'never', follow },
          setExtendedOperation(
            to,
            recordAttribute({ ...promoted.record, content: promoted.node.contentId, version: promoted.name }),
          ),
        ];
  const remaining =
    (versionsDirectory.children ?? 0) - (version === current ? 0 : 1) - (promoted === undefined ? 0 : 1);
  const versionsPath = pathIn(bucket, versionsDirectoryNames(key));
  const cleanup: readonly GroupedOperation[] =
    remaining === 0 && rest.length === 0
      ? [{ kind: 'remove', path: versionsPath, what: 'empty-directory', follow }]
      : [];
  return {
    operations: [
      touch(versionsPath, versionsDirectory),
      ...removed,
      ...parentCreation.operations,
      ...promotion,
      ...cleanup,
    ],
    version: version.name,
  };
}

/** Changes only the record of a version. The version keeps its id, although its file gets a new log entry. */
export function updateRecord(
  { settings }: KeyState,
  version: ObjectVersion,
  changed: ObjectRecord,
  extraAttributes: readonly ExtendedChange[] = [],
): KeyChange {
  const { path, node, record, name } = version;
  const versionField = settings.versioning === undefined || node.kind !== 'file' ? {} : { version: name };
  const first = setExtendedOperation(
    path,
    recordAttribute({ ...record, content: node.contentId, ...versionField, ...changed }),
    node,
  );
  return {
    operations: [first, ...extraAttributes.map((each) => setExtendedOperation(path, each))],
    version: versionField.version,
  };
}

export function recordAttribute(record: ObjectRecord): ExtendedChange {
  return toAttribute(s3Attributes.object, JSON.stringify(toStoredRecord(record)));
}

export function setExtendedOperation(path: string, change: ExtendedChange, expected?: NodeInfo): GroupedOperation {
  return {
    kind: 'set-extended',
    path,
    ...change,
    follow,
    ...(expected === undefined ? {} : { expect: expectUnchanged(expected) }),
  };
}

export function expectUnchanged({ version, ino }: NodeInfo): Expect {
  return { kind: 'version', version, ino };
}

/**
 * Creates the directories of this path that `existing` lacks. An object at one of these names moves into the directory
 * that replaces it.
 */
export function createDirectories(
  { bucket, place }: { readonly bucket: string; readonly place: Pick<KeyView, 'level'> },
  names: readonly string[],
  existing: readonly NodeInfo[],
): KeyChange {
  const operations: GroupedOperation[] = [];
  for (let depth = 0; depth < names.length; depth += 1) {
    const node = existing[depth];
    if (node?.kind === 'directory') continue;
    if (operations.length >= limits.s3MkdirOperationsMax) return { operations, isPartial: true };
    const path = pathIn(bucket, names.slice(0, depth + 1));
    // Trackers give it the owner and mode of its parent.
    const directory = { kind: 'make-directory', path, mode: 0o700, parents: 'must-exist', follow } as const;
    const creation =
      levelOf(place) >= 5
        ? [{ ...directory, implied: true } as const]
        : [directory, setExtendedOperation(path, implied)];
    if (node !== undefined && (node.kind !== 'file' || !hasAttribute(node, s3Attributes.object)))
      throw pathConflict(path);
    const temporaryPath = pathIn(bucket, [...names.slice(0, depth), `${reserved.self}-moves`]);
    operations.push(
      ...(node === undefined
        ? creation
        : [
            {
              kind: 'rename',
              from: path,
              to: temporaryPath,
              replace: 'never',
              follow,
              expect: expectUnchanged(node),
            } as const,
            ...creation,
            { kind: 'rename', from: temporaryPath, to: `${path}/${reserved.self}`, replace: 'never', follow } as const,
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
function prepareOverwrite(current: ObjectVersion | undefined, { uid }: NewObject): KeyChange {
  return {
    operations:
      current === undefined || (current.node.uid === uid && current.node.links === 1) ? [] : [removal(current)],
  };
}

/**
 * Prepares for a new version by moving the current one to the older versions. While versioning is suspended, the
 * version with the id `null` is removed.
 */
function archiveCurrent(state: KeyState, createDirectory: 'if-needed' | 'always' = 'if-needed'): KeyChange {
  const { bucket, key, place, settings, current } = state;
  const names = versionsDirectoryNames(key);
  const path = pathIn(bucket, names);
  const dropped = settings.versioning?.status === 'Suspended' ? findVersion(state, 'null') : undefined;
  const archived = current === dropped ? undefined : current;
  const existing = place.olderWay[names.length - 1];
  const parentCreation =
    existing === undefined && (archived !== undefined || createDirectory === 'always')
      ? createDirectories(state, names, place.olderWay)
      : { operations: [] };
  if (parentCreation.isPartial) return parentCreation;
  return {
    operations: [
      ...(existing === undefined ? parentCreation.operations : [touch(path, existing)]),
      ...(dropped === undefined ? [] : [removal(dropped)]),
      ...(archived === undefined
        ? []
        : [
            {
              kind: 'rename',
              from: archived.path,
              to: `${path}/${archived.name}`,
              replace: 'never',
              follow,
              expect: expectUnchanged(archived.node),
            } as const,
          ]),
    ],
  };
}

function touch(path: string, directory: NodeInfo): GroupedOperation {
  return setExtendedOperation(path, implied, directory);
}

/** A non-empty directory stays, but is no longer a key. */
function removal({ path, node }: ObjectVersion): GroupedOperation {
  if (node.kind === 'directory' && node.children !== 0)
    return setExtendedOperation(path, { name: s3Attributes.object }, node);
  return {
    kind: 'remove',
    path,
    what: node.kind === 'file' ? 'file' : 'empty-directory',
    follow,
    expect: expectUnchanged(node),
  };
}

function pathConflict(path: string): S3Error {
  return new S3Error('InvalidArgument', `The key conflicts with ${path}, which was not created through S3`);
}
