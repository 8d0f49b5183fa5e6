// One tree that this mount changes alone: what programs ask is answered from memory, and what is not known there is asked of the trackers once. Nothing is
// changed here after the lease is being given back: whoever comes then is sent to wait (`over`) and begins again. While the trackers are silent they may let
// another client in, so nothing is answered or changed here until they are heard.

import { anySignal, onAbort } from '../../async/abort.ts';
import { within } from '../../async/deadline.ts';
import { sleep } from '../../async/sleep.ts';
import type { Clock } from '../../base/clock.ts';
import { ignoreOffshoreError, isOffshoreError, OffshoreError } from '../../base/errors.ts';
import type { Ino, LogIndex, WallMillis } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { ContentStore, HeldTree } from '../../client/held-tree.ts';
import type { RemoteFiles } from '../../client/remote-files.ts';
import type { DirectoryEntry, NodeInfo } from '../../model/node-info.ts';
import type { Operation, Outcome } from '../../model/operation.ts';
import { ChangeQueue } from './change-queue.ts';
import type { ChangeGroup, GroupedChange } from './core/change-group.ts';
import { isSpot, type Turn } from './core/judge.ts';
import { entriesOf, hasShared, isWhole } from './core/known-listing.ts';
import { isShared, type KnownNode, KnownTree, type Spot, toError, type Unknown } from './core/known-tree.ts';
import { isWithin } from './core/paths.ts';
import { perform } from './core/perform.ts';
import type { Versions } from './core/versions.ts';
import type { WholeStores } from './core/whole-stores.ts';
import type { HeldContent } from './core/write-nodes.ts';
import type { User } from '../../model/permission.ts';
import { SyncedFiles } from './journal/synced-files.ts';
import { TreeLookups } from './tree-lookups.ts';

export interface LeasedTreeDeps {
  readonly remote: Pick<RemoteFiles, 'stat' | 'list' | 'manifests'>;
  readonly contents: ContentStore;
  readonly clock: Clock;
  readonly versions: Versions;
  readonly wholeStores: WholeStores;
  readonly user?: User | undefined;
  /** These nodes are now as this entry of the log made them. */
  readonly told: (changes: readonly ToldChange[], index: LogIndex) => void;
  readonly refused: (change: GroupedChange, error: OffshoreError) => void;
  /** The lease is over, and these will never happen. */
  readonly lost: (changes: readonly GroupedChange[]) => void;
  /** The trackers are changing something there themselves; resolves when they are done. */
  readonly claimed: (operation: Operation) => Promise<void> | undefined;
}

export interface ToldChange {
  readonly ino: Ino;
  /** Its version until then. */
  readonly before: LogIndex;
}

/** `telling`: nothing is changed any more, and the trackers are told of the rest. `over`: others may change it. */
type Standing = 'held' | 'telling' | 'over';

export class LeasedTree {
  readonly path: string;
  readonly files: SyncedFiles;
  readonly lease: HeldTree;
  readonly #deps: LeasedTreeDeps;
  readonly #known: KnownTree;
  readonly #queue: ChangeQueue;
  readonly #lookups: TreeLookups;
  readonly #abandoned = new AbortController();
  readonly #lost: AbortSignal;
  #standing: Standing = 'held';
  #patience: 'as-long-as-it-takes' | 'one-request' = 'as-long-as-it-takes';
  #ending: Promise<void> | undefined;
  #number = 0;
  /** Drawn for the next nodes that are made, the smallest first. */
  #inos: readonly Ino[] = [];
  #lastIno = 0;
  #usedMs: number;
  readonly #beganMs: WallMillis;

