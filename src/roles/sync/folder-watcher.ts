// Turns the system's file events into hints. On Linux each directory has its own watch, because Node's recursive one
// takes a watch for every file. Events get lost without notice, so the caller also scans.

import { type FSWatcher, watch } from 'node:fs';
import type { Clock } from '../../base/clock.ts';
import { second } from '../../base/limits.ts';
import { syncLimits as limits } from '../../base/limits/sync.ts';
import { ownDirectory } from '../../model/synced-folder.ts';
import { errnoCodeOf } from '../../platform/errno-code.ts';
import { fromDiskName } from '../../shell/core/disk-names.ts';
import { localRules, withSlashes } from '../../shell/files/local-paths.ts';
import type { BeforeListing } from './node-disk.ts';

export interface WatcherDeps {
  readonly clock: Clock;
  /** Without a path, events may have been lost. */
  readonly onEvent: (path: string | undefined) => void;
}

const recursive = process.platform !== 'linux';

export class FolderWatcher {
  /** The system has refused a watch. */
  isIncomplete = false;
  readonly #deps: WatcherDeps;
  readonly #watches = new Map<string, { readonly id: number; readonly watcher: FSWatcher }>();
  #burst = { startMs: 0, events: 0 };

  constructor(deps: WatcherDeps) {
    this.#deps = deps;
  }

  readonly add: BeforeListing = (path, { place, id }) => {
    if ((recursive && path !== '') || isOwn(path) || this.#watches.get(path)?.id === id) return;
    this.#remove(path);
    try {
      const watcher = watch(place, { recursive }, (_, name) => this.#onEvent(path, name));
      watcher.on('error', () => {
        this.#remove(path);
        this.#deps.onEvent(undefined);
      });
      this.#watches.set(path, { id, watcher });
    } catch (error) {
      // The listing reports these.
      this.isIncomplete ||= !['ENOENT', 'ENOTDIR', 'EACCES'].includes(errnoCodeOf(error) ?? '');
    }
  };

  keepOnly(isKept: (path: string) => boolean): void {
    for (const path of this.#watches.keys()) if (!isKept(path)) this.#remove(path);
  }

  #remove(path: string): void {
    this.#watches.get(path)?.watcher.close();
    this.#watches.delete(path);
  }

  #onEvent(directory: string, diskPath: string | null): void {
    const { clock, onEvent } = this.#deps;
    if (clock.monotonicMs() - this.#burst.startMs > second) this.#burst = { startMs: clock.monotonicMs(), events: 0 };
    if (++this.#burst.events === limits.burstEventsMax || diskPath === null) onEvent(undefined);
    const names = withSlashes(diskPath ?? '')
      .split('/')
      .map((name) => fromDiskName(name, localRules) ?? name);
    const path = [...(directory === '' ? [] : [directory]), ...names].join('/');
    if (diskPath !== null && !isOwn(path)) onEvent(path);
  }
}

function isOwn(path: string): boolean {
  return path.startsWith(`${ownDirectory}/`);
}
