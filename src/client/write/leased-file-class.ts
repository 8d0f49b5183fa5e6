// Finds the storage class of a file whose directory a lease holder may not have committed yet: the class of the nearest
// directory that the trackers know. Nothing below an unknown directory is queried, so a new tree of any size costs one
// query.

import { Coalesce } from '../../async/coalesce.ts';
import type { Clock } from '../../base/clock.ts';
import type { ErrorCodeName } from '../../base/error-codes.ts';
import { isOffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { defaultClass, formatStorageClass } from '../../model/storage-class.ts';
import { nodeAnswer } from '../../protocol/namespace-api.ts';
import type { TrackerClient } from '../../rpc/tracker-client.ts';
import type { FileDestination } from '../tree-leases.ts';
import { parentOf } from './new-file-class.ts';

interface CachedClass {
  readonly storageClass: string;
  readonly isKnown: boolean;
  readonly untilMs: number;
}

/** The trackers may see other entries and modes on the path than the holder does. The commit checks the real path. */
const uncommittedPathCodes: ReadonlySet<ErrorCodeName> = new Set([
  'not-found',
  'not-a-directory',
  'too-many-links',
  'permission-denied',
]);

export class LeasedFileClass {
  readonly #trackers: TrackerClient;
  readonly #clock: Clock;
  readonly #cache = new Map<string, CachedClass>();
  readonly #inFlight = new Coalesce<string, CachedClass>();

  constructor(deps: { readonly trackers: TrackerClient; readonly clock: Clock }) {
    this.#trackers = deps.trackers;
    this.#clock = deps.clock;
  }

  async of({ path, classDirectory = parentOf(path) }: FileDestination, signal: AbortSignal): Promise<string> {
    return (await this.#lookup(classDirectory, signal)).storageClass;
  }

  async #lookup(directory: string, signal: AbortSignal): Promise<CachedClass> {
    const cached = this.#cache.get(directory);
    if (cached !== undefined && cached.untilMs > this.#clock.monotonicMs()) return cached;
    return this.#inFlight.run(directory, signal, async (inner) => {
      const parent = directory === '/' ? undefined : await this.#lookup(parentOf(directory), inner);
      const found = parent?.isKnown === false ? parent : await this.#fetch(directory, parent, inner);
      if (this.#cache.size >= limits.newFileClassesKept) this.#cache.clear();
      this.#cache.set(directory, found);
      return found;
    });
  }

  async #fetch(directory: string, parent: CachedClass | undefined, signal: AbortSignal): Promise<CachedClass> {
    const untilMs = this.#clock.monotonicMs() + limits.newFileClassMs;
    const inherited = parent?.storageClass ?? formatStorageClass(defaultClass);
    try {
      const response = await this.#trackers.read('node', { path: directory, follow: 'never' }, nodeAnswer, signal);
      // The trackers still see a previous entry of that name.
      if (response.node.kind !== 'directory') return { storageClass: inherited, isKnown: false, untilMs };
      return { storageClass: response.newFileClass ?? inherited, isKnown: true, untilMs };
    } catch (error) {
      if (!isOffshoreError(error) || !uncommittedPathCodes.has(error.code)) throw error;
      // A grant may open a directory further down.
      return { storageClass: inherited, isKnown: error.code === 'permission-denied', untilMs };
    }
  }
}
