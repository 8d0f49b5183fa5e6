// The commands of the log: what users ask (batches of operations) and what the cluster decides about itself, with what each answers.
// Data only; the frozen bytes are in command-codec.ts, the effects in apply.ts. A command never holds anything that apply could compute.

import type { ErrorCodeName } from '../../../base/error-codes.ts';
import type { ErrorDetails } from '../../../base/errors.ts';
import type { ChunkId, ClusterAge, ClusterId, Incarnation, Ino, JobId, LogIndex, NodeName, PageId, SeederId, SessionId, WallMillis } from '../../../base/ids.ts';
import type { JobProgress, JobSpec } from '../../../model/job.ts';
import type { SeederState } from '../../../model/layout.ts';
import type { BundleChunk, FileContent, Operation, OperationId, Outcome } from '../../../model/operation.ts';
import type { ClassCode } from '../../../model/storage-class.ts';
import type { BackupChange } from './backup/records.ts';
import type { EncryptionChange } from './encryption/records.ts';
import type { Since } from './records/record-parts.ts';
import type { ContentNumber, DirentName, HistoryName } from './records/records-names.ts';
import type { ReplacedFile } from './retention/retention.ts';
import type { TransientFile } from './history/thinning.ts';
import type { EventQueueChange } from './s3/event-queues.ts';
import type { TreeInspection } from './sharing/records.ts';
import type { ConfigName } from './settings.ts';
import type { Requester } from '../../../model/access.ts';
import type { WitnessedStream } from '../../../model/tree-lease.ts';
import type { AccessChange } from './access/change.ts';
import type { ClockReview } from './time/time-record.ts';

/** Where a batch stands in its session: operation i has sequence `firstSequence + i`; outcomes below `firstUnacked` may be forgotten. */
export interface SessionMark {
  readonly id: SessionId;
  readonly firstSequence: number;
  readonly firstUnacked: number;
}

/** Operations of one user. Not a transaction: each has its own outcome. */
export interface BatchCommand {
  readonly kind: 'batch';
  /** Absent: no memory of outcomes, a repeated batch runs again. */
  readonly session?: SessionMark;
  /** One per shell command; what `undo` takes back. */
  readonly operation: OperationId;
  readonly user: string;
  /** The client, if it holds leases on trees or may do so: its own are not in its way. 32 hex digits. Level 3. */
  readonly holder?: string;
  /** The key or link whose secret the client knew. A closed cluster refuses a batch without one. Level 4. */
  readonly by?: Requester;
  /** Added by the leader when it proposes the batch again. Level 6. */
  readonly inspections?: readonly TreeInspection[];
  readonly operations: readonly Operation[];
}

/** New `now` list of one partition. */
export interface LayoutMove {
  readonly partition: number;
  readonly now: readonly SeederId[];
}

/** What one seeder of `now` reported; the leader found count and digest equal to the state's at `index`. */
export interface SettleProof {
  readonly seeder: SeederId;
  readonly index: LogIndex;
  readonly deletionsPending: number;
}

export interface SettleItem {
  readonly classCode: ClassCode;
  readonly partition: number;
  /** `since` the proofs are about; another one in the state voids the item. */
  readonly since: LogIndex;
  readonly proofs: readonly SettleProof[];
}

export interface CondemnItem {
  readonly classCode: ClassCode;
  readonly chunk: ChunkId;
  readonly bytes: number;
}

/** A removed file, or the top of a removed tree, with some of what hangs below it and has nothing below itself. */
export interface RemovedTree {
  readonly since: Since;
  readonly ino: Ino;
  readonly below: readonly DirentName[];
}

/** A version that only snapshots still show, and the newest of them. */
export interface KeptVersion {
  readonly snapshot: LogIndex;
  readonly version: HistoryName;
}

/** A small file that moves into another bundle: the content, the page that it has now, and where it lies in the new chunk. */
export interface RelocatedFile {
  readonly content: ContentNumber;
  readonly from: PageId;
  readonly offset: number;
}

