// The nodes of a namespace in memory, and what readers see of them.

import { unreachable } from '../../src/base/assert.ts';
import type { ContentId, Ino, LogIndex, WallMillis } from '../../src/base/ids.ts';
import type { ExtendedAttribute } from '../../src/model/extended-attribute.ts';
import type { DirectoryEntry, NodeInfo, NodeKind } from '../../src/model/node-info.ts';
import type { AttributeChange, ExtendedChange } from '../../src/model/operation.ts';
import type { Retention } from '../../src/model/retention.ts';
import type { WalkedState } from '../../src/roles/tracker/tree-walk.ts';
import type { TreeQuota } from '../../src/model/tree-quota.ts';

export interface NodeBase {
  readonly ino: Ino;
  version: LogIndex;
  mode: number;
  uid: number;
  gid: number;
  mtimeMs: WallMillis;
  storageClass?: string;
  /** Names; absent for one. */
  links?: number;
  extended?: readonly ExtendedAttribute[];
}
/** `content` is what a test wants to keep of a file; its `bytes` and `contentId` are what `stat` shows. */
export interface StoredContent {
  readonly bytes: number;
  readonly contentId: ContentId;
  readonly storageClass?: string;
}
export type FileNode<C> = NodeBase & { readonly kind: 'file'; content: C };
export type DirectoryNode<C> = NodeBase & { readonly kind: 'directory'; readonly children: Map<string, TreeNode<C>>; quota?: TreeQuota; retention?: Retention };
export type SymlinkNode = NodeBase & { readonly kind: 'symlink'; readonly target: string };
export type TreeNode<C> = FileNode<C> | DirectoryNode<C> | SymlinkNode;

export function treeBytes<C extends StoredContent>(node: TreeNode<C>): number {
  if (node.kind === 'file') return node.content.bytes;
  return node.kind === 'symlink' ? 0 : [...node.children.values()].reduce((sum, child) => sum + treeBytes(child), 0);
}

export function treeInodes<C>(node: TreeNode<C>): number {
  return node.kind === 'directory' ? 1 + [...node.children.values()].reduce((sum, child) => sum + treeInodes(child), 0) : 1;
}

export function sortedEntries<C extends StoredContent>(directory: DirectoryNode<C>): readonly DirectoryEntry[] {
  return [...directory.children]
    .sort(([left], [right]) => Buffer.compare(Buffer.from(left), Buffer.from(right)))
    .map(([name, node]) => ({ name, node: toInfo(node) }));
}

export function pageOf(entries: readonly DirectoryEntry[], { after = '', limit, wants = () => true }: Parameters<WalkedState['list']>[1]): Awaited<ReturnType<WalkedState['list']>> {
  const rest = after === '' ? entries : entries.filter((entry) => Buffer.compare(Buffer.from(entry.name), Buffer.from(after)) > 0);
  const page = rest.slice(0, limit);
  const last = page.at(-1);
  return { entries: page.filter(({ name, node }) => wants(name, node.kind)), ...(rest.length > page.length && last !== undefined ? { next: last.name } : {}) };
}

export function* filesBelow<C extends StoredContent>(directory: DirectoryNode<C>, path: string): Generator<{ readonly path: string; readonly node: NodeInfo; readonly content: C }> {
  for (const [name, node] of directory.children) {
    if (node.kind === 'file') yield { path: `${path}/${name}`, node: toInfo(node), content: node.content };
    else if (node.kind === 'directory') yield* filesBelow(node, `${path}/${name}`);
  }
}

export function* directoriesBelow<C extends StoredContent>(directory: DirectoryNode<C>, path: string): Generator<{ readonly path: string; readonly node: DirectoryNode<C> }> {
  yield { path: path === '' ? '/' : path, node: directory };
  for (const [name, node] of directory.children) if (node.kind === 'directory') yield* directoriesBelow(node, `${path}/${name}`);
}

export function toInfo<C extends StoredContent>(node: TreeNode<C>): NodeInfo {
  const kind: NodeKind = node.kind;
  const base = {
    ino: node.ino, kind, version: node.version, mode: node.mode, uid: node.uid, gid: node.gid, mtimeMs: node.mtimeMs,
    ctimeMs: node.version as number as WallMillis, links: node.links ?? 1, ...((node.extended ?? []).length === 0 ? {} : { extended: node.extended }),
  };
  switch (node.kind) {
    case 'file': return { ...base, bytes: node.content.bytes, contentId: node.content.contentId, ...classOf(node.content) };
    case 'symlink': return { ...base, bytes: Buffer.byteLength(node.target), target: node.target };
    case 'directory':
      return { ...base, bytes: 0, children: node.children.size, treeBytes: treeBytes(node), treeInodes: treeInodes(node), ...classOf(node), ...(node.quota === undefined ? {} : { quota: node.quota }), ...(node.retention === undefined ? {} : { retention: node.retention }) };
    default: return unreachable(node);
  }
}

function classOf(holder: { readonly storageClass?: string }): { readonly storageClass?: string } {
  return holder.storageClass === undefined ? {} : { storageClass: holder.storageClass };
}

export function pickBase(node: NodeBase): NodeBase {
  return { ino: node.ino, version: node.version, mode: node.mode, uid: node.uid, gid: node.gid, mtimeMs: node.mtimeMs, ...(node.extended === undefined ? {} : { extended: node.extended }) };
}

export function change(node: NodeBase, attributes: AttributeChange): void {
  node.mode = attributes.mode ?? node.mode;
  node.uid = attributes.uid ?? node.uid;
  node.gid = attributes.gid ?? node.gid;
  node.mtimeMs = attributes.mtimeMs ?? node.mtimeMs;
}

export function changeExtended(node: NodeBase, changes: readonly ExtendedChange[]): void {
  if (changes.length === 0) return;
  const next = new Map((node.extended ?? []).map((each) => [each.name, each]));
  for (const { name, value } of changes) {
    if (value === undefined) next.delete(name);
    else next.set(name, { name, value });
  }
  node.extended = [...next.values()].sort((left, right) => (left.name < right.name ? -1 : 1));
}

/** The path that a symlink in directory `above` leads to, with the rest of the names below it. */
export function join(target: string, above: readonly string[], below: readonly string[]): string {
  const names: string[] = target.startsWith('/') ? [] : [...above];
  for (const name of target.split('/')) {
    if (name === '..') names.pop();
    else if (name !== '' && name !== '.') names.push(name);
  }
  return `/${[...names, ...below].join('/')}`;
}

export function namesOf(path: string): readonly string[] {
  return path.split('/').filter((name) => name !== '');
}
