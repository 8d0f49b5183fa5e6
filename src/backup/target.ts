// Port: where a backup is stored. Implementations: `bucket-target.ts` and platform/outbound/directory-target.ts. Calls
// throw `remote-unavailable`, `remote-refused` or `target-full`.

import type { ByteRange } from '../base/byte-range.ts';
import type { TargetAddress } from '../model/backup.ts';

export type TargetArea = 'keys' | 'packs' | 'index' | 'points' | 'standbys';

export type TargetRange = ByteRange & { readonly into?: Uint8Array | undefined };

export interface BackupTarget {
  readonly url: string;
  /** Atomic, and durable once it resolves. `name` is `README` or `AREA/NAME`. */
  put(name: string, parts: readonly Uint8Array[], signal: AbortSignal): Promise<void>;
  /** Undefined if the object does not exist. Returns fewer bytes if it ends within the range. It may use `into` for them. */
  get(name: string, range: TargetRange | undefined, signal: AbortSignal): Promise<Uint8Array | undefined>;
  /** The sizes of the objects, by full name. */
  list(area: TargetArea, signal: AbortSignal): Promise<ReadonlyMap<string, number>>;
  /** Succeeds if the object does not exist. */
  delete(name: string, signal: AbortSignal): Promise<void>;
  /** For reading a bucket: the first version of each object, even if it was deleted or overwritten since. */
  readonly originals?: BackupTarget;
  readonly locks?: ObjectLocks;
}

/** Both calls throw `remote-refused` if object lock does not protect the backup, or the key cannot find out. */
export interface ObjectLocks {
  /** How the bucket locks new objects. Undefined if it has no object lock. */
  rule(signal: AbortSignal): Promise<LockRule | undefined>;
  /** Never shortens a lock. */
  extend(name: string, lock: { readonly mode: string; readonly untilMs: number }, signal: AbortSignal): Promise<void>;
}

export interface LockRule {
  readonly mode: string;
  readonly periodMs: number;
}

/** Unless `mode` is `create`, a directory without a backup is unavailable, because its disk may not be mounted. */
export type OpenTarget = (address: TargetAddress, mode?: 'create') => BackupTarget;
