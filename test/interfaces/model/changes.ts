// Models the authorization and effect of changes made through the shell, mounts, WebDAV, the console and upload links.
// Each operation mutates the state of its view or throws `Denied`.

import { assume, has, must, owns, readPast, View } from './access.ts';
import {
  bucketAt,
  bytesIn,
  type Entry,
  entriesOf,
  entryAt,
  isAtOrBelow,
  type Node,
  newNode,
  nodesIn,
  type Place,
  type State,
} from './tree.ts';

const [setGid, sticky] = [0o2000, 0o1000];

export interface Write {
  readonly content: string;
  /** If undefined, the default mode depends on the parent directory. */
  readonly mode: number | undefined;
  readonly mtimeMs: number | undefined;
  /**
   * `open` behaves like open(2): it requires write permission on an existing file and keeps its mode. `put` can replace
   * the file instead.
   */
  readonly how: 'open' | 'put';
}

export function write(view: View, path: string, { content, mode, mtimeMs, how }: Write): void {
  const { account } = view;
  const place = view.reach(path, 'follow');
  const old = place.node;
  must(old?.kind !== 'directory', 'the path is a directory');
  must(!old?.isLocked, 'the file is locked');
  const isWritable = old !== undefined && has(account, old, 'w') && view.grants(place.ancestors, 'write');
  if (old !== undefined && !isWritable) {
    must(how === 'put', 'no write permission on the file');
    mustUnlink(view, { ...place, node: old }, 'write');
  }
  const isInPlace = old !== undefined && (owns(account, old) || has(account, old, 'w'));
  if (old === undefined) mustCreate(view, place);
  const node = isInPlace
    ? old
    : create(view, place, { kind: 'file', mode: mode ?? 0o644 | inheritedGroupBits(place, 0o060) });
  const before = old?.mode;
  // Replacing another user's file must not widen its permissions by default, or through a key that cannot read.
  if (old !== undefined && !isInPlace) {
    if (mode === undefined)
      Object.assign(node, { mode: old.mode & 0o777, gid: account.groups.includes(old.gid) ? old.gid : node.gid });
    else if (!view.grants(place.ancestors, 'read')) node.mode &= old.mode | 0o700;
  }
  if (isInPlace && how === 'put' && mode !== undefined && owns(account, old))
    node.mode = view.grants(place.ancestors, 'read') ? mode : mode & (old.mode | 0o700);
  Object.assign(node, { content, mtimeMs, versionId: undefined });
  applyBucketRules(place, node, { from: 'outside', replacedMode: before });
}

export function makeDirectory(view: View, path: string, mode: number | undefined): void {
  const place = view.reach(path, 'keep');
  must(place.node === undefined, 'the path already exists');
  mustCreate(view, place);
  applyBucketRules(
    place,
    create(view, place, { kind: 'directory', mode: mode ?? 0o755 | inheritedGroupBits(place, 0o070) }),
    {
      from: 'outside',
    },
  );
}

export function makeSymlink(view: View, target: string, path: string): void {
  const place = view.reach(path, 'keep');
  must(place.node === undefined, 'the path already exists');
  mustCreate(view, place);
  create(view, place, { kind: 'symlink', mode: 0o777, content: target });
}

export function remove(view: View, path: string, what: 'tree' | 'entry'): void {
  const entry = view.entry(path, 'keep');
  const isTree = entry.node.children.size > 0;
  must(what === 'tree' || !isTree, 'the directory is not empty');
  mustUnlink(view, entry, 'remove');
  must(!isTree || has(view.account, entry.node, 'w'), 'no write permission on the directory');
  mustBeRemovable(view, entry);
  assume(entry.node.bucket === undefined);
  entry.parent.children.delete(entry.name);
}

