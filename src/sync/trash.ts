// The folder's local trash. Sync never overwrites or unlinks a file: it moves it here, and checks it again afterwards,
// because a program may have written it in between. A file that has changed goes back into the folder.

import { ignoreOffshoreError, isOffshoreError, OffshoreError } from '../base/errors.ts';
import { baseName } from '../base/fs-path.ts';
import { day, limits as generalLimits } from '../base/limits.ts';
import { syncLimits as limits } from '../base/limits/sync.ts';
import { ownDirectory } from '../model/synced-folder.ts';
import type { SyncContext } from './context.ts';
import { conflictName, withSuffix } from './core/conflict-name.ts';
import { isUntouched, isUnwritten, type LocalNode } from './core/item.ts';

export const trashPath = `${ownDirectory}/trash`;

export class Trash {
  readonly #context: SyncContext;
  /** The latest synced files in the trash, by their path in it. */
  readonly #watched = new Map<string, { readonly origin: string; readonly node: LocalNode }>();

  constructor(context: SyncContext) {
    this.#context = context;
  }

  /** Throws `changed`, and leaves the file in the folder, unless it still is `node`. */
  takeFile(path: string, node: LocalNode): void {
    const { disk } = this.#context.deps;
    if (!isUntouched(node, disk.stat(path))) throw new OffshoreError('changed', { path });
    const kept = this.#take(path);
    if (!isUnwritten(node, disk.stat(kept))) {
      this.#putBack(kept, path, path);
      throw new OffshoreError('changed', { path });
    }
    this.#watched.set(kept, { origin: path, node });
    for (const oldest of this.#watched.keys()) {
      if (this.#watched.size <= limits.trashWatchedMax) break;
      this.#watched.delete(oldest);
    }
  }

  /** For an entry that is not synced. */
  takeLeftover(path: string): void {
    if (this.#context.deps.disk.stat(path) !== undefined) this.#take(path);
  }

  /** A program that still had a file open has written into the trash. Its version becomes a conflict. */
  recoverLateWrites(): void {
    for (const [kept, { origin, node }] of this.#watched)
      try {
        const found = this.#context.deps.disk.stat(kept);
        if (isUnwritten(node, found)) continue;
        if (found !== undefined) this.#putBack(kept, origin, undefined);
        this.#watched.delete(kept);
      } catch (error) {
        ignoreOffshoreError(error);
      }
  }

  /** Days are counted as well as compared, so that a wrong clock empties nothing early. Returns the days to remember. */
  async expire(earlier: readonly string[]): Promise<readonly string[]> {
    const { disk, today, clock } = this.#context.deps;
    if (earlier.includes(today())) return earlier;
    const days = [...earlier, today()].slice(-limits.trashDays - 1);
    if (days.length <= limits.trashDays) return days;
    try {
      for (const { name } of await disk.list(trashPath))
        if (!days.includes(name) && Date.parse(name) < clock.wallMs() - limits.trashDays * day)
          disk.erase(`${trashPath}/${name}`);
    } catch (error) {
      ignoreOffshoreError(error);
    }
    return days;
  }

  #take(path: string): string {
    const { disk, today } = this.#context.deps;
    const names = [ownDirectory, 'trash', today(), ...path.split('/')];
    let kept = '';
    for (const [at, name] of names.entries()) {
      const isLast = at === names.length - 1;
      const above = kept;
      for (let number = 1; ; number += 1) {
        kept = `${above}${above && '/'}${number === 1 ? name : withSuffix(name, ` (${number})`)}`;
        const found = disk.stat(kept);
        if (found === undefined && !isLast) disk.makeDirectory(kept);
        if (found === undefined || (isLast ? this.#dropSuperseded(kept, found) : found.kind === 'directory')) break;
      }
    }
    disk.rename(path, kept);
    return kept;
  }

  /** Of a large file that is replaced again and again, one version a day is kept. The cluster has had the others. */
  #dropSuperseded(kept: string, found: LocalNode): boolean {
    const earlier = this.#watched.get(kept)?.node;
    if (earlier === undefined || !isUnwritten(earlier, found) || found.bytes <= generalLimits.smallFileBytes)
      return false;
    this.#context.deps.disk.erase(kept);
    return true;
  }

  /** Under `wanted` if that is free, or else as a conflict: beside `origin`, or at the top if its directory is gone. */
  #putBack(kept: string, origin: string, wanted: string | undefined): void {
    const { hints, deps } = this.#context;
    const parent = origin.slice(0, origin.lastIndexOf('/') + 1);
    const directory = deps.disk.stat(parent.slice(0, -1))?.kind === 'directory' ? parent : '';
    for (let attempt = wanted === undefined ? 1 : 0; ; attempt += 1) {
      const name = conflictName(baseName(origin), { machine: deps.machine, date: deps.today(), attempt });
      const path = attempt === 0 ? origin : directory + name;
      try {
        deps.disk.rename(kept, path);
        hints.local.add(path);
        return;
      } catch (error) {
        if (attempt > 0 && !isOffshoreError(error, 'exists')) throw error;
      }
    }
  }
}
