// Records the users who have lost `edit` on a shared directory (format level 6). They still own what they added there,
// and `model/permission.ts` keeps that ownership from opening the directory to them.

import type { Ino } from '../../../../base/ids.ts';
import type { Grant } from '../../../../model/grant.ts';
import type { AccessChange } from '../access/change.ts';
import { accountsFact, userTable } from '../access/records.ts';
import { reassignAbove, reassignChanged } from '../accounts/heirs.ts';
import { isRemovedUid } from '../accounts/lookup.ts';
import type { Context } from '../context.ts';
import type { Rows } from '../records/tables.ts';
import { granteeTable, grantTable } from './records.ts';

/** Applies a change of access. Leaving a group revokes its grants for that user, by whichever change it happens. */
export function followingGroups<Result>(context: Context, change: AccessChange, apply: () => Result): Result {
  const { draft, level } = context;
  if (level < 6) return apply();
  const rowOf = () => ('name' in change && change.name !== undefined ? draft.get(userTable, change.name) : undefined);
  const before = rowOf();
  const result = apply();
  const after = rowOf();
  if (before !== undefined && after !== undefined) {
    const left = before.groups.filter((gid) => !after.groups.includes(gid));
    for (const gid of [...left, ...after.groups.filter((each) => !before.groups.includes(each))])
      for (const { ino } of draft.get(granteeTable, gid) ?? []) {
        const isEdited = draft.get(grantTable, ino)?.grants.some((grant) => grant.id === gid && grant.level === 'edit');
        if (isEdited === true) addFormerEditors(context, ino, left.includes(gid) ? [before.uid] : []);
      }
  }
  reassignChanged(context);
  return result;
}

/** Call after the directory's grants have changed. The list is ignored for a user who is an editor again. */
export function addFormerEditors(context: Context, ino: Ino, uids: readonly number[]): void {
  const { draft } = context;
  const shared = draft.get(grantTable, ino);
  if (shared !== undefined && uids.length > 0) {
    const existing = new Set(draft.get(accountsFact, 'only')?.users.map(({ id }) => id));
    const former = [...new Set([...(shared.former ?? []), ...uids])].filter(
      (uid) => existing.has(uid) || isRemovedUid(draft, uid),
    );
    for (const each of shared.inos) draft.put(grantTable, each, { ...shared, former });
  }
  reassignAbove(context, ino);
}

/** The uids that a grant applies to. */
export function usersOf(rows: Rows, { to, id }: Pick<Grant, 'to' | 'id'>): readonly number[] {
  if (to === 'user') return [id];
  const users = rows.get(accountsFact, 'only')?.users ?? [];
  return users.flatMap((user) => (rows.get(userTable, user.name)?.groups.includes(id) === true ? [user.id] : []));
}
