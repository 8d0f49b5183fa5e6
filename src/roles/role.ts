// What every role gets from its process and gives back: the contract between main and src/roles/<role>.
// A role never exits the process; it says that it failed and main decides.

import type { Clock } from '../base/clock.ts';
import type { Rng } from '../base/rng.ts';
import type { ProgramVersion } from '../model/program-version.ts';
import type { Logger } from '../observe/log.ts';
import type { LogMemory } from '../observe/log-memory.ts';
import type { OpenMetrics } from '../observe/metrics.ts';
import type { Send } from '../protocol/send.ts';
import { ClusterSecret } from '../security/cluster-secret.ts';

export interface RoleDeps {
  readonly log: Logger;
  /** What this process logged last. */
  readonly logs: LogMemory;
  readonly clock: Clock;
  readonly rng: Rng;
  readonly metrics: OpenMetrics;
  readonly send: Send;
  readonly program: ProgramVersion;
  /** For a gateway or an S3 role: the URLs of the tracker and the seeders in its process. */
  readonly localUrls?: ReadonlySet<string> | undefined;
  /** The names of the seeders in this process that have neither become ready nor failed. */
  readonly startingSeeders?: ReadonlySet<string> | undefined;
  /** S3 requests and probes wait for this, so that none finds the first key or bucket missing. */
  readonly provisioned?: Promise<unknown> | undefined;
  /** Unlocks an encrypted tracker: after a recovery, or when `serve` restarts its roles. */
  readonly unlockSecret?: ClusterSecret | undefined;
}

export interface RunningRole {
  /** `tracker-1`. */
  readonly name: string;
  readonly url: string;
  /** Resolves when clients can be served; also when `stop` came first. */
  readonly ready: Promise<void>;
  /** Resolves with the reason when the role cannot go on; never when it is stopped. */
  readonly failed: Promise<Error>;
  readonly tracker?: LocalTracker;
  /** Drains, hands over, closes stores. When `signal` aborts, only what durability needs is still done. */
  stop(signal: AbortSignal): Promise<void>;
}

/** What `serve` needs of the tracker in its process, also while that is locked or has no leader. */
export interface LocalTracker {
  secret(): ClusterSecret | undefined;
  /** The members to which it has no connection. Undefined while it is locked or starting. */
  absentMembers(): readonly { readonly name: string; readonly url: string }[] | undefined;
  /** Makes the role fail if one of these trackers continues the cluster without it. */
  stopIfSuperseded(urls: readonly string[]): Promise<void>;
}