export interface ConfigSetting {
  readonly name: ConfigName;
  readonly value: string;
}

/** Decisions of the cluster about itself. The leader proposes them; apply looks at every condition again. */
export type SystemCommand =
  /** First command of a state; makes the root directory. */
  | { readonly kind: 'found'; readonly cluster: ClusterId; readonly level: number; readonly settings: readonly ConfigSetting[] }
  | { readonly kind: 'register-session'; readonly user: string }
  | { readonly kind: 'close-session'; readonly session: SessionId }
  /** Skips sessions used within the last 24 h of cluster age. */
  | { readonly kind: 'expire-sessions'; readonly sessions: readonly SessionId[] }
  | {
    readonly kind: 'register-seeder'; readonly name: NodeName; readonly incarnation: Incarnation; readonly url: string;
    readonly zone: string; readonly host: string; readonly capacityBytes: number;
  }
  /** What is heard and not heard of a seeder; `removed` takes a command of its own. */
  | { readonly kind: 'seeder-state'; readonly seeder: SeederId; readonly state: Exclude<SeederState, 'removed'> }
  /** For good. `moved`: refused while a list names it. `lost`: its copies are gone, whatever that means. */
  | { readonly kind: 'remove-seeder'; readonly seeder: SeederId; readonly data: 'moved' | 'lost' }
  /** Gives it a zone; without a label its own counts again. */
  | { readonly kind: 'label-seeder'; readonly seeder: SeederId; readonly label?: string }
  /** `basedOn`: layout version the plan was made from; a partition that changed since is skipped. The first one of a class names every partition. */
  | { readonly kind: 'set-layout'; readonly classCode: ClassCode; readonly partitions: number; readonly basedOn: LogIndex; readonly moves: readonly LayoutMove[] }
  /** Twice as many partitions as `partitions`, with the lists they had: no data moves. */
  | { readonly kind: 'split'; readonly classCode: ClassCode; readonly partitions: number }
  | { readonly kind: 'settle'; readonly items: readonly SettleItem[] }
  /** `skipped` is `gc run --now`. A referenced chunk is skipped whatever the grace. */
  | { readonly kind: 'condemn'; readonly chunks: readonly CondemnItem[]; readonly grace: 'kept' | 'skipped' }
  /** Forgets condemnations older than the horizon. */
  | { readonly kind: 'forget-condemned'; readonly chunks: readonly { readonly classCode: ClassCode; readonly chunk: ChunkId }[] }
  /** Releases the pages of uploads past their lease, or closed; a big one takes several commands. */
  | { readonly kind: 'expire-uploads'; readonly uploads: readonly string[] }
  /** Names the oldest indexes of the feed and how many events each has. */
  | { readonly kind: 'trim-feed'; readonly rows: readonly { readonly index: LogIndex; readonly events: number }[] }
  /** Drops the history of the oldest changes. `skipped`: whatever their age (`trash empty`). */
  | { readonly kind: 'prune'; readonly changes: readonly Since[]; readonly age: 'kept' | 'skipped' }
  /** Takes removed trees apart whose removal is pruned, or that their directory does not keep: what is named first, the top once it is alone. */
  | { readonly kind: 'reap'; readonly trees: readonly RemovedTree[] }
  /** Replaced versions lose their bytes before their change is pruned: more of a file than are kept, or older than its directory keeps them. */
  | { readonly kind: 'give-up'; readonly versions: readonly ReplacedFile[] }
  /** Versions that a program made within moments lose their bytes as they age; so do removed files whose name was taken again soon. Level 2. */
  | { readonly kind: 'thin'; readonly versions: readonly ReplacedFile[]; readonly files: readonly TransientFile[] }
  /** What was kept for snapshots that are gone: each is looked at again. */
  | { readonly kind: 'forget-kept'; readonly versions: readonly KeptVersion[] }
  /** `history`: replaced and removed files up to now need not grow old. `chunks`: what nobody references needs no grace, and no quarantine. */
  | { readonly kind: 'collect-now'; readonly what: 'history' | 'chunks' }
  | { readonly kind: 'start-job'; readonly user: string; readonly spec: JobSpec }
  | { readonly kind: 'steer-job'; readonly job: JobId; readonly to: 'running' | 'paused' | 'cancelled' }
  /** How far the leader got with a job that runs, and whether that was all. */
  | { readonly kind: 'note-job'; readonly job: JobId; readonly progress: JobProgress; readonly state: 'running' | 'done' | 'failed'; readonly problem?: string }
  /** The same bytes in another class take the place of a file's content, if it still has this version. History keeps the class it had. */
  | { readonly kind: 'convert'; readonly ino: Ino; readonly version: LogIndex; readonly content: Extract<FileContent, { kind: 'chunked' }> }
  /**
   * Small files have their bytes in this chunk from now on. Chunks that lose their last file by it wait for the grace, unless `gc run --now` was about them.
   * Level 2.
   */
  | {
    readonly kind: 'relocate'; readonly classCode: ClassCode; readonly bundle: BundleChunk; readonly stamp: LogIndex; readonly files: readonly RelocatedFile[];
  }
  /** Forgets holders of advisory locks whose lease is over. */
  | { readonly kind: 'expire-locks'; readonly paths: readonly string[] }
  /** Others wait for the leases on these trees. Level 3. */
  | { readonly kind: 'recall-leases'; readonly tops: readonly Ino[] }
  /** Forgets leases on trees that are over. Level 3. */
  | { readonly kind: 'expire-leases'; readonly tops: readonly Ino[] }
  | RecoverStreamCommand
  /** Another key for links to gateways in place of the one with this number; 0 where there was none. `secret`: 64 hex digits. */
  | { readonly kind: 'renew-share-key'; readonly replaces: number; readonly secret: string }
  /** Users, keys, nodes, links, the secret. `by`: absent for the cluster's own changes. Level 4. */
  | { readonly kind: 'access'; readonly by?: Requester; readonly change: AccessChange }
  /** Level 5. */
  | { readonly kind: 'backup'; readonly change: BackupChange }
  /** Level 5. */
  | { readonly kind: 'events'; readonly change: EventQueueChange }
  /** Level 5. */
  | { readonly kind: 'encryption'; readonly change: EncryptionChange }
  /** Format level 6. */
  | { readonly kind: 'clock'; readonly review: ClockReview }
  | { readonly kind: 'set-config'; readonly setting: ConfigSetting }
  | { readonly kind: 'raise-level'; readonly level: number }
  /** Never proposed: trackers that begin with a backup apply it to the state as of `from`, before their log begins. */
  | { readonly kind: 'restored'; readonly from: LogIndex };

/** Closes a witnessed stream, and appends the records that its witnesses had. Level 5. */
export interface RecoverStreamCommand extends WitnessedStream {
  readonly kind: 'recover-stream';
  /** The number of the first of `records`. */
  readonly first: number;
  readonly records: readonly Uint8Array[];
  readonly rest: 'some' | 'none';
}

export type Command = BatchCommand | SystemCommand;

/** What one log entry says. `wallMs` is for display only; every decision uses `clusterAge`. */
export interface Entry {
  readonly wallMs: WallMillis;
  readonly clusterAge: ClusterAge;
  readonly commands: readonly Command[];
}

/** One a command, in order. */
export type CommandResult =
  | { readonly kind: 'batch'; readonly outcomes: readonly Outcome[] }
  | { readonly kind: 'session'; readonly session: SessionId }
  | { readonly kind: 'seeder'; readonly seeder: SeederId }
  | { readonly kind: 'job'; readonly job: JobId }
  /** For commands over lists: how many of the items took effect, and how many conditions no longer held. */
  | { readonly kind: 'counted'; readonly accepted: number; readonly skipped: number }
  | { readonly kind: 'done' }
  | { readonly kind: 'refused'; readonly code: ErrorCodeName; readonly details: ErrorDetails };
