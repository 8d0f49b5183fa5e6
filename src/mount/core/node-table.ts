// What the kernel knows of the tree: its names for nodes, where each was found, and how many answers about it the kernel still holds. Data only; what is
// true of the cluster is asked elsewhere. A node whose content somebody replaced while it is read gets a successor with a name of its own for the kernel,
// so that pages of two versions never meet.

import { assert } from '../../base/assert.ts';
import { joinPath } from '../../base/fs-path.ts';
import type { ContentId, Ino } from '../../base/ids.ts';
import type { NodeInfo } from '../../model/node-info.ts';
import { isWithin } from '../leased/core/paths.ts';
import { rootId } from './protocol.ts';

export interface KernelNode {
  readonly id: number;
  readonly ino: Ino;
  info: NodeInfo;
  /** Answers that the kernel has not forgotten. */
  lookups: number;
  /** Content that the kernel's pages are from. */
  cached: ContentId | undefined;
  /** These two belong to `AttributeCache`. */
  hasCachedAttributes: boolean;
  invalidatedAt: number;
  /** These two belong to `NodeTable.pathOf`. */
  path: string | undefined;
  pathEpoch: number;
  /** The path of a file that was found where the kernel has no name for it. It takes precedence over `places`. */
  foundAt: string | undefined;
  /** Where to look first for a node that has no path. */
  lastPath: string;
  /** Of a directory: the name that the kernel has for it, if that has expired since the last lookup. */
  expiredAt: Place | undefined;
  /** Another client has changed it since `info` was read. Only a file with unpublished writes needs to know. */
  isOutdated: boolean;
  places: Place[];
  readonly children: Map<string, KernelNode>;
}

export interface Place {
  readonly parent: KernelNode;
  readonly name: string;
}

export class NodeTable {
  readonly root: KernelNode;
  /** The mounted directory. All paths here are the cluster's. */
  readonly rootPath: string;
  readonly #byId = new Map<number, KernelNode>();
  readonly #byIno = new Map<Ino, KernelNode>();
  #last = rootId;
  /** Rises whenever a known node gains a place or a directory loses one, which ends all cached paths. */
  #epoch = 1;
  /** Gets each name that the table drops while the kernel may still have it. */
  onEvicted: (place: Place) => void = () => undefined;
  /** Gets each name that a directory loses. */
  onDirectoryLeft: (place: Place, directory: KernelNode) => void = () => undefined;

  constructor(root: NodeInfo, rootPath = '/') {
    this.rootPath = rootPath;
    this.root = newNode(rootId, root);
    this.#byId.set(rootId, this.root);
    this.#byIno.set(root.ino, this.root);
  }

  get(id: number): KernelNode | undefined {
    return this.#byId.get(id);
  }

  /** The present node of an inode. */
  ofIno(ino: Ino): KernelNode | undefined {
    return this.#byIno.get(ino);
  }

