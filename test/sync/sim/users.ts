// What people do to the files of a laptop or of the cluster, and the ledger of what they have saved. A content must
// survive unless a user has overwritten or deleted a file that had it.

import { randomInt, type Rng } from '../../../src/base/rng.ts';
import type { Operation } from '../../../src/model/operation.ts';
import type { Laptop } from './laptop.ts';
import { contentOf, type MemoryCluster, topPath } from './memory-cluster.ts';
import type { Inode, MemoryDisk } from './memory-disk.ts';

/** Few, so that they collide, also by case and Unicode form. */
const names = ['a', 'b', 'c', 'd', 'x', 'A', 'é'.normalize('NFC'), 'é'.normalize('NFD'), 'n.txt'];
/** Few too, so that sizes do not tell files apart. The last two take the other ways of transfer. */
const sizes = [10, 10, 10, 20, 20, 300_000, 9_000_000];
export const ignoredName = '.DS_Store';

export class Users {
  /** By content: when it was saved on a laptop. */
  readonly saved = new Map<string, number>();
  /** Overwritten or deleted on purpose, or lost by no fault of the sync. */
  readonly released = new Set<string>();
  /** A move may be synced as a deletion and a creation. */
  readonly moved = new Set<string>();
  readonly #openFiles = new Map<Laptop, Inode>();
  readonly #world: { readonly rng: Rng; readonly nowMs: number; trace(text: string): void };

  constructor(world: { readonly rng: Rng; readonly nowMs: number; trace(text: string): void }) {
    this.#world = world;
  }

