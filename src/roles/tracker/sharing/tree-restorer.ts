// Builds the detached copy with which a user restores a tree in place. Only the leader can build it, because it keeps the
// owners of all nodes and includes those that the user cannot read. The client attaches it.

import { mustExist } from '../../../base/assert.ts';
import { joinPath } from '../../../base/fs-path.ts';
import type { Ino, LogIndex } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import { type BuiltTree, buildTree } from '../../../client/history/tree-copy.ts';
import { type Actor, requesterName } from '../../../model/access.ts';
import type { DirectoryEntry } from '../../../model/node-info.ts';
import type { Operation, RestoredNode } from '../../../model/operation.ts';
import type { RestoreAnswer } from '../../../protocol/history-api.ts';
import { RestorePlan } from '../../../storage/meta/access/restore-plan.ts';
import type { BatchCommand } from '../../../storage/meta/core/command.ts';
import * as past from '../../../storage/meta/query-past.ts';
import { pastView } from '../../../storage/meta/past-view.ts';
import { readPinned, runAs, type TreeWorkDeps } from './tree-inspector.ts';
import { TreeJobs } from './tree-jobs.ts';

export interface RestoreRequest {
  readonly path: string;
  readonly at: LogIndex;
  readonly actor: Actor;
  /** The batches that build the copy. */
  readonly batch: Omit<BatchCommand, 'operations'> & Required<Pick<BatchCommand, 'by'>>;
}

const anotherName: RestoredNode = { uid: 0, gid: 0, mode: 0, marks: ['link'] };

export class TreeRestorer {
  readonly #deps: TreeWorkDeps;
  readonly #jobs: TreeJobs<BuiltTree | 'ordinary'>;
  readonly #progress = new Map<string, number>();

  constructor(deps: TreeWorkDeps) {
    this.#deps = deps;
    this.#jobs = new TreeJobs(deps.clock);
  }

  async prepare(request: RestoreRequest, signal: AbortSignal): Promise<RestoreAnswer> {
    const { path, at, actor, batch } = request;
    const key = `${requesterName(batch.by)} ${actor.uid} ${at} ${path}`;
    const work = (inner: AbortSignal) => this.#build(request, key, inner).finally(() => this.#progress.delete(key));
    const built = await this.#jobs.result({ user: actor.name, key }, work, { waitMs: limits.restorePollMs, signal });
    if (built === undefined) return { state: 'building', nodes: this.#progress.get(key) ?? 0 };
    this.#jobs.forget(key);
    return built === 'ordinary' ? { state: 'ordinary', nodes: 0 } : { state: 'built', ...built };
  }

  async #build(request: RestoreRequest, key: string, signal: AbortSignal): Promise<BuiltTree | 'ordinary'> {
    const { path, at, batch } = request;
    const deps = this.#deps;
    const top = await readPinned(deps, (view) => new RestorePlan(view, request).top(path));
    if (top === undefined) return 'ordinary';
    const directories = new Map([[path, top.inside]]);
    const planned = new Map<Ino, RestoredNode>([[top.node.ino, top.restored]]);
    async function* list(directory: string): AsyncGenerator<DirectoryEntry, void, undefined> {
      const inside = mustExist(directories.get(directory), 'a directory is planned before it is listed');
      directories.delete(directory);
      let after: string | undefined;
      do {
        const page = await readPinned(deps, (view) =>
          new RestorePlan(view, request).entries(directory, { inside, after }),
        );
        for (const entry of page.entries) {
          if (entry.node.kind === 'directory') directories.set(joinPath(directory, entry.name), entry.inside);
          planned.set(entry.node.ino, entry.restored);
          yield entry;
        }
        after = page.next;
      } while (after !== undefined);
    }
    const run = async (operations: readonly Operation[]) => {
      const exact = operations.map((operation) => {
        if (operation.kind !== 'copy-node') return operation;
        const { link, ...copy } = operation;
        const restored = link ? anotherName : planned.get(copy.source.ino);
        return { ...copy, restored: mustExist(restored, 'a node is planned before it is copied') };
      });
      const outcomes = await runAs(batch, exact, deps, signal);
      for (const [i, operation] of exact.entries())
        if (operation.kind === 'copy-node' && outcomes[i]?.ok === true) planned.delete(operation.source.ino);
      return outcomes;
    };
    const stat = (each: string) => readPinned(deps, (view) => past.stat(pastView(view, at), each, 'never'));
    const onProgress = async (nodes: number): Promise<void> => void this.#progress.set(key, nodes);
    const files = { stat, list, formatLevel: async () => 6 };
    return buildTree(path, { files, run }, { signal, times: 'kept', onProgress });
  }
}
