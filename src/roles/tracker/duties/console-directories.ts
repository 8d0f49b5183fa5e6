// Duty of the leader: removes the pieces of abandoned uploads, and thumbnails of content that no file references. It
// also creates their directories, and makes private the thumbnail directories that older releases left accessible to
// other users.

import { isOffshoreError } from '../../../base/errors.ts';
import { limits } from '../../../base/limits.ts';
import { piecesPath, systemPath, thumbnailsPath } from '../../../model/console.ts';
import type { DirectoryEntry } from '../../../model/node-info.ts';
import type { Operation, OperationId } from '../../../model/operation.ts';
import { purgedFact } from '../../../storage/meta/core/accounts/records.ts';
import { hex } from '../../../storage/meta/core/records/key.ts';
import { contentIndexTable } from '../../../storage/meta/core/records/records-names.ts';
import { lookUp } from '../../../storage/meta/core/leases/tree-footprint.ts';
import type { PinnedView } from '../../../storage/meta/pinned-view.ts';
import { editLocksDue } from '../../../storage/meta/query-edit-locks.ts';
import { list } from '../../../storage/meta/query-names.ts';
import { accessFact } from '../../../storage/meta/core/access/records.ts';
import type { AccessRouteDeps } from '../access/route-helpers.ts';
import type { Proposer } from '../proposer.ts';
import { metaMachine, readLocal } from '../tracker-raft.ts';
import type { TreeRecalls } from '../tree-recalls.ts';
import type { Duty } from './duty.ts';

export interface ConsoleDirectoriesDeps extends AccessRouteDeps {
  readonly proposer: Pick<Proposer, 'one' | 'clusterAge' | 'time'>;
  readonly recalls: Pick<TreeRecalls, 'change'>;
  readonly drawSecret: () => string;
}

export class ConsoleDirectories implements Duty {
  readonly name = 'console';
  readonly restMs = limits.consoleSweepRestMs;
  readonly safetyMs = limits.consoleSweepMs;
  /** A picture that is deleted forever takes its thumbnail with it. */
  readonly wokenBy = [purgedFact];
  readonly #deps: ConsoleDirectoriesDeps;
  #purgeSwept: number | undefined;

  constructor(deps: ConsoleDirectoriesDeps) {
    this.#deps = deps;
  }

  /** Creates the directories, which keep no history. */
  async create(signal: AbortSignal): Promise<void> {
    if (this.#exist()) return;
    const shared = [piecesPath, thumbnailsPath].map(
      (path) => ({ kind: 'make-directory', path, mode: 0o1777, parents: 'make' }) as const,
    );
    await this.#run([...shared, { kind: 'set-retention', path: systemPath, retention: { ageMs: 0 } }], signal);
  }

  async round(_: unknown, signal: AbortSignal): Promise<number | undefined> {
    const purge = metaMachine(this.#deps.raft).rows.get(purgedFact, 'only');
    const now = await this.#deps.proposer.time.safeTime(signal);
    const paths = metaMachine(this.#deps.raft).level() < 4 ? [] : await this.#read((view) => editLocksDue(view, now));
    if (paths.length > 0) await this.#deps.proposer.one({ kind: 'expire-locks', paths }, signal, 'frees');
    if (!this.#exist()) return undefined;
    await this.#sweep(piecesPath, async (_view, { node }) => node.mtimeMs + limits.s3UploadIdleMs < now.wallMs, signal);
    const userDirectories: string[] = [];
    await this.#visit(thumbnailsPath, signal, async (_view, { name, node }, path) => {
      // An entry named after another user's uid would keep that user from storing thumbnails.
      if (node.kind !== 'directory' || name !== String(node.uid)) return removal(path);
      userDirectories.push(path);
      return (node.mode & 0o077) === 0
        ? undefined
        : { kind: 'set-attributes', path, change: { mode: 0o700 }, follow: 'none' };
    });
    for (const path of userDirectories) await this.#sweep(path, isUnused, signal);
    if (purge === this.#purgeSwept) return undefined;
    this.#purgeSwept = purge;
    // The files of a purged directory stay in the content index until garbage collection has reached them.
    return limits.consoleSweepAgainMs;
  }

  async #sweep(
    path: string,
    isDue: (view: PinnedView, entry: DirectoryEntry) => Promise<boolean>,
    signal: AbortSignal,
  ): Promise<void> {
    await this.#visit(path, signal, async (view, entry, entryPath) =>
      (await isDue(view, entry)) ? removal(entryPath) : undefined,
    );
  }

  /** Runs the operation that `plan` returns for each entry of a directory. */
  async #visit(
    path: string,
    signal: AbortSignal,
    plan: (view: PinnedView, entry: DirectoryEntry, path: string) => Promise<Operation | undefined>,
  ): Promise<void> {
    for (let after: string | undefined = ''; after !== undefined; ) {
      const page = { limit: limits.listPageDefault, follow: 'none', ...(after === '' ? {} : { after }) } as const;
      const due: Operation[] = [];
      after = await this.#read(async (view): Promise<string | undefined> => {
        const { entries, next } = await list(view, path, page);
        for (const entry of entries) {
          const operation = await plan(view, entry, `${path}/${entry.name}`);
          if (operation !== undefined) due.push(operation);
        }
        return next;
      }).catch((error: unknown) => {
        // A user has put something else there.
        if (!isOffshoreError(error) || error.row.status >= 420) throw error;
        return undefined;
      });
      if (due.length > 0) await this.#run(due, signal);
    }
  }

  #exist(): boolean {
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

function removal(path: string): Operation {
  return { kind: 'remove', path, what: 'tree', follow: 'none' };
}

async function isUnused(view: PinnedView, { name }: DirectoryEntry): Promise<boolean> {
  return (
    !/^[0-9a-f]{64}$/.test(name) ||
    (await view.scan(contentIndexTable, { from: hex(name), to: `${hex(name)}\xff` }, 1)).length === 0
  );
}