/** `keeps mode` models WebDAV, which treats a MOVE onto an existing file as an editor's save. */
export function rename(view: View, from: string, to: string, over: 'never' | 'replaces' | 'keeps mode'): void {
  const { account, state } = view;
  const [source, target] = [view.entry(from, 'keep'), view.reach(to, 'keep')];
  const { node } = source;
  assume(
    source.path !== target.path && (target.node === undefined || (target.node.kind === 'file' && node.kind === 'file')),
  );
  must(!isAtOrBelow(target.path, source.path), 'a directory cannot move into itself');
  must(target.node === undefined || over !== 'never', 'the path already exists');
  mustUnlink(view, source, 'remove');
  must(
    node.kind !== 'directory' || source.parent === target.parent || has(account, node, 'w'),
    'no write permission on the directory',
  );
  mustBeRemovable(view, source);
  // Not modelled: an empty directory under a denied prefix can be moved only to some destinations.
  assume(
    node.kind !== 'directory' ||
      !view.isDeniedByPolicy({ ancestors: [...source.ancestors, node], path: `${source.path}/` }),
  );
  if (target.node === undefined) mustCreate(view, target);
  else mustUnlink(view, { ...target, node: target.node }, 'write');
  must(!target.node?.isLocked, 'the replaced file is locked');
  must(
    node.kind !== 'file' || !view.isDeniedByPolicy(source) || view.isDeniedByPolicy(target),
    'the move would escape the bucket policy',
  );
  assume(node.bucket === undefined && (view.grants(source.ancestors, 'read') || source.parent === target.parent));
  if (target.node !== undefined && over === 'keeps mode' && node.uid === account.uid) {
    assume(account.uid !== 0 && account.groups.includes(target.node.gid) && view.grants(target.ancestors, 'read'));
    Object.assign(node, { mode: target.node.mode & 0o777, gid: target.node.gid });
  }
  assume(target.node === undefined || over !== 'keeps mode' || account.uid !== 0);
  node.versionId = undefined;
  source.parent.children.delete(source.name);
  target.parent.children.set(target.name, node);
  node.movedUnreadAt = owns(account, node) || has(account, node, 'r') ? undefined : state.step;
  applyBucketRules(target, node, {
    from: bucketAt(source)?.top === bucketAt(target)?.top ? 'inside' : 'outside',
    replacedMode: target.node?.mode,
  });
}

/**
 * Copies a file to a new path. `preserve` models WebDAV and the console, which keep the source's group if the user is
 * a member.
 */
export function copy(view: View, from: string, to: string, group: 'inherit' | 'preserve'): void {
  const { account } = view;
  const [source, target] = [view.entry(from, 'keep'), view.reach(to, 'keep')];
  assume(source.node.kind === 'file' && target.node === undefined);
  const content = view.mustRead(source);
  mustCreate(view, target);
  const node = create(view, target, { kind: 'file', mode: source.node.mode, content });
  if (group === 'preserve') node.gid = account.groups.includes(source.node.gid) ? source.node.gid : account.uid;
  applyBucketRules(target, node, { from: 'outside' });
}

export function chmod(view: View, path: string, mode: number): void {
  const { account } = view;
  const entry = view.entry(path, 'follow');
  const { node, ancestors } = entry;
  const nodes = [...ancestors, node];
  assume(mode !== node.mode);
  must(owns(account, node) && view.grants(nodes, 'write'), 'only the owner can change the mode');
  const given = account.uid === 0 || account.groups.includes(node.gid) ? mode : mode & ~setGid;
  const widens = (given & ~node.mode & 0o6077) !== 0 || (node.mode & ~given & sticky) !== 0;
  must(
    !widens || (view.grants(nodes, 'read') && (node.kind === 'file' || view.grants(nodes, 'list'))),
    'a key without the read right cannot widen permissions',
  );
  assume(!widens || !view.isDeniedByPolicy({ ancestors: nodes, path: `${entry.path}/` }));
  const needed = node.isLocked ? 0o400 : holdsLocks(entry) ? 0o500 : 0;
  must((given & needed) === needed, 'locked versions must stay readable');
  node.mode = given;
}

export function touch(view: View, path: string, mtimeMs: number): void {
  const { node, ancestors } = view.entry(path, 'follow');
  assume(node.kind === 'file');
  must(owns(view.account, node) && view.grants(ancestors, 'write'), 'only the owner can set the modification time');
  node.mtimeMs = mtimeMs;
}

/**
 * Restores `path` from the state `then`. Returns false if the cluster may also reject the restore, for example because
 * some of the nodes have since moved.
 */
export function restore(view: View, path: string, then: State): boolean {
  const { account, state } = view;
  const [old, target] = [entryAt(then, path), view.reach(path, 'keep')];
  assume(old !== undefined && target.path === path && account.rights === undefined && old.node.bucket === undefined);
  const inside = entriesOf(then).filter((entry) => isAtOrBelow(entry.path, path));
  const present = entriesOf(state);
  let isCertain = true;
  for (const entry of inside) {
    const now = present.find(({ node }) => node.id === entry.node.id);
    if (entry.node.kind === 'file') isCertain = readPast(then, state, account, entry.path).isCertain && isCertain;
    if (entry.node.kind === 'directory') new View(then, account).list(entry.path);
    if (entry.node.kind === 'directory' && now !== undefined) view.list(now.path);
    isCertain &&=
      now?.path === entry.path &&
      !view.isDeniedByPolicy({ ancestors: [...entry.ancestors, entry.node], path: `${entry.path}/` });
  }
  mustCreate(view, target);
  if (target.node !== undefined) {
    mustUnlink(view, { ...target, node: target.node }, 'remove');
    must(target.node.kind !== 'directory' || has(account, target.node, 'w'), 'no write permission on the directory');
    assume(target.node.quota === undefined);
    mustBeRemovable(view, { ...target, node: target.node });
  }
  const top = structuredClone(old.node);
  for (const node of nodesIn(top)) {
    assume(node.quota === undefined && !node.isLocked);
    state.nextId += 1;
    Object.assign(node, { id: state.nextId, movedUnreadAt: undefined, versionId: undefined });
    if (account.uid !== 0)
      Object.assign(node, { uid: account.uid, gid: account.groups.includes(node.gid) ? node.gid : account.uid });
  }
  target.parent.children.set(target.name, top);
  applyBucketRules(target, top, { from: 'outside', replacedMode: target.node?.mode });
  rebindScopes(state, path);
  return isCertain || account.uid === 0;
}

