// Enforces the Deny statements of a bucket policy for interfaces other than S3 (docs/s3.md, "Bucket policies").
// Trackers authorize an operation on a tree at its root, so a directory is denied if a Deny could match anything below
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
import { isUnrestrictedRoot } from '../../../../model/permission.ts';
import { attributeJson, type WithAttributes, reserved, s3Attributes } from '../../../../model/s3.ts';
import { refusal } from '../context.ts';
import { foundedFact } from '../records/records-facts.ts';
import { type DirentName, direntTable, inodeTable, standingTable } from '../records/records-names.ts';
import type { Rows } from '../records/tables.ts';
import { bucketsIno, isS3 } from '../s3/actor.ts';

interface Authorizer {
  readonly actor: Actor;
  namesOf(ino: Ino): readonly DirentName[];
}

type PolicyTarget = Partial<DirentName> & { readonly ino?: Ino };

const dataActions: readonly Action[] = ['GetObject', 'PutObject', 'DeleteObjectVersion'];

export function isDeniedByPolicy(rows: Rows, authorizer: Authorizer, target: PolicyTarget, right: Right): boolean {
  const { actor } = authorizer;
  const found = isS3(actor) || isUnrestrictedRoot(actor) ? undefined : locate(rows, authorizer, target);
  const denials = found === undefined ? [] : denialsOf(rows, rows.get(inodeTable, found.bucket));
  if (found === undefined || denials.length === 0) return false;
  const { names, ino } = found;
  const isNoncurrent = names[0] === reserved.versions;
  const key = keyOf(isNoncurrent ? names.slice(1) : names);
  const prefix = names.length === 0 ? '' : `${key}/`;
  const context = {
    'aws:username': actor.name,
    'aws:SecureTransport': 'true',
    ...(right === 'list' ? { 's3:prefix': prefix, 's3:delimiter': '/' } : {}),
  };
  const isDeniedAt = (action: Action, exact: string): boolean =>
    denials.some((each) => applies(each, { action, key: exact, context }));
  const isDeniedBelow = (action: Action): boolean =>
    denials.some((each) => applies(each, { action, key: prefix, isPrefix: true, context }));
  const kind = ino === undefined ? undefined : rows.get(inodeTable, ino)?.kind;
  // A symbolic link is not an object. Its target is authorized at the target's own location.
  if (right === 'read' && kind === 'symlink' && target.ino !== undefined) return false;
  const isDirectory = kind === 'directory';
  const hasEntries = isDirectory && ino !== undefined && (rows.get(standingTable, ino)?.tally?.children ?? 0) > 0;
  const own = isDirectory ? prefix : key;
  if (right === 'list') return isDeniedAt(isNoncurrent ? 'ListBucketVersions' : 'ListBucket', '');
  // A lease requires `read` on its directory, and its holder must not acknowledge changes that the trackers then
  // reject. A name without a node is the target of a rename, so check whether a file with that name could be read.
  if (right === 'read')
    return isDirectory && target.ino !== undefined
      ? dataActions.some(isDeniedBelow)
      : isDeniedAt(isNoncurrent ? 'GetObjectVersion' : 'GetObject', key);
  // Removing a file also removes its version.
  if (right === 'remove') return hasEntries ? dataActions.some(isDeniedBelow) : isDeniedAt('DeleteObjectVersion', own);
  // A rename can put a whole tree at a new name, or in place of an empty directory.
  return (
    isDeniedAt('PutObject', own) || ((ino === undefined || (isDirectory && !hasEntries)) && isDeniedBelow('PutObject'))
  );
}

/** An S3 role of an older release would ignore a Deny, so it is denied access to such buckets. */
export function mustSupportPolicy(
  rows: Rows,
  bucket: WithAttributes,
  query: { readonly denials?: string | undefined },
): void {
  if (query.denials === undefined && denialsOf(rows, bucket).length > 0)
    throw refusal('permission-denied', { hint: 'The policy of this bucket requires a newer S3 role.' });
}

function denialsOf(rows: Rows, bucket: WithAttributes | undefined): readonly Statement[] {
  if (bucket === undefined || (rows.get(foundedFact, 'only')?.level ?? 0) < denyLevel) return [];
  const { policy } = Object(attributeJson(bucket, s3Attributes.bucket)) as Record<string, unknown>;
  return typeof policy === 'string' ? storedStatements(policy).filter(isDeny) : [];
}

/** The bucket that contains the target, and the names from the bucket down to it. */
function locate(
  rows: Rows,
  authorizer: Authorizer,
  { parent, name, ino: targetIno }: PolicyTarget,
): { readonly bucket: Ino; readonly names: readonly string[]; readonly ino: Ino | undefined } | undefined {
  const bucketsRoot = bucketsIno(rows);
  if (bucketsRoot === undefined || parent === undefined || name === undefined) return undefined;
  const resolveIno = (): Ino | undefined => targetIno ?? rows.get(direntTable, { parent, name })?.ino;
  const names: string[] = [];
  let [step, child]: [DirentName | undefined, Ino | undefined] = [{ parent, name }, undefined];
  while (step !== undefined && names.length <= 2 * limits.directoryDepthMax) {
    if (step.parent === bucketsRoot) {
      const ino = resolveIno();
      const bucket = child ?? ino;
      return bucket === undefined ? undefined : { bucket, names: names.reverse(), ino };
    }
    names.push(step.name);
    child = step.parent;
    step = authorizer.namesOf(child)[0];
  }
  return undefined;
}

function keyOf(names: readonly string[]): string {
  const end = names.indexOf(reserved.self);
  return (end < 0 ? names : names.slice(0, end)).map((name) => (name === reserved.empty ? '' : name)).join('/');
}
