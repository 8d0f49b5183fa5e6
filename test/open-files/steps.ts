// The steps of a seed, and their random choice. Most changes of names are aimed at open files, at working directories
// and at the folders above them. The choice depends only on the seed and the model, never on a result.

import { type Rng, randomInt } from '../../src/base/rng.ts';
import type { Layout, MountName } from './contents.ts';
import {
  type Actor,
  type FileNode,
  type Folder,
  foldersIn,
  type Handle,
  type Inode,
  nodeAt,
  type Place,
  placesBelow,
  type Process,
  routeTo,
  shell,
  type World,
} from './world.ts';

export type HandleStep =
  | { readonly kind: 'write'; readonly handle: Handle; readonly slot: number }
  | { readonly kind: 'chmod'; readonly handle: Handle; readonly mode: string }
  | { readonly kind: 'truncate' | 'sync' | 'read' | 'stat' | 'close'; readonly handle: Handle };

/** `open` and `store` create `file` if the name is unused. `store` writes a whole file, like `echo … > file`. */
export type NameStep = { readonly by: Actor; readonly at: Place } & (
  | { readonly kind: 'open'; readonly by: Process; readonly file: FileNode; readonly access: Handle['access'] }
  | { readonly kind: 'store' | 'cat'; readonly file: FileNode }
  | { readonly kind: 'mkdir'; readonly folder: Folder }
  | { readonly kind: 'chdir'; readonly by: Process; readonly folder: Folder }
  | { readonly kind: 'rename' | 'exchange' | 'link'; readonly from: Place; readonly node: Inode }
  | { readonly kind: 'remove' }
);

/** Lists the working directory or, if it was removed, tries to create a file in it. */
export interface CwdStep {
  readonly kind: 'use-cwd';
  readonly by: Process;
  readonly folder: Folder;
}

export type Step = HandleStep | NameStep | CwdStep;

/** Few names, so that a name that was freed soon refers to another inode. */
const names = ['a', 'b', 'c', 'd'];
const slots = 4;
const handlesMax = 6;
/** Stored in the metadata, as one small chunk, and in a draft of the client. */
const writeCells = [1, 1, 1, 1, 3, 150, 150, 3000];
/** Three such writes exceed a chunk of 4 MiB. */
const largeWriteCells = 48_000;

export class RandomSteps {
  readonly #world: World;
  readonly #rng: Rng;
  /** A mount that is rarely disturbed works under a lease, and one that is often disturbed without. */
  readonly #visitorOneIn: number;
  #resident: MountName = 'A';

  constructor(world: World, rng: Rng) {
    this.#world = world;
    this.#rng = rng;
    this.#visitorOneIn = this.#pick([2, 2, 4, 12]);
  }

  /** Chooses the mount that makes most of the following steps. */
  favour(mount: MountName): void {
    this.#resident = this.#oneIn(4) ? this.#pick(['A', 'B']) : mount;
  }

