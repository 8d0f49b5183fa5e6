// A plain PUT or DELETE that the S3 role sends without reading its key first. The operation arrives with a precondition
// that never holds. The leader does the read here: if it would have led to the same operation, the precondition is
// replaced by the one that the role would have set. Otherwise the batch is refused in the log, so a retry still gets
// its first outcome.

import type { Ino } from '../../../base/ids.ts';
import { splitText } from '../../../base/split-text.ts';
import type { Expect } from '../../../model/operation.ts';
import { bucketsPath } from '../../../model/s3.ts';
import type { BatchRequest } from '../../../protocol/batch-api.ts';
import { direntTable, inodeTable } from '../../../storage/meta/core/records/records-names.ts';
import { bucketsIno } from '../../../storage/meta/core/s3/actor.ts';
import { linksOf } from '../../../storage/meta/core/namespace/names.ts';
import type { Rows } from '../../../storage/meta/core/records/tables.ts';
import type { RouteCaller } from '../../http/gate.ts';
import { mustLead } from '../must-lead.ts';
import { metaMachine, type TrackerRaft } from '../tracker-raft.ts';

type Raft = Pick<TrackerRaft, 'machine' | 'leadership' | 'status' | 'isLeader'>;

export function resolvePrecondition(request: BatchRequest, { by, actor }: RouteCaller, raft: Raft): BatchRequest {
  const [operation, other] = request.operations;
  if (by?.kind !== 's3' || other !== undefined || (operation?.kind !== 'publish' && operation?.kind !== 'remove'))
    return request;
  // A leader has applied everything that was acknowledged.
  mustLead(raft);
  const { rows } = metaMachine(raft);
  const names = splitText(operation.path.slice(bucketsPath.length + 1), '/');
  const parent = unchangedDirectory(rows, names, request.directories ?? []);
  if (parent === undefined) return request;
  const withPrecondition = (expect: Expect): BatchRequest => ({ ...request, operations: [{ ...operation, expect }] });
  const ino = rows.get(direntTable, { parent, name: names.at(-1) ?? '' })?.ino;
  if (ino === undefined) return operation.kind === 'publish' ? withPrecondition({ kind: 'absent' }) : request;
  const inode = rows.get(inodeTable, ino);
  if (inode?.kind !== 'file') return request;
  // An object belongs to its writer, and a file's other hard links must keep their content.
  if (operation.kind === 'publish' && (inode.uid !== actor?.uid || linksOf(rows, ino, inode) !== 1)) return request;
  return withPrecondition({ kind: 'version', version: inode.since.index, ino });
}

/**
 * The last directory of the path, if no directory on it has changed. A new mode, owner, policy or setting changes a
 * directory's version; new entries do not.
 */
function unchangedDirectory(
  rows: Rows,
  names: readonly string[],
  expectedDirectories: NonNullable<BatchRequest['directories']>,
): Ino | undefined {
  let parent = expectedDirectories.length === names.length - 1 ? bucketsIno(rows) : undefined;
  for (const [depth, { ino, version }] of expectedDirectories.entries()) {
    parent = parent && rows.get(direntTable, { parent, name: names[depth] ?? '' })?.ino;
    if (parent !== ino || rows.get(inodeTable, ino as Ino)?.since.index !== version) return undefined;
  }
  return parent;
}
