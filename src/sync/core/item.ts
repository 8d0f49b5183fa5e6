// One path of a synced folder: what the disk has there, what the cluster has, and what both had when they last agreed.
// Nodes never change, so a side is unchanged exactly if it is the same object as its base.

import type { ContentId, LogIndex } from '../../base/ids.ts';

export type Side = 'local' | 'remote';
export const sides = ['local', 'remote'] as const;

/** `special`: a symbolic link, a socket or a device. `foreign`: a name that the cluster cannot store, or a mount point. */
export type NodeKind = 'file' | 'directory' | 'special' | 'foreign';

interface CommonNode {
  readonly kind: NodeKind;
  /** As this side spells it. */
  readonly name: string;
  /** The inode number. It only suggests moves: a wrong one loses nothing. */
  readonly id: number;
  readonly bytes: number;
  /** Undefined on a disk without modes. */
  readonly isExecutable: boolean | undefined;
  /** Of a local file, undefined until it has been hashed. */
  readonly contentId: ContentId | undefined;
}

export interface LocalNode extends CommonNode {
  /** Of a directory, the time of its creation, because inode numbers are reused. */
  readonly mtimeMs: number;
  readonly ctimeMs: number;
}

export interface RemoteNode extends CommonNode {
  readonly mtimeMs: number;
  readonly version: LogIndex;
  readonly mode: number | undefined;
}

export interface Nodes {
  local: LocalNode | undefined;
  remote: RemoteNode | undefined;
}

export interface Item extends Nodes {
  /** The name in NFC. The second of two names with one NFC form has its own spelling, followed by NUL. */
  readonly key: string;
  readonly parent: Item | undefined;
  children: Map<string, Item> | undefined;
  /** Both are defined, with the same kind and content, or neither is. */
  baseLocal: LocalNode | undefined;
  baseRemote: RemoteNode | undefined;
}

export function newItem(key: string, parent: Item | undefined): Item {
  const none = undefined;
  return { key, parent, children: none, local: none, remote: none, baseLocal: none, baseRemote: none };
}

export function baseOf(item: Item, side: Side): LocalNode | RemoteNode | undefined {
  return side === 'local' ? item.baseLocal : item.baseRemote;
}

export function otherSide(side: Side): Side {
  return side === 'local' ? 'remote' : 'local';
}

export function isAgreed({ local, remote, baseLocal, baseRemote }: Item): boolean {
  return local === baseLocal && remote === baseRemote;
}

export function isDirectory(node: CommonNode | undefined): boolean {
  return node?.kind === 'directory';
}

export function childrenOf(item: Item): Iterable<Item> {
  return item.children?.values() ?? [];
}

/** Parents come before their children. */
export function walk(item: Item, visit: (item: Item) => unknown): void {
  if (visit(item) !== 'skip' && item.children !== undefined)
    for (const child of item.children.values()) walk(child, visit);
}

/** Relative to the folder. Without `side`, it is made of keys. */
export function pathOf(item: Item, side?: Side): string {
  if (item.parent === undefined) return '';
  const name = (side && item[side]?.name) ?? item.key;
  return item.parent.parent === undefined ? name : `${pathOf(item.parent, side)}/${name}`;
}

/** The item itself, and the items above it. */
export function lineOf(item: Item): readonly Item[] {
  const line: Item[] = [];
  for (let each: Item | undefined = item; each !== undefined; each = each.parent) line.push(each);
  return line;
}

/** Whether both are the same inode, and it has not been written. A rename changes only its name and its ctime. */
export function isUnwritten(before: LocalNode, after: LocalNode | undefined): after is LocalNode {
  return (
    before.kind === after?.kind &&
    before.id === after.id &&
    before.bytes === after.bytes &&
    before.mtimeMs === after.mtimeMs
  );
}

/** The ctime reveals the edits that restore the size and the mtime. */
export function isUntouched(before: LocalNode, after: LocalNode | undefined): after is LocalNode {
  return isUnwritten(before, after) && (before.kind !== 'file' || before.ctimeMs === after.ctimeMs);
}

/** Whether a new observation says nothing new. A directory's version changes with its entries. */
export function isSameNode(known: LocalNode | RemoteNode, seen: LocalNode | RemoteNode): boolean {
  if (known.name !== seen.name || known.kind !== seen.kind || known.id !== seen.id) return false;
  if ('ctimeMs' in known) return isUntouched(known, seen as LocalNode);
  const { version, mode, contentId } = seen as RemoteNode;
  return known.kind === 'directory' ? known.mode === mode : known.version === version && known.contentId === contentId;
}
