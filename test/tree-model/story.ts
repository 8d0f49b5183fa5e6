// What a file system that remembers everything must know: the tree as it is and as it was at each moment, what can be taken back, what was removed.

import { mustExist } from '../../src/base/assert.ts';
import type { ErrorCodeName } from '../../src/base/error-codes.ts';
import type { Ino, LogIndex } from '../../src/base/ids.ts';
import { emptyTree, type FileTree, isOverQuota, type NodeId, nodeOf, pathsOf, Refused, withNode } from './file-tree.ts';
import type { Change } from './tree-changes.ts';

/** The tree right after an entry of the log. Until the next moment it stayed so. */
export interface Moment {
  readonly index: LogIndex;
  readonly wallMs: number;
  readonly tree: FileTree;
}

export type Answer = 'ok' | ErrorCodeName;

export class Story {
  tree = emptyTree();
  readonly snapshots = new Map<string, FileTree>();
  /** What each node is called in the cluster, as far as anybody has seen it. */
  readonly nodes = new Map<Ino, NodeId>();
  readonly #moments: Moment[] = [];
  /** Trees before each step that was not taken back. */
  #done: FileTree[] = [];
  /** The tree before the last change, if that was an undo. */
  #undone: FileTree | undefined;
  #removed: readonly NodeId[] = [];
  readonly #takenApart = new Set<NodeId>();

  /** One after the other, as one step. What is refused changes nothing, and the first refusal is the answer. */
  perform(changes: readonly Change[]): Answer {
    const before = this.tree;
    const answers = changes.map((change) => this.#try(change));
    if (this.tree !== before) {
      this.#done.push(before);
      this.#undone = undefined;
    }
    return answers.find((answer) => answer !== 'ok') ?? 'ok';
  }

  /** The last step that was not taken back. */
  undo(): Answer {
    const before = this.#done.at(-1);
    if (before === undefined) return 'not-found';
    const now = this.tree;
    const answer = this.#takeBack(before);
    if (answer !== 'ok') return answer;
    this.#done.pop();
    this.#undone = now;
    return 'ok';
  }

  get canRedo(): boolean {
    return this.#undone !== undefined;
  }

  /** Takes the last undo back. */
  redo(): Answer {
    const now = this.tree;
    const answer = this.#takeBack(mustExist(this.#undone, 'something was taken back'));
    if (answer !== 'ok') return answer;
    this.#undone = undefined;
    this.#done.push(now);
    return 'ok';
  }

  remember(index: LogIndex, wallMs: number): void {
    this.#moments.push({ index, wallMs, tree: this.tree });
  }

  /** Somebody found the tree as it is. */
  meet(seen: ReadonlyMap<string, { readonly ino: Ino }>): void {
    for (const [path, id] of pathsOf(this.tree)) this.nodes.set(mustExist(seen.get(path), 'the trees are equal').ino, id);
  }

  get moments(): readonly Moment[] {
    return this.#moments;
  }

  /** What was removed by its name and must be in the trash. */
  get removed(): readonly NodeId[] {
    return this.#removed;
  }

  /** An undo removes nodes one by one, so a directory may have gone into the trash without what was in it (docs/decisions/0051). */
  wasTakenApart(id: NodeId): boolean {
    return this.#takenApart.has(id);
  }

  #takeBack(then: FileTree): Answer {
    const before = new Set(pathsOf(this.tree).values());
    const answer = this.#try(become(then));
    for (const id of pathsOf(this.tree).values()) before.delete(id);
    for (const id of before) if (nodeOf(this.tree, id).kind === 'directory') this.#takenApart.add(id);
    return answer;
  }

  #try(change: Change): Answer {
    try {
      const next = change(this.tree);
      if (isOverQuota(next, this.tree)) throw new Refused('quota-exceeded');
      this.#noteRemoved(this.tree, next);
      this.tree = next;
      return 'ok';
    } catch (error) {
      if (error instanceof Refused) return error.code;
      throw error;
    }
  }

  /** What was in a removed directory went with it. */
  #noteRemoved(before: FileTree, next: FileTree): void {
    const live = new Set(pathsOf(next).values());
    const gone = [...pathsOf(before)].filter(([, id]) => !live.has(id));
    const inside = new Set(gone.flatMap(([, id]) => {
      const node = nodeOf(before, id);
      return node.kind === 'file' ? [] : [...node.names.values()];
    }));
    this.#removed = [...this.#removed.filter((id) => !live.has(id)), ...gone.map(([, id]) => id).filter((id) => !inside.has(id))];
  }
}

/** Nodes are what they were then; those that did not exist stay where they can be found again. */
function become(then: FileTree): Change {
  return (tree) => [...new Set(pathsOf(then).values())].reduce((next, id) => withNode(next, id, nodeOf(then, id)), tree);
}
