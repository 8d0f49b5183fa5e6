// Port: this user's synced folders on this machine, and the process that syncs them. Only `folder` loads it.
// Implementation: roles/sync/synced-folders.ts.

import type { FolderSettings, FolderStatus } from '../../model/synced-folder.ts';

export interface FolderRequest {
  /** `reload` reads the settings again. `sync`, `confirm` and `keep` end when nothing more can be done. */
  readonly action: 'status' | 'reload' | 'sync' | 'confirm' | 'keep';
  readonly ids: readonly string[];
}

/** By the folder's id. */
export type FolderStatuses = Readonly<Record<string, FolderStatus>>;

export interface SyncedFolders {
  /** Where the settings and the keys are. A synced folder must not contain it. */
  readonly privateDirectory: string;
  list(): readonly FolderSettings[];
  /** Marks new folders and unmarks removed ones. Returns whether a process is syncing them. */
  save(folders: readonly FolderSettings[], signal: AbortSignal): Promise<boolean>;
  /** Without a running process, `status` returns undefined, and the other actions run in this one. */
  request(request: FolderRequest, signal: AbortSignal): Promise<FolderStatuses | undefined>;
  /** Syncs until `signal` aborts. `log` gets what the user is also notified of. */
  run(log: (text: string) => void, signal: AbortSignal): Promise<void>;
  /** Has the system run `folder run` now and at every login, or no longer. Returns the name of the service. */
  setService(state: 'on' | 'off'): Promise<string>;
}
