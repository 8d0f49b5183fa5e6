// Prevents users from shortening history by moving or copying (format level 5). No move is rejected. Instead the node
// carries the retention of its old directory, for as long as that directory would have kept it. Every operation that
// moves a node is handled here, when its change is recorded.

import type { Ino } from '../../../../base/ids.ts';
import { isAlmighty } from '../../../../model/permission.ts';
import type { Context } from '../context.ts';
import type { InodeDraft } from '../history/history.ts';
import type { Since } from '../records/record-parts.ts';
import { changeTable } from '../records/records-change.ts';
import { inodeTable, namesTable } from '../records/records-names.ts';
import { rootIno } from '../namespace/resolve.ts';
import { above, directoryOf, hasRules, lastNameOf, ruledBy, waysTo } from './retention.ts';
import { type Hold, holdsTable, inForce, type Kept, longer } from './holds.ts';

/** Call after an operation's change has been recorded. */
export function carryRetention(context: Context): void {
  const { draft, moved } = context;
  if (moved === undefined || context.level < 5 || !hasRules(draft)) return;
  for (const { ino, from } of moved) {
    // Most entries are removals, or renames within a directory.
    const hasOneName = draft.get(inodeTable, ino)?.links === 1 || draft.get(namesTable, ino) === undefined;
    if (hasOneName && from === directoryOf(draft, ino)) continue;
    const old = wayFrom(context, ino, from);
    if (old !== undefined) carry(context, ino, old);
    spreadRetention(context, ino);
  }
}

/** Propagates a node's retention to its ancestors, because apply cannot look inside a tree that is being removed. */
export function spreadRetention(context: Context, ino: Ino): void {
  const { draft, settings, age } = context;
  if (context.level < 5) return;
  const { carried, inside } = draft.get(holdsTable, ino) ?? {};
  const hold = merged([ruleOf(context, ino), inForce(carried, settings, age), inForce(inside, settings, age)]);
  if (hold === undefined) return;
  for (const directory of above(draft, ino))
    if (directory !== ino && directory !== rootIno) raise(context, directory, 'inside', hold);
}

/** Called when root sets the directory's retention explicitly. */
export function dropCarried({ draft }: Context, ino: Ino): void {
  const { carried, inside } = draft.get(holdsTable, ino) ?? {};
  if (carried === undefined) return;
  if (inside === undefined) draft.remove(holdsTable, ino);
  else draft.put(holdsTable, ino, { inside });
}

/**
 * A user's copy of a directory must not retain less than the cluster default. Root chose that for the original only.
 */
export function withoutShortRule({ actor, level, settings }: Context, node: InodeDraft): InodeDraft {
  if (level < 5 || node.kind !== 'directory' || node.retention === undefined) return node;
  if (actor === undefined || isAlmighty(actor)) return node;
  const { retention, ...rest } = node;
  const { ageMs = -1, versions = -1 } = retention;
  const left = {
    ...(ageMs < settings.historyAgeMs ? {} : { ageMs }),
    ...(versions < settings.historyVersions ? {} : { versions }),
  };
  return Object.keys(left).length === 0 ? rest : { ...rest, retention: left };
}

/** The node's former ancestors, nearest first. Undefined for a tree that was built detached, which has no history. */
function wayFrom({ draft }: Context, ino: Ino, from: Ino | Since): readonly Ino[] | undefined {
  if (typeof from === 'number') return [...above(draft, from)];
  if (draft.get(changeTable, from) === undefined) return undefined;
  const name = lastNameOf(draft, { since: from, ino });
  return name === undefined ? [] : [...above(draft, name.parent)];
}

function carry(context: Context, ino: Ino, old: readonly Ino[]): void {
  const { draft, settings, age } = context;
  const before = ruledBy(draft, settings, [ino, ...old]);
  const after = waysTo(draft, { kind: 'inode', ino })
    .map((way) => ruledBy(draft, settings, way))
    .reduce(longer);
  const owed = [
    { ...before, until: age + before.ageMs },
    ...old.map((directory) => draft.get(holdsTable, directory)?.carried),
  ].map((each) => inForce(each, settings, age));
  const hold = merged(owed.filter((each) => each !== undefined && !covers(after, each)));
  if (hold !== undefined) raise(context, ino, 'carried', hold);
}

/** A rule also protects against thinning and full disks, unless its purpose is to retain less. */
function covers(kept: Kept, owed: Kept): boolean {
  const losesRule = owed.source === 'rule' && kept.source === 'cluster' && owed.ageMs >= kept.ageMs;
  return kept.ageMs >= owed.ageMs && kept.versions >= owed.versions && !losesRule;
}

/** The directory's own rule, if it retains history longer than its parent does. */
function ruleOf({ draft, settings }: Context, ino: Ino): Hold | undefined {
  const inode = draft.get(inodeTable, ino);
  if (inode?.kind !== 'directory' || inode.retention?.ageMs === undefined) return undefined;
  const way = [...above(draft, ino)];
  const own = ruledBy(draft, settings, way);
  return own.ageMs > ruledBy(draft, settings, way.slice(1)).ageMs
    ? { ...own, until: Number.MAX_SAFE_INTEGER }
    : undefined;
}

function raise({ draft, settings, age }: Context, ino: Ino, part: 'carried' | 'inside', hold: Hold): void {
  const holds = draft.get(holdsTable, ino) ?? {};
  draft.put(holdsTable, ino, { ...holds, [part]: merged([inForce(holds[part], settings, age), hold]) });
}

function merged(holds: readonly (Hold | undefined)[]): Hold | undefined {
  let all: Hold | undefined;
  for (const hold of holds) {
    if (hold === undefined) continue;
    all = all === undefined ? hold : { ...longer(all, hold), until: Math.max(all.until, hold.until) };
  }
  return all;
}
