// A file system as a tree of plain objects: what the namespace must do, said in the simplest way that is right. Slow and unbounded on purpose.
// Nodes know their parent; every operation returns 'ok' or the code of its refusal. Stamps, times and layouts are not its matter.

import { mustExist } from '../../src/base/assert.ts';
import { encodePage, type ManifestEntry, pageBytes, pageIdOf } from '../../src/model/manifest.ts';
import type { FileContent, Follow, Operation, SingleOperation } from '../../src/model/operation.ts';
import { sha256 } from '../meta/state-world.ts';
import { checkExpect, directories, inheritedGroupBits, inheritedGroup, type ModelContent, type ModelDirectory, type ModelFile, type ModelNode, ModelRejection, setAttributes, setExtended, setGidBit, treeUsage } from './model-nodes.ts';

/** What a refused operation must leave as it was. */
interface ModelState {
  readonly root: ModelDirectory;
  /** Pages that open uploads hold. */
  readonly uploads: Map<string, string[]>;
  /** References to each page, and the length of what it describes. */
  readonly pages: Map<string, { count: number; readonly bytes: number }>;
}

interface Spot {
  readonly directory: ModelDirectory;
  readonly name: string;
  readonly node: ModelNode | undefined;
  /** The name was said by a link. */
  readonly linked: boolean;
}

interface WalkName {
  readonly name: string;
  readonly linked: boolean;
}

interface WalkManner {
  readonly follow: Follow;
  readonly makeParents: boolean;
  /** What to say when a link names something missing on the way. */
  readonly dangling: 'exists' | 'not-found';
  readonly hops: number;
}

const owner = { uid: 0, gid: 0 };

export class NamespaceModel {
  #state: ModelState = { root: { kind: 'directory', parent: undefined, children: new Map(), mode: 0o755, ...owner, version: 1 }, uploads: new Map(), pages: new Map() };
  #index = 0;

