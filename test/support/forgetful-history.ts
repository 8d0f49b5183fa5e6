// A cluster that remembers nothing, and copies what is there: for tests of everything else. What is remembered is tried on the real state machine (tree-world.ts).

import { OffshoreError } from '../../src/base/errors.ts';
import type { LogIndex } from '../../src/base/ids.ts';
import type { CopyOptions, FileHistory, UndoResult } from '../../src/client/history/file-history.ts';
import type { RemoteFiles } from '../../src/client/remote-files.ts';
import type { LoggedChange, PathVersion, RemovedNode, Snapshot, UndoPlan } from '../../src/model/history.ts';
import type { Operation } from '../../src/model/operation.ts';

export class ForgetfulHistory implements FileHistory {
  readonly #files: Pick<RemoteFiles, 'run' | 'stat' | 'list'>;

  constructor(files: Pick<RemoteFiles, 'run' | 'stat' | 'list'>) {
    this.#files = files;
  }

  async copy(source: { readonly path: string }, target: string, { signal }: CopyOptions): Promise<{ readonly nodes: number }> {
    // All of it is seen before anything is made: the target may lie in the source.
    const operations = await this.#copying(source.path, target, signal);
    for (const outcome of await this.#files.run(operations, { signal })) if (!outcome.ok) throw new OffshoreError(outcome.code, outcome.details);
    return { nodes: operations.length };
  }

  async #copying(from: string, to: string, signal: AbortSignal): Promise<readonly Operation[]> {
    const node = await this.#files.stat(from, 'never', signal);
    if (node.kind !== 'directory') return [{ kind: 'copy', from, to, replace: 'never' }];
    const operations: Operation[] = [{ kind: 'make-directory', path: to, mode: node.mode, parents: 'must-exist' }];
    for await (const { name } of this.#files.list(from, signal)) operations.push(...await this.#copying(`${from === '/' ? '' : from}/${name}`, `${to}/${name}`, signal));
    return operations;
  }

  async runWhole(operations: readonly Operation[], { signal }: { readonly signal: AbortSignal }): Promise<void> {
    for (const outcome of await this.#files.run(operations, { signal })) if (!outcome.ok) throw new OffshoreError(outcome.code, outcome.details);
  }

  async lossOf(): Promise<undefined> {
    return undefined;
  }

  async *log(): AsyncGenerator<LoggedChange> {}

  async *versions(): AsyncGenerator<PathVersion> {}

  async *removed(): AsyncGenerator<RemovedNode> {}

  async indexOf(): Promise<LogIndex> {
    throw new OffshoreError('pruned');
  }

  async snapshots(): Promise<readonly Snapshot[]> {
    return [];
  }

  async plan(): Promise<UndoPlan> {
    throw new OffshoreError('not-found', {}, { message: 'Nothing to undo' });
  }

  async undo(): Promise<UndoResult> {
    return { taken: 0, refused: [] };
  }
}
