// One seeded run: three laptops, their users and the cluster, with faults. While it runs, it checks what the sync does
// to the cluster. After the faults have stopped, all must converge, and no saved content may be lost.

import { day, minute } from '../../../src/base/limits.ts';
import { syncLimits as limits } from '../../../src/base/limits/sync.ts';
import { type Rng, seededRng } from '../../../src/base/rng.ts';
import type { Operation } from '../../../src/model/operation.ts';
import { ownDirectory } from '../../../src/model/synced-folder.ts';
import { fold, refuse, Violation } from './content.ts';
import { Laptop, type Surroundings } from './laptop.ts';
import { MemoryCluster, type Node } from './memory-cluster.ts';
import { ignoredName, Users } from './users.ts';

const steps = 250;

export class World implements Surroundings {
  readonly cluster = new MemoryCluster();
  readonly rng: Rng;
  readonly users: Users;
  readonly laptops: readonly Laptop[];
  readonly trace: (text: string) => void;
  nowMs = 0;
  faults: number;
  isQuotaFull = false;
  /** The chance that a user acts between two calls of the sync. */
  races: number;
  #isInterleaving = false;
  #clockJumpMs = -Infinity;
  /** Of each laptop's present round: the files that it has deleted in the cluster, and its operation id. */
  readonly #deletions = new Map<Laptop, number>();
  readonly #hasConfirmed = new Set<Laptop>();
  readonly #hasManyFiles: boolean;
  readonly #operationIds = new Map<Laptop, string | undefined>();

  constructor(seed: number, trace: (text: string) => void = () => undefined) {
    this.rng = seededRng(seed);
    this.trace = trace;
    this.users = new Users(this);
    this.faults = this.users.pick([0, 1, 1, 3]);
    this.races = this.users.pick([0, 0.01, 0.05]);
    this.#hasManyFiles = this.rng() < 0.15;
    this.laptops = ['one', 'two', 'three'].map((name) => {
      const options = { isFolding: name === 'three', excluded: name === 'two' && this.rng() < 0.3 ? ['x'] : [] };
      return new Laptop(name, options, this);
    });
  }

  /** Throws a Violation. */
  async play(): Promise<void> {
    for (let step = 0; step < steps; step += 1) await this.#step();
    await this.settle();
    for (const { name, disk, sync } of this.laptops)
      this.trace(
        `${name} ends with ${[...disk.all()].map(([path, { content }]) => `${path}=${content}`)} ${JSON.stringify(sync?.status.notes)}`,
      );
    this.#mustBeEqual();
    const present = new Set([...this.cluster.all().values()].map(({ content }) => content));
    for (const content of this.users.saved.keys())
      if (!present.has(content) && !this.users.released.has(content)) throw new Violation(`content ${content} is lost`);
  }

  /** Ends all faults, and runs rounds until every laptop is up to date. */
  async settle(): Promise<void> {
    this.trace('the faults stop');
    Object.assign(this, { faults: 0, races: 0, isQuotaFull: false });
    for (const laptop of this.laptops) {
      laptop.trouble = undefined;
      Object.assign(laptop.disk, { isMounted: true, isFull: false });
      for (const inode of [...laptop.disk.all().values(), ...laptop.disk.all('own').values()])
        inode.isUnreadable = false;
    }
    for (let turn = 0, calm = 0; calm < 2; turn += 1) {
      const index = this.cluster.index;
      this.nowMs += turn % 2 === 0 ? limits.scanMs : 0;
      for (const laptop of this.laptops) {
        laptop.sync?.scan();
        if (laptop.sync?.status.notes.some(({ kind }) => kind === 'deletions')) this.#decide(laptop);
        for (let rounds = 0; rounds < 50 && (rounds === 0 || laptop.sync?.status.state === 'syncing'); rounds += 1) {
          await this.round(laptop);
          this.nowMs += 500;
        }
      }
      const behind = this.laptops.find(({ sync }) => sync?.status.state !== 'up-to-date');
      calm = behind === undefined && index === this.cluster.index ? calm + 1 : 0;
      if (turn === 30) throw new Violation(`no convergence: ${behind?.name} ${JSON.stringify(behind?.sync?.status)}`);
    }
  }

