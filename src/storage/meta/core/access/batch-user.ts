// Determines the user of a batch, and the ownership of the nodes that it creates and writes. New nodes belong to their
// creator, and no write leaves a program that runs as another user. Root, and clients without a key in an open cluster,
// may set any owner.

import { type Actor, type Requester, requesterName } from '../../../../model/access.ts';
import { permittedMode, type OwnedNode, owns, permits, withoutSetIds } from '../../../../model/permission.ts';
import type { BatchCommand } from '../command.ts';
import { type Context, refusal } from '../context.ts';
import { journalTable } from '../journal/records.ts';
import { changeTable, operationTable } from '../records/records-change.ts';
import { sessionTable } from '../records/records-cluster.ts';
import { isSealed, treeLeasesFact } from '../records/records-leases.ts';
import { actorOf } from './actor.ts';
import { leaderTimeOf } from './fact.ts';

/** The user name of a client without a key. */
export const anyone = 'anyone';

/** The owner under which a session is registered. */
export function sessionOwner(by: Requester | undefined): string {
  return by === undefined ? anyone : requesterName(by);
}

/** Throws if the key is no longer valid, or if the session or operation id belongs to someone else. */
export function actorOfBatch(context: Context, batch: BatchCommand): Actor | undefined {
  if (isInternalBatch(batch)) return undefined;
  if (context.level >= 5 && isSealed(batch)) return actorOfReplay(context, batch);
  const { draft } = context;
  const actor = actorOf(draft, batch.by, leaderTimeOf(context), context.level);
  const session = batch.session === undefined ? undefined : draft.get(sessionTable, batch.session.id);
  if (session !== undefined && session.user !== (batch.by === undefined ? batch.user : sessionOwner(batch.by)))
    throw refusal('permission-denied', { reason: 'the session belongs to another key' });
  // A journal record is not a change, so its operation id is not stored.
  if (actor === undefined || batch.operations.every(({ kind }) => kind === 'journal')) return actor;
  const last = draft.get(operationTable, batch.operation)?.last;
  const user = last === undefined ? undefined : draft.get(changeTable, last)?.user;
  if (user !== undefined && user !== batch.user)
    throw refusal('permission-denied', { reason: 'the operation id belongs to another user' });
  return actor;
}

function actorOfReplay({ draft }: Context, { holder }: BatchCommand): Actor | undefined {
  const lease = draft.get(treeLeasesFact, 'only')?.find((each) => each.holder === holder);
  if (lease === undefined) throw refusal('lease-lost');
  return draft.get(journalTable, lease.top)?.actor;
}

/**
 * The leader stages pages without a key when it converts a file. Such a batch changes no file, and the gate rejects it
 * from clients.
 */
function isInternalBatch({ by, session, operations }: BatchCommand): boolean {
  return (
    by === undefined &&
    session === undefined &&
    operations.every(({ kind }) => kind === 'open-upload' || kind === 'stage' || kind === 'close-upload')
  );
}

/** With `named`, the node keeps its group if its creator is a member. */
export function asCreatedBy<Node extends OwnedNode>(
  actor: Actor | undefined,
  node: Node,
  group: 'named' | 'own',
): Node {
  if (actor === undefined || actor.uid === 0) return node;
  return { ...node, uid: actor.uid, gid: group === 'named' && actor.groups.includes(node.gid) ? node.gid : actor.gid };
}

/** A copy of another user's program does not run as the user who copied it. */
export function asCopiedBy<Node extends OwnedNode>(actor: Actor | undefined, node: Node): Node {
  if (actor === undefined || actor.uid === 0) return node;
  const copy = asCreatedBy(actor, node, 'named');
  return { ...copy, mode: node.kind === 'file' ? withoutSetIds(node.mode) : permittedMode(actor, node.mode, copy.gid) };
}

export function modeAfterWrite(actor: Actor | undefined, mode: number): number {
  return actor === undefined || actor.uid === 0 ? mode : withoutSetIds(mode);
}

/**
 * A user who may modify the directory but not write the file replaces it as an editor does: the old file is removed,
 * and the new one belongs to that user. The new content thus never appears under another owner, or under the file's
 * other names.
 */
export function isTakenOver(actor: Actor | undefined, file: OwnedNode): boolean {
  return actor !== undefined && !owns(actor, file) && !permits(actor, file, 'w');
}