/** A step must not increase the size of a directory beyond its quota. */
export function mustKeepQuotas(before: State, after: State): void {
  const earlier = nodesIn(before.root);
  for (const node of nodesIn(after.root)) {
    const old = earlier.find(({ id }) => id === node.id);
    if (node.quota !== undefined && old !== undefined)
      must(bytesIn(node) <= Math.max(node.quota, bytesIn(old)), 'quota exceeded');
  }
}

export function mustUnlink(view: View, { parent, node, ancestors }: Entry, right: 'remove' | 'write'): void {
  const { account } = view;
  must(has(account, parent, 'wx'), 'no write permission on the parent');
  must((parent.mode & sticky) === 0 || owns(account, parent) || owns(account, node), 'the parent is sticky');
  must(view.grants(ancestors, right), `the key lacks the ${right} right for this path`);
}

export function create(
  { state, account }: View,
  { parent, name }: Place,
  fields: Pick<Node, 'kind' | 'mode'> & Partial<Node>,
): Node {
  const inherits = (parent.mode & setGid) !== 0;
  const node = newNode(state, { uid: account.uid, gid: inherits ? parent.gid : account.uid, ...fields });
  if (inherits && node.kind === 'directory') node.mode |= setGid;
  parent.children.set(name, node);
  return node;
}

function mustCreate(view: View, place: Place): void {
  must(has(view.account, place.parent, 'wx'), 'no write permission on the parent');
  must(view.grants(place.ancestors, 'write'), 'the key lacks the write right for this path');
  must(bucketAt(place) === undefined || !place.name.startsWith('.s3~'), 'the name is reserved for S3');
  assume(!place.name.startsWith('.s3~'));
}

function mustBeRemovable(view: View, entry: Entry): void {
  const { node } = entry;
  must(!node.isLocked && !holdsLocks(entry), 'object lock');
  must(node.quota === undefined || view.account.uid === 0, 'only root can remove or move a directory with a quota');
  const hidesDenied =
    node.children.size > 0 && view.isDeniedByPolicy({ ancestors: [...entry.ancestors, node], path: `${entry.path}/` });
  must(!hidesDenied, 'the bucket policy denies reading below it');
}

function holdsLocks(entry: Entry): boolean {
  const settings = entry.node.bucket ?? bucketAt(entry)?.settings;
  const isEmpty = entry.node.children.size === 0;
  // The hidden directories of a bucket also count, but the model does not track them.
  assume(entry.node.bucket === undefined || !isEmpty);
  return settings !== undefined && settings.lock !== 'none' && !isEmpty;
}

/** The group permissions that a node created without a mode inherits from a group-writable setgid directory. */
function inheritedGroupBits({ parent }: Place, bits: number): number {
  return (parent.mode & 0o2020) === 0o2020 ? parent.mode & bits : 0;
}

/** Applies a bucket's default retention and permission rules to a node added through an interface other than S3. */
function applyBucketRules(
  place: Place,
  node: Node,
  { from, replacedMode = 0 }: { readonly from: 'inside' | 'outside'; readonly replacedMode?: number | undefined },
): void {
  const bucket = bucketAt(place);
  if (bucket === undefined || node.kind === 'symlink') return;
  const { top, settings } = bucket;
  must(
    settings.lock !== 'by default' || node.children.size === 0,
    'a non-empty directory cannot be added to a bucket with a default retention',
  );
  if (node.kind === 'file' && settings.lock === 'by default' && node.content !== '') node.isLocked = true;
  if (from === 'inside' || (top.mode & 4) !== 0) return;
  const [others, former] = [node.mode & 7, replacedMode & 7];
  // Others keep search permission on an empty directory, but not on a tree, whose contents keep their own modes.
  const kept = node.children.size > 0 ? (former < 4 ? 0 : former) : former | (node.kind === 'directory' ? 1 : 0);
  if ((others & ~kept) === 0) return;
  const inherited = node.kind === 'directory' ? top.mode & setGid : 0;
  node.mode = (node.mode & (~7 | kept)) | inherited;

  if (node.gid === top.gid || (node.gid === place.parent.gid && (place.parent.mode & setGid) !== 0)) return;
  // Members of the bucket's group had access as "others", so those permissions become the group permissions.
  node.gid = top.gid;
  node.mode = (node.mode & ~0o2070) | (others << 3) | inherited;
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
