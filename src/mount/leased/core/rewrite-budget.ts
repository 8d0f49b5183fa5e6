// Decides when a file that is changed in place stops being stored whole. That is quickest for the first few versions.
// A database or a log has thousands, and each must cost only what it changes (docs/decisions/0116).

import type { Ino } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import { LruCache } from '../../../base/lru-cache.ts';
import type { NodeInfo } from '../../../model/node-info.ts';

export class RewriteBudget {
  /** The bytes stored for each file. */
  readonly #stored = new LruCache<Ino, number>(limits.mountWholeStoresKept);

  /** A version of this length was stored whole. */
  record(ino: Ino, bytes: number): void {
    if (bytes <= limits.mountHeldEditBytesMax) return;
    const total = (this.#stored.peek(ino) ?? 0) + bytes;
    this.#stored.set(ino, total);
  }

  allowsAnother({ ino, bytes }: Pick<NodeInfo, 'ino' | 'bytes'>): boolean {
    return bytes <= limits.mountHeldEditBytesMax || (this.#stored.peek(ino) ?? 0) < limits.mountWholeStoresBytesMax;
  }
}
