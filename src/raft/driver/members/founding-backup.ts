// Port: a backup that founding trackers begin with instead of an empty state (docs/decisions/0010). They go on as the cluster that it was taken
// from, under new Raft ids, and far behind every index that cluster can have reached: seeders compare indexes of both times.

import type { LogIndex, NodeId, WallMillis } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import type { StateProgress } from '../../../storage/state-machine.ts';
import type { LogPlace } from '../log/log-store.ts';

export interface FoundingBackup {
  /** Names the backup: founders that begin with different ones do not found together. */
  readonly digest: string;
  /** Founding map of its cluster. */
  readonly founding: Uint8Array;
  /** First Raft id that was never given away. */
  readonly nextId: NodeId;
  readonly at: LogPlace;
  /** Durable in a state folder of this name when it resolves; the state then stands at `progress`. */
  load(folder: string, progress: StateProgress): Promise<void>;
}

const firstSecond = Date.UTC(2026, 0, 1) / 1000;
/** More than a leader commits on average, in any life it may have had since the backup. */
const entriesPerSecond = 8192;
const leastJump = 2 ** 32;

/**
 * The Raft id of a tracker that continues a cluster alone. The old trackers may have assigned ids that the survivor does not know. The id follows
 * the index, so that of two recoveries the later one supersedes the other.
 */
export function recoveredId(nextId: NodeId, index: LogIndex): NodeId {
  return Math.max(nextId + limits.recoveredIdGap, Math.floor(index / 1024)) as NodeId;
}

/** Later than all indexes of the time that is lost, also of a cluster restored from the same backup before: the clock moves it on. */
export function restoredIndex(backup: LogIndex, wallMs: WallMillis): LogIndex {
  const byClock = Math.floor(wallMs / 1000 - firstSecond) * entriesPerSecond;
  return Math.max(backup + leastJump, byClock) as LogIndex;
}
