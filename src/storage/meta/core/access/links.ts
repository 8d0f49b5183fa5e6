// Stores the links of a closed cluster as rows, so that they can be listed and revoked individually. Also records when
// a key or link was last used.

import { limits } from '../../../../base/limits.ts';
import { wasRemovedSince } from '../accounts/lookup.ts';
import { vaultTable } from '../accounts/records.ts';
import { type Context, refusal } from '../context.ts';
import { liveKey, liveLink } from './actor.ts';
import type { ChangeOf } from './change.ts';
import { type ChangeRequester, leaderTimeOf, mustAccessFact, safeTimeOf } from './fact.ts';
import { mustTrustSymlinks } from './directory-identity.ts';
import { boundScope, lookUpShare, targetOf, wasRedirected } from './link-target.ts';
import { PermissionChecker } from './permission-checker.ts';
import { isRoot, mustUser } from './users.ts';
import { keyTable, type LinkRow, type LinkTarget, linkTable, userTable } from './records.ts';
import { type Actor, timeAfter } from '../../../../model/access.ts';
import type { Share } from '../../../../model/share.ts';
import type { Rows } from '../records/tables.ts';

/** A link is authorized on every use, against its creator's permissions at that time. */
export function addLink(
  context: Context,
  { id, hash, share, ends }: ChangeOf<'add-link'>,
  { actor, by }: ChangeRequester,
): void {
  const { draft } = context;
  if (actor === undefined || by?.kind !== 'key' || by.as !== undefined) throw refusal('permission-denied');
  if (draft.get(linkTable, id) !== undefined) throw refusal('exists');
  const user = mustUser(context, actor.name);
  const isLimited = context.level >= 5 && actor.scopes.length > 0;
  const linksMax = isLimited ? limits.linksPerUserMax / 2 : limits.linksPerUserMax;
  if (user.links >= linksMax)
    throw refusal('too-many', {
      hint: isLimited
        ? `A limited key cannot create links while its user has ${linksMax} or more. To list them: share --list`
        : `A user cannot have more than ${linksMax} links. To list them: share --list`,
    });
  const key =
    by.id === mustAccessFact(context).firstKey || draft.get(keyTable, by.id)?.use === 'browser' ? {} : { key: by.id };
  draft.put(linkTable, id, {
    user: actor.name,
    ...key,
    ...(context.level < 5
      ? {}
      : { target: mustTarget(draft, actor, share), ...('key' in key ? {} : { madeBy: by.id }) }),
    hash,
    share,
    ends,
    made: context.index,
    madeMs: leaderTimeOf(context).wallMs,
  });
  draft.put(userTable, actor.name, { ...user, links: user.links + 1 });
}

/**
 * The target that a new link of this user would be bound to. Throws if the user cannot reach it, or if another user
 * controls the path to it.
 */
export function mustTarget(rows: Rows, actor: Actor, share: Share): LinkTarget {
  new PermissionChecker(rows, actor).resolve(share.path, 'final-symlink');
  mustTrustSymlinks(rows, share.path, [actor.uid]);
  const target = targetOf(rows, share);
  if (target === undefined) throw refusal('not-found', { path: share.path });
  return target;
}

export function removeLink(context: Context, { id }: ChangeOf<'remove-link'>, { actor, by }: ChangeRequester): void {
  const link = context.draft.get(linkTable, id);
  const isOwn = link !== undefined && actor?.name === link.user && (actor.scopes.length === 0 || by?.id === link.key);
  if (link === undefined || (!isOwn && !isRoot(actor))) throw refusal('no-such-link', { link: id });
  dropLink(context, id, link);
}

/** From format level 5 on it also binds links of earlier levels to their targets. */
export function sweepLinks(context: Context, { ids }: ChangeOf<'forget-links'>): void {
  for (const id of ids) {
    const link = context.draft.get(linkTable, id);
    if (link === undefined) continue;
    if (liveLink(context.draft, id, safeTimeOf(context)) === undefined) dropLink(context, id, link);
    else if (context.level >= 5 && link.target === undefined) bind(context, id, link);
  }
}

/** A link stays bound to its directory, so it moves only if that directory is at the new path. */
export function moveLinks({ draft }: Context, { ids, from, to }: ChangeOf<'move-links'>): void {
  for (const id of ids) {
    const link = draft.get(linkTable, id);
    if (link?.target === undefined || !`${link.target.path}/`.startsWith(`${from}/`)) continue;
    const path = to + link.target.path.slice(from.length);
    const moved = { ...link, share: { ...link.share, path }, target: { ...link.target, path } };
    if (boundScope(draft, moved) !== undefined) draft.put(linkTable, id, moved);
  }
}

export function recordUse(context: Context, { used: { kind, id } }: ChangeOf<'note-use'>): void {
  const { draft } = context;
  const usedMs = leaderTimeOf(context).wallMs;
  const key = kind === 'key' ? liveKey(draft, id, leaderTimeOf(context)) : undefined;
  if (key !== undefined)
    draft.put(keyTable, id, {
      ...key,
      usedMs,
      ...(key.use === 'browser' ? { ends: timeAfter(leaderTimeOf(context), limits.browserKeyMs) } : {}),
    });
  if (kind === 'link' && draft.get(linkTable, id) !== undefined)
    draft.update(linkTable, id, (row) => ({ ...row, usedMs }));
}

/**
 * Revokes a link that was redirected, because the evidence lasts only as long as history. A link whose file or
 * directory is missing stays unbound.
 */
function bind(context: Context, id: string, link: LinkRow): void {
  const { draft } = context;
  const isMissing = link.share.kind !== 'write' && lookUpShare(draft, link.share)?.kind === 'vacant';
  const target = isMissing ? undefined : targetOf(draft, link.share);
  if (wasRedirected(draft, link)) dropLink(context, id, link);
  else if (target !== undefined) draft.put(linkTable, id, { ...link, target });
}

function dropLink({ draft }: Context, id: string, link: LinkRow): void {
  draft.remove(linkTable, id);
  draft.remove(vaultTable, `link ${id}`);
  if (!wasRemovedSince(draft, link.user, link.made))
    draft.update(userTable, link.user, (user) => ({ ...user, links: user.links - 1 }));
}
