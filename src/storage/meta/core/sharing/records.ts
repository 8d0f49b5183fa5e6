// The rows of grants (format level 5) and of boundaries (level 6). They have no history, so neither undo nor restore
// revives a revoked grant.

import type { ClusterAge, Ino, LogIndex } from '../../../../base/ids.ts';
import { count, extendedStruct, kinds, listOf, maybe, oneOf, struct, text } from '../../../../base/shape.ts';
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
  /** The uids of the users who have lost `edit` here. Level 6. */
  readonly former?: readonly number[];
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
  extendedStruct<SharedDirectory, 'former'>(
    {
      grants: listOf(
        struct<Grant>({ to: oneOf(['user', 'group']), id: count(), level: grantLevelShape, since: count() }),
      ),
      inos: listOf(count<Ino>()),
    },
    { former: maybe(listOf(count())) },
  ),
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

/** What apply must know about a tree: whether all of it is the user's own, a copy of it, or the copy only if it is not. */
export const treeQuestions = ['is-own', 'copy', 'copy-unless-own'] as const;
export type TreeQuestion = (typeof treeQuestions)[number];

export const findingCodes = ['permission-denied', 'too-many', 'busy'] as const;

export type TreeFinding =
  | { readonly kind: 'own' }
  | { readonly kind: 'mixed' }
  /** `copy`: the top of a detached tree. */
  | { readonly kind: 'copied'; readonly copy: Ino }
  | {
      readonly kind: 'refused';
      readonly code: (typeof findingCodes)[number];
      readonly path: string;
      readonly hint: string;
    };

/** The leader's answer about a tree, which it began to inspect after the entry `index`. */
export interface TreeInspection {
  readonly top: Ino;
  readonly index: LogIndex;
  readonly finding: TreeFinding;
}

export const inspectionsShape = listOf(
  struct<TreeInspection>({
    top: count(),
    index: count(),
    finding: kinds<TreeFinding>({
      own: {},
      mixed: {},
      copied: { copy: count() },
      refused: { code: oneOf(findingCodes), path: text, hint: text },
    }),
  }),
);

/** The last entries that changed a tree, and that may have put another user's node in it. Recorded only until `until`. */
interface TreeGuard {
  readonly changed: LogIndex;
  readonly mixed: LogIndex;
  readonly until: ClusterAge;
}

export const treeGuardTable = table<Ino, TreeGuard>(
  tableNumbers.treeGuard,
  u64,
  struct<TreeGuard>({ changed: count(), mixed: count(), until: count() }),
);

/** When the last guard expires. After that, operations need not look for guards. */
export const guardsUntilFact = fact(29, count<ClusterAge>());

/** Who may attach a restored tree, at which path, and a directory with the boundaries that the path must have. */
interface RestoredTree {
  readonly uid: number;
  readonly path: string;
  readonly directory: Ino;
}

export const restoredTreeTable = table<Ino, RestoredTree>(
  tableNumbers.restoredTree,
  u64,
  struct<RestoredTree>({ uid: count(), path: text, directory: count() }),
);

/** How the bytes below a directory count above it. The lists are in ascending order. */
export interface Heirs {
  readonly heir: number;
  /** The users whose bytes count for `heir`. */
  readonly uids: readonly number[];
  /** The users with `edit` on this very directory. Their bytes stay theirs, whatever is above. */
  readonly editors: readonly number[];
}

export const heirTable = table<Ino, Heirs>(
  tableNumbers.heir,
  u64,
  struct<Heirs>({ heir: count(), uids: listOf(count()), editors: listOf(count()) }),
);
