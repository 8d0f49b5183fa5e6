// Port: the draft of a file on a mount, and the open file that owns it.

import type { WallMillis } from '../../base/ids.ts';
import type { DraftPublishOptions, FileDraft, Receipt } from '../../client/remote-files.ts';

export interface MountPublishOptions extends DraftPublishOptions {
  /** When the program made the change. Under a lease, the file's times are set from it. */
  readonly doneMs?: WallMillis | undefined;
  /** How many names the file has. Each may be under another quota. */
  readonly links?: number;
}

export type PlainPublishOptions = Pick<MountPublishOptions, 'attributes' | 'doneMs'>;

export interface MountDraft extends FileDraft {
  publish(path: string, options: MountPublishOptions): Promise<Receipt>;
  /** The fast path of `publish`. Undefined means that nothing was changed. */
  maybePublishAtOnce?(path: string, options: PlainPublishOptions): Receipt | undefined;
  /** Makes the writes durable in the journal. False: the caller must publish instead. */
  journal?(request: SyncRequest): Promise<boolean>;
  /** Some of its writes are only in the journal. Dropping it now costs the mount its lease. */
  readonly hasRecords?: boolean;
  /** Call before it grows. False: publish it first, because a quota could refuse its synced writes with the new ones. */
  reserve?(bytes: number): boolean;
}

export interface SyncRequest {
  readonly path: string;
  readonly mtimeMs: WallMillis;
  readonly owner: DraftOwner;
}

/** Serializes the calls of a draft. Its methods do nothing unless the draft has records. */
export interface DraftOwner {
  readonly isRemoved: boolean;
  publishSynced(): Promise<void>;
  /** The lease is lost: the leader replays the records, so the draft must not be published too. */
  discardSynced(): Promise<void>;
}
