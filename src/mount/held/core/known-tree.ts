// What a mount knows of a tree that it changes alone: nodes, names, and which directories it knows whole. Data only. It stays true as long as nobody else
// may change the tree. Changes have numbers; the trackers are told of them later, in their order.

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

/** A small file is in memory. The chunks of a large one are stored. */
export type HeldBody = Uint8Array | StoredVersion;

export interface KnownNode {
  readonly ino: Ino;
  info: NodeInfo;
  /** Names here that lead to it. */
  names: number;
  /** Of a file that the trackers have not been told of. */
  body: HeldBody | undefined;
  /** The last change of it. */
  changed: number;
  /** Of a directory: the last change of its time. */
  timed: number;
  /** Of a directory: what is known of its names. */
  readonly entries: Map<string, KnownEntry>;
  /** A name that is not among the entries of a `whole` directory leads nowhere. The attributes of a file that is not `whole` have to be asked for again. */
  standing: 'part' | 'whole';
  /** Names that the trackers were asked about one by one. */
  asked: number;
}

export interface KnownEntry {
  /** Undefined: the name leads nowhere. */
  readonly node: KnownNode | undefined;
  /** The change that made it so; 0: the trackers said it. */
  readonly changed: number;
}

/** A place for a node, and what is there. */
export interface Spot {
  readonly directory: KnownNode;
  readonly name: string;
  readonly node: KnownNode | undefined;
  /** The last change of any name on the way: once the trackers have been told of it, the path leads to the same node there. */
  readonly changed: number;
}

export type Refused = Extract<Outcome, { ok: false }>;

/** What has to be found out before the tree can answer: one name or all names of a directory, or what only the trackers can say. */
export type Unknown =
  | {
      readonly unknown: 'name' | 'names';
      readonly directory: KnownNode;
      readonly path: string;
      readonly name: string;
      readonly changed: number;
    }
  | { readonly unknown: 'number' | 'elsewhere' };

export class KnownTree {
  readonly top: KnownNode;
  readonly path: string;
  readonly user: User | undefined;
  readonly #byIno = new Map<Ino, KnownNode>();
  #names = 0;
  #state = 1;
  /** Making a file looks for its path half a dozen times. */
  #lastSplit: { readonly path: string; readonly names: readonly string[] } = { path: '', names: [] };

  /** `user`: of the mount's key; absent for root, and without a key. */
  constructor(path: string, top: NodeInfo, user?: User) {
    this.user = user;
    this.path = path;
    this.top = newNode(top, 'part');
    this.top.names = 1;
    this.#byIno.set(top.ino, this.top);
  }

  /** Names that are remembered. */
  get names(): number {
    return this.#names;
  }

  /** Another number means: what the trackers said before may not fit any more. */
  get state(): number {
    return this.#state;
  }

  ofIno(ino: Ino): KnownNode | undefined {
    return this.#byIno.get(ino);
  }

