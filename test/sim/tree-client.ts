// A client that keeps a small tree in a directory of its own, and goes back in time with it. It knows the tree after each of its changes, so it can tell
// what a read as of a moment, a snapshot or an undo must give. Where it was not told whether a change happened, it goes on in another directory.

import { assert } from '../../src/base/assert.ts';
import type { ErrorCodeName } from '../../src/base/error-codes.ts';
import { isOffshoreError, messageOf, type OffshoreError } from '../../src/base/errors.ts';
import { randomId } from '../../src/base/random-id.ts';
import type { RemoteFiles } from '../../src/client/remote-files.ts';
import { mustBeDone } from '../../src/client/wire/session.ts';
import type { OperationId } from '../../src/model/operation.ts';
import type { ChunkSize } from './bodies.ts';
import { difference } from './checkers/same-tree.ts';
import { versionDifference } from './checkers/told-versions.ts';
import { isUnsure, SimUser, type UserOptions } from './sim-user.ts';
import { SnapshotShelf } from './snapshot-shelf.ts';
import { type Done, restore, takeBack } from './time-travel.ts';
import { Timeline, type Moment } from './timeline.ts';
import { emptyTree, isOverQuota, type Tree, type TreeNode } from './tree.ts';
import { type Ground, remove, type TreeChange, treeChanges } from './tree-changes.ts';
import type { World } from './world.ts';

export interface TreeClientOptions extends UserOptions {
  readonly chunkBytes: ChunkSize;
  /** For how long the cluster remembers what was replaced and removed. */
  readonly historyAgeMs: number;
}

/** Said to somebody who is wrong about a directory; nobody is who has it alone. */
const refusals: readonly ErrorCodeName[] = [
  'not-found', 'exists', 'not-a-directory', 'is-a-directory', 'not-a-file', 'not-empty', 'into-itself', 'same-file', 'busy', 'precondition-failed', 'changed', 'bad-request',
];
const nodesMax = 10;

/** A directory, and the trees that may be there: several when nobody said whether the last change happened. */
interface Place {
  readonly directory: string;
  readonly trees: readonly Tree[];
}

export class TreeClient extends SimUser {
  readonly #options: TreeClientOptions;
  readonly #timeline = new Timeline();
  readonly #snapshots: SnapshotShelf;
  readonly #left: Place[] = [];
  #named = 0;
  #directory: string | undefined;
  #tree: Tree = emptyTree();
  #last: Done | undefined;
  /** History is short. */
  protected override readonly thinkMsMax = 1000;

  constructor(options: TreeClientOptions, world: World) {
    super(options, world);
    this.#options = options;
    this.#snapshots = new SnapshotShelf(options.name);
  }

  protected async step(): Promise<void> {
    const directory = this.#directory;
    if (directory === undefined) return this.#begin();
    const moment = this.#timeline.draw(this.rng);
    const dice = this.rng();
    this.operations += 1;
    if (dice < 0.08 && moment !== undefined) return this.#excused('snapshot', moment.sinceMs, () => this.#snapshots.add(moment, this.client.files));
    if (dice < 0.25) return this.#look(moment);
    const change = this.#draw({ directory, tree: this.#tree, rng: this.rng, chunkBytes: this.#options.chunkBytes, fresh: () => this.#fresh() }, moment);
    if (change !== undefined) await this.#change(directory, change);
  }

  protected async lookBack(): Promise<void> {
    for (const { directory, trees } of [...this.#left, ...(this.#directory === undefined ? [] : [{ directory: this.#directory, trees: [this.#tree] }])]) {
      const differences: (string | undefined)[] = [];
      for (const tree of trees) differences.push(await difference(this.client.files, directory, tree, () => true));
      assert(differences.includes(undefined), `acknowledged files: ${differences.join(', or ')}`);
    }
    for (const shown of this.#snapshots.all()) await this.#mustShow(await this.#asOf(shown), shown, () => true);
  }

  async #begin(): Promise<void> {
    const directory = `/${this.name}/${this.#fresh()}`;
    await this.#excused('begin', Infinity, async () => {
      const [outcome] = await this.client.files.run([{ kind: 'make-directory', path: directory, mode: 0o755, parents: 'make' }], { signal: new AbortController().signal });
      mustBeDone(outcome, { path: directory });
      [this.#directory, this.#tree, this.#last] = [directory, emptyTree(), undefined];
    });
  }

  #draw(ground: Ground, moment: Moment | undefined): TreeChange | undefined {
    const { rng, tree } = ground;
    if (tree.nodes.size > nodesMax) return remove(ground);
    if (this.#last !== undefined && rng() < 0.15) return takeBack(ground, this.#last);
    if (moment?.directory === ground.directory && rng() < 0.1) return restore(ground, moment);
    let dice = rng() * treeChanges.reduce((sum, [share]) => sum + share, 0);
    return treeChanges.find(([share]) => (dice -= share) < 0)?.[1](ground);
  }

