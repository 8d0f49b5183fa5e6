// The model's state: a tree of plain objects. It shares no code with the program, so that a mistake is not made on both sides.
// A step works on a copy of the state, and earlier states are the model's past.

export type Right = 'read' | 'list' | 'write' | 'remove';

export interface User {
  readonly name: string;
  readonly uid: number;
  readonly groups: readonly number[];
}

/** A user with one key. */
export interface Account extends User {
  readonly label: string;
  /** Of a key that is limited to a folder; `State.scopes` has the folder. */
  readonly rights?: readonly Right[];
}

export interface Bucket {
  readonly versions: boolean;
  readonly lock: 'none' | 'on request' | 'by default';
  /** A policy's statements about GetObject: everybody is allowed below one folder, and one user is denied below another. */
  readonly policy?: { readonly allowed: string; readonly denied: string; readonly deniedUser: string };
  /** Versions that are not current, oldest first. Delete markers are left out. */
  readonly older: { readonly key: string; readonly node: Node }[];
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
  /** Only where a step chose it. */
  mtimeMs?: number | undefined;
  quota?: number;
  bucket?: Bucket;
  versionId?: string | undefined;
  isLocked?: boolean;
  /** The step at which a user who could not read the file gave it its name. */
  movedUnreadAt?: number | undefined;
  /** `/`, `/s3` and the like also hold the files of other seeds. */
  isShared?: boolean;
}

export interface Scope {
  id: number;
  readonly identity: number;
  readonly firstPath: string;
  lastPath: string;
  isRevoked: boolean;
}

export interface State {
  readonly root: Node;
  /** By the label of the account. */
  readonly scopes: Map<string, Scope>;
  nextId: number;
  step: number;
}

/** A name in a directory. `way` holds the directories from the root down to the parent. */
export interface Place {
  readonly path: string;
  readonly name: string;
  readonly way: readonly Node[];
  readonly parent: Node;
  readonly node: Node | undefined;
}

export type Entry = Place & { readonly node: Node };

export function newNode(
  state: Pick<State, 'nextId'>,
  fields: Pick<Node, 'kind' | 'uid' | 'gid' | 'mode'> & Partial<Node>,
): Node {
  state.nextId += 1;
  return { id: state.nextId, identity: state.nextId, content: '', children: new Map(), ...fields };
}

/** Everything below the root, parents first. */
export function entriesOf({ root }: State): Entry[] {
  const below = (way: readonly Node[], parent: Node, path: string): Entry[] =>
    [...parent.children].flatMap(([name, node]) => [
      { path: `${path}/${name}`, name, way, parent, node },
      ...below([...way, node], node, `${path}/${name}`),
    ]);
  return below([root], root, '');
}

/** Follows no symbolic link. */
export function entryAt(state: State, path: string): Entry | undefined {
  return entriesOf(state).find((entry) => entry.path === path);
}

export function nodesIn(node: Node): Node[] {
  return [node, ...[...node.children.values()].flatMap(nodesIn)];
}

/** Older versions count for a quota. */
export function bytesIn(top: Node): number {
  return nodesIn(top)
    .flatMap((node) => [node, ...(node.bucket?.older.map((older) => older.node) ?? [])])
    .reduce((sum, { kind, content }) => sum + (kind === 'file' ? Buffer.byteLength(content) : 0), 0);
}

/** The bucket that a place is inside of. */
export function bucketAt({
  way,
  path,
}: Pick<Place, 'way' | 'path'>): { readonly top: Node; readonly settings: Bucket; readonly key: string } | undefined {
  const top = way[2];
  return top?.bucket && { top, settings: top.bucket, key: path.split('/').slice(3).join('/') };
}

export function isAtOrBelow(path: string, top: string): boolean {
  return `${path}/`.startsWith(`${top}/`);
}
