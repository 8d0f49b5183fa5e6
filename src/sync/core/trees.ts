// The three trees of a folder, merged by path. They hold observations, and announcements of the steps whose result may
// get lost. No step is ever repeated from those. Every change passes through here, so that the ones to be saved are known.

import { mustExist } from '../../base/assert.ts';
import type { OffshoreError } from '../../base/errors.ts';
import {
  baseOf,
  childrenOf,
  isDirectory,
  isSameNode,
  type Item,
  lineOf,
  type LocalNode,
  newItem,
  type Nodes,
  type RemoteNode,
  type Side,
  sides,
  walk,
} from './item.ts';

export interface Failure {
  readonly side: Side;
  readonly error: OffshoreError;
  readonly count: number;
  readonly retryAtMs: number;
}

/** Such a failure lasts until a name is changed, and does not keep the folder from being up to date. */
export function isAboutName({ side, error: { code } }: Failure): boolean {
  return code === 'invalid-name' || code === 'path-too-long' || (code === 'exists' && side === 'local');
}

type NodeOf<S extends Side> = NonNullable<Nodes[S]>;

export class Trees {
  readonly root: Item = newItem('', undefined);
  /** Directories whose entries must be listed, with all below them. Nothing in them is synced until then. */
  readonly stale: Readonly<Record<Side, Set<Item>>> = { local: new Set(), remote: new Set() };
  /** Since when a local node has been changing, and when its latest change will be quiet. */
  readonly changing = new Map<Item, { readonly sinceMs: number; readonly quietAtMs: number }>();
  /** A failure pauses the item and all below it, until it is due or the item changes. */
  readonly failures = new Map<Item, Failure>();
  /** Their moves are synced as a deletion and a creation. */
  readonly unmovable = new WeakSet<Item>();
  /** The local files whose upload has been sent, but has not been acknowledged. */
  readonly offers = new Map<Item, LocalNode>();
  /** The items that sync is about to remove, with the side that it removes them from. */
  readonly leaving = new Map<Item, Side>();
  /** The items that sync is about to rename in the cluster, with their new paths. */
  readonly renaming = new Map<Item, string>();
  /** Counts the changes of nodes and bases. */
  revision = 0;
  #unsaved = new Set<Item>();
  readonly #maybeEmpty = new Set<Item>();

  /** `path` is relative to the folder, in any Unicode form. */
  find(path: string): Item | undefined {
    let item: Item | undefined = this.root;
    for (const name of path === '' ? [] : path.split('/')) item = item?.children?.get(name.normalize());
    return item;
  }

  /** Creates it if it is missing. */
  child(parent: Item, key: string): Item {
    parent.children ??= new Map();
    const known = parent.children.get(key);
    if (known !== undefined) return known;
    const item = newItem(key, parent);
    parent.children.set(key, item);
    return item;
  }

  /**
   * Records a listing of the directory, or of only these names in it. Returns the items that have changed.
   * A name must not be among `names` if it has other spellings.
   */
  observe<S extends Side>(
    directory: Item,
    { side, names }: { readonly side: S; readonly names: Iterable<string> | undefined },
    nodes: readonly NodeOf<S>[],
  ): readonly Item[] {
    const byKey = new Map<string, NodeOf<S>>();
    for (const node of nodes) {
      const key = node.name.normalize();
      const rival = byKey.get(key);
      const item = rival && directory.children?.get(key);
      const synced = item && (baseOf(item, side) ?? (side === 'local' ? this.offers.get(item) : undefined));
      const isPreferred = rival === undefined || node.name === (synced?.name ?? key);
      const twin = isPreferred ? rival : node;
      if (isPreferred) byKey.set(key, node);
      if (twin !== undefined) byKey.set(`${twin.name}\0`, twin);
    }
    const changed: Item[] = [];
    for (const key of names ?? directory.children?.keys() ?? []) {
      const item = byKey.has(key) ? undefined : directory.children?.get(key);
      if (item?.[side] === undefined) continue;
      this.set(item, side, undefined);
      changed.push(item);
    }
    for (const [key, node] of byKey) {
      const item = this.child(directory, key);
      const [known, base] = [item[side], baseOf(item, side)];
      if (known !== undefined && isSameNode(known, node)) continue;
      this.set(item, side, base !== undefined && isSameNode(base, node) ? (base as NodeOf<S>) : node);
      if (isDirectory(node)) this.setStale(item, side);
      changed.push(item);
    }
    return changed;
  }

  /** Anything but a directory also removes this side from all below. */
  set<S extends Side>(item: Item, side: S, node: Nodes[S]): void {
    if (!isDirectory(node)) {
      this.stale[side].delete(item);
      for (const child of childrenOf(item)) if (child[side] !== undefined) this.set(child, side, undefined);
    }
    (item as Nodes)[side] = node;
    this.revision += 1;
    this.failures.delete(item);
    if (side === 'remote') this.#unsaved.add(item);
    if (node === undefined) this.#maybeEmpty.add(item);
  }

  setStale(item: Item, side: Side): void {
    this.stale[side].add(item);
    if (side === 'remote') this.#unsaved.add(item);
  }

  /** Call before `observe` for a whole listing of a stale directory. The directories in it become stale instead. */
  passOnStale(item: Item, side: Side): void {
    if (!this.stale[side].delete(item)) return;
    if (side === 'remote') this.#unsaved.add(item);
    for (const child of childrenOf(item)) if (isDirectory(child[side])) this.setStale(child, side);
  }

