// Models the authorization and effect of changes made through the shell, mounts, WebDAV, the console and upload links.
// Each operation mutates the state of its view or throws `Denied`.

import { boundariesIn, copyForMove, isAllOwn, isPrivate, needsCopy } from './boundaries.ts';
import { hasPermission, levels, shareOf } from './grants.ts';
import { type AccountView, assume, must, owns } from './access.ts';
import {
  bucketAt,
  bytesIn,
  type Entry,
  isAtOrBelow,
  type Node,
  newNode,
  nodesIn,
  type ResolvedPath,
  type State,
  type User,
} from './tree.ts';

const [setGid, sticky] = [0o2000, 0o1000];

export interface WriteOptions {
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

export function write(view: AccountView, path: string, { content, mode, mtimeMs, how }: WriteOptions): void {
  const { account } = view;
  const resolved = view.resolve(path, 'follow');
  const old = resolved.node;
  must(old?.kind !== 'directory', 'the path is a directory');
  must(!old?.isLocked, 'the file is locked');
  const isWritable = old !== undefined && view.may(old, 'w') && view.allows(resolved.ancestors, 'write');
  if (old !== undefined && !isWritable) {
    must(how === 'put', 'no write permission on the file');
    authorizeUnlink(view, { ...resolved, node: old }, 'write');
  }
  const isInPlace = old !== undefined && (owns(account, old) || view.may(old, 'w'));
  if (old === undefined) authorizeCreate(view, resolved);
  const node = isInPlace
    ? old
    : create(view, resolved, { kind: 'file', mode: mode ?? 0o644 | inheritedGroupBits(resolved, 0o060) });
  const before = old?.mode;
  const mayRead = view.allows(resolved.ancestors, 'read') && !view.isDeniedByPolicy(resolved);
  // Replacing another user's file must not widen its permissions by default, or through a key that cannot read.
  if (old !== undefined && !isInPlace) {
    if (mode === undefined)
      Object.assign(node, { mode: old.mode & 0o777, gid: account.groups.includes(old.gid) ? old.gid : node.gid });
    else if (!mayRead) node.mode &= old.mode | 0o700;
  }
  if (isInPlace && how === 'put' && mode !== undefined && owns(account, old))
    node.mode = mayRead ? mode : mode & (old.mode | 0o700);
  Object.assign(node, { content, mtimeMs, versionId: undefined });
  applyBucketRules(view, resolved, node, { from: 'outside', replacedMode: before });
}

export function createDirectory(view: AccountView, path: string, mode: number | undefined): void {
  const resolved = view.resolve(path, 'keep');
  must(resolved.node === undefined, 'the path already exists');
  authorizeCreate(view, resolved);
  applyBucketRules(
    view,
    resolved,
    create(view, resolved, { kind: 'directory', mode: mode ?? 0o755 | inheritedGroupBits(resolved, 0o070) }),
    {
      from: 'outside',
    },
  );
}

export function createSymlink(view: AccountView, target: string, path: string): void {
  const resolved = view.resolve(path, 'keep');
  must(resolved.node === undefined, 'the path already exists');
  authorizeCreate(view, resolved);
  create(view, resolved, { kind: 'symlink', mode: 0o777, content: target });
}

export function remove(view: AccountView, path: string, what: 'tree' | 'entry'): void {
  const entry = view.entry(path, 'keep');
  const isTree = entry.node.children.size > 0;
  must(what === 'tree' || !isTree, 'the directory is not empty');
  authorizeUnlink(view, entry, 'remove');
  const isHost = boundariesIn(view.state, entry.ancestors).some(({ uid }) => uid === view.account.uid);
  must(!isTree || isHost || view.may(entry.node, 'w'), 'no write permission on the directory');
  mustBeRemovable(view, entry);
  assume(entry.node.bucket === undefined);
  entry.parent.children.delete(entry.name);
}

/** `keeps mode` models WebDAV, which treats a MOVE onto an existing file as an editor's save. */
export function rename(
  view: AccountView,
  from: string,
  to: string,
  overwrite: 'never' | 'replaces' | 'keeps mode',
): void {
  const { account, state } = view;
  const [source, target] = [view.entry(from, 'keep'), view.resolve(to, 'keep')];
  const { node } = source;
  assume(
    source.path !== target.path && (target.node === undefined || (target.node.kind === 'file' && node.kind === 'file')),
  );
  must(!isAtOrBelow(target.path, source.path), 'a directory cannot move into itself');
  must(target.node === undefined || overwrite !== 'never', 'the path already exists');
  authorizeUnlink(view, source, 'remove');
  must(
    node.kind !== 'directory' || source.parent === target.parent || view.may(node, 'w'),
    'no write permission on the directory',
  );
  mustBeRemovable(view, source);
  // Not modelled: an empty directory under a denied prefix can be moved only to some destinations.
  assume(
    node.kind !== 'directory' ||
      !view.isDeniedByPolicy({ ancestors: [...source.ancestors, node], path: `${source.path}/` }),
  );
  if (target.node === undefined) authorizeCreate(view, target);
  else authorizeUnlink(view, { ...target, node: target.node }, 'write');
  must(!target.node?.isLocked, 'the replaced file is locked');
  must(
    node.kind !== 'file' || !view.isDeniedByPolicy(source) || view.isDeniedByPolicy(target),
    'the move would escape the bucket policy',
  );
  assume(node.bucket === undefined && (view.allows(source.ancestors, 'read') || source.parent === target.parent));
  const placed = needsCopy(view, source, target) ? copyForMove(view, source) : node;
  assume(placed === node || target.node === undefined || overwrite !== 'keeps mode');
  if (target.node !== undefined && overwrite === 'keeps mode' && node.uid === account.uid) {
    assume(account.uid !== 0 && account.groups.includes(target.node.gid) && view.allows(target.ancestors, 'read'));
    Object.assign(node, { mode: target.node.mode & 0o777, gid: target.node.gid });
  }
  assume(target.node === undefined || overwrite !== 'keeps mode' || account.uid !== 0);
  node.versionId = undefined;
  if (source.parent !== target.parent && placed === node) markIfForeign(view, source);
  source.parent.children.delete(source.name);
  target.parent.children.set(target.name, placed);
  placed.movedUnreadAt = owns(account, placed) || view.may(placed, 'r') ? undefined : state.step;
  applyBucketRules(view, target, placed, {
    from: placed === node && bucketAt(source)?.bucketRoot === bucketAt(target)?.bucketRoot ? 'inside' : 'outside',
    replacedMode: target.node?.mode,
  });
}

/**
 * Copies a file to a new path. `preserve` models WebDAV and the console, which keep the source's group if the user is
 * a member.
 */
export function copy(view: AccountView, from: string, to: string, group: 'inherit' | 'preserve'): void {
  const { account } = view;
  const [source, target] = [view.entry(from, 'keep'), view.resolve(to, 'keep')];
  assume(source.node.kind === 'file' && target.node === undefined);
  const content = view.mustRead(source);
  authorizeCreate(view, target);
  const node = create(view, target, { kind: 'file', mode: source.node.mode, content });
  if (group === 'preserve') node.gid = account.groups.includes(source.node.gid) ? source.node.gid : account.uid;
  applyBucketRules(view, target, node, { from: 'outside' });
}

export function chmod(view: AccountView, path: string, mode: number): void {
  const { account } = view;
  const entry = view.entry(path, 'follow');
  const { node, ancestors } = entry;
  const nodes = [...ancestors, node];
  assume(mode !== node.mode);
  must(!view.isViewer(node), 'a viewer cannot change anything');
  must(owns(account, node) && view.allows(nodes, 'write'), 'only the owner can change the mode');
  const effectiveMode = account.uid === 0 || account.groups.includes(node.gid) ? mode : mode & ~setGid;
  const widens = (effectiveMode & ~node.mode & 0o6077) !== 0 || (node.mode & ~effectiveMode & sticky) !== 0;
  must(
    !widens || (view.allows(nodes, 'read') && (node.kind === 'file' || view.allows(nodes, 'list'))),
    'a key without the read right cannot widen permissions',
  );
  assume(!widens || !view.isDeniedByPolicy({ ancestors: nodes, path: `${entry.path}/` }));
  const needed = node.isLocked ? 0o400 : holdsLocks(entry) ? 0o500 : 0;
  must((effectiveMode & needed) === needed, 'locked versions must stay readable');
  const isGuest = ancestors.some((each) => each.uid !== account.uid && shareOf(view.state, each) !== undefined);
  must(
    account.uid === 0 || !isGuest || isPrivate(node) || !isPrivate({ mode }) || isAllOwn(view, node),
    "a private directory would hide other users' files",
  );
  node.mode = effectiveMode;
}

export function touch(view: AccountView, path: string, mtimeMs: number): void {
  const { node, ancestors } = view.entry(path, 'follow');
  assume(node.kind === 'file');
  must(!view.isViewer(node) && view.allows(ancestors, 'write'), 'the key or the grant does not allow changes');
  must(owns(view.account, node) || view.isEditor(node), 'only the owner and editors can set the modification time');
  node.mtimeMs = mtimeMs;
}

/** Without `level`, revokes the grant. `uids` are the users whom `id` stands for. */
export function setGrant(
  view: AccountView,
  path: string,
  { id, uids }: { readonly id: number; readonly uids: readonly number[] },
  level: 'view' | 'edit' | undefined,
): void {
  const { account, state } = view;
  must(account.rights === undefined, 'a scoped key cannot share');
  const followed: Node[] = [];
  const { node, ancestors, path: lastPath } = view.entry(path, 'follow', followed);
  must(node.kind === 'directory', 'only directories can be shared');
  must(
    followed.every(({ uid }) => uid === 0 || uid === account.uid),
    "the path traverses another user's symbolic link",
  );
  must(
    [node, ...(level === undefined ? ancestors : [])].some(
      (each) => owns(account, each) && view.grants.reach(view.chainOf(each)) === levels.modes && !view.isViewer(each),
    ),
    'only an owner who needs no grant can share',
  );
  const isGuestAt = (each: Node): boolean =>
    view.grants.grantOn(each) === levels.edit && each.uid !== account.uid && !hasPermission(account, each, 'wx');
  must(level === undefined || !ancestors.some(isGuestAt), "an editor cannot share inside another user's directory");
  if (level !== undefined && shareOf(state, node) === undefined)
    state.shares.push({ ids: [node.id], identity: node.identity, lastPath, grants: new Map(), former: new Set() });
  const { grants, former } = shareOf(state, node) ?? {};
  const old = grants?.get(id)?.level;
  // Revoking a grant that does not exist also closes the directory, to complete a revocation from before level 6.
  if (level === undefined ? old !== 'view' : level === 'view' && old === 'edit')
    for (const uid of uids) former?.add(uid);
  if (level === undefined) grants?.delete(id);
  else grants?.set(id, { level, since: grants.get(id)?.since ?? state.step });
}

/** A step must not increase the size of a directory beyond its quota. */
export function checkQuotas(before: State, after: State): void {
  const earlier = nodesIn(before.root);
  for (const node of nodesIn(after.root)) {
    const old = earlier.find(({ id }) => id === node.id);
    if (node.quota !== undefined && old !== undefined)
      must(bytesIn(node) <= Math.max(node.quota, bytesIn(old)), 'quota exceeded');
  }
}

export function authorizeUnlink(
  view: AccountView,
  { parent, node, ancestors }: Entry,
  right: 'remove' | 'write',
): void {
  const { account } = view;
  must(view.may(parent, 'wx'), 'no write permission on the parent');
  must(
    (parent.mode & sticky) === 0 || owns(account, parent) || owns(account, node) || view.isEditor(node),
    'the parent is sticky',
  );
  must(view.allows(ancestors, right), `the key lacks the ${right} right for this path`);
}

export function create(
  { state, account }: AccountView,
  { parent, name }: ResolvedPath,
  fields: Pick<Node, 'kind' | 'mode'> & Partial<Node>,
): Node {
  const inherits = (parent.mode & setGid) !== 0;
  const node = newNode(state, { uid: account.uid, gid: inherits ? parent.gid : account.uid, ...fields });
  if (inherits && node.kind === 'directory') node.mode |= setGid;
  parent.children.set(name, node);
  return node;
}

/** Moving another user's node into a shared directory must not make it readable. */
function markIfForeign({ account, state, grants }: AccountView, { node, ancestors }: Entry): void {
  const isEditor = grants.covering(ancestors) === levels.edit && !grants.isForeign([...ancestors, { ...node, id: -1 }]);
  if (owns(account, node)) state.movedByOthers.delete(node.id);
  else if (!isEditor && (node.kind === 'directory' || !hasPermission(account, node, 'rw')))
    state.movedByOthers.add(node.id);
}

export function authorizeCreate(view: AccountView, resolved: ResolvedPath): void {
  must(view.may(resolved.parent, 'wx'), 'no write permission on the parent');
  must(view.allows(resolved.ancestors, 'write'), 'the key lacks the write right for this path');
  must(bucketAt(resolved) === undefined || !resolved.name.startsWith('.s3~'), 'the name is reserved for S3');
  assume(!resolved.name.startsWith('.s3~'));
}

export function mustBeRemovable(view: AccountView, entry: Entry): void {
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
function inheritedGroupBits({ parent }: ResolvedPath, bits: number): number {
  return (parent.mode & 0o2020) === 0o2020 ? parent.mode & bits : 0;
}

/** Applies a bucket's default retention and permission rules to a node added through an interface other than S3. */
export function applyBucketRules(
  { account }: AccountView,
  resolved: ResolvedPath,
  node: Node,
  { from, replacedMode = 0 }: { readonly from: 'inside' | 'outside'; readonly replacedMode?: number | undefined },
): void {
  const bucket = bucketAt(resolved);
  if (bucket === undefined || node.kind === 'symlink') return;
  const { bucketRoot, settings } = bucket;
  must(
    settings.lock !== 'by default' || node.children.size === 0,
    'a non-empty directory cannot be added to a bucket with a default retention',
  );
  must(
    settings.lock === 'none' || from === 'inside' || node.children.size === 0 || isBucketMember(account, bucketRoot),
    'the files of a directory could bring locks with them',
  );
  if (node.kind === 'file' && settings.lock === 'by default' && node.content !== '') node.isLocked = true;
  if (from === 'inside' || (bucketRoot.mode & 4) !== 0) return;
  const [others, former] = [node.mode & 7, replacedMode & 7];
  // Others keep search permission on an empty directory, but not on a tree, whose contents keep their own modes.
  const allowedBits = node.children.size > 0 ? (former < 4 ? 0 : former) : former | (node.kind === 'directory' ? 1 : 0);
  if ((others & ~allowedBits) === 0) return;
  const inherited = node.kind === 'directory' ? bucketRoot.mode & setGid : 0;
  node.mode = (node.mode & (~7 | allowedBits)) | inherited;

  if (node.gid === bucketRoot.gid || (node.gid === resolved.parent.gid && (resolved.parent.mode & setGid) !== 0))
    return;
  // Members of the bucket's group had access as "others", so those permissions become the group permissions.
  node.gid = bucketRoot.gid;
  node.mode = (node.mode & ~0o2070) | (others << 3) | inherited;
}

export function isBucketMember(account: User, bucketRoot: Node): boolean {
  return owns(account, bucketRoot) || account.groups.includes(bucketRoot.gid);
}
