// Finds users by uid and by external identity, and tells them from removed users of the same name. The list of users is
// short enough to search.

import type { LogIndex } from '../../../../base/ids.ts';
import { accountsFact, userTable } from '../access/records.ts';
import type { Rows } from '../records/tables.ts';
import { type ExternalIdentity, profileTable, removedUsersFact } from './records.ts';

export function userNameOf(rows: Rows, uid: number): string | undefined {
  return rows.get(accountsFact, 'only')?.users.find(({ id }) => id === uid)?.name;
}

/** Whether the uid is of a removed user, and of no current one. Removals below format level 6 left no record of it. */
export function isRemovedUid(rows: Rows, uid: number): boolean {
  return (rows.get(removedUsersFact, 'only') ?? []).some(({ id }) => id === uid) && userNameOf(rows, uid) === undefined;
}

/** Whether the user who had this name at `index` was removed, even if a new user has the name. */
export function wasRemovedSince(rows: Rows, name: string, index: LogIndex): boolean {
  return index <= (rows.get(profileTable, name)?.removedAt ?? 0);
}

/** The name under which history shows the author of a change. It never equals the name of another user. */
export function authorOf(rows: Rows, name: string, index: LogIndex): string {
  return wasRemovedSince(rows, name, index) && rows.get(userTable, name) !== undefined ? `${name} (removed)` : name;
}

export function userWithIdentity(rows: Rows, { issuer, subject }: ExternalIdentity): string | undefined {
  return rows.get(accountsFact, 'only')?.users.find(({ name }) => {
    const identity = rows.get(profileTable, name)?.identity;
    return identity?.issuer === issuer && identity.subject === subject;
  })?.name;
}