  /** Both sides have the same now. */
  agree(item: Item): void {
    this.#setBase(item, item.local, item.remote);
  }

  #setBase(item: Item, local: Nodes['local'], remote: Nodes['remote']): void {
    item.baseLocal = local;
    item.baseRemote = remote;
    this.revision += 1;
    this.failures.delete(item);
    this.unmovable.delete(item);
    this.offers.delete(item);
    this.#unsaved.add(item);
  }

  offer(item: Item, local: LocalNode): void {
    this.offers.set(item, local);
    this.#unsaved.add(item);
  }

  /** The cluster has the content of `local` now. A base that differs in the mode makes the next plan pass that on. */
  accept(item: Item, local: LocalNode, remote: RemoteNode): void {
    const hasMode = (local.isExecutable ?? remote.isExecutable) === remote.isExecutable;
    this.#setBase(item, local, hasMode ? remote : { ...remote, isExecutable: item.baseRemote?.isExecutable ?? false });
  }

  announceRemoval(item: Item, side: Side): void {
    this.leaving.set(item, side);
    this.#unsaved.add(item);
  }

  announceRename(item: Item, path: string): void {
    this.renaming.set(item, path);
    this.#unsaved.add(item);
  }

  /** Call after observing both sides. What sync has done without recording it must not look like a user's change. */
  settleAnnouncements(): void {
    for (const [item, path] of this.renaming) {
      const to = this.find(path);
      if (to?.remote !== undefined && to.remote.id === item.baseRemote?.id) this.moveBase(item, to);
      this.#unsaved.add(item);
    }
    this.renaming.clear();
    for (const [item, side] of this.leaving) {
      if (lineOf(item).some((each) => this.stale[side].has(each))) continue;
      if (item[side] !== baseOf(item, side)) this.forget(item);
      this.leaving.delete(item);
      this.#unsaved.add(item);
    }
    for (const [item, local] of this.offers) {
      if (item.remote !== undefined && item.remote.contentId === local.contentId) this.accept(item, local, item.remote);
      this.#unsaved.add(item);
      this.#maybeEmpty.add(item);
    }
    this.offers.clear();
  }

  /** Removes the base of the item and of all below it. Nothing there can be taken for a deletion afterwards. */
  forget(item: Item): void {
    walk(item, (each) => {
      if (each.baseLocal === undefined) return;
      each.baseLocal = undefined;
      each.baseRemote = undefined;
      this.leaving.delete(each);
      this.renaming.delete(each);
      this.revision += 1;
      this.#unsaved.add(each);
      this.#maybeEmpty.add(each);
    });
  }

  /** For a directory that is no longer synced, and whose entries are therefore not kept up to date. */
  release(item: Item): void {
    this.forget(item);
    for (const side of sides) {
      for (const child of childrenOf(item)) this.set(child, side, undefined);
      if (isDirectory(item[side])) this.setStale(item, side);
    }
  }

  moveSide<S extends Side>(side: S, from: Item, to: Item, node: Nodes[S]): void {
    this.set(to, side, node);
    if (this.stale[side].has(from)) this.setStale(to, side);
    const change = side === 'local' ? this.changing.get(from) : undefined;
    if (change !== undefined) this.changing.set(to, change);
    for (const child of childrenOf(from))
      if (child[side] !== undefined) this.moveSide(side, child, this.child(to, child.key), child[side]);
    this.set(from, side, undefined);
  }

  moveBase(from: Item, to: Item): void {
    const copyBelow = (source: Item, target: Item): void => {
      for (const child of childrenOf(source)) {
        if (child.baseLocal === undefined) continue;
        const copy = this.child(target, child.key);
        this.#setBase(copy, child.baseLocal, child.baseRemote);
        copyBelow(child, copy);
      }
    };
    // Of two names with one NFC form, the one that the base has is synced.
    const renamed = <Node extends LocalNode | RemoteNode>(base: Node | undefined, side: Side): Node => ({
      ...mustExist(base, 'what is moved has a base'),
      name: to[side]?.name ?? to.key,
    });
    this.#setBase(to, renamed(from.baseLocal, 'local'), renamed(from.baseRemote, 'remote'));
    copyBelow(from, to);
    this.forget(from);
  }

  /** Removes the items that have nothing left. No plan may be in use. */
  prune(): void {
    // A name that collided with another one may be free now.
    const shrunk = new Set([...this.#maybeEmpty].map(({ parent }) => parent));
    for (const [item, failure] of this.failures)
      if (isAboutName(failure) && shrunk.has(item.parent)) this.failures.delete(item);
    for (const item of this.#maybeEmpty)
      for (let each = item; each.parent !== undefined; each = each.parent) {
        if ((each.local ?? each.remote ?? each.baseLocal) !== undefined || each.children?.size) break;
        if (each.parent.children?.get(each.key) === each) each.parent.children.delete(each.key);
        this.failures.delete(each);
        this.changing.delete(each);
      }
    this.#maybeEmpty.clear();
  }

  /** The items whose base or remote side has changed since the last call, in the order of their first change. */
  takeUnsaved(): ReadonlySet<Item> {
    const unsaved = this.#unsaved;
    this.#unsaved = new Set();
    return unsaved;
  }
}
