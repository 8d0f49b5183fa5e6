// The consistency checker for tree leases. Clients repeatedly replace the single entry of a directory, which acts as a
// counter. Under a lease, a step is acknowledged to the application before it is committed. A read must see every step
// acknowledged before the read began, unless that step was lost with its lease, in which case it must never appear.

import { assert } from '../../../src/base/assert.ts';
import type { TreeLeaseHandle } from '../../../src/client/tree-leases.ts';
import type { World } from '../world.ts';

/** One increment of the counter. It removes the previous entry, so each step can have only one successor. */
export interface Step {
  readonly path: string;
  /** Unique across the run. */
  readonly name: string;
  /** Undefined for the initial entry of a directory, whose value is 0. */
  readonly before: Step | undefined;
  readonly value: number;
  readonly client: string;
  /** When the step was acknowledged to the application. */
  doneMs: number;
  /** If `unknown`, the step may have committed, or may commit later. */
  fate: 'unknown' | 'committed' | 'rejected';
}

/** A client's lease on a directory. */
export interface HeldLease {
  readonly client: string;
  readonly path: string;
  readonly tree: TreeLeaseHandle;
}

interface Observation {
  readonly path: string;
  readonly askedMs: number;
  readonly answeredMs: number;
  readonly value: number;
}

export class LeaseBook {
  readonly #world: World;
  readonly #steps: Step[] = [];
  readonly #observations: Observation[] = [];
  /** The time at which each lease was granted. */
  readonly #holdings = new Map<HeldLease, number>();

  constructor(world: World) {
    this.#world = world;
  }

  /** Creates the successor of `before`, or an initial step. It is not yet acknowledged. */
  next(path: string, before: Step | undefined, client: string): Step {
    const value = before === undefined ? 0 : before.value + 1;
    const step: Step = {
      path,
      name: `${value}-${client}-${this.#steps.length}`,
      before,
      value,
      client,
      doneMs: Infinity,
      fate: 'unknown',
    };
    this.#steps.push(step);
    return step;
  }

  /** Records that the step was acknowledged to the application, whether or not it is committed. */
  done(step: Step): void {
    step.doneMs = this.#world.nowMs;
  }

  /** Records that the step, and therefore all its predecessors, committed. */
  committed(step: Step): void {
    for (let each: Step | undefined = step; each !== undefined && each.fate !== 'committed'; each = each.before)
      this.#happened(each);
  }

  /** Records that the steps were rejected or never sent. */
  refused(steps: readonly Step[]): void {
    for (const step of steps) {
      assert(step.fate !== 'committed', `a committed transaction was reported as rejected: ${describe(step)}`);
      step.fate = 'rejected';
    }
  }

  /** Records a new lease. `askedMs` is the time just before it was requested. */
  took(holding: HeldLease, askedMs: number): void {
    this.#checkExclusion(holding.client, holding.path, askedMs);
    this.#holdings.set(holding, this.#world.nowMs);
  }

  /** Records that the holder is releasing the lease, or has crashed. */
  ended(holding: HeldLease): void {
    this.#holdings.delete(holding);
  }

  /** Validates a read. Returns the step that it observed, or undefined if the directory does not exist yet. */
  saw(
    look: Pick<Observation, 'path' | 'askedMs'> & { readonly client: string; readonly name: string | undefined },
  ): Step | undefined {
    const { client, path, askedMs, name } = look;
    const step = this.#steps.find((each) => each.path === path && each.name === name);
    assert(name === undefined || step !== undefined, `${client} sees ${name} in ${path}, which no client created`);
    this.#checkExclusion(client, path, askedMs);
    if (step !== undefined) this.committed(step);
    const value = step?.value ?? -1;
    const missed = this.#steps.find(
      (each) => each.path === path && each.fate === 'committed' && each.doneMs < askedMs && each.value > value,
    );
    assert(missed === undefined, `stale read: ${client} missed the acknowledged step ${describe(missed)}`);
    const newer = this.#observations.find(
      (other) => other.path === path && other.answeredMs < askedMs && other.value > value,
    );
    assert(newer === undefined, `non-monotonic read: ${client} saw ${value} in ${path}, which had reached ${newer?.value}`);
    this.#observations.push({ path, askedMs, answeredMs: this.#world.nowMs, value });
    return step;
  }

  #happened(step: Step): void {
    const { path, value, doneMs } = step;
    assert(step.fate !== 'rejected', `a rejected transaction was committed: ${describe(step)}`);
    const rival = this.#steps.find((each) => each.path === path && each.value === value && each.fate === 'committed');
    assert(rival === undefined, `conflicting steps were committed: ${describe(step)} and ${describe(rival)}`);
    const late = this.#observations.find((look) => look.path === path && look.askedMs > doneMs && look.value < value);
    assert(
      late === undefined,
      `late commit: ${describe(step)} was acknowledged before a read that saw ${late?.value}`,
    );
    step.fate = 'committed';
  }

  /**
   * Checks mutual exclusion. If another client's request began during a lease and succeeded, the holder must have
   * released the lease or know that it may have lost it.
   */
  #checkExclusion(client: string, path: string, askedMs: number): void {
    for (const [holding, sinceMs] of this.#holdings) {
      const { tree } = holding;
      if (holding.path !== path || holding.client === client || sinceMs >= askedMs) continue;
      assert(
        tree.isSilent || tree.lost.aborted,
        `mutual exclusion violated: ${client} accessed ${path} while ${holding.client} was still using its lease`,
      );
    }
  }
}

function describe(step: Step | undefined): string {
  return step === undefined ? 'nothing' : `${step.name} in ${step.path}`;
}
