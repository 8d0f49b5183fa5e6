// The mount's cache of a leased tree: nodes, directory entries, and which directories are cached completely. Data only.
// It stays valid as long as no other client may change the tree. Changes are numbered, and are committed to the
// trackers later in that order.

import { assert } from '../../../base/assert.ts';
import type { ErrorCodeName } from '../../../base/error-codes.ts';
import { OffshoreError } from '../../../base/errors.ts';
import { joinPath } from '../../../base/fs-path.ts';
import type { Ino } from '../../../base/ids.ts';
import type { NodeInfo } from '../../../model/node-info.ts';
import type { Outcome } from '../../../model/operation.ts';
import type { StoredVersion } from '../../../model/stored-version.ts';
import { parentOf } from './paths.ts';
import type { User } from '../../../model/permission.ts';
import { QuotaBudget } from './quota-budget.ts';

/** A small file is in memory. The chunks of a large one are stored. */
export type PendingBody = Uint8Array | StoredVersion;

export interface CachedNode {
  readonly ino: Ino;
  info: NodeInfo;
  /** The number of cached entries that refer to the node. */
  names: number;
  /** The content of a file with an uncommitted write. */
  body: PendingBody | undefined;
  /** The number of the last change to the node. */
  changed: number;
  /** For a directory: the number of the last change to its modification time. */
  mtimeChanged: number;
  /** For a directory: its cached entries. */
  readonly entries: Map<string, CachedEntry>;
  /**
   * In a `complete` directory, a name that is not cached does not exist. The attributes of a `partial` file must
   * be fetched again.
   */
  coverage: 'partial' | 'complete';
  /** How many names have been looked up individually at the trackers. */
  lookups: number;
}

export interface CachedEntry {
  /** Undefined for a negative entry: the name does not exist. */
  readonly node: CachedNode | undefined;
  /** The number of the change that set this entry; 0 if it came from the trackers. */
  readonly changed: number;
}

/** A name in a directory, and the node that it refers to, if any. */
export interface Dentry {
  readonly directory: CachedNode;
  readonly name: string;
  readonly node: CachedNode | undefined;
  /**
   * The last change to any component of the path. Once it is committed, the trackers resolve the path to the same node.
   */
  readonly changed: number;
}

export type FailedOutcome = Extract<Outcome, { ok: false }>;

/**
 * What must be fetched before the tree can respond: one name, all names of a directory, or an inode number.
 * `remote`: only the trackers can handle the request.
 */
export type CacheMiss =
  | {
      readonly unknown: 'name' | 'names';
      readonly directory: CachedNode;
      readonly path: string;
      readonly name: string;
      readonly changed: number;
    }
  | { readonly unknown: 'number' | 'remote' };

export class TreeCache {
  readonly root: CachedNode;
  readonly path: string;
  readonly user: User | undefined;
  /** Undefined if the root has no quota. */
  readonly budget: QuotaBudget | undefined;
  readonly #byIno = new Map<Ino, CachedNode>();
  #names = 0;
  #generation = 1;
  /** Cached, because creating a file resolves its path about six times. */
  #lastSplit: { readonly path: string; readonly names: readonly string[] } = { path: '', names: [] };

  /** `user` is the user of the mount's key; absent for root, and for a mount without a key. */
  constructor(path: string, root: NodeInfo, user?: User) {
    this.user = user;
    this.budget = root.quota && new QuotaBudget(root);
    this.path = path;
    this.root = newNode(root, 'partial');
    this.root.names = 1;
    this.#byIno.set(root.ino, this.root);
  }

  /** The number of cached entries. */
  get names(): number {
    return this.#names;
  }

  /** A generation number. When it changes, responses to earlier requests may be stale. */
  get generation(): number {
    return this.#generation;
  }

  byIno(ino: Ino): CachedNode | undefined {
    return this.#byIno.get(ino);
  }

