// Plays the schedule of faults against a cluster, one after the other, and notes what each cost. After each one everything is put right
// again, and the cluster must recover by itself in bounded time (rule G5).

import type { Acknowledgements } from './acknowledgements.ts';
import type { ChaosCluster } from './cluster.ts';
import { faults, type Fault, type FaultKind } from './faults.ts';
import { Patience } from './patience.ts';
import type { PlannedFault } from './schedule.ts';
import type { SeatChanges } from './seat-changes.ts';

/** Far more than an election takes. */
const recoveryMsMax = 180_000;
const pollMs = 50;

export interface StruckFault {
  readonly kind: FaultKind;
  /** Longest time in which the cluster took no write. */
  readonly clusterGapMs: number;
  /** Longest time in which a client of the production library had no write acknowledged. */
  readonly clientGapMs: number;
}

export interface StormDeps {
  readonly cluster: ChaosCluster;
  readonly seats: SeatChanges;
  readonly written: { readonly cluster: Acknowledgements; readonly client: Acknowledgements };
  readonly wrong: (what: string) => void;
  readonly struck: (fault: StruckFault) => void;
}

export class Storm {
  readonly #deps: StormDeps;

  constructor(deps: StormDeps) {
    this.#deps = deps;
  }

  async play(schedule: Iterable<PlannedFault>, until: () => boolean): Promise<void> {
    for (const planned of schedule) {
      await pause(planned.restMs);
      if (until()) return;
      await this.#strike(planned);
    }
  }

  /** Everybody runs, and everybody hears everybody. Resolves when writes are taken and every tracker knows a leader. */
  async calm(): Promise<void> {
    const { cluster, written, wrong } = this.#deps;
    const sinceMs = performance.now();
    await cluster.network.ask({ kind: 'shape', links: [] });
    for (const tracker of cluster.trackers) {
      tracker.resume();
      tracker.start();
    }
    const patience = new Patience(recoveryMsMax);
    let unready: readonly string[] = [];
    while (!patience.isOver) {
      unready = await cluster.unready();
      if (unready.length === 0 && written.cluster.firstAfter(sinceMs) !== undefined && written.client.firstAfter(sinceMs) !== undefined) return;
      await pause(pollMs);
    }
    wrong(`the cluster did not recover within ${recoveryMsMax / 1000} s: ${unready.length === 0 ? 'it does not accept writes' : unready.join(', ')}`);
  }

  async #strike({ kind, lastsMs, rng }: PlannedFault): Promise<void> {
    const { cluster, seats, written, wrong, struck } = this.#deps;
    const leader = await cluster.leader(recoveryMsMax);
    if (leader === undefined) return wrong('there is no leader');
    const fault: Fault = faults[kind];
    const struckAtMs = performance.now();
    written.cluster.forget(struckAtMs);
    written.client.forget(struckAtMs);
    await fault.strike({ cluster, seats, leader, followers: cluster.trackers.filter((each) => each !== leader), rng, lastsMs });
    const undoneAtMs = performance.now();
    await this.calm();
    const gap = (times: Acknowledgements): number => (fault.majority === 'stays' ? times.longestGapSince(struckAtMs) : (times.firstAfter(undoneAtMs) ?? Infinity) - undoneAtMs);
    struck({ kind, clusterGapMs: gap(written.cluster), clientGapMs: gap(written.client) });
  }
}

function pause(ms: number): Promise<void> {
  return new Promise((settle) => setTimeout(settle, ms));
}