  pick<T>(choices: readonly T[]): T {
    return choices[randomInt(this.#world.rng, 0, choices.length - 1)] as T;
  }

  newContent(size = this.pick(sizes), savedMs = this.#world.nowMs): string {
    const content = `${this.saved.size}:${size}`;
    this.saved.set(content, savedMs);
    return content;
  }

  /** `focus`: a path that the sync is working on. */
  workOn(laptop: Laptop, focus?: string): void {
    const { disk } = laptop;
    if (!disk.isMounted) return;
    disk.flushAll();
    const entries = [...disk.all()].filter(([path]) => !path.startsWith('many/'));
    const directories = [
      '',
      ...entries.flatMap(([path, { kind }]) => (kind === 'directory' && path.length < 6 ? [`${path}/`] : [])),
    ];
    const fresh = this.pick(directories) + this.pick(names);
    const path = focus !== undefined && disk.find(focus) !== undefined ? focus : (this.pick(entries)?.[0] ?? fresh);
    const inode = disk.find(path);
    const actions: Record<string, () => unknown> = {
      create: () => this.#save(disk, fresh),
      mkdir: () => disk.find(fresh) ?? disk.put(fresh, disk.newInode('directory')),
      write: () => inode?.kind === 'file' && this.#write(disk, inode, {}),
      // Between a check and a rename, which changes the ctime too, nothing could reveal this.
      'write and keep the size and time of': () =>
        focus === undefined && inode?.kind === 'file' && this.#write(disk, inode, { isHidden: true }),
      'save by renaming': () => this.#save(disk, path),
      delete: () => inode !== undefined && this.delete(disk, path),
      move: () => inode !== undefined && this.#move(disk, path, fresh),
      chmod: () => inode?.kind === 'file' && disk.touch(inode, { isExecutable: !inode.isExecutable }),
      litter: () => inode?.kind === 'directory' && disk.put(`${path}/${ignoredName}`, disk.newInode('file', 'litter')),
      open: () => inode?.kind === 'file' && this.#openFiles.set(laptop, inode),
      'write to the open file': () => this.#writeLate(laptop),
    };
    const action = this.pick([...Object.keys(actions), 'create', 'create', 'mkdir', 'write', 'move']);
    const before = this.saved.size;
    if (path.endsWith(ignoredName) && action !== 'create' && action !== 'mkdir') return;
    actions[action]?.();
    this.#world.trace(
      `${laptop.name}: ${action} ${path} (or at ${fresh})${this.saved.size > before ? `, content ${before}` : ''}`,
    );
  }

  /** A user works in the console or the shell. */
  workIn(cluster: MemoryCluster): void {
    const entries = [...cluster.all()].filter(([path]) => !path.startsWith('many/'));
    const directories = [
      '',
      ...entries.flatMap(([path, { kind }]) => (kind === 'directory' && path.length < 6 ? [`${path}/`] : [])),
    ];
    const fresh = `${topPath}/${this.pick(directories)}${this.pick(names).normalize()}`;
    const old = `${topPath}/${this.pick(entries)?.[0] ?? 'a'}`;
    const publish = (path: string) => ({
      kind: 'publish',
      path,
      content: contentOf(this.newContent(undefined, -Infinity)),
      attributes: {},
    });
    const operation = this.pick([
      () => publish(fresh),
      () => publish(old),
      () => ({ kind: 'make-directory', path: fresh }),
      () => ({ kind: 'remove', path: old, what: 'tree' }),
      () => ({ kind: 'rename', from: old, to: fresh }),
    ])() as Operation;
    const [outcome] = cluster.run([operation], (_, node) =>
      this.#note(node, operation.kind === 'rename' ? this.moved : this.released),
    );
    if (operation.kind === 'publish' && !outcome?.ok)
      this.released.add((operation.content as { contentId: string }).contentId);
    this.#world.trace(`cluster: ${JSON.stringify(operation)} ${outcome?.ok}`);
  }

  delete(disk: MemoryDisk, path: string): void {
    const inode = disk.put(path, undefined) as Inode;
    this.#note(inode, this.released);
    disk.free(inode);
  }

  /** Programs do not outlive a crash, and what they have just written into the trash stays there. */
  onCrash(laptop: Laptop): void {
    this.#openFiles.delete(laptop);
    for (const content of this.#lateWrites.get(laptop) ?? []) this.released.add(content);
  }

  readonly #lateWrites = new Map<Laptop, string[]>();

  #writeLate(laptop: Laptop): void {
    const [{ disk }, inode] = [laptop, this.#openFiles.get(laptop)];
    if (inode === undefined || ![...disk.all().values(), ...disk.all('own').values()].includes(inode)) return;
    this.#write(disk, inode, {});
    const inTrash = new Set([...disk.all('own').values()].map(({ content }) => content));
    this.#lateWrites.set(
      laptop,
      [...(this.#lateWrites.get(laptop) ?? []), inode.content].filter((each) => inTrash.has(each)),
    );
  }

  #save(disk: MemoryDisk, path: string): void {
    if (disk.find(path)?.kind === 'directory') return;
    this.#note(disk.put(path, disk.newInode('file', this.newContent())), this.released);
  }

  #write(disk: MemoryDisk, inode: Inode, { isHidden = false }): void {
    this.released.add(inode.content);
    const content = this.newContent(isHidden ? Number(inode.content.split(':')[1]) : undefined);
    disk.touch(inode, { content, ...(isHidden && { mtimeMs: inode.mtimeMs }) });
  }

  #move(disk: MemoryDisk, from: string, to: string): void {
    const [inode, there] = [disk.find(from) as Inode, disk.find(to)];
    const isInside = to.split('/').some((_, at, all) => at > 0 && disk.find(all.slice(0, at).join('/')) === inode);
    if (isInside || (there !== undefined && there !== inode && (there.kind !== 'file' || inode.kind !== 'file')))
      return;
    disk.put(from, undefined);
    this.#note(disk.put(to, inode), this.released);
    this.#note(inode, this.moved);
  }

  #note(
    node: { readonly content: string; readonly entries: ReadonlyMap<string, unknown> } | undefined,
    set: Set<string>,
  ): void {
    if (node === undefined) return;
    set.add(node.content);
    for (const below of node.entries.values()) this.#note(below as typeof node, set);
  }
}