  /** Resolves a path below the root. */
  find(path: string): Dentry | FailedOutcome | CacheMiss {
    const names = this.#namesTo(path);
    const last = names.at(-1);
    assert(last !== undefined, 'the path is below the root of the tree');
    let directory = this.root;
    let changed = 0;
    for (let depth = 0; depth < names.length - 1; depth += 1) {
      const name = names[depth] as string;
      const entry = directory.entries.get(name);
      if (entry === undefined && directory.coverage === 'partial')
        return { unknown: 'name', directory, path: this.#pathTo(names, depth), name, changed };
      if (entry?.node === undefined) return refused('not-found', path);
      const { node } = entry;
      // A program's path never goes through a symbolic link: the kernel resolves those.
      if (node.info.kind === 'symlink') return { unknown: 'remote' };
      if (node.info.kind !== 'directory') return refused('not-a-directory', path);
      changed = Math.max(changed, entry.changed);
      directory = node;
    }
    const entry = directory.entries.get(last);
    const isCached = entry === undefined ? directory.coverage === 'complete' : !isStale(entry.node);
    changed = Math.max(changed, entry?.changed ?? 0);
    if (!isCached)
      return { unknown: 'name', directory, path: this.#pathTo(names, names.length - 1), name: last, changed };
    return { directory, name: last, node: entry?.node, changed };
  }

  /** The root, if no directory between it and the file has its own storage class; otherwise the file's directory. */
  classDirectoryOf(path: string): string {
    let directory: CachedNode | undefined = this.root;
    for (const name of this.#namesTo(path).slice(0, -1)) {
      directory = directory.entries.get(name)?.node;
      if (directory === undefined || directory.info.storageClass !== undefined) return parentOf(path);
    }
    return this.path;
  }

  /** Caches the trackers' response for a name. A valid cached entry is newer, and is kept. */
  fill(directory: CachedNode, name: string, info: NodeInfo | undefined): void {
    const entry = directory.entries.get(name);
    if (entry !== undefined && !isStale(entry.node)) return;
    const cached = info === undefined ? undefined : this.#byIno.get(info.ino);
    // For a file with hard links elsewhere, the trackers' attributes are authoritative, especially the link count.
    if (cached !== undefined && info !== undefined && (isStale(cached) || hasExternalLinks(cached))) {
      cached.info = info;
      cached.coverage = 'complete';
    }
    const node =
      info === undefined
        ? undefined
        : (cached ?? this.createNode(info, info.kind === 'directory' ? 'partial' : 'complete'));
    this.put(directory, name, node, entry?.changed ?? 0);
  }

  /** Creates a node that has no name yet. */
  createNode(info: NodeInfo, coverage: CachedNode['coverage']): CachedNode {
    const node = newNode(info, coverage);
    this.#byIno.set(info.ino, node);
    return node;
  }

  put(directory: CachedNode, name: string, node: CachedNode | undefined, changed: number): void {
    const before = directory.entries.get(name);
    if (before === undefined) this.#names += 1;
    directory.entries.set(name, { node, changed });
    if (before?.node === node) return;
    if (node !== undefined) node.names += 1;
    if (before?.node !== undefined) this.#unlink(before.node, changed);
  }

  /** Exchanges the nodes of two names. */
  swap(left: Dentry, right: Dentry, changed: number): void {
    left.directory.entries.set(left.name, { node: right.node, changed });
    right.directory.entries.set(right.name, { node: left.node, changed });
  }

  /** Called when a directory has moved: a response in flight may describe a different node than its path has now. */
  onDirectoryMoved(): void {
    this.#generation += 1;
  }

  /**
   * Invalidates what was changed outside this cache: the node at the path (`node`), or its directory entry (`name`).
   */
  invalidate(path: string, what: 'node' | 'name'): void {
    this.#generation += 1;
    const dentry = path === this.path ? undefined : this.find(path);
    if (dentry === undefined || !('directory' in dentry)) return;
    const { directory, name } = dentry;
    const node = directory.entries.get(name)?.node;
    if (node !== undefined && node.info.kind !== 'directory') node.coverage = 'partial';
    // A name that did not exist may have been created. A directory gets new attributes only from another lookup.
    if (what === 'node' && isStale(node)) return;
    directory.coverage = 'partial';
    this.#drop(directory, name);
  }

  /** Drops a negative entry once it is committed, if its directory is cached completely. */
  dropNegativeEntry(directory: CachedNode, name: string, lastCommitted: number): void {
    const entry = directory.entries.get(name);
    if (
      entry === undefined ||
      entry.node !== undefined ||
      entry.changed > lastCommitted ||
      directory.coverage === 'partial'
    )
      return;
    this.#drop(directory, name);
  }

  /** Evicts everything that can be fetched from the trackers again. */
  evictCommitted(lastCommitted: number): void {
    this.#generation += 1;
    this.#evictIn(this.root, lastCommitted);
    for (const node of this.#byIno.values()) {
      if (node.names === 0 && node.changed <= lastCommitted) this.#byIno.delete(node.ino);
    }
  }

  #pathTo(names: readonly string[], depth: number): string {
    return names.slice(0, depth).reduce((path, name) => joinPath(path, name), this.path);
  }

  #namesTo(path: string): readonly string[] {
    if (path === this.#lastSplit.path) return this.#lastSplit.names;
    const names: string[] = [];
    for (let start = this.path.length; start < path.length; ) {
      const slash = path.indexOf('/', start);
      const end = slash < 0 ? path.length : slash;
      if (end > start) names.push(path.slice(start, end));
      start = end + 1;
    }
    this.#lastSplit = { path, names };
    return names;
  }

  /** Returns true if all of the directory's entries were evicted. */
  #evictIn(directory: CachedNode, lastCommitted: number): boolean {
    directory.coverage = 'partial';
    for (const [name, { node, changed }] of directory.entries) {
      const isCommitted = changed <= lastCommitted && (node === undefined || node.changed <= lastCommitted);
      const isEmpty = node === undefined || node.info.kind !== 'directory' || this.#evictIn(node, lastCommitted);
      if (isCommitted && isEmpty) this.#drop(directory, name);
    }
    return directory.entries.size === 0;
  }

