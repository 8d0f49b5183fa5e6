// The user and group ids that own files, so that a new user never gets another person's files. Files that root restored
// from another cluster keep their numeric owners, and the state has no index of owners, so the leader scans all inodes
// once and then reads only the changes.

import type { Clock } from '../../../base/clock.ts';
import { limits } from '../../../base/limits.ts';
import type { Owned } from '../../../model/permission.ts';
import { u64 } from '../../../storage/meta/core/records/key.ts';
import { changeTable } from '../../../storage/meta/core/records/records-change.ts';
import { collectionFact } from '../../../storage/meta/core/records/records-facts.ts';
import { inodeTable } from '../../../storage/meta/core/records/records-names.ts';
import type { Table } from '../../../storage/meta/core/records/tables.ts';
import { bodyBehind, type PinnedView } from '../../../storage/meta/pinned-view.ts';

export interface FileOwnersDeps {
  readonly read: <Value>(read: (view: PinnedView) => Promise<Value>) => Promise<Value>;
  readonly clock: Pick<Clock, 'monotonicMs'>;
}

interface Census {
  readonly ids: Set<number>;
  readonly takenMs: number;
  /** Changes up to this index are included. */
  through: number;
}

export class FileOwners {
  readonly #deps: FileOwnersDeps;
  #census: Census | undefined;
  /** The scan outlives a request that times out, so that the client's retry finds it finished. */
  #counting: Promise<Census> | undefined;

  constructor(deps: FileOwnersDeps) {
    this.#deps = deps;
  }

  /** May include ids that owned a file a few minutes ago. */
  async ids(): Promise<ReadonlySet<number>> {
    const { read, clock } = this.#deps;
    const pruned = await read(async (view) => view.get(collectionFact, 'only')?.prunedThrough ?? 0);
    let census = this.#census;
    if (
      census === undefined ||
      census.through < pruned ||
      clock.monotonicMs() - census.takenMs > limits.fileOwnersKeptMs
    ) {
      this.#counting ??= this.#countAll().finally(() => {
        this.#counting = undefined;
      });
      census = await this.#counting;
      this.#census = census;
    }
    await this.#catchUp(census);
    return census.ids;
  }

  async #countAll(): Promise<Census> {
    const ids = new Set<number>();
    const through = await this.#forEach(inodeTable, '', (inode) => note(ids, inode));
    return { ids, through, takenMs: this.#deps.clock.monotonicMs() };
  }

  async #catchUp(census: Census): Promise<void> {
    census.through = await this.#forEach(changeTable, u64(census.through + 1), ({ records }, view) => {
      for (const record of records) if (record.kind === 'inode') note(census.ids, view.get(inodeTable, record.ino));
    });
  }

  /** Reads page by page, and returns the index at which it began. */
  async #forEach<Name, Row>(
    table: Table<Name, Row>,
    start: string,
    visit: (row: Row, view: PinnedView) => void,
  ): Promise<number> {
    let began = Infinity;
    for (let next: string | undefined = start; next !== undefined; ) {
      const from: string = next;
      next = await this.#deps.read(async (view) => {
        began = Math.min(began, view.index);
        const page = await view.scan(table, { from }, limits.listPageMax);
        for (const { row } of page) visit(row, view);
        const last = page[limits.listPageMax - 1];
        return last === undefined ? undefined : bodyBehind(last.body);
      });
    }
    return began;
  }
}

function note(ids: Set<number>, node: Owned | undefined): void {
  if (node !== undefined) ids.add(node.uid).add(node.gid);
}