  async #change(directory: string, { what, next, removes, sinceMs, run }: TreeChange): Promise<void> {
    const [before, askedMs, operation] = [this.#tree, this.world.nowMs, randomId(this.rng) as OperationId];
    const isOver = isOverQuota(next, before);
    await this.#excused(what, sinceMs ?? askedMs, async () => {
      const told = await run(this.client.files, { operationId: operation, signal: new AbortController().signal }).catch((error: unknown) => {
        if (isUnsure(error)) this.#leave({ directory, trees: [before, next] });
        if (!isOffshoreError(error, 'quota-exceeded')) throw error;
        assert(isOver, `quotas: ${what} in ${directory} is refused, and fits`);
        return 'refused' as const;
      });
      if (told === 'refused') return;
      assert(!isOver, `quotas: ${what} in ${directory} leaves more there than ${JSON.stringify(next.quota)}`);
      this.#tree = next;
      this.#last = { operation, before, sinceMs: askedMs, ...(removes === undefined ? {} : { removes }) };
      if (told === undefined) this.#timeline.endPresent();
      const index = told ?? await this.client.files.history.indexOf({ kind: 'now' }, new AbortController().signal);
      this.#timeline.add({ index, directory, tree: next, sinceMs: askedMs }, told === undefined ? 'later' : 'exact');
    });
  }

  /** At a snapshot, a moment, versions or the present. */
  #look(moment: Moment | undefined): Promise<void> {
    const shown = this.#snapshots.draw(this.rng) ?? moment;
    const isRead = (): boolean => this.rng() < 0.3;
    if (shown !== undefined && this.rng() < 0.7) return this.#excused(`look at ${shown.index}`, 'name' in shown ? Infinity : shown.sinceMs, async () => this.#mustShow(await this.#asOf(shown), shown, isRead));
    // Who has the name of its directory now is another one after everything was restored.
    const named = moment?.tree.top === this.#tree.top ? [...moment.tree.nodes].find(([path]) => !path.includes('/')) : undefined;
    if (moment !== undefined && named !== undefined && this.rng() < 0.5) return this.#excused(`versions of ${named[0]}`, moment.sinceMs, () => this.#mustHaveHad(moment, named));
    const present = { directory: this.#directory ?? '', tree: this.#tree };
    return this.#excused('look', Infinity, () => this.#mustShow(this.client.files, present, isRead));
  }

  #asOf(moment: Moment & { readonly name?: string }): Promise<RemoteFiles> {
    const { name, index } = moment;
    return this.client.files.asOf(name === undefined ? { kind: 'index', index } : { kind: 'snapshot', name }, new AbortController().signal);
  }

  async #mustShow(files: RemoteFiles, { directory, tree, index }: Pick<Moment, 'directory' | 'tree'> & Partial<Moment>, isRead: () => boolean): Promise<void> {
    const wrong = await difference(files, directory, tree, isRead);
    assert(wrong === undefined, `what was acknowledged: ${index === undefined ? 'now' : `as of ${index}`} ${wrong}`);
  }

  async #mustHaveHad(moment: Moment, named: readonly [string, TreeNode]): Promise<void> {
    const wrong = await versionDifference(this.client.files, moment, named);
    assert(wrong === undefined, `what was acknowledged: as of ${moment.index} ${wrong}`);
  }

  /** While there are faults much may fail; but nobody is told that it is wrong, or too late for history that must still be there. */
  async #excused(what: string, sinceMs: number, work: () => Promise<void>): Promise<void> {
    const failure = await work().then(() => undefined, asFailure);
    this.note(what, this.#directory ?? '', failure === undefined ? 'done' : messageOf(failure));
    if (failure === undefined) return;
    const isForgotten = this.world.nowMs - sinceMs >= this.#options.historyAgeMs / (1 + this.world.clockDrift);
    assert(!isOffshoreError(failure, 'pruned') || isForgotten || this.world.entries.historyGivesWay, `history is kept: ${what}: ${messageOf(failure)}`);
    assert(!refusals.includes(failure.code), `a client alone in its directory is obeyed: ${what}: ${messageOf(failure)} ${JSON.stringify(failure.details)}`);
  }

  #leave(place: Place): void {
    this.#left.push(place);
    this.#directory = undefined;
  }

  #fresh(): string {
    this.#named += 1;
    return String(this.#named);
  }
}

function asFailure(error: unknown): OffshoreError {
  if (isOffshoreError(error)) return error;
  throw error;
}
