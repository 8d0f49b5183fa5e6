// A laptop's disk in memory: the Disk port for the sync, and plain operations for its user. It reuses inode numbers,
// may ignore case and Unicode form, and forgets at a power loss what the sync has not flushed.

import type { Clock } from '../../../src/base/clock.ts';
import { ownDirectory } from '../../../src/model/synced-folder.ts';
import { isUntouched, type LocalNode } from '../../../src/sync/core/item.ts';
import type { Disk, Draft } from '../../../src/sync/disk.ts';
import { decode, encode, fold, namesOf, refuse, sizeOf, Violation } from './content.ts';

export interface Inode {
  readonly id: number;
  readonly kind: 'file' | 'directory' | 'special';
  readonly entries: Map<string, Inode>;
  content: string;
  mtimeMs: number;
  ctimeMs: number;
  isExecutable: boolean;
  isUnreadable: boolean;
}

export interface DiskHooks {
  /** Before each call of the sync. It may throw, and may change the disk. */
  before(call: string, path: string): void;
  onEvent(path: string): void;
}

const local = { errno: 'E' };

export class MemoryDisk implements Disk {
  readonly top: Inode;
  isMounted = true;
  isFull = false;
  readonly isFolding: boolean;
  readonly #clock: Pick<Clock, 'wallMs'>;
  readonly #hooks: DiskHooks;
  readonly #mountPoint: Inode;
  #lastId = 0;
  readonly #ticks = new Map<number, number>();
  readonly #freeIds: number[] = [];
  /** What the sync has put into a directory since it last flushed it. */
  readonly #unflushed = new Map<Inode, Set<Inode>>();

  constructor({ isFolding }: { readonly isFolding: boolean }, clock: Pick<Clock, 'wallMs'>, hooks: DiskHooks) {
    this.isFolding = isFolding;
    this.#clock = clock;
    this.#hooks = hooks;
    this.top = this.newInode('directory');
    this.#mountPoint = this.newInode('directory');
  }

