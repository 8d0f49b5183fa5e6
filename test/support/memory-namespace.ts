// A namespace in memory with the rules of the real one, for tests of what sits above the trackers. No history, no users.
// It decides which code every refused operation gets; the contract suite of remote-files checks the same of the real cluster.

import { unreachable } from '../../src/base/assert.ts';
import { OffshoreError, isOffshoreError } from '../../src/base/errors.ts';
import type { Clock } from '../../src/base/clock.ts';
import type { Ino, LogIndex, WallMillis } from '../../src/base/ids.ts';
import { limits } from '../../src/base/limits.ts';
import type { LockHolder } from '../../src/model/lock.ts';
import type { DirectoryEntry, NodeInfo } from '../../src/model/node-info.ts';
import type { Follow, Operation, Outcome } from '../../src/model/operation.ts';
import type { RetentionRule } from '../../src/model/retention.ts';
import { type WriteBackInfo, leasedInos } from '../../src/model/tree-lease.ts';
import type { QuotaUse } from '../../src/model/tree-quota.ts';
import type { WatchAnswer, WatchedChange, WatchScope } from '../../src/protocol/watch-api.ts';
import { searchTree, type TreeSearch } from '../../src/roles/tracker/tree-search.ts';
import {
  change, changeExtended, type DirectoryNode, type FileNode, filesBelow, join, namesOf, type NodeBase, pageOf, pickBase, sortedEntries, type StoredContent, toInfo, treeBytes, treeInodes, type TreeNode,
} from './memory-nodes.ts';
import { dropLease, type MemoryLeases, mustBeLeased, renewLease, takeLease } from './memory-leases.ts';
import { dropLock, holdersOf, type MemoryLocks, takeLock } from './memory-locks.ts';
import { quotasAt, retentionsAt, watchQuotas } from './memory-rules.ts';
import { checkExpect, checkReplace, mustBeThere } from './memory-refusals.ts';

/** Where a path ends: the directory and name, and what is there. The root has no name. */
interface Place<C> {
  readonly parent: DirectoryNode<C>;
  readonly name: string;
  readonly node?: TreeNode<C>;
}

export class MemoryNamespace<C extends StoredContent> {
  #index = 1;
  #inos = 1;
  #root: DirectoryNode<C>;
  readonly #changes: WatchedChange[] = [];
  /** Looking for quotas in a large tree takes long, and most tests have none. */
  #quotas: 'none' | 'some' = 'none';
  /** Without leases: a test takes out who is gone. */
  readonly locks: MemoryLocks = new Map();
  readonly leases: MemoryLeases = new Map();
  /** Who sent the operation that is applied, and when the holder of a lease did it. */
  #holder = '';
  #done: WriteBackInfo | undefined;

  constructor() {
    this.#root = { ...this.#newBase(0o755), kind: 'directory', children: new Map() };
  }

  get index(): LogIndex {
    return this.#index as LogIndex;
  }

  /** A change of anything else that is in the log. */
  bump(): LogIndex {
    return ++this.#index as LogIndex;
  }

  /** One operation as one log entry. `contentOf` turns a publish into what is kept; it may refuse. */
  apply(operation: Operation, contentOf: (operation: Extract<Operation, { kind: 'publish' }>) => C, holder = ''): Outcome {
    this.#index += 1;
    this.#holder = holder;
    try {
      const done = this.#within(() => this.#change(operation, contentOf));
      const paths = 'path' in operation ? [operation.path] : 'from' in operation ? [operation.from, operation.to] : [];
      this.#changes.push({ index: this.index, position: 0, user: 'anyone', wallMs: this.#index as WallMillis, what: operation.kind, ino: done.ino ?? this.#root.ino, paths });
      return { ok: true, index: this.index, ...done };
    } catch (error) {
      if (isOffshoreError(error)) return { ok: false, code: error.code, details: error.details };
      throw error;
    }
  }

