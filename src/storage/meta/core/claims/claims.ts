// Records who holds each lock and upload session (format level 5), so that every user and credential has a limited
// share, and revoking a credential releases what it held. Resources acquired at a lower level have no claim: they count
// toward no share, and expire on their own.

import { limits } from '../../../../base/limits.ts';
import { count, maybe, struct, text } from '../../../../base/shape.ts';
import type { LeaderTime } from '../../../../model/access.ts';
import { liveKey, liveLink } from '../access/actor.ts';
import { table } from '../access/records.ts';
import { type Context, refusal } from '../context.ts';
import { utf8 } from '../records/key.ts';
import { type Rows, tableNumbers } from '../records/tables.ts';

const resources = {
  lock: { perUser: limits.locksPerUserMax, code: 'overloaded', noun: 'locks' },
  edit: { perUser: limits.editLockClaimsPerUserMax, code: 'too-many', noun: 'WebDAV locks' },
  upload: { perUser: limits.uploadSessionsMax, code: 'overloaded', noun: 'unfinished uploads' },
} as const;

/** `id` contains no space, and distinguishes the holders of one path. `path` is empty for an upload. */
export interface ClaimedResource {
  readonly resource: keyof typeof resources;
  readonly id: string;
  readonly path: string;
}

export interface Claim {
  readonly user: string;
  /** In the format of `requesterName`. */
  readonly credential?: string;
}

export const claimTable = table<ClaimedResource, Claim>(
  tableNumbers.claim,
  ({ resource, id, path }) => utf8(`${resource} ${id} ${path}`),
  struct<Claim>({ user: text, credential: maybe(text) }),
);

/** By `key CREDENTIAL RESOURCE`, `links USER RESOURCE` and `user USER RESOURCE`. */
export const claimCountTable = table<string, number>(tableNumbers.claimCount, utf8, count());

/** Throws if the current batch's user or credential has exhausted its share. */
export function claim(context: Context, claimed: ClaimedResource, user: string): void {
  const { draft, credential } = context;
  if (context.level < 5) return;
  const row = credential === undefined ? { user } : { user, credential };
  const { code, noun } = resources[claimed.resource];
  for (const { name, max, who } of countersOf(claimed.resource, row)) {
    const used = draft.get(claimCountTable, name) ?? 0;
    if (used >= max) throw refusal(code, { hint: `${who} cannot hold more than ${max} ${noun} at a time.` });
    draft.put(claimCountTable, name, used + 1);
  }
  draft.put(claimTable, claimed, row);
}

export function release({ draft, level }: Context, claimed: ClaimedResource): void {
  const row = level < 5 ? undefined : draft.get(claimTable, claimed);
  if (row === undefined) return;
  draft.remove(claimTable, claimed);
  for (const { name } of countersOf(claimed.resource, row)) {
    const remaining = (draft.get(claimCountTable, name) ?? 0) - 1;
    if (remaining > 0) draft.put(claimCountTable, name, remaining);
    else draft.remove(claimCountTable, name);
  }
}

/** Whether the key or link that acquired the resource has been revoked or has expired. */
export function isAbandoned(rows: Rows, claimed: ClaimedResource, now: LeaderTime): boolean {
  const credential = rows.get(claimTable, claimed)?.credential;
  return credential !== undefined && isRevoked(rows, credential, now);
}

/** False for names that are neither a key nor a link, such as the name of clients without a key. */
export function isRevoked(rows: Rows, credential: string, now: LeaderTime): boolean {
  const link = linkIdOf(credential);
  if (link !== undefined) return liveLink(rows, link, now) === undefined;
  return isKeyId(credential) && liveKey(rows, credential, now) === undefined;
}

export function isKeyId(credential: string): boolean {
  return /^[A-Z2-7]{20}$/.test(credential);
}

export function linkIdOf(credential: string): string | undefined {
  return credential.startsWith('link-') ? credential.slice('link-'.length) : undefined;
}

/** One credential gets a quarter of its user's share, and all links together half, so that guests cannot lock out the user. */
export function countersOf(
  resource: ClaimedResource['resource'],
  { user, credential }: Claim,
): readonly { readonly name: string; readonly max: number; readonly who: string }[] {
  const { perUser } = resources[resource];
  const all = { name: `user ${user} ${resource}`, max: perUser, who: 'One user' };
  if (credential === undefined) return [all];
  const own = { name: `key ${credential} ${resource}`, max: perUser / 4, who: 'One key or link' };
  if (linkIdOf(credential) === undefined) return [own, all];
  return [own, { name: `links ${user} ${resource}`, max: perUser / 2, who: 'The links of one user' }, all];
}
