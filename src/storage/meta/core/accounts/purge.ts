// Permanently deletes one entry of the trash. It only marks the entry: the leader's garbage collection then frees it,
// with its older versions, except for what a snapshot shows.

import type { Ino } from '../../../../base/ids.ts';
import type { Actor } from '../../../../model/access.ts';
import { isUnrestrictedRoot } from '../../../../model/permission.ts';
import type { ChangeOf } from '../access/change.ts';
import { lastNamesOf } from '../access/directory-identity.ts';
import { PermissionChecker } from '../access/permission-checker.ts';
import { type Context, refusal } from '../context.ts';
import { detachedTable, standingTable } from '../records/records-names.ts';
import { hasOwnRule } from '../retention/retention.ts';
import { boundariesAround } from '../sharing/boundaries.ts';
import { bytesOwnedBelow, countedUser } from './owned-bytes.ts';
import { profileTable, purgedFact } from './records.ts';

export function purge(context: Context, { ino }: ChangeOf<'purge'>, actor: Actor | undefined): void {
  const { draft } = context;
  const since = draft.get(standingTable, ino)?.removed;
  const tree = since && draft.get(detachedTable, { since, ino });
  if (actor === undefined || since === undefined || tree === undefined || lastNamesOf(draft, ino).length === 0)
    throw refusal('not-found', { ino });
  if (!isUnrestrictedRoot(actor)) authorizePurge(context, actor, { ino, bytes: tree.bytes });
  draft.put(detachedTable, { since, ino }, { ...tree, left: 'purged' });
  draft.put(purgedFact, 'only', context.index);
}

function authorizePurge(
  context: Context,
  actor: Actor,
  { ino, bytes }: { readonly ino: Ino; readonly bytes: number },
): void {
  const { draft } = context;
  if (actor.scopes.length > 0 || draft.get(profileTable, actor.name)?.purge !== 'allowed')
    throw refusal('permission-denied', {
      hint: 'Root must allow you to delete files permanently, and your key must not be limited.',
    });
  const permissions = new PermissionChecker(draft, actor);
  const isDirectory = permissions.inode(ino)?.kind === 'directory';
  if (isDirectory && countedUser(draft, actor.uid)?.next !== undefined)
    throw refusal('starting', { reason: 'the files of this user are still being counted' });
  const isOwn = permissions.isOwn(ino) && (!isDirectory || bytesOwnedBelow(draft, ino, actor.uid) === bytes);
  if (!isOwn || !permissions.canReach(ino, 'remove'))
    throw refusal('permission-denied', { hint: "Only root can permanently delete other users' files." });
  const places = context.level < 6 ? [] : lastNamesOf(draft, ino);
  if (places.some(({ parent }) => boundariesAround(draft, parent).some(({ uid }) => uid !== actor.uid)))
    throw refusal('permission-denied', {
      hint: "Only root can permanently delete what was in another user's home, bucket or shared folder.",
    });
  if (hasOwnRule(draft, context, { kind: 'inode', ino }))
    throw refusal('permission-denied', {
      hint: 'A retention rule protects this entry, so only root can delete it permanently.',
    });
}
