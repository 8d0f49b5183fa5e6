// The dependencies of a leased tree, and the callbacks through which it reports the outcome of its changes.
// Types only.

import type { Clock } from '../../base/clock.ts';
import type { OffshoreError } from '../../base/errors.ts';
import type { Ino, LogIndex } from '../../base/ids.ts';
import type { RemoteFiles } from '../../client/remote-files.ts';
import type { ContentStore } from '../../client/tree-leases.ts';
import type { Operation } from '../../model/operation.ts';
import type { User } from '../../model/permission.ts';
import type { GroupedChange } from './core/change-group.ts';
import type { ProvisionalVersions } from './core/provisional-versions.ts';
import type { RewriteBudget } from './core/rewrite-budget.ts';

/** The same for all trees of a mount. */
export interface SharedTreeDeps {
  readonly remote: Pick<RemoteFiles, 'stat' | 'list' | 'manifests' | 'quotas'>;
  readonly contents: ContentStore;
  readonly clock: Clock;
  readonly versions: ProvisionalVersions;
  readonly rewriteBudget: RewriteBudget;
  readonly user?: User | undefined;
  /** Called when changes to these nodes have been committed in this log entry. */
  readonly onCommitted: (changes: readonly CommittedChange[], index: LogIndex) => void;
}

export interface LeasedTreeDeps extends SharedTreeDeps {
  readonly onRejected: (change: GroupedChange, error: OffshoreError) => void;
  /** Called with the changes that are discarded because the lease was lost. */
  readonly onLost: (changes: readonly GroupedChange[]) => void;
  /** If a direct request to the trackers overlaps the operation, resolves when that request completes. */
  readonly claimed: (operation: Operation) => Promise<void> | undefined;
}

export interface CommittedChange {
  readonly ino: Ino;
  /** The node's provisional version before the commit. */
  readonly before: LogIndex;
}
