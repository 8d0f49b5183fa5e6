// What an administrator cannot do to users, although the routes admit administrators: become root, or take on the ids
// that own other people's files. What remains possible is audited (docs/security.md, "Administrators").

import { OffshoreError } from '../../../base/errors.ts';
import { type Actor, nobody, rootUser } from '../../../model/access.ts';
import { isUnrestrictedRoot } from '../../../model/permission.ts';
import type { UserChangeRequest } from '../../../protocol/access-api.ts';
import { userTable } from '../../../storage/meta/core/access/records.ts';
import type { Rows } from '../../../storage/meta/core/records/tables.ts';

export function mustManageUser(actor: Actor, name: string): void {
  if (!isUnrestrictedRoot(actor) && (name === rootUser.name || name === nobody.name))
    throw onlyRoot(`change or invite ${name}`);
}

export function mustAllowUserChange(rows: Rows, actor: Actor, request: UserChangeRequest): void {
  if (isUnrestrictedRoot(actor)) return;
  mustManageUser(actor, request.name);
  if (request.kind === 'add' && request.uid !== undefined) throw onlyRoot('choose the uid of a user');
  if (request.kind === 'remove' && (request.heir ?? request.movedTo) !== undefined)
    throw onlyRoot("give a user's files to another user");
  if (request.kind !== 'add' && request.kind !== 'groups') return;
  const current = rows.get(userTable, request.name)?.groups ?? [];
  for (const group of request.groups) {
    const gid = rows.get(userTable, group)?.uid;
    if (gid !== undefined && group !== request.name && !current.includes(gid))
      throw onlyRoot(`add a user to the private group of ${group}`);
  }
}

function onlyRoot(action: string): OffshoreError {
  return new OffshoreError('permission-denied', { hint: `Only root can ${action}.` });
}
