// What the parts of a folder's sync share: its trees, its two sides, and the handling of one item's failure.

import type { Clock } from '../base/clock.ts';
import type { ErrorCodeName } from '../base/error-codes.ts';
import { isOffshoreError, OffshoreError } from '../base/errors.ts';
import { joinPath } from '../base/fs-path.ts';
import { syncLimits as limits } from '../base/limits/sync.ts';
import type { RemoteFiles } from '../client/remote-files.ts';
import type { FolderSettings } from '../model/synced-folder.ts';
import { type Item, pathOf, type Side, sides } from './core/item.ts';
import { Trees } from './core/trees.ts';
import type { Disk } from './disk.ts';
import { Hints } from './hints.ts';
import { isOutage } from './problems.ts';

export type ClusterReader = Pick<RemoteFiles, 'stat' | 'list' | 'close'>;

export interface SyncedFiles
  extends Pick<RemoteFiles, 'cluster' | 'stat' | 'watch' | 'run' | 'upload' | 'open' | 'readMany' | 'contentOf'> {
  asOf(...call: Parameters<RemoteFiles['asOf']>): Promise<ClusterReader>;
  readonly contents: Pick<RemoteFiles['contents'], 'storeSmall' | 'idOf'>;
}

export interface SyncDeps {
  readonly disk: Disk;
  readonly files: SyncedFiles;
  readonly clock: Clock;
  /** For the names of conflicts. */
  readonly machine: string;
  /** Today's local date, as `2026-03-01`. */
  readonly today: () => string;
}

/** They say that an observation was outdated, so the item is tried again as soon as it has been observed again. */
const outdatedCodes: readonly ErrorCodeName[] = [
  'changed',
  'precondition-failed',
  'exists',
  'not-found',
  'not-empty',
  'not-a-directory',
  'is-a-directory',
  'symlink-in-path',
  'reupload',
];

export class SyncContext {
  readonly trees = new Trees();
  readonly hints: Readonly<Record<Side, Hints>> = { local: new Hints(), remote: new Hints() };
  /** Local directories whose entries must be durable before the base is saved. */
  readonly unflushed = new Set<string>();
  readonly settings: FolderSettings;
  readonly deps: SyncDeps;
  /** The cluster did not respond to a step of this round. */
  hasOutage = false;

  constructor(settings: FolderSettings, deps: SyncDeps) {
    this.settings = settings;
    this.deps = deps;
  }

  remotePath(item: Item): string {
    const path = pathOf(item, 'remote');
    return path === '' ? this.settings.remote : joinPath(this.settings.remote, path);
  }

  /** Runs one item's step, and records its failure. Returns undefined then. */
  async attempt<T>(item: Item, side: Side, work: () => T | Promise<T>): Promise<T | undefined> {
    try {
      return await work();
    } catch (error) {
      this.fail(item, side, error);
      return undefined;
    }
  }

  /** `side` is where the error came from, unless it is the disk's. Throws a bug or an interruption again. */
  fail(item: Item, side: Side, error: unknown): void {
    if (!isOffshoreError(error) || error.code === 'aborted') throw error;
    const count = (this.trees.failures.get(item)?.count ?? 0) + 1;
    const backoffMs = Math.min(limits.retryMsMax, limits.retryMs * 2 ** (count - 1));
    const waitMs = count === 1 && outdatedCodes.includes(error.code) ? 0 : backoffMs;
    const retryAtMs = this.deps.clock.monotonicMs() + waitMs;
    this.trees.failures.set(item, { side: 'errno' in error.details ? 'local' : side, error, count, retryAtMs });
    this.hasOutage ||= isOutage(error);
    for (const each of sides) this.hints[each].add(pathOf(item, each));
  }

  /** Call before changing an entry of this local directory. Throws `changed` if something else has its path by now. */
  prepareChangeIn(directory: Item | undefined): void {
    const path = directory === undefined ? '' : pathOf(directory, 'local');
    const found = this.deps.disk.stat(path);
    if (found?.kind !== 'directory' || found.id !== directory?.local?.id) throw new OffshoreError('changed', { path });
    this.unflushed.add(path);
  }
}