  /** One or a few related steps. Each must be applied to the model before the next is requested. */
  *next(): Generator<Step> {
    const { size } = this.#world.handles;
    const roll = randomInt(this.#rng, 1, 100);
    if (size === 0 || (roll <= 14 && size < handlesMax)) yield* this.#open();
    else if (roll <= 19) yield* this.#writeFromBothMounts();
    else if (roll <= 54) yield this.#useHandle();
    else if (roll <= 62) yield* this.#useCwd();
    else yield* this.#changeName();
  }

  /** Steps of another process that may run during a change of names, because their results cannot depend on it. */
  during(change: Step): readonly Step[] {
    if (!('from' in change || change.kind === 'remove') || !this.#oneIn(3)) return [];
    const node = 'from' in change ? change.node : nodeAt(change.at);
    const affected = node?.kind === 'folder' ? [node, ...placesBelow(node).map(nodeAt)] : [node, nodeAt(change.at)];
    const by = this.#world.processes.find((each) => each !== change.by && each.cwd && affected.includes(each.cwd));
    if (by?.cwd !== undefined && change.kind !== 'remove' && this.#oneIn(2)) {
      const folder = by.cwd;
      const files = [this.#newFile(), this.#newFile()];
      return files.map((file) => ({ kind: 'store', by, at: { folder, name: file.label }, file }));
    }
    const handle = [...this.#world.handles].find(
      ({ process, file, access }) => process !== change.by && access !== 'read' && affected.includes(file),
    );
    return handle === undefined ? [] : [1, 2, 3].flatMap(() => [this.#write(handle), { kind: 'sync', handle }]);
  }

  /** A write through each of some handles. The same handles keep being chosen, as for a busy log. */
  *steadyWrites(): Generator<Step> {
    for (const handle of this.#world.handles) {
      const isLarge = handle.file.contents.layout.cellsPerWrite === largeWriteCells;
      if (handle.access !== 'read' && handle.id % 3 === 0 && !isLarge) yield this.#write(handle);
    }
  }

  *#open(): Generator<Step> {
    const by = this.#process();
    const at = this.#oneIn(2) ? this.#target('file') : undefined;
    const file = at === undefined ? undefined : nodeAt(at);
    if (at !== undefined && file?.kind === 'file') {
      yield { kind: 'open', by, at, file, access: this.#pick(['read', 'write', 'read-write']) };
    } else {
      const free = yield* this.#freePlace(by, this.#oneIn(3) ? this.#world.root : this.#folderFor(by), 1);
      yield { kind: 'open', by, at: free, file: this.#newFile(), access: this.#pick(['write', 'read-write']) };
    }
    const handle = [...this.#world.handles].at(-1);
    if (handle !== undefined && handle.access !== 'read' && !this.#oneIn(4)) yield this.#write(handle);
  }

  /** The other mount publishes a write while one is still buffered here, so the two must be merged. */
  *#writeFromBothMounts(): Generator<Step> {
    const handle = this.#pick([...this.#world.handles]);
    const [at] = this.#world.placesOf(handle.file);
    if (at === undefined || handle.access === 'read') return;
    const by = this.#pick(this.#world.processes.filter(({ client }) => client !== handle.process.client));
    yield { kind: 'open', by, at, file: handle.file, access: 'write' };
    const other = [...this.#world.handles].at(-1) ?? handle;
    yield* [this.#write(handle), this.#write(other), { kind: 'close', handle: other }];
  }

  #useHandle(): Step {
    const all = [...this.#world.handles];
    const { client } = this.#process();
    const own = all.filter(({ process }) => process.client === client);
    const handle = this.#pick(own.length > 0 ? own : all);
    const roll = randomInt(this.#rng, 1, 100);
    if (roll <= 12) return { kind: 'close', handle };
    if (roll <= 20) return { kind: 'stat', handle };
    if (roll <= 24) return { kind: 'chmod', handle, mode: this.#pick(['600', '640', '660', '664', '666']) };
    if (handle.access === 'read' || (handle.access === 'read-write' && roll <= 44)) return { kind: 'read', handle };
    if (roll > 97) return { kind: 'truncate', handle };
    return roll > 84 ? { kind: 'sync', handle } : this.#write(handle);
  }

  *#useCwd(): Generator<Step> {
    const by = this.#process();
    if (by.cwd !== undefined) yield { kind: 'use-cwd', by, folder: by.cwd };
    if (by.cwd !== undefined && this.#world.exists(by.cwd) && !this.#oneIn(4)) return;
    const at = this.#target('folder');
    const folder = at === undefined ? undefined : nodeAt(at);
    if (at !== undefined && folder?.kind === 'folder') yield { kind: 'chdir', by, at, folder };
  }

  *#changeName(): Generator<Step> {
    const by = this.#actor();
    const from = this.#target(this.#oneIn(3) ? 'folder' : 'file');
    const node = from === undefined ? undefined : nodeAt(from);
    if (from === undefined || node === undefined) return;
    const roll = randomInt(this.#rng, 1, 100);
    if (roll <= 12) yield { kind: 'remove', by, at: from };
    else if (roll <= 28) yield* this.#displace(by, from, node);
    else if (roll <= 45 || node.kind === 'folder') yield* this.#give('rename', by, from, node);
    else if (roll <= 65) yield* this.#give('link', by, from, node);
    else if (roll <= 77) yield* this.#saveOver(by, from);
    else yield { kind: roll <= 84 ? 'store' : 'cat', by, at: from, file: node };
    if (nodeAt(from) === undefined && this.#oneIn(2)) yield* this.#impersonate(by, from, node);
    // Use a handle or a working directory at once, before the mount can have learned of the change.
    if (this.#oneIn(2)) yield this.#useHandle();
    else if (node.kind === 'folder') yield* this.#useCwd();
  }

  *#give(kind: 'rename' | 'link', by: Actor, from: Place, node: Inode): Generator<Step> {
    const inside = node.kind === 'folder' ? foldersIn(node) : [];
    const folder = this.#pick(foldersIn(this.#world.root).filter((each) => !inside.includes(each)));
    const at = yield* this.#freePlace(by, folder, this.#oneIn(3) ? 1 : 0);
    yield { kind, by, from, at, node };
  }

  /** Renames a file over another one, or exchanges two names. */
  *#displace(by: Actor, from: Place, node: Inode): Generator<Step> {
    const others = placesBelow(this.#world.root).filter((place) => nodeAt(place) !== node);
    if (others.length === 0) return;
    const at = this.#pick(others);
    const other = nodeAt(at) ?? node;
    const isNested = contains(node, at) || contains(other, from);
    const areFiles = node.kind === 'file' && other.kind === 'file';
    if (areFiles && (by === shell || !this.#oneIn(3))) yield { kind: 'rename', by, from: at, at: from, node: other };
    else if (by !== shell && !isNested) yield { kind: 'exchange', by, from, at, node };
  }

  /** Saves as an editor does. */
  *#saveOver(by: Actor, at: Place): Generator<Step> {
    const from = { folder: at.folder, name: 'tmp' };
    const file = this.#newFile();
    yield { kind: 'store', by, at: from, file };
    yield { kind: 'rename', by, from, at, node: file };
  }

  /** Gives the old paths of a file or folder to new inodes, where writes that go by path would land. */
  *#impersonate(by: Actor, at: Place, old: Inode): Generator<Step> {
    if (old.kind === 'file') {
      yield { kind: 'store', by, at, file: this.#newFile() };
      return;
    }
    const entries = [...old.entries].slice(0, 2);
    const folder = this.#world.newFolder();
    yield { kind: 'mkdir', by, at, folder };
    for (const [name, node] of entries) yield* this.#impersonate(by, { folder, name }, node);
  }

  /** Returns an unused name in `folder`, or `depth` new folders below it. */
  *#freePlace(by: Actor, folder: Folder, depth: number): Generator<Step, Place> {
    const free = names.filter((name) => !folder.entries.has(name));
    let name = this.#pick(free.length > 0 ? free : names);
    while (folder.entries.has(name)) name += 'x';
    if (depth === 0 || (folder !== this.#world.root && this.#oneIn(2))) return { folder, name };
    const inner = this.#world.newFolder();
    yield { kind: 'mkdir', by, at: { folder, name }, folder: inner };
    return yield* this.#freePlace(by, inner, depth - 1);
  }

  #target(kind: Inode['kind']): Place | undefined {
    const { root, handles, processes } = this.#world;
    const all = placesBelow(root).filter((place) => nodeAt(place)?.kind === kind);
    const held = [...[...handles].map(({ file }) => file), ...processes.flatMap(({ cwd }) => cwd ?? [])];
    const routes = held.flatMap((node) => this.#world.placesOf(node)).flatMap((place) => routeTo(place, root) ?? []);
    const busy = routes.filter((place) => nodeAt(place)?.kind === kind);
    return all.length === 0 ? undefined : this.#pick(busy.length === 0 || this.#oneIn(5) ? all : busy);
  }

  #folderFor({ cwd }: Process): Folder {
    return cwd !== undefined && this.#world.exists(cwd) ? cwd : this.#pick(foldersIn(this.#world.root));
  }

  #write(handle: Handle): Step {
    return { kind: 'write', handle, slot: randomInt(this.#rng, 0, slots - 1) };
  }

  #newFile(): FileNode {
    const cellsPerWrite = this.#oneIn(40) ? largeWriteCells : this.#pick(writeCells);
    return this.#world.newFile({ kind: this.#pick<Layout['kind']>(['log', 'table']), cellsPerWrite });
  }

  #process(): Process {
    const { processes } = this.#world;
    return this.#pick(this.#oneIn(this.#visitorOneIn) ? processes : this.#world.processesOn(this.#resident));
  }

  #actor(): Actor {
    if (!this.#oneIn(this.#visitorOneIn / 2)) return this.#process();
    return this.#oneIn(2) ? shell : this.#pick(this.#world.processes);
  }

  #oneIn(count: number): boolean {
    return this.#rng() * count < 1;
  }

  #pick<const Choice>(choices: readonly Choice[]): Choice {
    return choices[randomInt(this.#rng, 0, choices.length - 1)] as Choice;
  }
}

function contains(node: Inode, place: Place): boolean {
  return node.kind === 'folder' && routeTo(place, node) !== undefined;
}
