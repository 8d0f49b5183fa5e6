// Port: the code for off-site backups, which only a few commands load. Implementation: roles/backup/backup-tools.ts.

import type { RefillResult } from '../../backup/restore/refill.ts';
import type { BackupRunner } from '../../backup/runner.ts';
import type { VerifyResult } from '../../backup/upkeep/verify.ts';
import type { LogIndex } from '../../base/ids.ts';
import type { RemoteFiles } from '../../client/remote-files.ts';
import type { BackupSettings, PointChoice, PointInfo, TargetAddress } from '../../model/backup.ts';
import type { ClassCode } from '../../model/storage-class.ts';
import type { BackupAccess } from '../../protocol/backup-target-api.ts';

export type { PointInfo };

export interface LoadedPoint extends PointInfo {
  /** A later point that is incomplete. */
  readonly newer: PointInfo | undefined;
  /** The number of a later point that cannot be read. */
  readonly unreadable: number | undefined;
  /** Read-only. Closing it releases the point. */
  readonly files: RemoteFiles;
  /** Its history is complete from this index on. */
  readonly historyHorizon: LogIndex;
  /** The size of the chunks in each storage class, counted once. */
  readonly classes: readonly { readonly classCode: ClassCode; readonly bytes: number }[];
  /** The bytes of a file for `--restore`. */
  backupFile(): AsyncIterable<Uint8Array>;
  /** Writes the point's secret beside that file. */
  saveSecret(backupFile: string): void;
}

/** None of these calls writes to the target. */
export interface BackupReader {
  /** Newest first. */
  points(signal: AbortSignal): AsyncIterable<PointInfo>;
  load(choice: PointChoice, signal: AbortSignal): Promise<LoadedPoint>;
  verify(readShare: number, signal: AbortSignal): Promise<VerifyResult>;
  refill(files: RemoteFiles, onProgress: (bytesDone: number) => void, signal: AbortSignal): Promise<RefillResult>;
}

export interface DisksRequest {
  readonly paths: readonly string[];
  /** Called only if something is encrypted. */
  readonly askSecret: () => Promise<string>;
  readonly warn: (text: string) => void;
}

export interface BackupTools {
  /** As in `BackupSettings`. */
  readonly machine: string;
  openDisks(request: DisksRequest): Promise<RemoteFiles>;
  /** Calls `askCredentials` only if the cluster can have backups. */
  add(
    files: RemoteFiles,
    settings: BackupSettings,
    askCredentials: () => Promise<TargetAddress>,
    signal: AbortSignal,
  ): Promise<'created' | 'continued'>;
  isOnSystemDisk(url: string, signal: AbortSignal): Promise<boolean>;
  runner(files: RemoteFiles): BackupRunner;
  openConfigured(access: BackupAccess): BackupReader;
  openWithSecret(address: TargetAddress, askSecret: () => Promise<string>, signal: AbortSignal): Promise<BackupReader>;
  /** Installs and starts a systemd service that runs `backup run` with these further arguments. Returns its name. */
  installService(
    service: { readonly words: readonly string[]; readonly directories: readonly string[] },
    createKey: () => Promise<string>,
  ): Promise<string>;
}
