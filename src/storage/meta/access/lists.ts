// Lists the access records in the state: nodes, users, keys, links and audit records. The route must authorize the
// caller.

import type { Ino } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import type { LeaderTime, Scope, Trust } from '../../../model/access.ts';
import { grantLevels, type SharedDirectoryInfo, type SharedDirectoryPage } from '../../../model/grant.ts';
import { isGrantee } from '../../../model/permission.ts';
import { liveKey, liveLink } from '../core/access/actor.ts';
import type { PermissionChecker } from '../core/access/permission-checker.ts';
import {
  type AccessFact,
  accountsFact,
  type AuditRow,
  auditTable,
  type KeyRow,
  type LinkRow,
  linkTable,
  nodesFact,
  userTable,
} from '../core/access/records.ts';
import { encryptionFact } from '../core/encryption/records.ts';
import { hex, readHex, readU64, u64 } from '../core/records/key.ts';
import { foundedFact } from '../core/records/records-facts.ts';
import { inodeTable } from '../core/records/records-names.ts';
import type { Rows } from '../core/records/tables.ts';
import { grantTable } from '../core/sharing/records.ts';
import { bodyBehind, type PinnedView } from '../pinned-view.ts';
import { pathOf } from '../query-names.ts';
import { toDisplayedText } from '../core/stored-texts.ts';

export function trustOf(rows: Rows, { changed, access, chunks, authority }: AccessFact): Trust {
  const encryption = rows.get(encryptionFact, 'only');
  return {
    changed,
    access,
    chunks,
    authority,
    nodes: rows.get(nodesFact, 'only') ?? [],
    ...(encryption && { encryption }),
  };
}

/** The user's valid keys, each with its id. */
export function keysOfUser(rows: Rows, user: string, now: LeaderTime): readonly (readonly [string, KeyRow])[] {
  return (rows.get(userTable, user)?.keys ?? []).flatMap((id) => {
    const key = liveKey(rows, id, now);
    return key === undefined ? [] : [[id, key] as const];
  });
}

/** A scope whose directory was removed has no path. */
export function scopesWithPaths(
  view: PinnedView,
  scopes: readonly Scope[],
): readonly { readonly path?: string; readonly rights: Scope['rights'] }[] {
  return scopes.map(({ ino, rights }) => {
    const path = pathOf(view, ino);
    return { ...(path === undefined ? {} : { path }), rights };
  });
}

export interface LinkPage {
  readonly links: readonly { readonly id: string; readonly row: LinkRow; readonly state: 'live' | 'ended' }[];
  readonly next?: string;
}

export async function linkPage(view: PinnedView, after: string | undefined, now: LeaderTime): Promise<LinkPage> {
  const rows = await view.scan(
    linkTable,
    after === undefined ? {} : { from: bodyBehind(hex(after)) },
    limits.listPageMax,
  );
  const links = rows.map(({ body, row }) => {
    const id = readHex(body, 0, body.length);
    return { id, row, state: liveLink(view, id, now) === undefined ? 'ended' : 'live' } as const;
  });
  const next = links.length < limits.listPageMax ? undefined : links.at(-1)?.id;
  return { links, ...(next === undefined ? {} : { next }) };
}

/** Links that are no longer valid and, from format level 5 on, links that are not bound to a target yet. */
export async function linksToSweep(
  view: PinnedView,
  after: string | undefined,
  now: LeaderTime,
): Promise<{ readonly ids: readonly string[]; readonly next: string | undefined }> {
  const { links, next } = await linkPage(view, after, now);
  const binds = (view.get(foundedFact, 'only')?.level ?? 0) >= 5;
  const due = links.filter(({ state, row }) => state === 'ended' || (binds && row.target === undefined));
  return { ids: due.map(({ id }) => id), next };
}

/** Newest first. */
export async function listAuditRecords(
  view: PinnedView,
  before: number | undefined,
): Promise<readonly (AuditRow & { readonly number: number })[]> {
  const rows = await view.scan(
    auditTable,
    { ...(before === undefined ? {} : { to: u64(before) }), order: 'descending' },
    limits.listPageDefault,
  );
  return rows.map(({ body, row }) => ({ number: readU64(body, 0), ...row, what: toDisplayedText(row.what) }));
}

/** With `permissions`, omits the directories that its user cannot list. */
export async function listSharedDirectories(
  view: PinnedView,
  after: Ino | undefined,
  permissions: PermissionChecker | undefined,
): Promise<SharedDirectoryPage> {
  const names = new Map(view.get(accountsFact, 'only')?.groups.map(({ id, name }) => [id, name]));
  const nameOf = (id: number): string => names.get(id) ?? String(id);
  const rows = await view.scan(grantTable, { from: u64((after ?? 0) + 1) }, limits.listPageMax);
  const directories = rows.flatMap(({ body, row: { grants } }): SharedDirectoryInfo[] => {
    const ino = readU64(body, 0) as Ino;
    const path = grants.length === 0 || permissions?.canList(ino) === false ? undefined : pathOf(view, ino);
    if (path === undefined) return [];
    const own = grants.filter((grant) => permissions !== undefined && isGrantee(permissions.actor, grant));
    const level = grantLevels.findLast((each) => own.some((grant) => grant.level === each));
    const owner = nameOf(view.get(inodeTable, ino)?.uid ?? 0);
    return [
      {
        path,
        owner,
        grants: grants.map((grant) => ({ to: grant.to, name: nameOf(grant.id), level: grant.level })),
        ...(level && { level }),
      },
    ];
  });
  const last = rows[limits.listPageMax - 1];
  return { directories, ...(last && { next: readU64(last.body, 0) as Ino }) };
}
