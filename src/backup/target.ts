// Port: where a backup is stored. Implementations: `bucket-target.ts` and platform/outbound/directory-target.ts. Calls
// throw `remote-unavailable`, `remote-refused` or `target-full`.

import type { ByteRange } from '../base/byte-range.ts';
import type { TargetAddress } from '../model/backup.ts';

export type TargetArea = 'keys' | 'packs' | 'index' | 'points';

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
}

/** Unless `mode` is `create`, a directory without a backup is unavailable, because its disk may not be mounted. */
export type OpenTarget = (address: TargetAddress, mode?: 'create') => BackupTarget;
