// A synced folder's settings and state, as the commands, the background process and the console exchange them.

/** Part of the stored format. */
export interface FolderSettings {
  /** Also in the folder's marker, and in its state. */
  readonly id: string;
  readonly local: string;
  readonly remote: string;
  readonly trackers: readonly string[];
  /** The cluster, and the inode that `remote` had when the folder was added. */
  readonly cluster: string;
  readonly ino: number;
  /** Directories that stay in the cluster only. `path` is relative, and the inode follows a rename. */
  readonly excluded: readonly { readonly path: string; readonly ino: number }[];
  readonly isPaused: boolean;
  readonly bytesPerSecond?: number | undefined;
}

/** `waiting`: all is synced that can be, but some files have failed or keep changing, or deletions need confirmation. */
export const folderStates = [
  'up-to-date',
  'syncing',
  'waiting',
  'offline',
  'stopped',
  'paused',
  'not-running',
] as const;
export type FolderState = (typeof folderStates)[number];

export interface Problem {
  readonly text: string;
  readonly remedy: string;
}

export interface FolderNote extends Problem {
  readonly kind: 'deletions' | 'failed' | 'busy' | 'conflict' | 'skipped';
  /** Relative to the folder. */
  readonly path: string;
}

export interface FolderStatus {
  readonly state: FolderState;
  /** Why it is offline or has stopped. */
  readonly problem?: Problem | undefined;
  readonly files: number;
  /** What is still to be done. */
  readonly changes: number;
  readonly bytes: number;
  readonly upToDateMs?: number | undefined;
  /** Of the latest round that changed the cluster, for `undo`. */
  readonly operation?: string | undefined;
  readonly notes: readonly FolderNote[];
  /** The number of notes that were left out. */
  readonly moreNotes: number;
}

/** What a device has last reported to the cluster. Part of the stored format. */
export interface FolderReport {
  readonly wallMs: number;
  readonly folders: readonly ReportedFolder[];
}

export interface ReportedFolder {
  readonly local: string;
  readonly remote: string;
  readonly state: FolderState;
  /** By the leader's clock. */
  readonly upToDateMs?: number;
}

export function emptyStatus(state: FolderState): FolderStatus {
  return { state, files: 0, changes: 0, bytes: 0, notes: [], moreNotes: 0 };
}

export const folderStateTexts: Readonly<Record<FolderState, string>> = {
  'up-to-date': 'up to date',
  syncing: 'syncing',
  waiting: 'needs attention',
  offline: 'offline',
  stopped: 'stopped',
  paused: 'paused',
  'not-running': 'not running',
};

/** In the top directory of every synced folder, and never synced. */
export const ownDirectory = '.offshore-sync';
export const markerPath = `${ownDirectory}/folder`;
export const ignoreFileName = '.offshoreignore';