  interleave(laptop: Laptop, call: string, path: string): void {
    if (this.#isInterleaving || this.races === 0) return;
    this.#isInterleaving = true;
    const focus = path === '' || path.startsWith(ownDirectory) ? undefined : path;
    if (this.rng() < this.races * (call === 'rename' && focus ? 5 : 1)) {
      this.trace(`before ${call} ${path}:`);
      if (focus !== undefined) this.users.workOn(laptop, focus);
      else if (path === '') this.#work();
    }
    this.#isInterleaving = false;
  }

  check(laptop: Laptop, operation: Operation, operationId: string | undefined, node: Node | undefined): void {
    const { users } = this;
    if (operation.kind === 'publish' && this.isQuotaFull) refuse('quota-exceeded');
    this.trace(`${laptop.name} syncs ${JSON.stringify(operation)}`);
    const violate = (text: string): never => {
      throw new Violation(`${laptop.name} ${text}: ${JSON.stringify(operation)}`);
    };
    if (!operationId || operationId !== (this.#operationIds.get(laptop) ?? operationId)) violate('splits a round');
    this.#operationIds.set(laptop, operationId);
    const isDestructive = node?.kind === 'file' && (operation.kind === 'remove' || operation.kind === 'publish');
    if (isDestructive && !users.released.has(node.content) && !users.moved.has(node.content))
      violate(`destroys ${node.content}, which no user has touched`);
    const deletions = (this.#deletions.get(laptop) ?? 0) + (isDestructive && operation.kind === 'remove' ? 1 : 0);
    this.#deletions.set(laptop, deletions);
    if (deletions > limits.unconfirmedDeletionsMax && this.cluster.all().size < 300)
      violate('deletes many files without confirmation');
    if (operation.kind !== 'publish') return;
    const savedMs =
      users.saved.get((operation.content as { contentId: string }).contentId) ?? violate('uploads litter');
    if (this.nowMs - savedMs < limits.quietMs - 1 && this.#clockJumpMs < savedMs)
      violate('uploads a file that is not quiet');
  }

  onCrash(laptop: Laptop): void {
    this.users.onCrash(laptop);
  }

  async #step(): Promise<void> {
    const { users, cluster, rng } = this;
    const laptop = users.pick(this.laptops);
    const choice = rng();
    if (choice < 0.35) return this.#work();
    if (choice < 0.75) {
      await Promise.all(this.laptops.filter((each) => each === laptop || rng() < 0.3).map((each) => this.round(each)));
      return;
    }
    if (choice < 0.92) {
      this.nowMs += users.pick([100, 1500, 2500, 2500, 2500, minute]);
      return;
    }
    const events: Record<string, () => unknown> = {
      scan: () => laptop.sync?.scan(),
      decide: () => this.#decide(laptop),
      'many files': () => this.#toggleMany(laptop),
    };
    const faults: Record<string, () => unknown> = {
      crash: () => laptop.crash(),
      clock: () => {
        laptop.clockOffsetMs = users.pick([0, -400 * day, 400 * day, -3000, 3000]);
        this.#clockJumpMs = this.nowMs;
      },
      trouble: () =>
        Object.assign(laptop, { trouble: users.pick(['unreachable', 'permission-denied', 'key-refused']) }),
      unmount: () => Object.assign(laptop.disk, { isMounted: false }),
      'full disk': () => Object.assign(laptop.disk, { isFull: true }),
      'full quota': () => Object.assign(this, { isQuotaFull: true }),
      unreadable: () => {
        const inode = users.pick([...laptop.disk.all().values()]);
        if (inode !== undefined) laptop.disk.touch(inode, { isUnreadable: true });
        laptop.sync?.scan();
      },
      prune: () => Object.assign(cluster, { prunedThrough: cluster.index }),
      restore: () => this.#restore(),
    };
    const name = users.pick([
      ...Object.keys(events),
      'scan',
      ...(this.faults > 0 ? Object.keys(faults) : []),
      'mend',
      'mend',
      'mend',
      'mend',
    ]);
    this.trace(`${laptop.name}: ${name}`);
    if (name !== 'mend') return void (events[name] ?? faults[name])?.();
    this.isQuotaFull = false;
    for (const each of this.laptops)
      Object.assign(Object.assign(each, { trouble: undefined }).disk, { isMounted: true, isFull: false });
  }

  #work(): void {
    if (this.rng() < 0.15) this.users.workIn(this.cluster);
    else this.users.workOn(this.users.pick(this.laptops));
  }

  async round(laptop: Laptop): Promise<void> {
    this.trace(`${laptop.name}: round at ${this.nowMs}`);
    this.#operationIds.delete(laptop);
    this.#deletions.set(laptop, this.#hasConfirmed.has(laptop) ? -Infinity : 0);
    await laptop.round();
  }

  #decide(laptop: Laptop): void {
    const decision = this.users.pick(['confirm', 'keep'] as const);
    if (decision === 'confirm' && laptop.sync?.status.notes[0]?.kind === 'deletions') this.#hasConfirmed.add(laptop);
    laptop.sync?.decide(decision);
  }

  /** They are created at most once in a run. */
  #toggleMany({ disk }: Laptop): void {
    if (!disk.isMounted || !this.#hasManyFiles) return;
    disk.flushAll();
    if (disk.find('many') !== undefined) this.users.delete(disk, 'many');
    if (this.users.saved.size > 60) return;
    disk.put('many', disk.newInode('directory'));
    for (let at = 0; at < 110; at += 1) disk.put(`many/${at}`, disk.newInode('file', this.users.newContent(10)));
  }

  /** What only the cluster had is lost with it. */
  #restore(): void {
    const { cluster, users } = this;
    const before = [...cluster.all().values()];
    cluster.restore(users.pick(cluster.indexes));
    const onLaptops = new Set(
      this.laptops.flatMap(({ disk }) => [...disk.all().values()].map(({ content }) => content)),
    );
    for (const laptop of this.laptops) laptop.disk.flushAll();
    for (const { content } of before) if (!onLaptops.has(content)) users.released.add(content);
  }

  #mustBeEqual(): void {
    const remote = this.cluster.all();
    const paths = [...remote.keys()];
    if (new Set(paths.map((path) => path.normalize())).size < paths.length)
      throw new Violation('the cluster has one name in two forms');
    for (const { name, disk, excluded, sync } of this.laptops) {
      const skipped = (sync?.status.notes ?? []).flatMap(({ kind, path }) =>
        kind === 'skipped' ? [path.normalize()] : [],
      );
      const isBelow = (path: string, tops: readonly string[]): boolean =>
        tops.some((top) => `${path}/`.startsWith(`${top}/`));
      const local = new Map<string, string[]>();
      for (const [path, { kind, content, isExecutable }] of disk.all())
        if (!path.endsWith(ignoredName))
          local.set(path.normalize(), [
            ...(local.get(path.normalize()) ?? []),
            kind === 'file' ? `${content} ${isExecutable}` : kind,
          ]);
      for (const path of new Set([...local.keys(), ...paths])) {
        const node = remote.get(path);
        const isExcluded = isBelow(path, excluded) && remote.get(path.split('/')[0] ?? '')?.kind === 'directory';
        const wanted =
          node === undefined || isExcluded
            ? undefined
            : node.kind === 'file'
              ? `${node.content} ${(node.mode & 0o100) > 0}`
              : node.kind;
        const found: readonly (string | undefined)[] = local.get(path) ?? [undefined];
        if (found.includes(wanted)) continue;
        const hasTwin = (top: string): boolean =>
          [...disk.all().keys()].some((other) => other !== top && fold(other) === fold(top));
        if (skipped.some((top) => hasTwin(top) && (isBelow(path, [top]) || isBelow(top, [path])))) continue;
        throw new Violation(`${name} has ${found} at ${path}, and the cluster has ${wanted}`);
      }
      // Of two spellings of one name, the second stays on its laptop.
      for (const [path, { content }] of disk.all())
        if (isBelow(path.normalize(), skipped)) this.users.released.add(content);
    }
  }
}
