// Directories that S3 closes to a user regardless of their mode, from format level 5 on. `PermissionChecker` calls
// this, so it applies to every read and change.

import type { Actor } from '../../../../model/access.ts';
import { blocksPublic, recordField } from '../../../../model/bucket-settings.ts';
import { type OwnedNode, owns } from '../../../../model/permission.ts';
import { type WithAttributes, s3Attributes } from '../../../../model/s3.ts';
import { foundedFact } from '../records/records-facts.ts';
import type { Rows } from '../records/tables.ts';
import { isS3 } from './actor.ts';

/**
 * A bucket that ignores public ACLs is closed to users outside its group. An open upload is closed to everyone but its
 * owner, except through S3, which checks the directories of its key.
 * Returns the node with mode 0 if it is closed, so that only a grant on the node itself opens it.
 */
export function withS3Restrictions(rows: Rows, actor: Actor, node: OwnedNode & WithAttributes): OwnedNode {
  if (node.kind !== 'directory' || node.extended === undefined || owns(actor, node)) return node;
  const isClosed =
    (!actor.groups.includes(node.gid) && blocksPublic(node, 'IgnorePublicAcls')) ||
    (!isS3(actor) && recordField(node, s3Attributes.object, 'key') !== undefined);
  return isClosed && (rows.get(foundedFact, 'only')?.level ?? 0) >= 5 ? { ...node, mode: 0 } : node;
}
