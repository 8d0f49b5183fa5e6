// Links of a closed cluster are rows, so that they can be listed and ended one by one. Also when a key or link was last used.

import { limits } from '../../../../base/limits.ts';
import { type Context, refusal } from '../context.ts';
import { liveLink, liveKey } from './actor.ts';
import type { ChangeOf } from './change.ts';
import { type Asking, momentOf, mustFact } from './fact.ts';
import { isRoot, mustUser } from './people.ts';
import { keyTable, type LinkRow, linkTable, userTable } from './records.ts';
import { later } from '../../../../model/access.ts';

/** What the link allows is judged at each use, by what its maker may do then. */
export function addLink(
  context: Context,
  { id, hash, share, ends }: ChangeOf<'add-link'>,
  { actor, by }: Asking,
): void {
  const { draft } = context;
  if (actor === undefined || by?.kind !== 'key' || by.as !== undefined) throw refusal('permission-denied');
  if (draft.get(linkTable, id) !== undefined) throw refusal('exists');
  const user = mustUser(context, actor.name);
  if (user.links >= limits.linksPerUserMax)
    throw refusal('too-many', {
      hint: `A user has at most ${limits.linksPerUserMax} links. To see them: share --list`,
    });
  const key =
    by.id === mustFact(context).firstKey || draft.get(keyTable, by.id)?.use === 'browser' ? {} : { key: by.id };
  draft.put(linkTable, id, {
    user: actor.name,
    ...key,
    hash,
    share,
    ends,
    made: context.index,
    madeMs: momentOf(context).wallMs,
  });
  draft.put(userTable, actor.name, { ...user, links: user.links + 1 });
}

export function removeLink(context: Context, { id }: ChangeOf<'remove-link'>, { actor, by }: Asking): void {
  const link = context.draft.get(linkTable, id);
  const isOwn = link !== undefined && actor?.name === link.user && (actor.scopes.length === 0 || by?.id === link.key);
  if (link === undefined || (!isOwn && !isRoot(actor))) throw refusal('no-such-link', { link: id });
  dropLink(context, id, link);
}

export function forgetLinks(context: Context, { ids }: ChangeOf<'forget-links'>): void {
  for (const id of ids) {
    const link = context.draft.get(linkTable, id);
    if (link !== undefined && liveLink(context.draft, id, momentOf(context)) === undefined) dropLink(context, id, link);
  }
}

export function noteUse(context: Context, { used: { kind, id } }: ChangeOf<'note-use'>): void {
  const { draft } = context;
  const usedMs = momentOf(context).wallMs;
  const key = kind === 'key' ? liveKey(draft, id, momentOf(context)) : undefined;
  if (key !== undefined)
    draft.put(keyTable, id, {
      ...key,
      usedMs,
      ...(key.use === 'browser' ? { ends: later(momentOf(context), limits.browserKeyMs) } : {}),
    });
  if (kind === 'link' && draft.get(linkTable, id) !== undefined)
    draft.update(linkTable, id, (row) => ({ ...row, usedMs }));
}

function dropLink({ draft }: Context, id: string, link: LinkRow): void {
  draft.remove(linkTable, id);
  draft.update(userTable, link.user, (user) => ({ ...user, links: user.links - 1 }));
}
