// What a leased tree may still add under its root's quota. Growth is reserved before it is acknowledged, and removals are
// never credited, so the changes fit the quota in whatever order they are committed or replayed. A change that does not
// fit ends the lease, and the trackers decide it.

import type { Ino } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import type { NodeInfo } from '../../../model/node-info.ts';

type SizedFile = Pick<NodeInfo, 'ino' | 'bytes' | 'links'>;

export class QuotaBudget {
  #bytes: number;
  #inodes: number;
  /** The largest length reserved for each file that grows outside the cache: in the journal, or at the trackers. */
  readonly #lengths = new Map<Ino, number>();

  constructor({ quota, treeBytes = 0, treeInodes = 0 }: NodeInfo) {
    this.#bytes = (quota?.bytes ?? Infinity) - treeBytes;
    this.#inodes = (quota?.inodes ?? Infinity) - treeInodes;
  }

  get freeBytes(): number {
    return this.#bytes;
  }

  /** The quota was set below the tree's usage. The trackers then refuse even growth back to an earlier length. */
  get isExceeded(): boolean {
    return this.#bytes < 0 || this.#inodes < 0;
  }

  /** For a new node or hard link. Like the other methods, it reserves nothing if it returns false. */
  reserveName({ ino, kind, bytes }: Pick<NodeInfo, 'ino' | 'kind' | 'bytes'>): boolean {
    if (this.#inodes < 1 || !this.#reserveBytes(kind === 'file' ? this.#lengthOf({ ino, bytes }) : 0)) return false;
    this.#inodes -= 1;
    return true;
  }

  /** Each name of a file counts with its full length. */
  reserveGrowth(file: SizedFile, bytes: number): boolean {
    return this.#reserveBytes(Math.max(0, bytes - this.#lengthOf(file)) * file.links);
  }

  /** Like `reserveGrowth`, for a length that the cache will not learn. */
  reserveLength(file: SizedFile, bytes: number): boolean {
    if (this.#lengths.size >= limits.mountKnownNamesMax || !this.reserveGrowth(file, bytes)) return false;
    this.#lengths.set(file.ino, Math.max(bytes, this.#lengthOf(file)));
    return true;
  }

  #lengthOf({ ino, bytes }: Pick<NodeInfo, 'ino' | 'bytes'>): number {
    return Math.max(bytes, this.#lengths.get(ino) ?? 0);
  }

  #reserveBytes(bytes: number): boolean {
    if (bytes > this.#bytes) return false;
    this.#bytes -= bytes;
    return true;
  }
}
