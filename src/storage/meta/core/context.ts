// What apply knows while it applies one entry: the draft, the entry's place and times, and what the running operation has touched.
// The only mutable fields are counters that `batch.ts` saves and restores around each operation.

import { OffshoreError, type ErrorDetails } from '../../../base/errors.ts';
import type { ErrorCodeName } from '../../../base/error-codes.ts';
import type { ClusterAge, Ino, LogIndex, WallMillis } from '../../../base/ids.ts';
import type { Sha256 } from '../../../model/chunk.ts';
import type { BundledContent, OperationId, SingleOperation } from '../../../model/operation.ts';
import type { UserUsage } from './accounts/records.ts';
import type { Draft } from './draft.ts';
import type { Since } from './records/record-parts.ts';
import type { ClassChunk, ClassPage } from './records/records-content.ts';
import type { DirentName, Inode, RecordName } from './records/records-names.ts';
import type { Settings } from './settings.ts';
import type { TreeInspection, TreeQuestion } from './sharing/records.ts';
import type { Actor } from '../../../model/access.ts';

export interface Context {
  readonly draft: Draft;
  readonly sha256: Sha256;
  readonly index: LogIndex;
  /** When the entry was proposed. */
  readonly enteredMs: WallMillis;
  /** The time of what the running operation changes: that of the entry, or when the holder of a lease did it before. */
  wallMs: WallMillis;
  /** Largest cluster age of any entry up to this one. */
  readonly age: ClusterAge;
  /** Format level of the state: new behaviour begins with one (`levels.ts`). */
  readonly level: number;
  readonly salt: Uint8Array;
  readonly settings: Settings;
  /** Stamps below it are older than the horizon. */
  readonly horizon: LogIndex;
  /** Trees that the running batch must not come into, by their tops: other clients have leases on them. */
  leased: ReadonlySet<Ino>;
  /** The number that the holder of a lease gave to the node that the running operation makes; `used` once it is made. */
  given: Ino | 'used' | undefined;
  /** The user of the running batch; undefined in an open cluster, for a batch without a key. */
  actor: Actor | undefined;
  /** Ordinal of the running operation within the entry. */
  position: number;
  /** Feed events of the entry so far. */
  feedEvents: number;
  /** Versioned records the running operation wrote, each once, by the body of their history keys. */
  touched: Map<string, RecordName>;
  /** Nodes that the running operation took from a directory, or from the trash, where they were since that removal (`retention/carry.ts`). */
  moved?: { readonly ino: Ino; readonly from: Ino | Since }[] | undefined;
  /** The credential of the running batch, as `requesterName` writes it; undefined without one. */
  credential?: string | undefined;
  /** Undefined below level 5, and outside operations. */
  running?: Running | undefined;
  /** The last bundled file that the running batch has validated, and the page of its bundle. */
  lastBundle?: { readonly content: BundledContent; readonly name: ClassPage } | undefined;
  /** Takes the chunks that lose their last reference, where a command asks for them. */
  readonly idle?: ClassChunk[];
  /** What the running command takes away was deleted for good: no bundle may keep its bytes. */
  readonly forGood?: boolean;
  /** Users with a quota whose files the running operation changed, by uid, and what they used before. */
  ownedBefore?: Map<number, UserUsage> | undefined;
  /** Directories whose heirs the running operation may have outdated, such as by a user's first bytes (`accounts/heirs.ts`). */
  gainedOwners?: Set<Ino> | undefined;
  /** Undefined where boundaries do not apply: below level 6, for root, and for S3. */
  inspections?: Inspections | undefined;
  /** Directories with a quota below which the running operation changed something, and what they held before. */
  weighed: Map<Ino, { readonly bytes: number; readonly inodes: number }>;
}

/** What the leader has found in trees for the running batch, and what the batch still must know (`sharing/tree-guards.ts`). */
export interface Inspections {
  readonly user: Actor;
  readonly given: readonly TreeInspection[];
  readonly wanted: Map<Ino, TreeQuestion>;
  /** The running operation was made under a lease, and its holder's applications have seen the result. */
  isWriteBack: boolean;
}

/** What the running operation replaced, for the rules that are checked after it (`s3/rules.ts`). */
export interface Running {
  readonly operation: SingleOperation;
  /** Of the shell command or request that it belongs to. */
  readonly command: OperationId;
  /** Nodes that lost a name, as they were then. */
  readonly departures: { readonly ino: Ino; readonly inode: Inode; readonly from: DirentName }[];
  /** Inodes as they were before the operation rewrote them or changed their mode. */
  readonly previous: Map<Ino, Inode>;
  /** It attaches a tree that `copy-node` built. */
  attachesCopy: boolean;
  /** It gives a node, or its restored copy, the place that the node had. Level 6. */
  isReturn?: true;
}

/** Work that may be set aside after each of its steps, and that nobody else's changes can touch meanwhile. Ends with T. */
export type Steps<T> = Generator<undefined, T, undefined>;

export function now(context: Context): Since {
  return { index: context.index, position: context.position };
}

/**
 * What the rules of the file system answer; the same on every tracker, and so part of the state. Anything else thrown while an entry is
 * applied, such as a damaged row, is this tracker's own trouble and must end it: kept as an outcome it would make the states differ.
 */
export class Refusal extends OffshoreError {}

/** To be thrown: ends the operation with this code and takes back what it wrote. */
export function refusal(code: ErrorCodeName, details: ErrorDetails = {}): Refusal {
  return new Refusal(code, details);
}
