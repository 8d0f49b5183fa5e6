// Finds users by uid and by external identity. The list of users is short enough to search.

import { accountsFact } from '../access/records.ts';
import type { Rows } from '../records/tables.ts';
import { type ExternalIdentity, profileTable } from './records.ts';

export function userNameOf(rows: Rows, uid: number): string | undefined {
  return rows.get(accountsFact, 'only')?.users.find(({ id }) => id === uid)?.name;
}

export function userWithIdentity(rows: Rows, { issuer, subject }: ExternalIdentity): string | undefined {
  return rows.get(accountsFact, 'only')?.users.find(({ name }) => {
    const identity = rows.get(profileTable, name)?.identity;
    return identity?.issuer === issuer && identity.subject === subject;
  })?.name;
}
