// The consistency checker for tree leases. Clients repeatedly replace the single entry of a directory, which acts as a
// counter. Under a lease, a step is acknowledged to the application before it is committed. A read must see every step
// acknowledged before the read began, unless that step was lost with its lease, in which case it must never appear.

import { assert } from '../../../src/base/assert.ts';
import type { TreeLeaseHandle } from '../../../src/client/tree-leases.ts';
import type { World } from '../world.ts';

/** One increment of the counter. It removes the previous entry, so each step can have only one successor. */
export interface CounterStep {
  readonly path: string;
  /** Unique across the run. */
  readonly name: string;
  /** Undefined for the initial entry of a directory, whose value is 0. */
  readonly previous: CounterStep | undefined;
  readonly value: number;
  readonly client: string;
  /** When the step was acknowledged to the application. */
  acknowledgedMs: number;
  /** If `unknown`, the step may have committed, or may commit later. */
  outcome: 'unknown' | 'committed' | 'rejected';
}

/** A client's lease on a directory. */
export interface HeldLease {
  readonly client: string;
  readonly path: string;
  readonly tree: TreeLeaseHandle;
}

interface Observation {
  readonly path: string;
  readonly requestedMs: number;
  readonly respondedMs: number;
  readonly value: number;
}

export class LeaseChecker {
  readonly #world: World;
  readonly #steps: CounterStep[] = [];
  readonly #observations: Observation[] = [];
  /** The time at which each lease was granted. */
  readonly #leases = new Map<HeldLease, number>();

  constructor(world: World) {
    this.#world = world;
  }

  /** Creates the successor of `previous`, or an initial step. It is not yet acknowledged. */
  next(path: string, previous: CounterStep | undefined, client: string): CounterStep {
    const value = previous === undefined ? 0 : previous.value + 1;
    const step: CounterStep = {
      path,
      name: `${value}-${client}-${this.#steps.length}`,
      previous,
      value,
      client,
      acknowledgedMs: Infinity,
      outcome: 'unknown',
    };
    this.#steps.push(step);
    return step;
  }

  /** Records that the step was acknowledged to the application, whether or not it is committed. */
  acknowledged(step: CounterStep): void {
    step.acknowledgedMs = this.#world.nowMs;
  }

  /** Records that the step, and therefore all its predecessors, committed. */
  committed(step: CounterStep): void {
    for (
      let each: CounterStep | undefined = step;
      each !== undefined && each.outcome !== 'committed';
      each = each.previous
    )
      this.#markCommitted(each);
  }

  /** Records that the steps were rejected or never sent. */
  rejected(steps: readonly CounterStep[]): void {
    for (const step of steps) {
      assert(step.outcome !== 'committed', `a committed transaction was reported as rejected: ${describe(step)}`);
      step.outcome = 'rejected';
    }
  }

  /** Records a new lease. `askedMs` is the time just before it was requested. */
  acquired(lease: HeldLease, requestedMs: number): void {
    this.#checkExclusion(lease.client, lease.path, requestedMs);
    this.#leases.set(lease, this.#world.nowMs);
  }

  /** Records that the holder is releasing the lease, or has crashed. */
  released(lease: HeldLease): void {
    this.#leases.delete(lease);
  }

  /** Validates a read. Returns the step that it observed, or undefined if the directory does not exist yet. */
  checkRead(
    read: Pick<Observation, 'path' | 'requestedMs'> & { readonly client: string; readonly name: string | undefined },
  ): CounterStep | undefined {
    const { client, path, requestedMs, name } = read;
    const step = this.#steps.find((each) => each.path === path && each.name === name);
    assert(name === undefined || step !== undefined, `${client} sees ${name} in ${path}, which no client created`);
    this.#checkExclusion(client, path, requestedMs);
    if (step !== undefined) this.committed(step);
    const value = step?.value ?? -1;
    const missed = this.#steps.find(
      (each) =>
        each.path === path && each.outcome === 'committed' && each.acknowledgedMs < requestedMs && each.value > value,
    );
    assert(missed === undefined, `stale read: ${client} missed the acknowledged step ${describe(missed)}`);
    const newer = this.#observations.find(
      (other) => other.path === path && other.respondedMs < requestedMs && other.value > value,
    );
    assert(
      newer === undefined,
      `non-monotonic read: ${client} saw ${value} in ${path}, which had reached ${newer?.value}`,
    );
    this.#observations.push({ path, requestedMs, respondedMs: this.#world.nowMs, value });
    return step;
  }

  #markCommitted(step: CounterStep): void {
    const { path, value, acknowledgedMs } = step;
    assert(step.outcome !== 'rejected', `a rejected transaction was committed: ${describe(step)}`);
    const conflicting = this.#steps.find(
      (each) => each.path === path && each.value === value && each.outcome === 'committed',
    );
    assert(
      conflicting === undefined,
      `conflicting steps were committed: ${describe(step)} and ${describe(conflicting)}`,
    );
    const late = this.#observations.find(
      (read) => read.path === path && read.requestedMs > acknowledgedMs && read.value < value,
    );
    assert(late === undefined, `late commit: ${describe(step)} was acknowledged before a read that saw ${late?.value}`);
    step.outcome = 'committed';
  }

  /**
   * Checks mutual exclusion. If another client's request began during a lease and succeeded, the holder must have
   * released the lease or know that it may have lost it.
   */
  #checkExclusion(client: string, path: string, requestedMs: number): void {
    for (const [lease, sinceMs] of this.#leases) {
      const { tree } = lease;
      if (lease.path !== path || lease.client === client || sinceMs >= requestedMs) continue;
      assert(
        tree.isSilent || tree.lost.aborted,
        `mutual exclusion violated: ${client} accessed ${path} while ${lease.client} was still using its lease`,
      );
    }
  }
}

function describe(step: CounterStep | undefined): string {
  return step === undefined ? 'nothing' : `${step.name} in ${step.path}`;
}