  #drop(directory: CachedNode, name: string): void {
    const entry = directory.entries.get(name);
    if (entry === undefined) return;
    directory.entries.delete(name);
    this.#names -= 1;
    if (entry.node === undefined) return;
    entry.node.names -= 1;
    if (entry.node.names === 0) this.#evictNode(entry.node);
  }

  #unlink(node: CachedNode, changed: number): void {
    node.names -= 1;
    node.changed = changed;
    if (node.names === 0 && node.info.links === 0) this.#evictNode(node);
  }

  #evictNode(node: CachedNode): void {
    this.#byIno.delete(node.ino);
    for (const name of [...node.entries.keys()]) this.#drop(node, name);
  }
}

/** Whether the file may have hard links outside the tree, through which other clients can change it. */
export function hasExternalLinks({ info, names }: CachedNode): boolean {
  return info.kind !== 'directory' && info.links > names;
}

/** Whether the file was changed at the trackers and has not been fetched since. */
export function isStale(node: CachedNode | undefined): boolean {
  return node !== undefined && node.info.kind !== 'directory' && node.coverage === 'partial';
}

export function refused(code: ErrorCodeName, path: string): FailedOutcome {
  return { ok: false, code, details: { path } };
}

export function toError({ code, details }: FailedOutcome): OffshoreError {
  return new OffshoreError(code, details);
}

function newNode(info: NodeInfo, coverage: CachedNode['coverage']): CachedNode {
  return {
    ino: info.ino,
    info,
    names: 0,
    body: undefined,
    changed: 0,
    mtimeChanged: 0,
    entries: new Map(),
    coverage,
    lookups: 0,
  };
}
