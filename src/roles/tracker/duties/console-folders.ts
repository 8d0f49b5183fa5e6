// Duty of the leader: removes the pieces of uploads that were given up, and the thumbnails of contents that no file has any more. It also makes their folders.

import { isOffshoreError } from '../../../base/errors.ts';
import { limits } from '../../../base/limits.ts';
import { piecesPath, systemPath, thumbnailsPath } from '../../../model/console.ts';
import type { DirectoryEntry } from '../../../model/node-info.ts';
import type { Operation, OperationId } from '../../../model/operation.ts';
import { hex } from '../../../storage/meta/core/key.ts';
import { contentIndexTable } from '../../../storage/meta/core/records-names.ts';
import { lookUp } from '../../../storage/meta/core/tree-reach.ts';
import type { PinnedView } from '../../../storage/meta/pinned-view.ts';
import { editLocksDue } from '../../../storage/meta/query-edit-locks.ts';
import { list } from '../../../storage/meta/query-names.ts';
import { accessFact } from '../../../storage/meta/core/access/records.ts';
import { type DeskDeps, nowOf } from '../access/desk.ts';
import { metaMachine, readLocal } from '../tracker-raft.ts';
import type { TreeRecalls } from '../tree-recalls.ts';
import type { Duty } from './duty.ts';

export interface ConsoleFoldersDeps extends DeskDeps {
  readonly recalls: Pick<TreeRecalls, 'change'>;
  readonly drawSecret: () => string;
}

export class ConsoleFolders implements Duty {
  readonly name = 'console';
  readonly restMs = limits.consoleSweepMs;
  readonly wokenBy = ['any-entry'] as const;
  readonly #deps: ConsoleFoldersDeps;

  constructor(deps: ConsoleFoldersDeps) {
    this.#deps = deps;
  }

  /** They keep no past. */
  async make(signal: AbortSignal): Promise<void> {
    if (this.#isThere()) return;
    const shared = [piecesPath, thumbnailsPath].map(
      (path) => ({ kind: 'make-directory', path, mode: 0o1777, parents: 'make' }) as const,
    );
    await this.#run([...shared, { kind: 'set-retention', path: systemPath, retention: { ageMs: 0 } }], signal);
  }

  async round(_: unknown, signal: AbortSignal): Promise<undefined> {
    const now = nowOf(this.#deps);
    const paths = metaMachine(this.#deps.raft).level() < 4 ? [] : await this.#read((view) => editLocksDue(view, now));
    if (paths.length > 0) await this.#deps.proposer.one({ kind: 'expire-locks', paths }, signal, 'frees');
    if (!this.#isThere()) return undefined;
    await this.#sweep(piecesPath, async (_view, { node }) => node.mtimeMs + limits.s3UploadIdleMs < now.wallMs, signal);
    const owners = await this.#read((view) =>
      list(view, thumbnailsPath, { limit: limits.listPageMax, follow: 'none' }),
    );
    for (const { name } of owners.entries) await this.#sweep(`${thumbnailsPath}/${name}`, isUnused, signal);
    return undefined;
  }

  async #sweep(
    path: string,
    isDue: (view: PinnedView, entry: DirectoryEntry) => Promise<boolean>,
    signal: AbortSignal,
  ): Promise<void> {
    for (let after: string | undefined = ''; after !== undefined; ) {
      const page = { limit: limits.listPageDefault, follow: 'none', ...(after === '' ? {} : { after }) } as const;
      const due: Operation[] = [];
      after = await this.#read(async (view): Promise<string | undefined> => {
        const { entries, next } = await list(view, path, page);
        for (const entry of entries)
          if (await isDue(view, entry))
            due.push({ kind: 'remove', path: `${path}/${entry.name}`, what: 'tree', follow: 'none' });
        return next;
      }).catch((error: unknown) => {
        // A user has put something else there.
        if (!isOffshoreError(error) || error.row.status >= 420) throw error;
        return undefined;
      });
      if (due.length > 0) await this.#run(due, signal);
    }
  }

  #isThere(): boolean {
    const { rows } = metaMachine(this.#deps.raft);
    return [piecesPath, thumbnailsPath].every((path) => lookUp(rows, { path, follow: 'none' })?.kind === 'entry');
  }

  #read<Value>(read: (view: PinnedView) => Promise<Value>): Promise<Value> {
    return readLocal(this.#deps.raft, (queries) => queries.pinned(read));
  }

  async #run(operations: readonly Operation[], signal: AbortSignal): Promise<void> {
    const { raft, recalls, drawSecret } = this.#deps;
    const by =
      metaMachine(raft).rows.get(accessFact, 'only') === undefined
        ? {}
        : ({ by: { kind: 's3', id: '', as: 'upkeep' } } as const);
    await recalls.change(
      { kind: 'batch', operation: drawSecret().slice(0, 32) as OperationId, user: 'cluster', operations, ...by },
      signal,
      'frees',
    );
  }
}

async function isUnused(view: PinnedView, { name }: DirectoryEntry): Promise<boolean> {
  return (
    !/^[0-9a-f]{64}$/.test(name) ||
    (await view.scan(contentIndexTable, { from: hex(name), to: `${hex(name)}\xff` }, 1)).length === 0
  );
}