  newInode(kind: Inode['kind'], content = ''): Inode {
    const [id, nowMs] = [this.#freeIds.pop() ?? ++this.#lastId, this.#now()];
    return {
      id,
      kind,
      entries: new Map(),
      content,
      mtimeMs: nowMs,
      ctimeMs: nowMs,
      isExecutable: false,
      isUnreadable: false,
    };
  }

  find(path: string): Inode | undefined {
    let at: Inode | undefined = this.isMounted ? this.top : this.#mountPoint;
    for (const name of namesOf(path)) at = at?.entries.get(this.#spelling(at, name));
    return at;
  }

  /** Every entry outside the folder's own directory, or inside it. */
  all(where: 'folder' | 'own' = 'folder'): Map<string, Inode> {
    const found = new Map<string, Inode>();
    const visit = (directory: Inode, prefix: string): void => {
      for (const [name, inode] of directory.entries) {
        if (prefix === '' && (name === ownDirectory) !== (where === 'own')) continue;
        found.set(prefix + name, inode);
        visit(inode, `${prefix}${name}/`);
      }
    };
    visit(this.top, '');
    return found;
  }

  /** Returns what had the name. Without an inode, removes the name. */
  put(path: string, inode: Inode | undefined): Inode | undefined {
    const names = namesOf(path);
    const name = names.pop() ?? '';
    const directory = this.find(names.join('/'));
    if (directory?.kind !== 'directory') return refuse('not-found', local);
    const spelling = this.#spelling(directory, name);
    const replaced = directory.entries.get(spelling);
    directory.entries.delete(spelling);
    if (inode !== undefined) directory.entries.set(name, Object.assign(inode, { ctimeMs: this.#now() }));
    for (const each of new Set([name, spelling])) this.#hooks.onEvent([...names, each].join('/'));
    return replaced;
  }

  free(inode: Inode): void {
    this.#freeIds.push(inode.id);
  }

  touch(inode: Inode, change: Partial<Inode>): void {
    Object.assign(inode, { ctimeMs: this.#now() }, 'content' in change && { mtimeMs: this.#now() }, change);
    for (const [path, each] of this.all()) if (each === inode) this.#hooks.onEvent(path);
  }

  /** A user who works with a file or in a directory has thereby outwaited the kernel's write-back. */
  flushAll(): void {
    this.#unflushed.clear();
  }

  losePower(): void {
    for (const [directory, inodes] of this.#unflushed)
      for (const [name, inode] of directory.entries) if (inodes.has(inode)) directory.entries.delete(name);
    this.flushAll();
  }

  async list(path: string, names?: ReadonlySet<string>): Promise<readonly LocalNode[]> {
    const directory = this.#must('list', path);
    if (directory.kind !== 'directory') refuse('not-a-directory', local);
    if (directory.isUnreadable) refuse('permission-denied', local);
    return [...directory.entries].flatMap(([name, inode]) => ((names?.has(name) ?? true) ? [toNode(name, inode)] : []));
  }

  stat(path: string): LocalNode | undefined {
    this.#hooks.before('stat', path);
    const inode = this.find(path);
    return inode && toNode(namesOf(path).at(-1) ?? '', inode);
  }

  async readText(path: string): Promise<string | undefined> {
    this.#hooks.before('readText', path);
    return this.find(path)?.content;
  }

  open(path: string, node: LocalNode) {
    const read = async (): Promise<Uint8Array> => {
      const inode = this.#must('read', path);
      if (inode.isUnreadable) refuse('permission-denied', local);
      return isUntouched(node, toNode('', inode)) ? encode(inode.content) : refuse('changed');
    };
    return { kind: 'file', bytes: node.bytes, read } as const;
  }

  async draft(path: string): Promise<Draft> {
    this.#hooks.before('draft', path);
    const inode = this.find(path) ?? this.newInode('file');
    this.put(path, inode);
    return {
      source: { kind: 'file', bytes: 0, read: async () => new Uint8Array(0) },
      write: async (_, bytes) => {
        this.#hooks.before('write', path);
        inode.content = this.isFull ? refuse('disk-full', local) : decode(bytes);
      },
      finish: async ({ mtimeMs, isExecutable = false }) => void Object.assign(inode, { mtimeMs, isExecutable }),
      close: () => undefined,
    };
  }

  makeDirectory(path: string): void {
    this.#hooks.before('makeDirectory', path);
    this.#create(path, this.newInode('directory'));
  }

  rename(from: string, to: string): void {
    const inode = this.#must('rename', from);
    if (this.find(to) !== undefined && !(this.find(to) === inode && fold(from) === fold(to))) refuse('exists', local);
    if (this.find(to.slice(0, to.lastIndexOf('/') + 1))?.kind !== 'directory') refuse('not-found', local);
    this.put(from, undefined);
    if (from.startsWith(`${ownDirectory}/partial/`)) this.#create(to, inode);
    else this.put(to, inode);
    // Journals keep the order of renames.
    if (!from.startsWith(ownDirectory) && !to.startsWith(ownDirectory)) this.flushAll();
  }

  setExecutable(path: string, { isExecutable = false }: Pick<LocalNode, 'isExecutable'>): void {
    this.touch(this.#must('setExecutable', path), { isExecutable });
  }

  removeDirectory(path: string): void {
    const directory = this.#must('removeDirectory', path);
    if (directory.kind !== 'directory') refuse('not-a-directory', local);
    if (directory.entries.size > 0) refuse('not-empty', local);
    this.put(path, undefined);
    this.free(directory);
  }

  erase(path: string): void {
    this.#hooks.before('erase', path);
    if (!path.startsWith(`${ownDirectory}/`)) throw new Violation(`the sync has unlinked ${path}`);
    if (this.find(path) !== undefined) this.put(path, undefined);
  }

  async flush(path: string): Promise<void> {
    this.#hooks.before('flush', path);
    const directory = this.find(path);
    if (directory !== undefined) this.#unflushed.delete(directory);
  }

  #create(path: string, inode: Inode): void {
    if (this.find(path) !== undefined) refuse('exists', local);
    this.put(path, inode);
    const directory = this.find(path.slice(0, path.lastIndexOf('/') + 1)) as Inode;
    if (!path.startsWith(ownDirectory))
      this.#unflushed.set(directory, (this.#unflushed.get(directory) ?? new Set()).add(inode));
  }

  #must(call: string, path: string): Inode {
    this.#hooks.before(call, path);
    return this.find(path) ?? refuse('not-found', local);
  }

  #spelling(directory: Inode, name: string): string {
    return (this.isFolding && [...directory.entries.keys()].find((each) => fold(each) === fold(name))) || name;
  }

  /** Like a kernel's, its times are finer than the clock's. */
  #now(): number {
    const wallMs = this.#clock.wallMs();
    this.#ticks.set(wallMs, (this.#ticks.get(wallMs) ?? 0) + 1);
    return wallMs + (this.#ticks.get(wallMs) ?? 0) / 1000;
  }
}

function toNode(name: string, { kind, id, content, isExecutable, mtimeMs, ctimeMs }: Inode): LocalNode {
  const isFile = kind === 'file';
  const own = { bytes: isFile ? sizeOf(content) : 0, isExecutable: isFile ? isExecutable : undefined };
  return { kind, name, id, ...own, contentId: undefined, mtimeMs, ctimeMs };
}