  /** By the names that users gave; other ways to a node are for tests of the trackers. */
  changes(path: string, scope: WatchScope, after: LogIndex): WatchAnswer {
    const isAt = (named: string): boolean => named === path || named.slice(0, Math.max(1, named.lastIndexOf('/'))) === path || (scope === 'below' && named.startsWith(path === '/' ? '/' : `${path}/`));
    return { index: this.index, changes: this.#changes.filter((each) => each.index > after && each.paths.some(isAt)) };
  }

  stat(path: string, follow: Follow): NodeInfo {
    return toInfo(this.#must(path, follow));
  }

  content(path: string, follow: 'final-symlink' | 'none' = 'final-symlink'): { readonly node: NodeInfo; readonly content: C } {
    const node = this.#through(path, follow);
    if (node.kind !== 'file') throw new OffshoreError('is-a-directory', { path });
    return { node: toInfo(node), content: node.content };
  }

  list(path: string, follow: 'final-symlink' | 'none' = 'final-symlink'): { readonly directory: NodeInfo; readonly entries: readonly DirectoryEntry[] } {
    const node = this.#through(path, follow);
    if (node.kind !== 'directory') throw new OffshoreError('not-a-directory', { path });
    return { directory: toInfo(node), entries: sortedEntries(node) };
  }

  /** One step of the trackers' own search. */
  search(search: TreeSearch, clock: Pick<Clock, 'monotonicMs'> = { monotonicMs: () => 0 }): ReturnType<typeof searchTree> {
    return searchTree(search, { stat: async (path, follow) => this.stat(path, follow), list: async (path, page) => pageOf(this.list(path).entries, page) }, clock);
  }

  usage(path: string): { readonly bytes: number; readonly inodes: number } {
    const node = this.#must(path, 'final-symlink');
    return { bytes: treeBytes(node), inodes: treeInodes(node) };
  }

  *files(): Generator<{ readonly path: string; readonly node: NodeInfo; readonly content: C }> {
    yield* filesBelow(this.#root, '');
  }

  /** Class of a new file in this directory. */
  newFileClass(path: string): string | undefined {
    let found: string | undefined;
    let node: TreeNode<C> | undefined = this.#root;
    for (const name of ['', ...namesOf(path)]) {
      if (name !== '') node = node?.kind === 'directory' ? node.children.get(name) : undefined;
      found = node?.storageClass ?? found;
    }
    return found;
  }

  /** Takes back a change that leaves more in a directory than its quota and than before. */
  #within<T>(call: () => T): T {
    if (this.#quotas === 'none') return call();
    const exceeded = watchQuotas(this.#root);
    const before = structuredClone(this.#root);
    const done = call();
    const tree = exceeded();
    if (tree === undefined) return done;
    this.#root = before;
    throw new OffshoreError('quota-exceeded', { tree, hint: `${tree} is limited to less.` });
  }

  holders(path: string | undefined): readonly LockHolder[] {
    return holdersOf(this.locks, path, this.index);
  }

  quotas(path: string | undefined): readonly QuotaUse[] {
    if (path !== undefined) this.#must(path, 'final-symlink');
    return quotasAt(this.#root, path);
  }

  /** Nothing is remembered by them. */
  retentions(path: string | undefined): readonly RetentionRule[] {
    if (path !== undefined) this.#must(path, 'final-symlink');
    return retentionsAt(this.#root, path);
  }

  #change(operation: Operation, contentOf: (operation: Extract<Operation, { kind: 'publish' }>) => C): Partial<Extract<Outcome, { ok: true }>> {
    switch (operation.kind) {
      case 'make-directory': return this.#makeDirectory(operation);
      case 'publish': return this.#publish(operation, contentOf);
      case 'rename': return this.#rename(operation);
      case 'copy': return this.#copy(operation);
      case 'symlink': return this.#symlink(operation);
      case 'remove': return this.#remove(operation);
      case 'set-attributes': return this.#setAttributes(operation);
      case 'set-policy': return this.#setPolicy(operation);
      case 'link': {
        const node = mustBeThere(this.#place(operation.from, 'never').node, operation.from);
        if (node.kind === 'directory') throw new OffshoreError('is-a-directory', { path: operation.from });
        const place = this.#place(operation.to, 'never');
        if (place.node === node) throw new OffshoreError('same-file', { path: operation.to });
        if (place.node !== undefined) checkReplace(node, place.node, operation);
        node.links = (node.links ?? 1) + 1;
        return made(this.#add(place, node));
      }
      case 'set-extended': {
        const node = this.#must(operation.path, operation.follow);
        checkExpect(operation.expect, node, operation.path);
        if (operation.value === undefined && node.extended?.some(({ name }) => name === operation.name) !== true) throw new OffshoreError('no-attribute', { path: operation.path });
        changeExtended(node, [operation]);
        node.version = this.index;
        return made(node);
      }
      case 'set-quota': {
        const node = this.#must(operation.path, 'final-symlink');
        checkExpect(operation.expect, node, operation.path);
        if (node.kind !== 'directory') throw new OffshoreError('not-a-directory', { path: operation.path });
        this.#quotas = 'some';
        delete node.quota;
        if (operation.quota?.bytes !== undefined || operation.quota?.inodes !== undefined) node.quota = operation.quota;
        node.version = this.index;
        return made(node);
      }
      case 'set-retention': {
        const node = this.#must(operation.path, 'final-symlink');
        checkExpect(operation.expect, node, operation.path);
        if (node.kind !== 'directory') throw new OffshoreError('not-a-directory', { path: operation.path });
        delete node.retention;
        if (operation.retention?.ageMs !== undefined || operation.retention?.versions !== undefined) node.retention = operation.retention;
        node.version = this.index;
        return made(node);
      }
      case 'together': return this.#together(operation, contentOf);
      case 'take-lock': return takeLock(this.locks, operation, this.index);
      case 'drop-lock':
        dropLock(this.locks, operation);
        return {};
      case 'take-lease': return takeLease(this.leases, { ...operation, holder: this.#holder, node: this.#must(operation.path, 'none') }, this.index, () => this.#reserve(leasedInos));
      case 'renew-lease': return renewLease(this.leases, { ...operation, holder: this.#holder }, () => this.#reserve(leasedInos));
      case 'journal':
      case 'drop-lease':
        dropLease(this.leases, operation.top, this.#holder);
        return {};
      // Nothing is remembered here.
      case 'take-back':
      case 'copy-node':
      case 'attach':
      case 'make-snapshot':
      case 'drop-snapshot': throw new OffshoreError('pruned');
      case 'edit-lock':
      case 'open-upload':
      case 'stage':
      case 'close-upload': return {};
      default: return unreachable(operation);
    }
  }

  /** What was done before a refusal is taken back with everything in it. */
  #together({ operations, done: told }: Extract<Operation, { kind: 'together' }>, contentOf: (operation: Extract<Operation, { kind: 'publish' }>) => C): Partial<Extract<Outcome, { ok: true }>> {
    if (told !== undefined) for (const operation of operations) mustBeLeased(this.leases, operation, this.#holder);
    const before = structuredClone(this.#root);
    let done: Partial<Extract<Outcome, { ok: true }>> = {};
    for (const [at, operation] of operations.entries()) {
      try {
        this.#done = told?.[at];
        done = this.#change(operation, contentOf);
      } catch (error) {
        this.#root = before;
        throw isOffshoreError(error) ? new OffshoreError(error.code, { ...error.details, refused: at }) : error;
      } finally {
        this.#done = undefined;
      }
    }
    return done;
  }

  get #wallMs(): WallMillis {
    return this.#done?.wallMs ?? (this.#index as WallMillis);
  }

  #reserve(count: number): Ino {
    this.#inos += count;
    return (this.#inos - count) as Ino;
  }

  #makeDirectory(operation: Extract<Operation, { kind: 'make-directory' }>): Partial<Extract<Outcome, { ok: true }>> {
    if (operation.parents === 'make') return made(this.#makeParents(namesOf(operation.path), operation.path, operation.mode));
    const place = this.#place(operation.path, operation.follow ?? 'never');
    if (place.node !== undefined) throw new OffshoreError('exists', { path: operation.path });
    return made(this.#add(place, { ...this.#newBase(operation.mode), kind: 'directory', children: new Map() }));
  }

  #publish(operation: Extract<Operation, { kind: 'publish' }>, contentOf: (operation: Extract<Operation, { kind: 'publish' }>) => C): Partial<Extract<Outcome, { ok: true }>> {
    const names = namesOf(operation.path);
    if (operation.parents === 'make' && names.length > 1) this.#makeParents(names.slice(0, -1), operation.path, 0o755);
    const place = this.#place(operation.path, operation.follow ?? 'final-symlink');
    if (place.node?.kind === 'symlink') throw new OffshoreError('symlink-in-path', { path: operation.path });
    checkExpect(operation.expect, place.node, operation.path);
    if (place.node?.kind === 'directory') throw new OffshoreError('is-a-directory', { path: operation.path });
    const content = contentOf(operation);
    const base = place.node === undefined ? this.#newBase(0o644) : { ...place.node, version: this.index };
    const node: FileNode<C> = { ...pickBase(base), kind: 'file', content, mtimeMs: this.#wallMs };
    change(node, operation.attributes);
    changeExtended(node, operation.extended ?? []);
    // The same node, because it may have other names.
    return { ...made(this.#add(place, place.node === undefined ? node : Object.assign(place.node, node))), contentId: content.contentId };
  }

  #rename(operation: Extract<Operation, { kind: 'rename' }>): Partial<Extract<Outcome, { ok: true }>> {
    const { from, to, replaced } = this.#pair(operation);
    const moved = mustBeThere(from.node, operation.from);
    checkExpect(operation.expect, moved, operation.from);
    if (moved === replaced) return made(moved);
    const isExchange = operation.replace === 'exchange';
    if (isExchange) mustBeThere(replaced, operation.to);
    if (`${operation.to}/`.startsWith(`${operation.from}/`) || (isExchange && operation.from.startsWith(`${operation.to}/`))) throw new OffshoreError('into-itself', { path: operation.to });
    if (!isExchange && replaced !== undefined) checkReplace(moved, replaced, operation);
    if (isExchange) this.#add(from, mustBeThere(replaced, operation.to));
    else from.parent.children.delete(from.name);
    if (!isExchange && replaced !== undefined) replaced.links = (replaced.links ?? 1) - 1;
    return made(this.#add(to, moved));
  }

  #copy(operation: Extract<Operation, { kind: 'copy' }>): Partial<Extract<Outcome, { ok: true }>> {
    const { from, to, replaced } = this.#pair(operation);
    const source = mustBeThere(from.node, operation.from);
    if (source.kind === 'directory') throw new OffshoreError('is-a-directory', { path: operation.from });
    if (replaced !== undefined) checkReplace(source, replaced, operation);
    return made(this.#add(to, { ...source, ...this.#newBase(source.mode), mtimeMs: source.mtimeMs }));
  }

  #pair(operation: { readonly from: string; readonly to: string; readonly follow?: 'none' }): { readonly from: Place<C>; readonly to: Place<C>; readonly replaced?: TreeNode<C> } {
    if (operation.from === '/' || operation.to === '/') throw new OffshoreError('busy', { path: '/' });
    const from = this.#place(operation.from, operation.follow ?? 'never');
    mustBeThere(from.node, operation.from);
    const to = this.#place(operation.to, operation.follow ?? 'never');
    return { from, to, ...(to.node === undefined ? {} : { replaced: to.node }) };
  }

  #symlink(operation: Extract<Operation, { kind: 'symlink' }>): Partial<Extract<Outcome, { ok: true }>> {
    const place = this.#place(operation.path, operation.follow ?? 'never');
    if (place.node !== undefined) throw new OffshoreError('exists', { path: operation.path });
    return made(this.#add(place, { ...this.#newBase(0o777), kind: 'symlink', target: operation.target }));
  }

  #remove(operation: Extract<Operation, { kind: 'remove' }>): Partial<Extract<Outcome, { ok: true }>> {
    if (operation.path === '/') throw new OffshoreError('busy', { path: '/' });
    const place = this.#place(operation.path, operation.follow ?? 'never');
    const node = mustBeThere(place.node, operation.path);
    checkExpect(operation.expect, node, operation.path);
    if (operation.what === 'file' && node.kind === 'directory') throw new OffshoreError('is-a-directory', { path: operation.path });
    if (operation.what === 'empty-directory') {
      if (node.kind !== 'directory') throw new OffshoreError('not-a-directory', { path: operation.path });
      if (node.children.size > 0) throw new OffshoreError('not-empty', { path: operation.path });
    }
    place.parent.children.delete(place.name);
    place.parent.mtimeMs = this.#wallMs;
    node.links = (node.links ?? 1) - 1;
    return { removed: treeInodes(node) };
  }

  #setAttributes(operation: Extract<Operation, { kind: 'set-attributes' }>): Partial<Extract<Outcome, { ok: true }>> {
    const node = this.#must(operation.path, operation.follow);
    checkExpect(operation.expect, node, operation.path);
    change(node, operation.change);
    node.version = this.index;
    return made(node);
  }

  #setPolicy(operation: Extract<Operation, { kind: 'set-policy' }>): Partial<Extract<Outcome, { ok: true }>> {
    const node = this.#must(operation.path, 'final-symlink');
    if (node.kind !== 'directory') throw new OffshoreError('not-a-directory', { path: operation.path });
    if (operation.storageClass === undefined) delete node.storageClass;
    else node.storageClass = operation.storageClass;
    return made(node);
  }

  #makeParents(names: readonly string[], path: string, mode: number): TreeNode<C> {
    let directory: DirectoryNode<C> = this.#root;
    for (const [i, name] of names.entries()) {
      const found = directory.children.get(name);
      const followed = found?.kind === 'symlink' ? this.#must(`/${names.slice(0, i + 1).join('/')}`, 'final-symlink') : found;
      if (followed === undefined) {
        const child: DirectoryNode<C> = { ...this.#newBase(mode), kind: 'directory', children: new Map() };
        directory.children.set(name, child);
        directory = child;
      } else if (followed.kind === 'directory') {
        directory = followed;
      } else {
        throw new OffshoreError(i === names.length - 1 && path.endsWith(name) ? 'exists' : 'not-a-directory', { path });
      }
    }
    return directory;
  }

  #through(path: string, follow: 'final-symlink' | 'none'): TreeNode<C> {
    const node = this.#must(path, follow);
    if (node.kind === 'symlink') throw new OffshoreError('symlink-in-path', { path });
    return node;
  }

  #must(path: string, follow: Follow): TreeNode<C> {
    if (namesOf(path).length === 0) return this.#root;
    return mustBeThere(this.#place(path, follow).node, path);
  }

  /** Resolves all but the last name, and the last one too when it is a symlink to follow. */
  #place(path: string, follow: Follow, hops = 0): Place<C> {
    if (hops > limits.symlinkHopsMax) throw new OffshoreError('too-many-links', { path });
    const names = namesOf(path);
    const last = names.at(-1);
    if (last === undefined) return { parent: this.#root, name: '', node: this.#root };
    let directory: DirectoryNode<C> = this.#root;
    for (const [i, name] of names.slice(0, -1).entries()) {
      const found = mustBeThere(directory.children.get(name), path);
      if (found.kind === 'symlink' && follow === 'none') throw new OffshoreError('symlink-in-path', { path });
      if (found.kind === 'symlink') return this.#place(join(found.target, names.slice(0, i), names.slice(i + 1)), follow, hops + 1);
      if (found.kind !== 'directory') throw new OffshoreError('not-a-directory', { path });
      directory = found;
    }
    const node = directory.children.get(last);
    if (node?.kind === 'symlink' && follow === 'final-symlink') return this.#place(join(node.target, names.slice(0, -1), []), follow, hops + 1);
    return { parent: directory, name: last, ...(node === undefined ? {} : { node }) };
  }

  #add(place: Place<C>, node: TreeNode<C>): TreeNode<C> {
    place.parent.children.set(place.name, node);
    place.parent.mtimeMs = this.#wallMs;
    return node;
  }

  #newBase(mode: number): NodeBase {
    return { ino: this.#done?.ino ?? this.#reserve(1), version: this.index, mode, uid: 0, gid: 0, mtimeMs: this.#wallMs };
  }
}

function made(node: NodeBase): Partial<Extract<Outcome, { ok: true }>> {
  return { ino: node.ino, version: node.version };
}
