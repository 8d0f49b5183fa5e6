// Enforces the Deny statements of a bucket policy for interfaces other than S3 (docs/s3.md, "Bucket policies").
// Trackers authorize an operation on a tree at its top, so a directory is denied if a Deny could match anything below
// it.

import type { Ino } from '../../../../base/ids.ts';
import { limits } from '../../../../base/limits.ts';
import type { Actor, Right } from '../../../../model/access.ts';
import type { Action } from '../../../../model/bucket-policy/actions.ts';
import {
  applies,
  denyLevel,
  isDeny,
  type Statement,
  storedStatements,
} from '../../../../model/bucket-policy/statements.ts';
import { isAlmighty } from '../../../../model/permission.ts';
import { attributeJson, type Labelled, reserved, s3Attributes } from '../../../../model/s3.ts';
import { refusal } from '../context.ts';
import { foundedFact } from '../records/records-facts.ts';
import { type DirentName, direntTable, inodeTable, standingTable } from '../records/records-names.ts';
import type { Rows } from '../records/tables.ts';
import { bucketsIno, isS3 } from '../s3/actor.ts';

interface Authorizer {
  readonly actor: Actor;
  namesOf(ino: Ino): readonly DirentName[];
}

type Place = Partial<DirentName> & { readonly ino?: Ino };

const dataActions: readonly Action[] = ['GetObject', 'PutObject', 'DeleteObjectVersion'];

export function isDeniedByPolicy(rows: Rows, may: Authorizer, place: Place, right: Right): boolean {
  const { actor } = may;
  const found = isS3(actor) || isAlmighty(actor) ? undefined : locate(rows, may, place);
  const denials = found === undefined ? [] : denialsOf(rows, rows.get(inodeTable, found.bucket));
  if (found === undefined || denials.length === 0) return false;
  const { names, ino } = found;
  const isOlder = names[0] === reserved.versions;
  const key = keyOf(isOlder ? names.slice(1) : names);
  const prefix = names.length === 0 ? '' : `${key}/`;
  const context = {
    'aws:username': actor.name,
    'aws:SecureTransport': 'true',
    ...(right === 'list' ? { 's3:prefix': prefix, 's3:delimiter': '/' } : {}),
  };
  const at = (action: Action, exact: string): boolean =>
    denials.some((each) => applies(each, { action, key: exact, context }));
  const below = (action: Action): boolean =>
    denials.some((each) => applies(each, { action, key: prefix, isPrefix: true, context }));
  const kind = ino === undefined ? undefined : rows.get(inodeTable, ino)?.kind;
  // A symbolic link is not an object. Its target is authorized at the target's own place.
  if (right === 'read' && kind === 'symlink' && place.ino !== undefined) return false;
  const isFolder = kind === 'directory';
  const hasEntries = isFolder && ino !== undefined && (rows.get(standingTable, ino)?.tally?.children ?? 0) > 0;
  const own = isFolder ? prefix : key;
  if (right === 'list') return at(isOlder ? 'ListBucketVersions' : 'ListBucket', '');
  // A lease requires `read` on its directory, and its holder must not acknowledge changes that the trackers then
  // reject. A place without a node is the target of a rename, so check whether a file with that name could be read.
  if (right === 'read')
    return isFolder && place.ino !== undefined
      ? dataActions.some(below)
      : at(isOlder ? 'GetObjectVersion' : 'GetObject', key);
  // Removing a file also removes its version.
  if (right === 'remove') return hasEntries ? dataActions.some(below) : at('DeleteObjectVersion', own);
  // A rename can put a whole tree at a new name, or in place of an empty directory.
  return at('PutObject', own) || ((ino === undefined || (isFolder && !hasEntries)) && below('PutObject'));
}

/** An S3 role of an older release would ignore a Deny, so it is denied access to such buckets. */
export function mustUnderstandPolicy(
  rows: Rows,
  bucket: Labelled,
  query: { readonly denials?: string | undefined },
): void {
  if (query.denials === undefined && denialsOf(rows, bucket).length > 0)
    throw refusal('permission-denied', { hint: 'The policy of this bucket requires a newer S3 role.' });
}

function denialsOf(rows: Rows, bucket: Labelled | undefined): readonly Statement[] {
  if (bucket === undefined || (rows.get(foundedFact, 'only')?.level ?? 0) < denyLevel) return [];
  const { policy } = Object(attributeJson(bucket, s3Attributes.bucket)) as Record<string, unknown>;
  return typeof policy === 'string' ? storedStatements(policy).filter(isDeny) : [];
}

/** The bucket that contains the place, and the names from the bucket down to it. */
function locate(
  rows: Rows,
  may: Authorizer,
  { parent, name, ino: given }: Place,
): { readonly bucket: Ino; readonly names: readonly string[]; readonly ino: Ino | undefined } | undefined {
  const top = bucketsIno(rows);
  if (top === undefined || parent === undefined || name === undefined) return undefined;
  const inoAtPlace = (): Ino | undefined => given ?? rows.get(direntTable, { parent, name })?.ino;
  const names: string[] = [];
  let [step, child]: [DirentName | undefined, Ino | undefined] = [{ parent, name }, undefined];
  while (step !== undefined && names.length <= 2 * limits.directoryDepthMax) {
    if (step.parent === top) {
      const ino = inoAtPlace();
      const bucket = child ?? ino;
      return bucket === undefined ? undefined : { bucket, names: names.reverse(), ino };
    }
    names.push(step.name);
    child = step.parent;
    step = may.namesOf(child)[0];
  }
  return undefined;
}

function keyOf(names: readonly string[]): string {
  const end = names.indexOf(reserved.self);
  return (end < 0 ? names : names.slice(0, end)).map((name) => (name === reserved.empty ? '' : name)).join('/');
}
