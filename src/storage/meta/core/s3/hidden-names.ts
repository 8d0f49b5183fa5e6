// Names that begin with `.s3~` belong to S3. Only S3, root (who restores backups) and undo change them.

import { reservedPrefix } from '../../../../model/s3.ts';
import { type Context, type Refusal, type Running, refusal } from '../context.ts';
import { type DirentName, direntTable } from '../records/records-names.ts';
import { isS3 } from './actor.ts';
import type { BucketLocation } from './location.ts';

/**
 * Call after a name was added or removed. An existing `.s3~self` or `.s3~empty` holds current objects, and may be
 * removed like any other object.
 */
export function checkHiddenName(context: Context, running: Running, name: DirentName, { area }: BucketLocation): void {
  if (isExempt(context, running)) return;
  const isNew = name.name.startsWith(reservedPrefix) && context.draft.get(direntTable, name) !== undefined;
  if (area !== 'objects' || isNew) throw reservedName(name);
}

/** Call after a node has changed. Modes and groups may change, so that `chgrp -R` can give a whole bucket to a team. */
export function checkHiddenNode(
  context: Context,
  running: Running,
  name: DirentName,
  at: BucketLocation | undefined,
): void {
  const { operation } = running;
  if (at === undefined || at.area === 'objects' || isExempt(context, running)) return;
  if (operation.kind !== 'set-attributes' || operation.change.mtimeMs !== undefined) throw reservedName(name);
}

/**
 * True for any key of root, even a limited one, as with `chown`. In an open cluster it is true for callers without a
 * key.
 */
export function actsAsRoot({ actor }: Context): boolean {
  return actor === undefined || actor.uid === 0;
}

function isExempt(context: Context, { operation }: Running): boolean {
  return actsAsRoot(context) || isS3(context.actor) || operation.kind === 'take-back';
}

function reservedName({ name }: DirentName): Refusal {
  return refusal('permission-denied', {
    name,
    reason: 'reserved for S3',
    hint: `In a bucket, names that begin with ${reservedPrefix} and their contents can only be changed through S3.`,
  });
}
