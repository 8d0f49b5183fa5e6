// Port: reads backups for the console, and restores from them in the background. A gateway loads the implementation,
// roles/backup/browse/gateway-backups.ts, when it is first used.

import type { PointChoice, PointInfo } from '../../model/backup.ts';
import type { NodeInfo } from '../../model/node-info.ts';
import type { ConsoleCallContext } from './call.ts';

/** A path in a point of the backup target `name`. */
export interface BackupPath {
  readonly name: string;
  readonly point: number;
  readonly path: string;
}

export interface BackupEntry extends Pick<NodeInfo, 'kind' | 'bytes' | 'mtimeMs'> {
  readonly name: string;
}

export interface BackupFolder {
  readonly point: PointInfo;
  readonly entries: readonly BackupEntry[];
  readonly hasMore: boolean;
}

export interface RestoreStatus extends BackupPath {
  readonly id: string;
  readonly state: 'running' | 'done' | 'stopped' | 'failed';
  /** Where the restored data is now. Absent if nothing was written. */
  readonly to?: string | undefined;
  readonly files: number;
  readonly bytes: number;
  readonly failed: number;
  /** The first failures, and the one that ended the restore. */
  readonly problems: readonly string[];
}

export interface BackupCaller extends Pick<ConsoleCallContext, 'files' | 'me' | 'signal' | 'operationId'> {
  /** The caller's client, for use after the request has ended. */
  readonly holdFiles: () => Promise<Pick<ConsoleCallContext, 'files'> & { readonly release: () => void }>;
}

export interface BackupBrowser {
  /** Newest first, beginning at `from`: one page, and the first point of the next. */
  points(name: string, from: PointChoice | undefined, caller: BackupCaller): Promise<readonly PointInfo[]>;
  /** One page of what the caller could see when the point was made. */
  list(folder: BackupPath, after: string | undefined, caller: BackupCaller): Promise<BackupFolder>;
  /** Returns once the restore has begun. */
  restore(source: BackupPath, caller: BackupCaller): Promise<RestoreStatus>;
  /** The caller's own on this gateway, newest first. */
  restores(caller: BackupCaller): readonly RestoreStatus[];
  stop(id: string, caller: BackupCaller): void;
}
