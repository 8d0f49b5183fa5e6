// Chooses where a mount requests a lease, with exponential backoff for contended directories. Competing mounts
// therefore behave as if there were no leases, while a mount whose tree was only read once soon gets its lease back.

import { limits } from '../../../base/limits.ts';
import { LruCache } from '../../../base/lru-cache.ts';
import { commonAncestor, isWithin } from './paths.ts';

interface BackoffPeriod {
  readonly untilMs: number;
  readonly lengthMs: number;
}

/** `refused`: another client held the lease. `recalled`: another client accessed the tree. */
export type BackoffCause = 'refused' | 'recalled';

const initialDelayMs: Readonly<Record<BackoffCause, number>> = {
  refused: limits.mountLeaseRestMs,
  recalled: limits.mountRecallRestMs,
};

export class LeaseBackoff {
  readonly #backoffs = new LruCache<string, BackoffPeriod>(limits.mountLeaseRestsMax);

  record(root: string, cause: BackoffCause, nowMs: number): void {
    const previous = this.#backoffs.get(root);
    // The backoff resets after a further period without conflict, at least as long as the last delay.
    const isRepeated =
      previous !== undefined && nowMs < previous.untilMs + Math.max(previous.lengthMs, limits.mountLeaseIdleMs);
    const lengthMs = Math.min(limits.mountLeaseRestMsMax, isRepeated ? 2 * previous.lengthMs : initialDelayMs[cause]);
    this.#backoffs.set(root, { untilMs: nowMs + lengthMs, lengthMs });
  }

  /**
   * The directories to request a lease on, best first: a common ancestor with a tree that is already leased, then
   * `directory` itself.
   */
  candidates(directory: string, leased: readonly string[], nowMs: number): readonly string[] {
    const ancestors = leased
      .map((root) => commonAncestor(root, directory))
      .sort((left, right) => right.length - left.length);
    const candidates = [...new Set([...ancestors.slice(0, 1), directory])];
    return candidates.filter((candidate) =>
      this.#backoffs.entries().every(([root, { untilMs }]) => untilMs <= nowMs || !isWithin(root, candidate)),
    );
  }
}
