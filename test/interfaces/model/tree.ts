// The state of the model: a tree of plain objects. It shares no code with the product, so that a bug cannot affect
// both. Each step modifies a copy, and the earlier states serve as the model's history.

export type Right = 'read' | 'list' | 'write' | 'remove';

export interface User {
  readonly name: string;
  readonly uid: number;
  readonly groups: readonly number[];
}

/** A user with one key. */
export interface Account extends User {
  readonly label: string;
  /** Set only for a scoped key. Its directory is in `State.scopes`. */
  readonly rights?: readonly Right[];
}

export interface Bucket {
  readonly versions: boolean;
  readonly lock: 'none' | 'on request' | 'by default';
  /** The GetObject statements of the policy: one prefix is public, and another is denied to one user. */
  readonly policy?: { readonly allowed: string; readonly denied: string; readonly deniedUser: string };
  /** Noncurrent versions, oldest first, excluding delete markers. */
  readonly noncurrent: { readonly key: string; readonly node: Node }[];
}

export interface Node {
  readonly kind: 'file' | 'directory' | 'symlink';
  /** A restored node gets a new `id` and keeps its `identity`. */
  id: number;
  readonly identity: number;
  uid: number;
  gid: number;
  mode: number;
  /** The bytes of a file, or the target of a symbolic link. */
  content: string;
  readonly children: Map<string, Node>;
  /** Defined only if a step set it explicitly. */
  mtimeMs?: number | undefined;
  quota?: number;
  bucket?: Bucket;
  versionId?: string | undefined;
  isLocked?: boolean;
  /** The step at which the file was last moved, if the user who moved it could not read it. */
  movedUnreadAt?: number | undefined;
  /** Marks fixture directories, such as `/` and `/s3`, that steps must not use. They can contain other seeds' files. */
  isShared?: boolean;
}

export interface Scope {
  id: number;
  readonly identity: number;
  readonly firstPath: string;
  lastPath: string;
  isRevoked: boolean;
}

/** A directory that is or was shared. Grants have no history, so they are not part of the tree. */
export interface Share {
  /** The ids that the directory has had across restores, the current one first. */
  readonly ids: number[];
  readonly identity: number;
  lastPath: string;
  /** Keyed by uid or gid. `since` is a step. */
  readonly grants: Map<number, { readonly level: 'view' | 'edit'; readonly since: number }>;
  /** The uids of the users who have lost `edit`. */
  readonly former: Set<number>;
}

export interface State {
  readonly root: Node;
  /** Keyed by account label. */
  readonly scopes: Map<string, Scope>;
  readonly shares: Share[];
  /** The ids of the nodes that were moved by a user who neither owned them nor could edit them. */
  readonly movedByOthers: Set<number>;
  /** The last step after which each version of a file existed, keyed by `versionOf`. */
  readonly lastSeen: Map<string, number>;
  /** The last owner, group and mode of each node that has ever existed, keyed by id. */
  readonly lastModes: Map<number, Pick<Node, 'uid' | 'gid' | 'mode'>>;
  nextId: number;
  step: number;
}

/** A directory entry, which need not exist. `ancestors` lists the directories from the root to the parent. */
export interface ResolvedPath {
  readonly path: string;
  readonly name: string;
  readonly ancestors: readonly Node[];
  readonly parent: Node;
  readonly node: Node | undefined;
}

export type Entry = ResolvedPath & { readonly node: Node };

export function newNode(
  state: Pick<State, 'nextId'>,
  fields: Pick<Node, 'kind' | 'uid' | 'gid' | 'mode'> & Partial<Node>,
): Node {
  state.nextId += 1;
  return { id: state.nextId, identity: state.nextId, content: '', children: new Map(), ...fields };
}

/** Returns all entries below the root, in preorder. */
export function entriesOf({ root }: State): Entry[] {
  const walk = (ancestors: readonly Node[], parent: Node, path: string): Entry[] =>
    [...parent.children].flatMap(([name, node]) => [
      { path: `${path}/${name}`, name, ancestors, parent, node },
      ...walk([...ancestors, node], node, `${path}/${name}`),
    ]);
  return walk([root], root, '');
}

/** Does not follow symbolic links. */
export function entryAt(state: State, path: string): Entry | undefined {
  return entriesOf(state).find((entry) => entry.path === path);
}

export function versionOf({ id, content }: Node): string {
  return `${id} ${content.slice(0, 60)}`;
}

export function nodesIn(node: Node): Node[] {
  return [node, ...[...node.children.values()].flatMap(nodesIn)];
}

/** Includes noncurrent versions, because they count towards quotas. */
export function bytesIn(root: Node): number {
  return nodesIn(root)
    .flatMap((node) => [node, ...(node.bucket?.noncurrent.map((version) => version.node) ?? [])])
    .reduce((sum, { kind, content }) => sum + (kind === 'file' ? Buffer.byteLength(content) : 0), 0);
}

/** Returns the bucket that contains the path, if any. */
export function bucketAt({
  ancestors,
  path,
}: Pick<ResolvedPath, 'ancestors' | 'path'>):
  | { readonly bucketRoot: Node; readonly settings: Bucket; readonly key: string }
  | undefined {
  const bucketRoot = ancestors[2];
  return bucketRoot?.bucket && { bucketRoot, settings: bucketRoot.bucket, key: path.split('/').slice(3).join('/') };
}

export function isAtOrBelow(path: string, ancestor: string): boolean {
  return `${path}/`.startsWith(`${ancestor}/`);
}
