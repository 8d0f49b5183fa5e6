// The rows of grants (format level 5). They have no history, so neither undo nor restore revives a revoked grant.

import type { Ino, LogIndex } from '../../../../base/ids.ts';
import { count, listOf, oneOf, struct } from '../../../../base/shape.ts';
import { type Grant, grantLevels } from '../../../../model/grant.ts';
import { fact, table } from '../access/records.ts';
import { u64 } from '../records/key.ts';
import { tableNumbers } from '../records/tables.ts';

export interface SharedDirectory {
  /** Empty after the last grant is revoked: the owner still edits what others left there. */
  readonly grants: readonly Grant[];
  /**
   * The inodes that the directory has had across restores, the current one first. All have the same row, so that the
   * grants also cover the directory's history.
   */
  readonly inos: readonly Ino[];
}

export interface GrantedDirectory {
  readonly ino: Ino;
  /** The uid of the user who shared it. */
  readonly by: number;
}

export const grantLevelShape = oneOf(grantLevels);

export const grantTable = table<Ino, SharedDirectory>(
  tableNumbers.grant,
  u64,
  struct<SharedDirectory>({
    grants: listOf(
      struct<Grant>({ to: oneOf(['user', 'group']), id: count(), level: grantLevelShape, since: count() }),
    ),
    inos: listOf(count<Ino>()),
  }),
);

/** The directories that are shared with a uid or gid. */
export const granteeTable = table<number, readonly GrantedDirectory[]>(
  tableNumbers.grantee,
  u64,
  listOf(struct<GrantedDirectory>({ ino: count(), by: count() })),
);

/** The entry in which a node was moved by a user who neither owned it nor could edit it. */
export const movedByOthersTable = table<Ino, LogIndex>(tableNumbers.movedByOthers, u64, count());

/** The entry that last changed a grant. While it is absent, permission checks skip grants altogether. */
export const grantsChangedFact = fact(20, count<LogIndex>());
