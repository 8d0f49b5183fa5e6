// Models the boundaries of buckets and shared directories, as specified in docs/sharing.md, "Moves, links and restores".
// The model's tree has no homes and no hard links; `../people` covers those.

import { type AccountView, assume, must } from './access.ts';
import { shareOf } from './grants.ts';
import { type Entry, entriesOf, isAtOrBelow, type Node, nodesIn, type ResolvedPath, type State } from './tree.ts';

export function isPrivate({ mode }: Pick<Node, 'mode'>): boolean {
  return (mode & 0o077) === 0;
}

/** The directories of the chain that have a boundary. */
export function boundariesIn(state: State, chain: readonly Node[]): readonly Node[] {
  const outermost = chain.findIndex((node) => shareOf(state, node) !== undefined);
  return chain.filter(
    (node, at) =>
      node.bucket !== undefined ||
      shareOf(state, node) !== undefined ||
      (outermost >= 0 && at > outermost && isPrivate(node)),
  );
}

/** The boundaries of `chain` that `other` lacks. The private directories of one user count as one. */
export function boundariesOnlyIn(state: State, chain: readonly Node[], other: readonly Node[]): readonly Node[] {
  const nameOf = (node: Node): unknown => shareOf(state, node) ?? (node.bucket ? node.identity : `private ${node.uid}`);
  const common = boundariesIn(state, other).map(nameOf);
  return boundariesIn(state, chain).filter((node) => !common.includes(nameOf(node)));
}

/** What a shared directory of the user contains moves with it, regardless of its owner. */
export function isAllOwn(view: AccountView, node: Node): boolean {
  const { state, account } = view;
  return (
    node.uid === account.uid &&
    (shareOf(state, node) !== undefined || [...node.children.values()].every((child) => isAllOwn(view, child)))
  );
}

export function needsCopy(view: AccountView, source: Entry, target: ResolvedPath): boolean {
  const { state, account } = view;
  const left = boundariesOnlyIn(state, source.ancestors, target.ancestors);
  const entered = boundariesOnlyIn(state, target.ancestors, source.ancestors);
  if (account.uid === 0 || left.length + entered.length === 0) return false;
  return !isAllOwn(view, source.node) || left.some(({ uid }) => uid !== account.uid);
}

/** Returns the copy that takes the place of a moved node. */
export function copyForMove(view: AccountView, source: Entry): Node {
  const { state, account } = view;
  for (const entry of entriesOf(state).filter(({ path }) => isAtOrBelow(path, source.path))) {
    must((shareOf(state, entry.node)?.grants.size ?? 0) === 0, 'a shared directory cannot be copied by a move');
    assume(entry.node.quota === undefined);
    if (entry.node.kind === 'file') view.mustRead(entry);
    else if (entry.node.kind === 'directory') view.list(entry.path);
    else must(view.allows(entry.ancestors, 'read') && !view.isDeniedByPolicy(entry), 'the link cannot be read');
  }
  const copy = structuredClone(source.node);
  for (const node of nodesIn(copy)) {
    state.nextId += 1;
    const gid = account.groups.includes(node.gid) ? node.gid : account.uid;
    Object.assign(node, { id: state.nextId, uid: account.uid, gid, movedUnreadAt: undefined, versionId: undefined });
  }
  return copy;
}
