// Takes exclusive leases on trees. It generates the holder id for all leases of this client, and tracks them: the
// release of a lease must complete before the same tree is taken again.

import { orAborted } from '../../async/abort.ts';
import { within } from '../../async/deadline.ts';
import type { Clock } from '../../base/clock.ts';
import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { randomId } from '../../base/random-id.ts';
import type { Rng } from '../../base/rng.ts';
import { discardJournalsAnswer } from '../../protocol/lease-api.ts';
import { nodeAnswer } from '../../protocol/namespace-api.ts';
import type { TrackerClient } from '../../rpc/tracker-client.ts';
import type { HeldTree, TreeLeases } from '../held-tree.ts';
import type { ClusterLevel } from '../wire/cluster-level.ts';
import type { ClientSession } from '../wire/session.ts';
import { ClusterTree, runOne } from './cluster-tree.ts';
import { momentOf } from './moment.ts';
import { Witnesses } from './witnesses.ts';

export interface ClusterTreesDeps {
  readonly trackers: TrackerClient;
  /** Used only for leases (`cluster-tree.ts`). */
  readonly session: ClientSession;
  readonly level: ClusterLevel;
  readonly clock: Clock;
  readonly rng: Rng;
}

export class ClusterTrees implements TreeLeases {
  readonly #deps: ClusterTreesDeps;
  /** By path, from before the lease is requested until the trackers know that it was released. */
  readonly #held = new Map<string, ClusterTree | 'requested'>();
  readonly #witnesses: Witnesses;
  #holder: string | undefined;

  constructor(deps: ClusterTreesDeps) {
    this.#deps = deps;
    this.#witnesses = new Witnesses(deps);
  }

  async take(path: string, signal: AbortSignal): Promise<HeldTree | undefined> {
    const { trackers, level } = this.#deps;
    if (trackers.showsPast || !(await level.reaches(3, signal))) return undefined;
    if (!(await this.#untilGivenBack(signal))) return undefined;
    if (this.#held.has(path)) {
      throw new OffshoreError('busy', { path }, { message: 'This client already holds a lease on the directory' });
    }
    this.#held.set(path, 'requested');
    let tree: ClusterTree | undefined;
    try {
      tree = await this.#ask(path, signal);
      return tree;
    } finally {
      if (tree === undefined) this.#held.delete(path);
      else this.#keep(path, tree);
    }
  }

  async discardJournals(signal: AbortSignal): Promise<number> {
    return (await this.#deps.trackers.mutate('discardJournals', {}, discardJournalsAnswer, signal)).value.discarded;
  }

  /** Releases all leases. Uncommitted changes are discarded. */
  async close(signal: AbortSignal): Promise<void> {
    await orAborted(Promise.all(this.#trees().map((tree) => tree.release())), signal);
    await this.#deps.session.close(signal);
  }

  /**
   * Waits for pending releases, which could otherwise drop the next lease. Returns false if the trackers do not
   * respond, so that the caller is not blocked for a whole outage.
   */
  async #untilGivenBack(signal: AbortSignal): Promise<boolean> {
    const ending = this.#trees().flatMap((tree) => (tree.isEnding ? [tree.over] : []));
    if (ending.length === 0) return true;
    try {
      await within(signal, limits.treeRenewMs, this.#deps.clock, (inner) => orAborted(Promise.all(ending), inner));
      return true;
    } catch (error) {
      if (!isOffshoreError(error, 'timeout') || signal.aborted) throw error;
      return false;
    }
  }

  async #ask(path: string, signal: AbortSignal): Promise<ClusterTree | undefined> {
    const { trackers, level, clock, rng } = this.#deps;
    const hasJournal = await level.reaches(5, signal);
    if (this.#holder === undefined) {
      this.#holder = randomId(rng);
      trackers.holdAs(this.#holder);
    }
    const sent = momentOf(clock);
    const outcome = await runOne({ kind: 'take-lease', path }, this.#deps, signal);
    if (!outcome.ok && outcome.code === 'locked') return undefined;
    if (!outcome.ok) throw new OffshoreError(outcome.code, { path, ...outcome.details });
    const { version, ino: firstIno } = outcome;
    if (version === undefined || firstIno === undefined) throw new OffshoreError('bad-answer', { path });
    // No other client can replace the directory while the lease lasts. If this read fails, the lease is never renewed.
    const { node } = await trackers.read('node', { path, follow: 'never' }, nodeAnswer, signal);
    const grant = { path, top: node.ino, version, firstIno, hasJournal, sent };
    return ClusterTree.hold(grant, { ...this.#deps, witnesses: this.#witnesses });
  }

  #keep(path: string, tree: ClusterTree): void {
    this.#held.set(path, tree);
    void tree.over.then(() => this.#held.delete(path));
  }

  #trees(): readonly ClusterTree[] {
    return [...this.#held.values()].filter((each) => each !== 'requested');
  }
}
