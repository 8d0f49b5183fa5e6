// Grants, which share a directory and everything below it with a user or a group (docs/sharing.md). Data only:
// `permission.ts` decides what they allow.

import type { Ino, LogIndex } from '../base/ids.ts';

export const grantLevels = ['view', 'edit'] as const;
export type GrantLevel = (typeof grantLevels)[number];

export interface Grant {
  readonly to: 'user' | 'group';
  /** The uid or gid. */
  readonly id: number;
  readonly level: GrantLevel;
  /** The grant does not cover versions and files that were gone before this entry. */
  readonly since: LogIndex;
}

/**
 * How grants change one user's permissions on a node. `view` and `edit` add to the mode. `view-only` also overrides its
 * write bits. `traverse` marks a closed directory that leads to a shared one, and shows only that path.
 */
export const grantEffects = ['traverse', 'view-only', 'view', 'edit'] as const;
export type GrantEffect = (typeof grantEffects)[number];

/** A shared directory, as users see it. */
export interface SharedDirectoryInfo {
  readonly path: string;
  readonly owner: string;
  readonly grants: readonly (Pick<Grant, 'to' | 'level'> & { readonly name: string })[];
  /** The strongest of these grants that applies to the reader. */
  readonly level?: GrantLevel;
}

export interface SharedDirectoryPage {
  readonly directories: readonly SharedDirectoryInfo[];
  readonly next?: Ino;
}
