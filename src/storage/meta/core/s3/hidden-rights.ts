// A user who may replace a key may keep its older version or upload it in parts, regardless of the modes of the bucket
// and its hidden directories. From format level 5 on, S3's operations in those directories are therefore authorized
// against relaxed modes.

import type { Ino } from '../../../../base/ids.ts';
import { splitText } from '../../../../base/split-text.ts';
import type { Actor } from '../../../../model/access.ts';
import type { SingleOperation } from '../../../../model/operation.ts';
import { bucketsName, reserved, s3Attributes } from '../../../../model/s3.ts';
import { PermissionChecker } from '../access/permission-checker.ts';
import type { Context } from '../context.ts';
import { direntTable, type Inode, inodeTable } from '../records/records-names.ts';
import type { Rows, Table } from '../records/tables.ts';
import { bucketsIno, isS3 } from './actor.ts';

/**
 * The rows against which to authorize the operation. Only operations that add something may enter a closed directory.
 */
export function rowsToAuthorize({ draft, level }: Context, actor: Actor, operation: SingleOperation): Rows {
  const step = level >= 5 && isS3(actor) ? hiddenStep(operation) : undefined;
  if (step === undefined) return draft;
  const [, rootName, bucketName = '', ...names] = splitText(step.path, '/');
  const [bucket] = rootName === bucketsName ? directoriesOn(draft, bucketsIno(draft), [bucketName]) : [];
  if (bucket === undefined) return draft;
  const isVersions = names[0] === reserved.versions;
  if (isVersions && step.isAboutFile && !mayWriteKey(draft, actor, bucket, names.slice(1, -3))) return draft;
  const relaxed = new Set(directoriesOn(draft, bucket, isVersions ? names : names.slice(0, 1)));
  const createsHiddenRoot = names.length === 1 && operation.kind === 'make-directory';
  const get = <K, V>(table: Table<K, V>, name: K): V | undefined => {
    const row = draft.get(table, name);
    if (table.number !== inodeTable.number || !(relaxed.has(name as Ino) || (createsHiddenRoot && name === bucket)))
      return row;
    const { mode } = row as Inode;
    const searchable = step.adds && name !== bucket ? 0o111 : mode & 0o111;
    return { ...(row as V), mode: mode | searchable | (searchable << 1) };
  };
  return { get, follower: draft.follower };
}

const thirdName = /^(?:[^/]*\/){3}([^/]*)/;

/** Undefined for an operation outside the hidden directories, and for one that S3 does not use there. */
function hiddenStep(
  operation: SingleOperation,
): { readonly path: string; readonly adds: boolean; readonly isAboutFile: boolean } | undefined {
  if (!('follow' in operation) || operation.follow !== 'none') return undefined;
  const at = (path: string, adds: boolean, isAboutFile: boolean) => {
    const name = thirdName.exec(path)?.[1];
    return name === reserved.versions || name === reserved.uploads ? { path, adds, isAboutFile } : undefined;
  };
  if (operation.kind === 'make-directory') return at(operation.path, true, false);
  if (operation.kind === 'set-extended' && operation.name === s3Attributes.implied)
    return at(operation.path, true, false);
  if (operation.kind === 'publish' && operation.expect?.kind === 'absent') return at(operation.path, true, true);
  if (operation.kind === 'remove') return at(operation.path, false, operation.what !== 'empty-directory');
  if (operation.kind !== 'rename' || operation.replace !== 'never') return undefined;
  return at(operation.from, false, true) ?? at(operation.to, true, true);
}

/** `names` are the directories above the key. The deepest one that exists must be writable. */
function mayWriteKey(rows: Rows, actor: Actor, bucket: Ino, names: readonly string[]): boolean {
  const permissions = new PermissionChecker(rows, actor);
  const deepest = directoriesOn(rows, bucket, names).at(-1) ?? bucket;
  return permissions.canTraverse(deepest) && permissions.has(permissions.inode(deepest), 'wx');
}

/** The directories along `names`, as far as they exist. */
export function directoriesOn(rows: Rows, start: Ino | undefined, names: readonly string[]): readonly Ino[] {
  const found: Ino[] = [];
  for (const name of names) {
    const parent = found.at(-1) ?? start;
    const dirent = parent === undefined ? undefined : rows.get(direntTable, { parent, name });
    if (dirent?.kind !== 'directory') break;
    found.push(dirent.ino);
  }
  return found;
}
