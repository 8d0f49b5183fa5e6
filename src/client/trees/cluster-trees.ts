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
import type { TreeLeaseHandle, TreeLeases } from '../tree-leases.ts';
import type { ClusterLevel } from '../wire/cluster-level.ts';
import type { ClientSession } from '../wire/session.ts';
import { ClusterTree, runOne } from './cluster-tree.ts';
import { readClocks } from './clock-reading.ts';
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
  readonly #leases = new Map<string, ClusterTree | 'requested'>();
  readonly #witnesses: Witnesses;
  #holder: string | undefined;

  constructor(deps: ClusterTreesDeps) {
    this.#deps = deps;
    this.#witnesses = new Witnesses(deps);
  }

  async take(path: string, signal: AbortSignal, quota?: 'enforced'): Promise<TreeLeaseHandle | undefined> {
    const { trackers, level } = this.#deps;
    if (trackers.showsPast || !(await level.reaches(3, signal))) return undefined;
    if (!(await this.#waitForReleases(signal))) return undefined;
    if (this.#leases.has(path)) {
      throw new OffshoreError('busy', { path }, { message: 'This client already holds a lease on the directory' });
    }
    this.#leases.set(path, 'requested');
    let tree: ClusterTree | undefined;
    try {
      tree = await this.#requestLease(path, signal, quota);
      return tree;
    } finally {
      if (tree === undefined) this.#leases.delete(path);
      else this.#track(path, tree);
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
  async #waitForReleases(signal: AbortSignal): Promise<boolean> {
    const releases = this.#trees().flatMap((tree) => (tree.isClosing ? [tree.closed] : []));
    if (releases.length === 0) return true;
    try {
      await within(signal, limits.treeRenewMs, this.#deps.clock, (inner) => orAborted(Promise.all(releases), inner));
      return true;
    } catch (error) {
      if (!isOffshoreError(error, 'timeout') || signal.aborted) throw error;
      return false;
    }
  }

  async #requestLease(path: string, signal: AbortSignal, quota?: 'enforced'): Promise<ClusterTree | undefined> {
    const { trackers, level, clock, rng } = this.#deps;
    const isLevel5 = await level.reaches(5, signal);
    const datesMoves = isLevel5 && (await level.reaches(6, signal));
    if (this.#holder === undefined) {
      this.#holder = randomId(rng);
      trackers.holdAs(this.#holder);
    }
    const sent = readClocks(clock);
    const outcome = await runOne({ kind: 'take-lease', path, ...(isLevel5 && quota && { quota }) }, this.#deps, signal);
    if (!outcome.ok && outcome.code === 'locked') return undefined;
    if (!outcome.ok) throw new OffshoreError(outcome.code, { path, ...outcome.details });
    const { version, ino: firstIno } = outcome;
    if (version === undefined || firstIno === undefined) throw new OffshoreError('bad-answer', { path });
    // No other client can replace the directory while the lease lasts. If this read fails, the lease is never renewed.
    const { node } = await trackers.read('node', { path, follow: 'never' }, nodeAnswer, signal);
    const grant = { path, top: node.ino, version, firstIno, hasJournal: isLevel5, datesMoves, sent };
    return ClusterTree.hold(grant, { ...this.#deps, witnesses: this.#witnesses });
  }

  #track(path: string, tree: ClusterTree): void {
    this.#leases.set(path, tree);
    void tree.closed.then(() => this.#leases.delete(path));
  }

  #trees(): readonly ClusterTree[] {
    return [...this.#leases.values()].filter((each) => each !== 'requested');
  }
}
