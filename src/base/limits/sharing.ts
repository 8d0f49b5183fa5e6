// Limits on moves and restores that the leader prepares (docs/sharing.md, "Moves, links and restores").

import { minute, second } from './measures.ts';

export const sharingLimits = {
  /** A move across a boundary that must copy more is refused with `too-many`. */
  boundaryCopyNodesMax: 100_000,
  /** How often the leader inspects a tree that keeps changing, before the operation fails with `busy`. */
  inspectionsPerTreeMax: 3,
  /** How long the changes of an inspected tree are recorded, and how long the leader keeps work that no client awaits. */
  treeGuardMs: 10 * minute,
  /** Trees that the leader inspects or restores at once for one user. More are refused with `overloaded`. */
  treeJobsPerUserMax: 16,
  /** How long a request for a restored tree waits, before the leader reports its progress instead. */
  restorePollMs: 1 * second,
} as const;
