// The model of one seed's directory: inodes, their names, and the processes that hold them open or work in them.
// Uses no code of the product, and performs no I/O.

import { type Client, Contents, type Layout, type MountName, type Write } from './contents.ts';

export interface FileNode {
  readonly kind: 'file';
  readonly label: string;
  readonly contents: Contents;
  mode: string;
}

export interface Folder {
  readonly kind: 'folder';
  readonly label: string;
  readonly entries: Map<string, Inode>;
}

export type Inode = FileNode | Folder;

/** A name in a folder, which may be unused. */
export interface Place {
  readonly folder: Folder;
  readonly name: string;
}

export interface Process {
  readonly name: string;
  readonly client: MountName;
  /** The working directory, if it is on the mount. It may have been removed. */
  cwd: Folder | undefined;
}

export type Actor = Process | { readonly name: 'shell'; readonly client: 'shell' };
export const shell: Actor = { name: 'shell', client: 'shell' };

export interface Handle {
  readonly id: number;
  readonly process: Process;
  readonly file: FileNode;
  readonly access: 'read' | 'write' | 'read-write';
  readonly written: Write[];
  /** What reads through this handle must return. */
  readonly required: Write[];
  /** `shared`: another client's version may replace the one that was opened, and a mere reader then keeps the old one. */
  sharing: 'exclusive' | 'shared';
}

export class World {
  readonly root: Folder = { kind: 'folder', label: 'root', entries: new Map() };
  readonly processes: readonly Process[] = (['A', 'B'] as const).flatMap((client) =>
    [1, 2].map((number) => ({ name: `${client}${number}`, client, cwd: undefined })),
  );
  readonly handles = new Set<Handle>();
  /** Includes the files that have no name any more. */
  readonly files: FileNode[] = [];
  readonly #seed: number;
  #lastId = 0;

  constructor(seed: number) {
    this.#seed = seed;
  }

  newFile(layout: Layout): FileNode {
    const label = `f${this.#nextId()}`;
    const contents = new Contents(`s${this.#seed}.${label}`, layout);
    const file: FileNode = { kind: 'file', label, contents, mode: '644' };
    this.files.push(file);
    return file;
  }

  newFolder(): Folder {
    return { kind: 'folder', label: `d${this.#nextId()}`, entries: new Map() };
  }

  open(process: Process, file: FileNode, access: Handle['access']): Handle {
    const { writes } = file.contents;
    const isShared = writes.some(({ client, state }) => client !== process.client && state === 'buffered');
    const required = [...file.contents.visibleTo(process.client)];
    const sharing = isShared || required.length < writes.length ? 'shared' : 'exclusive';
    const handle: Handle = { id: this.#nextId(), process, file, access, written: [], required, sharing };
    this.handles.add(handle);
    return handle;
  }

  write(file: FileNode, what: Pick<Write, 'client' | 'slot' | 'effect'>): Write {
    const write = file.contents.add(what);
    for (const handle of this.handles) {
      if (handle.file !== file) continue;
      if (handle.process.client !== what.client) handle.sharing = 'shared';
      else if (handle.access !== 'read' || handle.sharing === 'exclusive') handle.required.push(write);
    }
    return write;
  }

  kill(mount: MountName): void {
    for (const { contents } of this.files) contents.settle(contents.madeBy(mount), 'uncertain');
    for (const handle of this.handles) if (handle.process.client === mount) this.handles.delete(handle);
    for (const process of this.processesOn(mount)) process.cwd = undefined;
  }

  processesOn(client: Client): readonly Process[] {
    return this.processes.filter((process) => process.client === client);
  }

  placesOf(node: Inode): readonly Place[] {
    return placesBelow(this.root).filter((place) => nodeAt(place) === node);
  }

  exists(node: Inode): boolean {
    return node === this.root || this.placesOf(node).length > 0;
  }

  #nextId(): number {
    this.#lastId += 1;
    return this.#lastId;
  }
}

export function nodeAt({ folder, name }: Place): Inode | undefined {
  return folder.entries.get(name);
}

/** All names in use below a folder, each folder before its entries. */
export function placesBelow(folder: Folder): readonly Place[] {
  return [...folder.entries].flatMap(([name, node]) => [
    { folder, name },
    ...(node.kind === 'folder' ? placesBelow(node) : []),
  ]);
}

export function foldersIn(top: Folder): readonly Folder[] {
  return [top, ...[...top.entries.values()].flatMap((node) => (node.kind === 'folder' ? foldersIn(node) : []))];
}

/** The components of the path from `top` to `place`, or undefined if it is not below `top`. */
export function routeTo(place: Place, top: Folder): readonly Place[] | undefined {
  if (place.folder === top) return [place];
  for (const [name, node] of top.entries) {
    const rest = node.kind === 'folder' ? routeTo(place, node) : undefined;
    if (rest !== undefined) return [{ folder: top, name }, ...rest];
  }
  return undefined;
}

export function pathOf(route: readonly Place[]): string {
  return route.map(({ name }) => name).join('/');
}
