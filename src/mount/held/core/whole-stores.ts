// Decides when a file that is changed in place stops being stored whole. That is quickest for the first few versions.
// A database or a log has thousands, and each must cost only what it changes (docs/decisions/0116).

import type { Ino } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import type { NodeInfo } from '../../../model/node-info.ts';

export class WholeStores {
  /** By file, the one that was stored longest ago first. */
  readonly #counts = new Map<Ino, number>();

  /** A version of this length was stored whole. */
  note(ino: Ino, bytes: number): void {
    if (bytes <= limits.mountHeldEditBytesMax) return;
    const count = (this.#counts.get(ino) ?? 0) + 1;
    this.#counts.delete(ino);
    this.#counts.set(ino, count);
    for (const oldest of this.#counts.keys()) {
      if (this.#counts.size <= limits.mountWholeStoresKept) break;
      this.#counts.delete(oldest);
    }
  }

  allowsAnother({ ino, bytes }: Pick<NodeInfo, 'ino' | 'bytes'>): boolean {
    return bytes <= limits.mountHeldEditBytesMax || (this.#counts.get(ino) ?? 0) < limits.mountWholeStoresMax;
  }
}
