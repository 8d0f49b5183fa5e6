// Port: what off-site backups need from a cluster. Every call requires root's key. Implementation: backup-requests.ts.

import type { LogIndex } from '../../base/ids.ts';
import type { ListedChunk, StateBlock } from '../../model/backup.ts';
import type { BackupChanges, BackupChunksRequest, BackupRoundStart } from '../../protocol/backup-api.ts';
import type { BackupAccess, BackupChangeRequest, BackupOverview } from '../../protocol/backup-target-api.ts';

/** A state that one tracker has pinned. Requests are not retried: if that tracker fails, so does the round. */
export interface PinnedState extends BackupRoundStart {
  /** What has changed since the base. The last page is undefined if the tracker does not know all of it. */
  changePages(): AsyncIterable<BackupChanges | undefined>;
  /** Keys are hex digits. An undefined bound is open. */
  blocks(range: {
    readonly after: string | undefined;
    readonly through: string | undefined;
  }): AsyncIterable<StateBlock>;
  /** Can be called once. */
  chunks(request: Omit<BackupChunksRequest, 'id'>): AsyncIterable<readonly ListedChunk[]>;
}

export interface BackupAdmin {
  overview(signal: AbortSignal): Promise<BackupOverview>;
  change(request: BackupChangeRequest, signal: AbortSignal): Promise<void>;
  access(name: string, signal: AbortSignal): Promise<BackupAccess>;
  withState<Result>(
    base: LogIndex | undefined,
    signal: AbortSignal,
    use: (state: PinnedState) => Promise<Result>,
  ): Promise<Result>;
  /** Returns verified bytes. */
  readChunk(chunk: ListedChunk, signal: AbortSignal): Promise<Uint8Array>;
  canReadChunk(chunk: ListedChunk, signal: AbortSignal): Promise<boolean>;
  /** The chunks of which the seeders have fewer copies than a write requires. */
  lackingChunks(chunks: readonly ListedChunk[], signal: AbortSignal): Promise<readonly ListedChunk[]>;
  storeChunk(chunk: ListedChunk, bytes: Uint8Array, signal: AbortSignal): Promise<void>;
}
