// Finds the storage class of a file whose directory a lease holder may not have committed yet: the class of the nearest
// directory that the trackers know. Nothing below an unknown directory is queried, so a new tree of any size costs one
// query.

import { Coalesce } from '../../async/coalesce.ts';
import type { Clock } from '../../base/clock.ts';
import { isOffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { defaultClass, formatStorageClass } from '../../model/storage-class.ts';
import { nodeAnswer } from '../../protocol/namespace-api.ts';
import type { TrackerClient } from '../../rpc/tracker-client.ts';
import type { FilePlace } from '../held-tree.ts';
import { parentOf } from './new-file-class.ts';

interface Believed {
  readonly storageClass: string;
  readonly isKnown: boolean;
  readonly untilMs: number;
}

export class HeldFileClass {
  readonly #trackers: TrackerClient;
  readonly #clock: Clock;
  readonly #believed = new Map<string, Believed>();
  readonly #asking = new Coalesce<string, Believed>();

  constructor(deps: { readonly trackers: TrackerClient; readonly clock: Clock }) {
    this.#trackers = deps.trackers;
    this.#clock = deps.clock;
  }

  async of({ path, classDirectory = parentOf(path) }: FilePlace, signal: AbortSignal): Promise<string> {
    return (await this.#inside(classDirectory, signal)).storageClass;
  }

  async #inside(directory: string, signal: AbortSignal): Promise<Believed> {
    const believed = this.#believed.get(directory);
    if (believed !== undefined && believed.untilMs > this.#clock.monotonicMs()) return believed;
    return this.#asking.run(directory, signal, async (inner) => {
      const above = directory === '/' ? undefined : await this.#inside(parentOf(directory), inner);
      const found = above?.isKnown === false ? above : await this.#ask(directory, above, inner);
      if (this.#believed.size >= limits.newFileClassesKept) this.#believed.clear();
      this.#believed.set(directory, found);
      return found;
    });
  }

  async #ask(directory: string, above: Believed | undefined, signal: AbortSignal): Promise<Believed> {
    const untilMs = this.#clock.monotonicMs() + limits.newFileClassMs;
    const inherited = above?.storageClass ?? formatStorageClass(defaultClass);
    try {
      const answer = await this.#trackers.read('node', { path: directory, follow: 'never' }, nodeAnswer, signal);
      // The trackers still see a previous entry of that name.
      if (answer.node.kind !== 'directory') return { storageClass: inherited, isKnown: false, untilMs };
      return { storageClass: answer.newFileClass ?? inherited, isKnown: true, untilMs };
    } catch (error) {
      if (!isOffshoreError(error, 'not-found')) throw error;
      return { storageClass: inherited, isKnown: false, untilMs };
    }
  }
}