  constructor(path: string, top: NodeInfo, lease: HeldTree, deps: LeasedTreeDeps) {
    this.path = path;
    this.lease = lease;
    this.#deps = deps;
    this.#known = new KnownTree(path, top, deps.user);
    this.#usedMs = deps.clock.monotonicMs();
    this.#beganMs = this.#nowMs;
    this.#lost = anySignal([lease.lost, this.#abandoned.signal]);
    this.#queue = new ChangeQueue({
      lease,
      contents: deps.contents,
      clock: deps.clock,
      manifests: deps.remote.manifests,
      classDirectoryOf: (file) => this.classDirectoryOf(file),
      ended: this.#lost,
      abandoned: this.#abandoned.signal,
      told: (changes, index) => this.#told(changes, index),
      refused: deps.refused,
      lost: deps.lost,
      reached: (group) => this.#reach(group),
    });
    this.#lookups = new TreeLookups({
      ...deps,
      known: this.#known,
      lost: this.#lost,
      committed: () => this.#queue.told,
    });
    this.files = new SyncedFiles({ lease, clock: deps.clock, lost: this.#lost, settle: () => this.settle(this.#lost) });
    onAbort(this.#lost, () => {
      this.#standing = 'over';
    });
  }

  /** Aborts when another client was let in, or nobody waits for the trackers any more: what they were not told of did not happen. */
  get lost(): AbortSignal {
    return this.#lost;
  }

  get standing(): Standing {
    return this.#standing;
  }

  /** When a program needed it last. */
  get usedMs(): number {
    return this.#usedMs;
  }

  /** What became of the changes that are being told is known. */
  get answered(): Promise<void> {
    return this.#queue.answered;
  }

  get top(): NodeInfo {
    return this.show(this.#known.top);
  }

  show(node: KnownNode): NodeInfo {
    return this.#queue.show(node);
  }

  classDirectoryOf(path: string): string {
    return this.#known.classDirectoryOf(path);
  }

  /** The node that a path leads to. `elsewhere`: only the trackers can say it. */
  async look(path: string, signal: AbortSignal): Promise<KnownNode | 'elsewhere' | 'over'> {
    if (path === this.path) {
      if (this.lease.isSilent) await this.#while(() => this.#heard(signal));
      return this.#standing === 'over' ? 'over' : this.#known.top;
    }
    const spot = await this.#find(path, signal);
    if (typeof spot === 'string') return spot;
    if (spot.node === undefined) throw new OffshoreError('not-found', { path });
    // Of a file with names elsewhere they know more, once they know what was done here.
    return isShared(spot.node) ? 'elsewhere' : spot.node;
  }

  /** True when the path leads nowhere, and no question or wait is needed to know that. */
  isKnownAbsent(path: string): boolean {
    const spot = this.#maybeKnownSpot(path);
    return spot !== undefined && spot.node === undefined;
  }

  /** The node that `look` would find without a question or a wait. */
  maybeKnown(path: string): KnownNode | undefined {
    const node = this.#maybeKnownSpot(path)?.node;
    return node === undefined || isShared(node) ? undefined : node;
  }

  /** Does it here, and tells the trackers later. `elsewhere`: they have to do it themselves. */
  async change(
    operation: Operation,
    { signal, operationId }: { readonly signal: AbortSignal; readonly operationId?: string },
    content?: HeldContent,
  ): Promise<Outcome | 'elsewhere' | 'over'> {
    for (let asked = 0; ; asked += 1) {
      if (!this.#is('held')) return 'over';
      const claimed = this.#deps.claimed(operation);
      if (claimed !== undefined || this.#queue.isFull) {
        await (claimed ?? this.#while(() => this.#queue.room(signal)));
        continue;
      }
      // The last question before the change: nothing else may happen between the two.
      if (this.lease.isSilent) {
        await this.#while(() => this.#heard(signal));
        continue;
      }
      const performed = this.#perform(operation, operationId, content);
      if ('ok' in performed) return performed;
      const isKnown = asked < limits.mountQuestionsMax && (await this.#while(() => this.#learn(performed, signal)));
      if (!isKnown) return this.#is('over') ? 'over' : 'elsewhere';
    }
  }

  /** The outcome that `change` would have without a question or a wait. Undefined: nothing was changed. */
  maybeChangeAtOnce(operation: Operation, operationId: string | undefined): Outcome | undefined {
    if (!this.#is('held') || this.#deps.claimed(operation) !== undefined || this.#queue.isFull) return undefined;
    const performed = this.lease.isSilent ? undefined : this.#perform(operation, operationId);
    return performed && 'ok' in performed ? performed : undefined;
  }

  /** Names of a directory, each as it is when it is asked for. `elsewhere`: they are too many to know. */
  async entries(path: string, signal: AbortSignal): Promise<Iterable<DirectoryEntry> | 'elsewhere' | 'over'> {
    const node = await this.look(path, signal);
    if (typeof node === 'string') return node;
    if (node.info.kind !== 'directory') throw new OffshoreError('not-a-directory', { path });
    this.#lookups.visit(node, path);
    const changed = Math.max(node.changed, this.#changedOn(path));
    for (let asked = 0; !isWhole(node) && !hasShared(node) && asked < limits.mountQuestionsMax; asked += 1) {
      await this.#while(() => this.#learn({ unknown: 'names', directory: node, path, name: '', changed }, signal));
    }
    if (this.#is('over')) return 'over';
    return isWhole(node) && !hasShared(node) ? entriesOf(node, (each) => this.show(each)) : 'elsewhere';
  }

  /** Until the trackers know everything that was done here, so that they can go on. */
  async settle(signal: AbortSignal): Promise<void> {
    await this.#queue.settle(this.#number, signal);
  }

  get isDurable(): boolean {
    return this.#queue.isDurable(this.#number);
  }

  /** Until everything that was done here is durable. */
  sync(signal: AbortSignal): Promise<void> {
    return this.#queue.sync(this.#number, signal);
  }

  /** Commits the changes of a node and its path. Undefined if this lease does not cover the node. */
  async committed(path: string, signal: AbortSignal): Promise<NodeInfo | undefined> {
    // After the deadline of a recall the lease stays silent, and its files must still be published.
    const known = this.#is('over') ? undefined : this.#nodeAt(path);
    const node = known !== undefined && this.lease.isSilent ? known : await this.look(path, signal);
    if (typeof node === 'string') return undefined;
    await this.#queue.settle(Math.max(node.changed, this.#changedOn(path)), signal);
    return node.info;
  }

  /** Until a path leads to the same node there as here. */
  async settlePath(path: string, signal: AbortSignal): Promise<void> {
    await this.#queue.settle(this.#changedOn(path), signal);
  }

  /** The same, and until that node is the same. */
  async settleNode(path: string, signal: AbortSignal): Promise<void> {
    const node = this.#nodeAt(path);
    await this.#queue.settle(node === undefined ? this.#number : Math.max(node.changed, this.#changedOn(path)), signal);
  }

  /** The trackers were asked to change this, not the tree. */
  doubt(path: string, what: 'node' | 'name'): void {
    if (isWithin(path, this.path)) this.#known.doubt(path, what);
  }

  /** Gives the lease back once everything was told, or is lost. */
  end(): Promise<void> {
    this.#ending ??= this.#end();
    return this.#ending;
  }

  /** The same for a mount that ends: what silent trackers do not hear within the time of one request is lost. */
  endForGood(): Promise<void> {
    this.#patience = 'one-request';
    return this.end();
  }

  async #end(): Promise<void> {
    if (this.#standing === 'held') this.#standing = 'telling';
    while (this.#standing === 'telling') {
      try {
        await this.files.flush();
        await this.settle(this.lost);
        if (this.files.isForfeited) await this.#heard(this.lost);
        this.#standing = 'over';
      } catch (error) {
        // It is tried again until the lease is lost.
        if (!isOffshoreError(error)) throw error;
        if (this.#patience === 'one-request' && isOffshoreError(error, 'timeout')) this.#abandoned.abort(error);
        if (!this.files.isEmpty && this.lease.recalled.aborted && this.lease.isSilent) this.files.forfeit(error);
        if (!this.files.isEmpty) await sleep(limits.changePollMs, this.#deps.clock, this.lost).catch(() => undefined);
      }
    }
    // One that cannot be given back ends by itself.
    const released = this.lease.release().catch(ignoreOffshoreError);
    if (!this.#abandoned.signal.aborted) await released;
  }

  /** Waits for silent trackers as long as for any request. */
  async #heard(signal: AbortSignal): Promise<void> {
    await within(signal, limits.requestTimeoutMs, this.#deps.clock, (inner) => this.lease.heard(inner));
  }

  /** False when the answer is, or when the lease was lost meanwhile: then nothing that went wrong matters. */
  async #while(work: () => Promise<unknown>): Promise<boolean> {
    try {
      return (await work()) !== false;
    } catch (error) {
      if (this.#is('over') && isOffshoreError(error)) return false;
      throw error;
    }
  }

  #is(standing: Standing): boolean {
    return this.#standing === standing;
  }

  #use(): void {
    this.#usedMs = this.#deps.clock.monotonicMs();
  }

  #perform(operation: Operation, operationId: string | undefined, content?: HeldContent): Outcome | Unknown {
    this.#use();
    const turn = this.#turn(operationId, content?.doneMs);
    const performed = perform(this.#known, this.#deps.versions.known(operation), turn, content);
    if (!('outcome' in performed)) return performed;
    if (performed.change?.what === 'makes')
      [this.#lastIno, this.#inos] = [performed.change.node.ino, this.#inos.slice(1)];
    if (performed.change !== undefined) {
      this.#number = turn.number;
      this.#queue.add(performed.change, turn);
    }
    // What was told can be asked for again.
    if (this.#known.names > limits.mountKnownNamesMax) this.#known.forgetTold(this.#queue.told);
    return performed.outcome;
  }

  #turn(operationId: string | undefined, doneMs = this.#nowMs): Turn {
    // The trackers let nothing happen before the lease was given.
    const wallMs = Math.max(this.#beganMs, doneMs) as WallMillis;
    return { number: this.#number + 1, version: this.#deps.versions.next(), wallMs, ino: this.#inos[0], operationId };
  }

  get #nowMs(): WallMillis {
    return Math.floor(this.#deps.clock.wallMs()) as WallMillis;
  }

  #maybeKnownSpot(path: string): Spot | undefined {
    if (path === this.path || this.#is('over') || this.lease.isSilent) return undefined;
    this.#use();
    const found = this.#known.find(path);
    return isSpot(found) ? found : undefined;
  }

  async #find(path: string, signal: AbortSignal): Promise<Spot | 'elsewhere' | 'over'> {
    for (let asked = 0; ; asked += 1) {
      if (this.#is('over')) return 'over';
      if (this.lease.isSilent) {
        await this.#while(() => this.#heard(signal));
        continue;
      }
      this.#use();
      const found = this.#known.find(path);
      if ('ok' in found) throw toError(found);
      if (!('unknown' in found)) return found;
      const isKnown = asked < limits.mountQuestionsMax && (await this.#while(() => this.#learn(found, signal)));
      if (!isKnown) return this.#is('over') ? 'over' : 'elsewhere';
    }
  }

  #nodeAt(path: string): KnownNode | undefined {
    const spot = path === this.path ? undefined : this.#known.find(path);
    return spot !== undefined && isSpot(spot) ? spot.node : undefined;
  }

  #changedOn(path: string): number {
    const spot = path === this.path ? undefined : this.#known.find(path);
    return spot !== undefined && 'changed' in spot ? spot.changed : 0;
  }

  /** False when only the trackers can judge. */
  async #learn(unknown: Unknown, signal: AbortSignal): Promise<boolean> {
    if (unknown.unknown === 'elsewhere') return false;
    if (!('directory' in unknown)) {
      const drawn = await this.lease.nextIno(signal);
      // They have to rise in the order of what is made. One that comes behind a larger one is not used.
      if (drawn > (this.#inos.at(-1) ?? this.#lastIno)) this.#inos = [...this.#inos, drawn];
      return true;
    }
    await this.#queue.settle(unknown.changed, signal);
    return await this.#lookups.learn(unknown, signal);
  }

  #told(changes: readonly GroupedChange[], index: LogIndex): void {
    const { versions, wholeStores, told } = this.#deps;
    versions.heard(index);
    for (const { version, node, operation } of changes) {
      versions.told(version, index);
      if (operation.kind === 'publish' && operation.content.kind === 'inline')
        wholeStores.note(node.ino, operation.content.bytes.length);
    }
    // What changed again meanwhile keeps the version of that, which lies below this index.
    const latest = changes.filter(({ node, version }) => node.info.version === version);
    for (const { node } of latest) node.info = { ...node.info, version: index };
    told(
      latest.map(({ node, version }) => ({ ino: node.ino, before: version })),
      index,
    );
  }

  #reach({ changes, spots, last }: ChangeGroup): void {
    for (const { directory, name } of spots) this.#known.settle(directory, name, last);
    for (const { node } of changes) if (node.changed <= last) node.body = undefined;
  }
}