  /** What a path below the top leads to. */
  find(path: string): Spot | Refused | Unknown {
    const names = this.#namesTo(path);
    const last = names.at(-1);
    assert(last !== undefined, 'a place is below the top');
    let directory = this.top;
    let changed = 0;
    for (let depth = 0; depth < names.length - 1; depth += 1) {
      const name = names[depth] as string;
      const entry = directory.entries.get(name);
      if (entry === undefined && directory.standing === 'part')
        return { unknown: 'name', directory, path: this.#pathTo(names, depth), name, changed };
      if (entry?.node === undefined) return refused('not-found', path);
      const { node } = entry;
      // Programs never come here by a link: the kernel follows those.
      if (node.info.kind === 'symlink') return { unknown: 'elsewhere' };
      if (node.info.kind !== 'directory') return refused('not-a-directory', path);
      changed = Math.max(changed, entry.changed);
      directory = node;
    }
    const entry = directory.entries.get(last);
    const isKnown = entry === undefined ? directory.standing === 'whole' : !isDoubtful(entry.node);
    changed = Math.max(changed, entry?.changed ?? 0);
    if (!isKnown)
      return { unknown: 'name', directory, path: this.#pathTo(names, names.length - 1), name: last, changed };
    return { directory, name: last, node: entry?.node, changed };
  }

  /** The top, when no directory between it and the file has a storage class of its own; else the file's directory. */
  classDirectoryOf(path: string): string {
    let directory: KnownNode | undefined = this.top;
    for (const name of this.#namesTo(path).slice(0, -1)) {
      directory = directory.entries.get(name)?.node;
      if (directory === undefined || directory.info.storageClass !== undefined) return parentOf(path);
    }
    return this.path;
  }

  /** What the trackers said of a name. What is known already is newer. */
  learn(directory: KnownNode, name: string, info: NodeInfo | undefined): void {
    const entry = directory.entries.get(name);
    if (entry !== undefined && !isDoubtful(entry.node)) return;
    const known = info === undefined ? undefined : this.#byIno.get(info.ino);
    // Of a file with names elsewhere the trackers know more, above all how many names it has.
    if (known !== undefined && info !== undefined && (isDoubtful(known) || isShared(known))) {
      known.info = info;
      known.standing = 'whole';
    }
    const node =
      info === undefined ? undefined : (known ?? this.make(info, info.kind === 'directory' ? 'part' : 'whole'));
    this.put(directory, name, node, entry?.changed ?? 0);
  }

  /** A node that has no name yet. */
  make(info: NodeInfo, standing: KnownNode['standing']): KnownNode {
    const node = newNode(info, standing);
    this.#byIno.set(info.ino, node);
    return node;
  }

  put(directory: KnownNode, name: string, node: KnownNode | undefined, changed: number): void {
    const before = directory.entries.get(name);
    if (before === undefined) this.#names += 1;
    directory.entries.set(name, { node, changed });
    if (before?.node === node) return;
    if (node !== undefined) node.names += 1;
    if (before?.node !== undefined) this.#loseName(before.node, changed);
  }

  /** Each of two names leads to the node of the other. */
  swap(left: Spot, right: Spot, changed: number): void {
    left.directory.entries.set(left.name, { node: right.node, changed });
    right.directory.entries.set(right.name, { node: left.node, changed });
  }

  /** Directories moved: what the trackers say of a path now may be about another one. */
  moved(): void {
    this.#state += 1;
  }

  /** Not this tree changed it: `node` what the path leads to, `name` where it leads. */
  doubt(path: string, what: 'node' | 'name'): void {
    this.#state += 1;
    const spot = path === this.path ? undefined : this.find(path);
    if (spot === undefined || !('directory' in spot)) return;
    const { directory, name } = spot;
    const node = directory.entries.get(name)?.node;
    if (node !== undefined && node.info.kind !== 'directory') node.standing = 'part';
    // A name that led nowhere may have been taken. A directory gets new attributes only by being looked up again.
    if (what === 'node' && isDoubtful(node)) return;
    directory.standing = 'part';
    this.#drop(directory, name);
  }

  /** That a name leads nowhere needs no memory once the trackers know it, in a directory that is known whole. */
  settle(directory: KnownNode, name: string, told: number): void {
    const entry = directory.entries.get(name);
    if (entry === undefined || entry.node !== undefined || entry.changed > told || directory.standing === 'part')
      return;
    this.#drop(directory, name);
  }

  /** Lets go of everything that the trackers can be asked for. */
  forgetTold(told: number): void {
    this.#state += 1;
    this.#forgetIn(this.top, told);
    for (const node of this.#byIno.values()) {
      if (node.names === 0 && node.changed <= told) this.#byIno.delete(node.ino);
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

  /** True when everything in it is gone. */
  #forgetIn(directory: KnownNode, told: number): boolean {
    directory.standing = 'part';
    for (const [name, { node, changed }] of directory.entries) {
      const isTold = changed <= told && (node === undefined || node.changed <= told);
      const isEmpty = node === undefined || node.info.kind !== 'directory' || this.#forgetIn(node, told);
      if (isTold && isEmpty) this.#drop(directory, name);
    }
    return directory.entries.size === 0;
  }

  #drop(directory: KnownNode, name: string): void {
    const entry = directory.entries.get(name);
    if (entry === undefined) return;
    directory.entries.delete(name);
    this.#names -= 1;
    if (entry.node === undefined) return;
    entry.node.names -= 1;
    if (entry.node.names === 0) this.#leave(entry.node);
  }

  #loseName(node: KnownNode, changed: number): void {
    node.names -= 1;
    node.changed = changed;
    if (node.names === 0 && node.info.links === 0) this.#leave(node);
  }

  #leave(node: KnownNode): void {
    this.#byIno.delete(node.ino);
    for (const name of [...node.entries.keys()]) this.#drop(node, name);
  }
}

/** Other names of the file may be outside of the tree, where others can change it. */
export function isShared({ info, names }: KnownNode): boolean {
  return info.kind !== 'directory' && info.links > names;
}

/** The trackers changed it, and have not been asked since. */
export function isDoubtful(node: KnownNode | undefined): boolean {
  return node !== undefined && node.info.kind !== 'directory' && node.standing === 'part';
}

export function refused(code: ErrorCodeName, path: string): Refused {
  return { ok: false, code, details: { path } };
}

export function toError({ code, details }: Refused): OffshoreError {
  return new OffshoreError(code, details);
}

function newNode(info: NodeInfo, standing: KnownNode['standing']): KnownNode {
  return {
    ino: info.ino,
    info,
    names: 0,
    body: undefined,
    changed: 0,
    timed: 0,
    entries: new Map(),
    standing,
    asked: 0,
  };
}
