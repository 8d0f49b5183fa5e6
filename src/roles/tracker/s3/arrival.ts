// When a version arrived in its bucket, which is the time that lifecycle rules count from. The modification time is
// unsuitable, because any client can set it.

import type { Ino } from '../../../base/ids.ts';
import { bucketsName } from '../../../model/s3.ts';
import { changeTable } from '../../../storage/meta/core/records/records-change.ts';
import {
  type Dirent,
  direntTable,
  inodeTable,
  standingTable,
} from '../../../storage/meta/core/records/records-names.ts';
import { rootIno } from '../../../storage/meta/core/namespace/resolve.ts';
import type { Rows } from '../../../storage/meta/core/records/tables.ts';
import { timeRecordOf } from '../../../storage/meta/core/time/time-record.ts';
import { correctedMs } from '../../../storage/meta/core/time/trusted-time.ts';

interface PathComponent {
  readonly parent: Ino;
  readonly dirent: Dirent;
}

/**
 * The latest arrival time that `apply` recorded along the node's path. Undefined if the whole path predates format
 * level 5.
 */
export function recordedArrivalMs(rows: Rows, bucket: string, names: readonly string[]): number | undefined {
  const times = entriesOnPath(rows, bucket, names).flatMap(({ dirent }) => dirent.arrivedMs ?? []);
  return times.length === 0 ? undefined : correctedMs(timeRecordOf(rows), Math.max(...times));
}

/**
 * Without a recorded time, it errs on the late side: it uses the node's last change, or a later move of the node or an
 * ancestor. A move that was pruned from history happened no later than the last change of its target directory.
 */
export function arrivalMs(rows: Rows, bucket: string, names: readonly string[]): number {
  const recorded = recordedArrivalMs(rows, bucket, names);
  if (recorded !== undefined) return recorded;
  const entries = entriesOnPath(rows, bucket, names);
  const last = entries.at(-1);
  const inode = last && rows.get(inodeTable, last.dirent.ino);
  const moves = entries
    .filter(({ dirent }) => dirent.since.index > (inode?.since.index ?? 0))
    .map(
      ({ parent, dirent }) =>
        rows.get(changeTable, dirent.since)?.wallMs ?? rows.get(standingTable, parent)?.tally?.mtimeMs ?? 0,
    );
  return Math.max(inode?.ctimeMs ?? 0, ...moves);
}

function entriesOnPath(rows: Rows, bucket: string, names: readonly string[]): readonly PathComponent[] {
  const entries: PathComponent[] = [];
  for (const name of [bucketsName, bucket, ...names]) {
    const parent = entries.at(-1)?.dirent.ino ?? rootIno;
    const dirent = rows.get(direntTable, { parent, name });
    if (dirent === undefined) break;
    entries.push({ parent, dirent });
  }
  return entries;
}
