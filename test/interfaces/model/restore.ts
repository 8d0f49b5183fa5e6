// Models a restore in place, which gives back owners and modes (docs/sharing.md, "Moves, links and restores").

import { type AccountView, assume, historyView, isAllowed, must, owns, readHistory } from './access.ts';
import { boundariesOnlyIn } from './boundaries.ts';
import { applyBucketRules, authorizeCreate, authorizeUnlink, mustBeRemovable } from './changes.ts';
import { type Entry, entriesOf, entryAt, isAtOrBelow, type Node, nodesIn, type State } from './tree.ts';

/**
 * Restores `path` from the state `earlier`. Returns false if the cluster may also reject the restore, for example because
 * some of the nodes have since moved.
 */
export function restoreInPlace(view: AccountView, path: string, earlier: State): boolean {
  const { account, state } = view;
  const [old, target] = [entryAt(earlier, path), view.resolve(path, 'keep')];
  assume(old !== undefined && target.path === path && account.rights === undefined && old.node.bucket === undefined);
  const isRoot = account.uid === 0;
  // Not modelled: in another folder, or over another user's name in a sticky directory, a restore is an ordinary copy.
  assume(
    isRoot ||
      (boundariesOnlyIn(state, old.ancestors, target.ancestors).length === 0 &&
        boundariesOnlyIn(state, target.ancestors, old.ancestors).length === 0 &&
        ((target.parent.mode & 0o1000) === 0 || old.node.uid === account.uid)),
  );
  let isCertain = isCertainlyReadable(view, old, earlier);
  authorizeCreate(view, target);
  if (target.node !== undefined) {
    authorizeUnlink(view, { ...target, node: target.node }, 'remove');
    must(target.node.kind !== 'directory' || view.may(target.node, 'w'), 'no write permission on the directory');
    assume(target.node.quota === undefined);
    mustBeRemovable(view, { ...target, node: target.node });
  }
  const restored = structuredClone(old.node);
  const subtree = entriesOf(earlier).filter((entry) => isAtOrBelow(entry.path, path));
  const currentParents = new Map(entriesOf(state).map(({ node, parent }) => [node.id, parent.id]));
  const chains = new Map<Node, readonly Node[]>([[old.parent, target.ancestors]]);
  const ids = new Map<Node, number>();
  for (const [at, node] of nodesIn(restored).entries()) {
    const entry = subtree[at] as Entry;
    const above = chains.get(entry.parent) ?? [];
    assume(node.quota === undefined && !node.isLocked);
    Object.assign(node, isRoot ? {} : restoredModes(view, node, above));
    chains.set(entry.node, [...above, node]);
    const isReadable = lettersOf(view, [...above, node]).includes('r');
    if (!isRoot && node.uid !== account.uid) {
      // What the user could not read in the history is left out or refused. What has moved since gets a mark.
      assume(at === 0 || !isReadable || isAllowed(() => must(isCertainlyReadable(view, entry, earlier), 'uncertain')));
      assume(currentParents.get(node.id) === entry.parent.id || view.isEditor(target.parent) || node.kind === 'file');
    }
    isCertain &&= !view.isDeniedByPolicy({ ancestors: [...entry.ancestors, entry.node], path: `${entry.path}/` });
    const isUnread = node.kind === 'file' && !owns(account, node) && !isReadable;
    Object.assign(node, { movedUnreadAt: isUnread ? state.step : undefined, versionId: undefined });
    state.nextId += 1;
    ids.set(node, state.nextId);
    if (!isRoot && state.movedByOthers.has(node.id)) state.movedByOthers.add(state.nextId);
  }
  for (const [node, id] of ids) node.id = id;
  target.parent.children.set(target.name, restored);
  // It keeps its modes in a private bucket, but a default retention applies.
  const { mode, gid } = restored;
  applyBucketRules(view, target, restored, { from: 'outside' });
  Object.assign(restored, { mode, gid });
  rebindScopes(state, path);
  for (const { ids, identity, lastPath } of state.shares) {
    const successor = entryAt(state, lastPath)?.node;
    const isGone = !nodesIn(state.root).some(({ id }) => id === ids[0]);
    if (isGone && isAtOrBelow(lastPath, path) && successor?.identity === identity) ids.unshift(successor.id);
  }
  return isCertain || isRoot;
}

/** Throws `Denied` if the user cannot read the old entry, and returns false if the cluster may refuse. */
function isCertainlyReadable(view: AccountView, { node, path }: Entry, earlier: State): boolean {
  const { account, state } = view;
  const current = entriesOf(state).find((entry) => entry.node.id === node.id);
  if (node.kind === 'file') return readHistory(earlier, state, account, path).isCertain;
  if (node.kind === 'symlink') return current?.path === path;
  const [then, withOldGrants] = [
    historyView(earlier, state, account),
    historyView(earlier, state, account, earlier.step),
  ];
  must(then.may(then.entry(path, 'keep').node, 'r'), 'the directory was not readable');
  if (current !== undefined)
    must(view.may(view.entry(current.path, 'keep').node, 'r'), 'the directory is not readable');
  return current?.path === path && isAllowed(() => withOldGrants.list(path));
}

/** Another user's node keeps its current mode if the old one would open it further. */
function restoredModes(view: AccountView, old: Node, above: readonly Node[]): Partial<Node> {
  const current = { ...old, ...view.state.lastModes.get(old.id) };
  const [had, has] = [lettersOf(view, [...above, old]), lettersOf(view, [...above, current])];
  const widens =
    (old.mode & ~current.mode & 0o6077) !== 0 || (current.mode & ~old.mode & 0o1000) !== 0 || old.gid !== current.gid;
  const gains = had.some((letter) => !has.includes(letter)) || (!had.includes('r') && widens);
  return gains && current.uid !== view.account.uid ? { uid: current.uid, gid: current.gid, mode: current.mode } : {};
}

function lettersOf({ grants }: AccountView, chain: readonly Node[]): readonly string[] {
  return grants.mayEnter(chain.slice(0, -1)) ? [...'rwx'].filter((letter) => grants.may(chain, letter)) : [];
}

/**
 * If the directory of a scoped key was removed, rebinds the key to a restored directory that has the same identity and
 * is at the scope's original or most recent path.
 */
function rebindScopes(state: State, restored: string): void {
  const entries = entriesOf(state);
  for (const scope of state.scopes.values()) {
    if (entries.some(({ node }) => node.id === scope.id)) continue;
    const successor = entries.find(
      ({ path, node }) =>
        isAtOrBelow(path, restored) &&
        node.identity === scope.identity &&
        [scope.lastPath, scope.firstPath].includes(path),
    );
    if (successor !== undefined) scope.id = successor.node.id;
  }
}
