// Prevents users from shortening history by moving or copying (format level 5). No move is rejected. Instead the node
// carries the retention of its old directory, for as long as that directory would have kept it. Every operation that
// moves a node is handled here, when its change is recorded.

import type { Ino } from '../../../../base/ids.ts';
import { isUnrestrictedRoot } from '../../../../model/permission.ts';
import type { Context } from '../context.ts';
import type { InodeDraft } from '../history/history.ts';
import type { Since } from '../records/record-parts.ts';
import { changeTable } from '../records/records-change.ts';
import { inodeTable, namesTable } from '../records/records-names.ts';
import { rootIno } from '../namespace/resolve.ts';
import { above, directoryOf, hasRules, lastNameOf, ruledBy, waysTo } from './retention.ts';
import { type RetentionHold, holdsTable, activeHold, type EffectiveRetention, longerRetention } from './holds.ts';

/** Call after an operation's change has been recorded. */
export function carryRetention(context: Context): void {
  const { draft, moved } = context;
  if (moved === undefined || context.level < 5 || !hasRules(draft)) return;
  for (const { ino, from } of moved) {
    // Most entries are removals, or renames within a directory.
    const hasOneName = draft.get(inodeTable, ino)?.links === 1 || draft.get(namesTable, ino) === undefined;
    if (hasOneName && from === directoryOf(draft, ino)) continue;
    const old = formerAncestors(context, ino, from);
    if (old !== undefined) carry(context, ino, old);
    propagateRetention(context, ino);
  }
}

/** Propagates a node's retention to its ancestors, because apply cannot look inside a tree that is being removed. */
export function propagateRetention(context: Context, ino: Ino): void {
  const { draft, settings, age } = context;
  if (context.level < 5) return;
  const { carried, inside } = draft.get(holdsTable, ino) ?? {};
  const hold = merged([ruleOf(context, ino), activeHold(carried, settings, age), activeHold(inside, settings, age)]);
  if (hold === undefined) return;
  for (const directory of above(draft, ino))
    if (directory !== ino && directory !== rootIno) extendHold(context, directory, 'inside', hold);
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
  if (actor === undefined || isUnrestrictedRoot(actor)) return node;
  const { retention, ...rest } = node;
  const { ageMs = -1, versions = -1 } = retention;
  const remaining = {
    ...(ageMs < settings.historyAgeMs ? {} : { ageMs }),
    ...(versions < settings.historyVersions ? {} : { versions }),
  };
  return Object.keys(remaining).length === 0 ? rest : { ...rest, retention: remaining };
}

/** The node's former ancestors, nearest first. Undefined for a tree that was built detached, which has no history. */
function formerAncestors({ draft }: Context, ino: Ino, from: Ino | Since): readonly Ino[] | undefined {
  if (typeof from === 'number') return [...above(draft, from)];
  if (draft.get(changeTable, from) === undefined) return undefined;
  const name = lastNameOf(draft, { since: from, ino });
  return name === undefined ? [] : [...above(draft, name.parent)];
}

function carry(context: Context, ino: Ino, old: readonly Ino[]): void {
  const { draft, settings, age } = context;
  const before = ruledBy(draft, settings, [ino, ...old]);
  const after = waysTo(draft, { kind: 'inode', ino })
    .map((ancestors) => ruledBy(draft, settings, ancestors))
    .reduce(longerRetention);
  const required = [
    { ...before, until: age + before.ageMs },
    ...old.map((directory) => draft.get(holdsTable, directory)?.carried),
  ].map((each) => activeHold(each, settings, age));
  const hold = merged(required.filter((each) => each !== undefined && !covers(after, each)));
  if (hold !== undefined) extendHold(context, ino, 'carried', hold);
}

/** A rule also protects against thinning and full disks, unless its purpose is to retain less. */
function covers(actual: EffectiveRetention, required: EffectiveRetention): boolean {
  const losesRule = required.source === 'rule' && actual.source === 'cluster' && required.ageMs >= actual.ageMs;
  return actual.ageMs >= required.ageMs && actual.versions >= required.versions && !losesRule;
}

/** The directory's own rule, if it retains history longer than its parent does. */
function ruleOf({ draft, settings }: Context, ino: Ino): RetentionHold | undefined {
  const inode = draft.get(inodeTable, ino);
  if (inode?.kind !== 'directory' || inode.retention?.ageMs === undefined) return undefined;
  const ancestors = [...above(draft, ino)];
  const own = ruledBy(draft, settings, ancestors);
  return own.ageMs > ruledBy(draft, settings, ancestors.slice(1)).ageMs
    ? { ...own, until: Number.MAX_SAFE_INTEGER }
    : undefined;
}

function extendHold(
  { draft, settings, age }: Context,
  ino: Ino,
  part: 'carried' | 'inside',
  hold: RetentionHold,
): void {
  const holds = draft.get(holdsTable, ino) ?? {};
  draft.put(holdsTable, ino, { ...holds, [part]: merged([activeHold(holds[part], settings, age), hold]) });
}

function merged(holds: readonly (RetentionHold | undefined)[]): RetentionHold | undefined {
  let all: RetentionHold | undefined;
  for (const hold of holds) {
    if (hold === undefined) continue;
    all = all === undefined ? hold : { ...longerRetention(all, hold), until: Math.max(all.until, hold.until) };
  }
  return all;
}
