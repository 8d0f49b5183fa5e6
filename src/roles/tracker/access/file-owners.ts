// The user and group ids that own files, so that a new user never gets another person's files. Files that root restored
// from another cluster keep their numeric owners, and the state has no index of owners, so the leader scans all inodes
// once and then reads only the changes.

import type { Clock } from '../../../base/clock.ts';
import { limits } from '../../../base/limits.ts';
import type { OwnedNode } from '../../../model/permission.ts';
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

interface OwnerScan {
  readonly ids: Set<number>;
  readonly scannedMs: number;
  /** Changes up to this index are included. */
  through: number;
}

export class FileOwners {
  readonly #deps: FileOwnersDeps;
  #scan: OwnerScan | undefined;
  /** The scan outlives a request that times out, so that the client's retry finds it finished. */
  #scanning: Promise<OwnerScan> | undefined;

  constructor(deps: FileOwnersDeps) {
    this.#deps = deps;
  }

  /** May include ids that owned a file a few minutes ago. */
  async ids(): Promise<ReadonlySet<number>> {
    const { read, clock } = this.#deps;
    const pruned = await read(async (view) => view.get(collectionFact, 'only')?.prunedThrough ?? 0);
    let scan = this.#scan;
    if (
      scan === undefined ||
      scan.through < pruned ||
      clock.monotonicMs() - scan.scannedMs > limits.fileOwnersCacheMs
    ) {
      this.#scanning ??= this.#scanAll().finally(() => {
        this.#scanning = undefined;
      });
      scan = await this.#scanning;
      this.#scan = scan;
    }
    await this.#catchUp(scan);
    return scan.ids;
  }

  async #scanAll(): Promise<OwnerScan> {
    const ids = new Set<number>();
    const through = await this.#forEach(inodeTable, '', (inode) => addOwnerIds(ids, inode));
    return { ids, through, scannedMs: this.#deps.clock.monotonicMs() };
  }

  async #catchUp(scan: OwnerScan): Promise<void> {
    scan.through = await this.#forEach(changeTable, u64(scan.through + 1), ({ records }, view) => {
      for (const record of records)
        if (record.kind === 'inode') addOwnerIds(scan.ids, view.get(inodeTable, record.ino));
    });
  }

  /** Reads page by page, and returns the index at which it began. */
  async #forEach<Name, Row>(
    table: Table<Name, Row>,
    start: string,
    visit: (row: Row, view: PinnedView) => void,
  ): Promise<number> {
    let startIndex = Infinity;
    for (let next: string | undefined = start; next !== undefined; ) {
      const from: string = next;
      next = await this.#deps.read(async (view) => {
        startIndex = Math.min(startIndex, view.index);
        const page = await view.scan(table, { from }, limits.listPageMax);
        for (const { row } of page) visit(row, view);
        const last = page[limits.listPageMax - 1];
        return last === undefined ? undefined : bodyBehind(last.body);
      });
    }
    return startIndex;
  }
}

function addOwnerIds(ids: Set<number>, node: OwnedNode | undefined): void {
  if (node !== undefined) ids.add(node.uid).add(node.gid);
}