  /** `index`: the entry of the log that the operation is in. */
  perform(operation: Operation, index: number): string {
    const before = structuredClone(this.#state);
    this.#index = index;
    const held = new Map<ModelDirectory, readonly [bytes: number, inodes: number]>();
    try {
      for (const each of operation.kind === 'together' ? operation.operations : [operation]) {
        // A quota may be set below what is there, also by a group that added it just before.
        for (const directory of directories(this.#state.root)) if (directory.quota !== undefined && !held.has(directory)) held.set(directory, treeUsage(directory));
        this.#perform(each);
      }
      // A tree may be over its quota, but not grow then.
      for (const [directory, [bytesBefore, inodesBefore]] of held) {
        const [bytes, inodes] = treeUsage(directory);
        const { quota } = directory;
        const over = (bytes > (quota?.bytes ?? Infinity) && bytes > bytesBefore) || (inodes > (quota?.inodes ?? Infinity) && inodes > inodesBefore);
        if (over) throw new ModelRejection('quota-exceeded');
      }
      return 'ok';
    } catch (error) {
      if (!(error instanceof ModelRejection)) throw error;
      this.#state = before;
      return error.code;
    }
  }

  /** `path kind version mode owner detail` of every node, sorted. */
  dump(): string[] {
    const lines: string[] = [];
    const visit = (directory: ModelDirectory, path: string): void => {
      for (const [name, node] of directory.children) {
        const here = `${path}/${name}`;
        const detail = node.kind === 'file' ? node.content.bytes : node.kind === 'symlink' ? node.target : `${node.policy ?? '-'} ${node.children.size} ${treeUsage(node).join(' ')}`;
        lines.push(`${here} ${node.kind} ${node.version} ${node.mode} ${node.uid}:${node.gid} ${detail}`);
        if (node.kind === 'directory') visit(node, here);
      }
    };
    visit(this.#state.root, '');
    return lines.sort();
  }

  /** What a writer that looked just now would expect of the node; undefined when nothing is there. */
  versionAt(path: string, follow: Follow): number | undefined {
    try {
      return this.#find(path, follow).node?.version;
    } catch (error) {
      if (error instanceof ModelRejection) return undefined;
      throw error;
    }
  }

  #perform(operation: SingleOperation): void {
    switch (operation.kind) {
      case 'make-directory': return this.#makeDirectory(operation);
      case 'publish': return this.#publish(operation);
      case 'open-upload':
        if (!this.#state.uploads.has(operation.upload)) this.#state.uploads.set(operation.upload, []);
        return;
      case 'stage': {
        const staged = this.#state.uploads.get(operation.upload);
        if (staged === undefined) throw new ModelRejection('reupload');
        staged.push(this.#holdEntries(operation.entries));
        return;
      }
      case 'close-upload':
        for (const page of this.#state.uploads.get(operation.upload) ?? []) this.#releasePage(page);
        this.#state.uploads.delete(operation.upload);
        return;
      case 'symlink': {
        const spot = this.#find(operation.path, operation.follow ?? 'never');
        if (spot.node !== undefined) throw new ModelRejection('exists');
        spot.directory.children.set(spot.name, { kind: 'symlink', target: operation.target, mode: 0o777, uid: 0, gid: inheritedGroup(spot.directory) ?? 0, version: this.#index });
        return;
      }
      case 'rename': return this.#rename(operation);
      case 'copy': return this.#copy(operation);
      case 'remove': return this.#remove(operation);
      case 'set-attributes': {
        const node = mustBe(this.#find(operation.path, operation.follow));
        checkExpect(operation.expect, node);
        if (node.kind === 'file') this.#write(node, node.content);
        setAttributes(node, operation.change);
        node.version = this.#index;
        return;
      }
      case 'link': {
        const node = mustBe(this.#find(operation.from, operation.follow ?? 'never'));
        if (node.kind === 'directory') throw new ModelRejection('is-a-directory');
        const spot = this.#find(operation.to, operation.follow ?? 'never');
        if (spot.node === this.#state.root || (spot.node !== undefined && operation.replace === 'never')) throw new ModelRejection('exists');
        if (spot.node === node) throw new ModelRejection('same-file');
        if (spot.node?.kind === 'directory') throw new ModelRejection('is-a-directory');
        spot.directory.children.set(spot.name, node);
        return;
      }
      case 'set-extended': {
        const node = mustBe(this.#find(operation.path, operation.follow));
        checkExpect(operation.expect, node);
        if (operation.value === undefined && node.extended?.some(({ name }) => name === operation.name) !== true) throw new ModelRejection('no-attribute');
        if (node.kind === 'file') this.#write(node, node.content);
        node.version = this.#index;
        setExtended(node, [operation]);
        return;
      }
      case 'set-quota': {
        const node = mustBe(this.#through(operation));
        checkExpect(operation.expect, node);
        if (node.kind !== 'directory') throw new ModelRejection('not-a-directory');
        delete node.quota;
        if (operation.quota !== undefined) node.quota = operation.quota;
        node.version = this.#index;
        return;
      }
      case 'set-retention': {
        const node = mustBe(this.#through(operation));
        checkExpect(operation.expect, node);
        if (node.kind !== 'directory') throw new ModelRejection('not-a-directory');
        delete node.retention;
        if (operation.retention !== undefined) node.retention = operation.retention;
        node.version = this.#index;
        return;
      }
      // Locks are names beside the tree, leases say who changes it: test/meta/locks.test.ts, test/meta/tree-leases.test.ts.
      case 'take-lease':
      case 'renew-lease':
      case 'journal':
      case 'drop-lease':
      case 'take-lock':
      case 'drop-lock': return;
      case 'take-back':
      case 'copy-node':
      case 'edit-lock': throw new Error('the tests of WebDAV know what it must do');
      case 'attach':
      case 'make-snapshot':
      case 'drop-snapshot': throw new Error('undo.test.ts knows what these must do');
      default: {
        const node = mustBe(this.#through(operation));
        if (node.kind !== 'directory') throw new ModelRejection('not-a-directory');
        delete node.policy;
        if (operation.storageClass !== undefined) node.policy = operation.storageClass;
        node.version = this.#index;
      }
    }
  }

  #makeDirectory(operation: Extract<Operation, { kind: 'make-directory' }>): void {
    const make = operation.parents === 'make';
    const spot = this.#findForDirectory(operation, make);
    if (spot.node !== undefined) {
      if (make && spot.node.kind === 'directory') return;
      throw new ModelRejection('exists');
    }
    this.#addDirectory(spot, operation.mode);
  }

  /** `mkdir -p` finds a link that leads nowhere in its way: something is there, yet no directory. */
  #findForDirectory({ path, follow }: Extract<Operation, { kind: 'make-directory' }>, make: boolean): Spot {
    if (!make) return this.#find(path, follow ?? 'never');
    const spot = this.#walk(this.#state.root, typed(path), { follow: follow ?? 'final-symlink', makeParents: true, dangling: 'exists', hops: 0 });
    if (follow === 'none' && spot.node?.kind === 'symlink') throw new ModelRejection('symlink-in-path');
    if (spot.node === undefined && spot.linked) throw new ModelRejection('exists');
    return spot;
  }

  #publish(operation: Extract<Operation, { kind: 'publish' }>): void {
    const spot = this.#through(operation, operation.parents === 'make');
    if (spot.node !== undefined && spot.node.kind !== 'file') throw new ModelRejection('is-a-directory');
    checkExpect(operation.expect, spot.node);
    const content = this.#take(operation.content);
    const file: ModelFile = spot.node ?? { kind: 'file', content, mode: 0o644, uid: 0, gid: inheritedGroup(spot.directory) ?? 0, version: this.#index };
    if (spot.node === undefined) content.versions += 1;
    else this.#write(file, content);
    setAttributes(file, operation.attributes);
    if (spot.node === undefined && operation.attributes.mode === undefined && file.gid === spot.directory.gid) file.mode |= inheritedGroupBits(spot.directory) & 0o060;
    setExtended(file, operation.extended ?? []);
    spot.directory.children.set(spot.name, file);
  }

  #take(content: FileContent): ModelContent {
    if (content.kind === 'inline') return { bytes: content.bytes.length, pages: [], versions: 0 };
    if (content.kind === 'bundled') return { bytes: content.bytes, pages: [this.#holdEntries([{ kind: 'chunk', ...content.bundle }])], versions: 0 };
    const pages = content.pages.map((page) => (page.kind === 'carried' ? this.#holdEntries(page.entries) : this.#holdPage(page.page)));
    return { bytes: content.bytes, pages, versions: 0 };
  }

  #holdEntries(entries: readonly ManifestEntry[]): string {
    const page = pageIdOf(encodePage(entries), sha256);
    if (!this.#state.pages.has(page)) this.#state.pages.set(page, { count: 0, bytes: pageBytes(entries) });
    return this.#holdPage(page);
  }

  #holdPage(page: string): string {
    const held = this.#state.pages.get(page);
    if (held === undefined) throw new ModelRejection('reupload');
    held.count += 1;
    return page;
  }

  #releasePage(page: string): void {
    const held = mustExist(this.#state.pages.get(page), 'what is released was held');
    held.count -= 1;
    if (held.count === 0) this.#state.pages.delete(page);
  }

  /** A new version of a file. The one before stays in history, unless it is of the same entry and nobody can have seen it. */
  #write(file: ModelFile, content: ModelContent): void {
    const old = file.content;
    content.versions += 1;
    if (file.version === this.#index) old.versions -= 1;
    if (old.versions === 0) for (const page of old.pages) this.#releasePage(page);
    file.content = content;
    file.version = this.#index;
  }

  #rename(operation: Extract<Operation, { kind: 'rename' }>): void {
    const source = this.#find(operation.from, operation.follow ?? 'never');
    const node = mustBe(source);
    if (node === this.#state.root) throw new ModelRejection('busy');
    checkExpect(operation.expect, node);
    const target = this.#find(operation.to, operation.follow ?? 'never');
    if (target.node === this.#state.root) throw new ModelRejection('busy');
    if (target.node === node) return;
    if (operation.replace === 'exchange') return exchange({ ...source, node }, { ...target, node: mustBe(target) });
    if (target.node !== undefined && operation.replace === 'never') throw new ModelRejection('exists');
    for (let above: ModelDirectory | undefined = target.directory; above !== undefined; above = above.parent) {
      if (above === node) throw new ModelRejection('into-itself');
    }
    if (target.node !== undefined) {
      if (node.kind !== 'directory' && target.node.kind === 'directory') throw new ModelRejection('is-a-directory');
      if (node.kind === 'directory' && target.node.kind !== 'directory') throw new ModelRejection('not-a-directory');
      if (target.node.kind === 'directory' && target.node.children.size > 0) throw new ModelRejection('not-empty');
    }
    source.directory.children.delete(source.name);
    target.directory.children.set(target.name, node);
    if (node.kind === 'directory') node.parent = target.directory;
  }

  #copy({ from, to, replace, follow }: Extract<Operation, { kind: 'copy' }>): void {
    const node = mustBe(this.#find(from, follow ?? 'never'));
    if (node.kind === 'directory') throw new ModelRejection('is-a-directory');
    const target = node.kind === 'symlink' ? this.#find(to, follow ?? 'never') : this.#through({ path: to, ...(follow === undefined ? {} : { follow }) });
    if (target.node?.kind === 'directory') throw new ModelRejection('is-a-directory');
    if (target.node !== undefined && replace === 'never') throw new ModelRejection('exists');
    if (target.node === node) throw new ModelRejection('same-file');
    if (target.node?.kind === 'file' && node.kind === 'file') {
      target.node.extended = node.extended ?? [];
      return this.#write(target.node, node.content);
    }
    if (node.kind === 'file') node.content.versions += 1;
    target.directory.children.set(target.name, { ...node, gid: inheritedGroup(target.directory) ?? node.gid, version: this.#index });
  }

  #remove(operation: Extract<Operation, { kind: 'remove' }>): void {
    const { what } = operation;
    const spot = this.#find(operation.path, operation.follow ?? 'never');
    const node = mustBe(spot);
    if (node === this.#state.root) throw new ModelRejection('busy');
    checkExpect(operation.expect, node);
    if (what === 'file' && node.kind === 'directory') throw new ModelRejection('is-a-directory');
    if (what === 'empty-directory' && node.kind !== 'directory') throw new ModelRejection('not-a-directory');
    if (what === 'empty-directory' && node.kind === 'directory' && node.children.size > 0) throw new ModelRejection('not-empty');
    spot.directory.children.delete(spot.name);
  }

  /** Of operations that are not about links. */
  #through({ path, follow = 'final-symlink' }: { readonly path: string; readonly follow?: Follow }, makeParents = false): Spot {
    const spot = this.#find(path, follow, makeParents);
    if (follow === 'none' && spot.node?.kind === 'symlink') throw new ModelRejection('symlink-in-path');
    return spot;
  }

  #find(path: string, follow: Follow, makeParents = false): Spot {
    return this.#walk(this.#state.root, typed(path), { follow, makeParents, dangling: 'not-found', hops: 0 });
  }

  #walk(start: ModelDirectory, names: readonly WalkName[], how: WalkManner): Spot {
    const [head, ...rest] = names;
    if (head === undefined) return this.#itself(start);
    if (head.name === '' || head.name === '.') return this.#walk(start, rest, how);
    if (head.name === '..') return this.#walk(start.parent ?? this.#state.root, rest, how);
    const node = start.children.get(head.name);
    const last = rest.length === 0;
    if (node === undefined && last) return { directory: start, name: head.name, node, linked: head.linked };
    if (node === undefined) {
      if (head.linked) throw new ModelRejection(how.dangling);
      if (!how.makeParents || rest.some((each) => ['', '.', '..'].includes(each.name))) throw new ModelRejection('not-found');
      return this.#walk(this.#addDirectory({ directory: start, name: head.name, node: undefined, linked: false }, 0o755 | inheritedGroupBits(start)), rest, how);
    }
    if (last && (node.kind !== 'symlink' || how.follow !== 'final-symlink')) return { directory: start, name: head.name, node, linked: head.linked };
    if (node.kind === 'directory') return this.#walk(node, rest, how);
    if (node.kind === 'file') throw new ModelRejection('not-a-directory');
    if (how.follow === 'none') throw new ModelRejection('symlink-in-path');
    if (how.hops >= 40) throw new ModelRejection('too-many-links');
    const inner = node.target.split('/').map((name) => ({ name, linked: true }));
    return this.#walk(node.target.startsWith('/') ? this.#state.root : start, [...inner, ...rest], { ...how, hops: how.hops + 1 });
  }

  #addDirectory(spot: Spot, mode: number): ModelDirectory {
    const gid = inheritedGroup(spot.directory);
    const group = gid === undefined ? {} : { gid, mode: mode | setGidBit };
    const made: ModelDirectory = { kind: 'directory', parent: spot.directory, children: new Map(), mode, ...owner, version: this.#index, ...group };
    spot.directory.children.set(spot.name, made);
    return made;
  }

  #itself(directory: ModelDirectory): Spot {
    if (directory.parent === undefined) return { directory, name: '', node: directory, linked: false };
    const [name] = mustExist([...directory.parent.children].find(([, node]) => node === directory), 'a directory is in its parent');
    return { directory: directory.parent, name, node: directory, linked: false };
  }
}

function exchange(left: Spot & { readonly node: ModelNode }, right: Spot & { readonly node: ModelNode }): void {
  const pairs = [[left, right], [right, left]] as const;
  for (const [inner, { node }] of pairs) for (let above: ModelDirectory | undefined = inner.directory; above !== undefined; above = above.parent) if (above === node) throw new ModelRejection('into-itself');
  for (const [spot, { node }] of pairs) {
    spot.directory.children.set(spot.name, node);
    if (node.kind === 'directory') node.parent = spot.directory;
  }
}

function typed(path: string): WalkName[] {
  return path.split('/').slice(1).map((name) => ({ name, linked: false }));
}

function mustBe(spot: Spot): ModelNode {
  if (spot.node === undefined) throw new ModelRejection('not-found');
  return spot.node;
}