  /** What was found, or made, under a name; `info` becomes what is known of it. */
  enter(place: Place, info: NodeInfo): KernelNode {
    const known = this.#byIno.get(info.ino);
    const node = known ?? newNode((this.#last += 1), info);
    node.info = info;
    this.#byId.set(node.id, node);
    this.#byIno.set(info.ino, node);
    if (node.foundAt !== undefined) this.foundAt(node, undefined);
    if (place.parent.children.get(place.name) !== node) {
      this.leave(place);
      if (known !== undefined && info.kind === 'directory') this.displace(known);
      this.#attach(node, place);
      if (known !== undefined) this.#epoch += 1;
    } else if (node.places.length > 1) {
      // What was found just now leads to it; another client may have taken its other names away.
      node.places.push(...node.places.splice(placeAmong(node, place), 1));
      this.#epoch += 1;
    }
    return node;
  }

  /** The name leads nowhere any more, and the kernel knows that: it asked, or made the change. Otherwise use `evict`. */
  leave({ parent, name }: Place): KernelNode | undefined {
    const node = parent.children.get(name);
    if (node === undefined) return undefined;
    parent.children.delete(name);
    node.lastPath = node.foundAt ?? joinPath(this.lastPathOf(parent), name);
    node.foundAt = undefined;
    const at = placeAmong(node, { parent, name });
    if (at >= 0) node.places.splice(at, 1);
    if (node.info.kind === 'directory') {
      this.onDirectoryLeft({ parent, name }, node);
      this.#epoch += 1;
    } else {
      // No other path leads through a file.
      node.pathEpoch = 0;
    }
    return node;
  }

  /** The name may lead elsewhere now, and the kernel must look it up again. */
  evict(place: Place): KernelNode | undefined {
    this.onEvicted(place);
    return this.leave(place);
  }

  /** None of its names is known to lead to it any more. */
  displace(node: KernelNode): void {
    const lastPath = this.lastPathOf(node);
    for (const place of node.places.splice(0)) if (place.parent.children.get(place.name) === node) this.evict(place);
    node.lastPath = lastPath;
    this.foundAt(node, undefined);
  }

  foundAt(file: KernelNode, path: string | undefined): void {
    file.foundAt = path;
    file.pathEpoch = 0;
  }

  move(from: Place, to: Place): void {
    const node = this.leave(from);
    this.leave(to);
    if (node !== undefined) this.#attach(node, to);
  }

  /** Each of two names leads to the node of the other. */
  swap(left: Place, right: Place): void {
    const moved = [[this.leave(left), right], [this.leave(right), left]] as const;
    for (const [node, place] of moved) if (node !== undefined) this.#attach(node, place);
  }

  /** From now on the inode is another node for the kernel. This one stays what it was for those who have it open. */
  succeed(node: KernelNode): void {
    assert(node !== this.root, 'the root stays');
    this.#unregister(node);
    for (const place of node.places) this.onEvicted(place);
  }

  hasSuccessor(node: KernelNode): boolean {
    return this.#byIno.get(node.ino) !== node;
  }

  forget(id: number, lookups: number): void {
    const node = this.#byId.get(id);
    if (node === undefined || node === this.root) return;
    node.lookups -= lookups;
    // After a move by another client, the kernel may hold a node but not its new directory.
    if (node.lookups > 0 || node.children.size > 0) return;
    this.#unregister(node);
    this.#byId.delete(id);
    for (const { parent } of node.places) this.forget(parent.id, 0);
  }

  /** Where it was last seen. Undefined if it, or a directory above it, was removed or has to be searched for. */
  pathOf(node: KernelNode): string | undefined {
    if (node.pathEpoch !== this.#epoch) {
      node.path = node.foundAt ?? this.#walkUp(node);
      node.pathEpoch = this.#epoch;
    }
    return node.path;
  }

  /** The best guess, also for a node that has no path. */
  lastPathOf(node: KernelNode): string {
    const place = node.places.at(-1);
    return this.pathOf(node) ?? (place === undefined ? node.lastPath : joinPath(this.lastPathOf(place.parent), place.name));
  }

  /** Where a path would be, if the kernel knows its directory. */
  placeOf(path: string): Place | undefined {
    const { directory, left } = this.#follow(path);
    const [name] = left;
    return name === undefined || left.length > 1 ? undefined : { parent: directory, name };
  }

  /** The last directory on the way to a path that the kernel knows. */
  nearest(path: string): KernelNode {
    return this.#follow(path).directory;
  }

  /** The names on the way from the root to a path; none if the path is outside the mount. */
  namesOf(path: string): string[] {
    return (isWithin(path, this.rootPath) ? path.slice(this.rootPath.length) : '').split('/').filter((name) => name !== '');
  }

  /**
   * Lookups and the watch report moves in any order, so a directory may seem to go below itself. Then the link in
   * between is outdated, or this one is. Both directories lose their paths, and `Locator` finds them again.
   */
  #attach(node: KernelNode, place: Place): void {
    if (node === place.parent) return;
    for (let above = node.children.size > 0 ? place.parent.places.at(-1) : undefined; above !== undefined; above = above.parent.places.at(-1)) {
      if (above.parent !== node) continue;
      this.evict(above);
      break;
    }
    addPlace(node, place);
  }

  #unregister(node: KernelNode): void {
    if (this.#byIno.get(node.ino) === node) this.#byIno.delete(node.ino);
    for (const { parent, name } of node.places) if (parent.children.get(name) === node) parent.children.delete(name);
  }

  #walkUp(node: KernelNode): string | undefined {
    const names: string[] = [];
    let at = node;
    while (at !== this.root) {
      const place = at.places.at(-1);
      if (place === undefined) return undefined;
      names.push(place.name);
      at = place.parent;
    }
    return names.length === 0 ? this.rootPath : joinPath(this.rootPath, names.reverse().join('/'));
  }

  /** As far as directories are known; `left` are the names from there on, that of the path itself at least, or none outside the mount. */
  #follow(path: string): { readonly directory: KernelNode; readonly left: readonly string[] } {
    const left = this.namesOf(path);
    let directory = this.root;
    while (left.length > 1) {
      const child = directory.children.get(left[0] ?? '');
      if (child?.info.kind !== 'directory') break;
      directory = child;
      left.shift();
    }
    return { directory, left };
  }
}

function addPlace(node: KernelNode, place: Place): void {
  assert(place.parent.children !== noChildren, 'only a directory has entries');
  place.parent.children.set(place.name, node);
  // A first `push` would reserve room for 17.
  if (node.places.length === 0) node.places = [place];
  else node.places.push(place);
}

function placeAmong({ places }: KernelNode, { parent, name }: Place): number {
  return places.findIndex((each) => each.parent === parent && each.name === name);
}

/** Shared by all files: an empty map is larger than the rest of a node. */
const noChildren = new Map<string, KernelNode>();

function newNode(id: number, info: NodeInfo): KernelNode {
  return { id, ino: info.ino, info, lookups: 0, cached: undefined, hasCachedAttributes: false, invalidatedAt: 0, path: undefined, pathEpoch: 0, foundAt: undefined, lastPath: '/', expiredAt: undefined, isOutdated: false, places: [], children: info.kind === 'directory' ? new Map() : noChildren };
}
