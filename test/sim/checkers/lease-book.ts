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
  readonly who: string;
  /** When the step was acknowledged to the application. */
  doneMs: number;
  /** `open` means that the outcome is unknown: the step may have committed, or may commit later. */
  fate: 'open' | 'happened' | 'refused';
}

/** A client's lease on a directory. */
export interface HeldLease {
  readonly who: string;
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
  next(path: string, before: Step | undefined, who: string): Step {
    const value = before === undefined ? 0 : before.value + 1;
    const step: Step = {
      path,
      name: `${value}-${who}-${this.#steps.length}`,
      before,
      value,
      who,
      doneMs: Infinity,
      fate: 'open',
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
    for (let each: Step | undefined = step; each !== undefined && each.fate !== 'happened'; each = each.before)
      this.#happened(each);
  }

  /** Records that the steps were rejected or never sent. */
  refused(steps: readonly Step[]): void {
    for (const step of steps) {
      assert(step.fate !== 'happened', `a group that is refused did not happen: ${describe(step)}`);
      step.fate = 'refused';
    }
  }

  /** Records a new lease. `askedMs` is the time just before it was requested. */
  took(holding: HeldLease, askedMs: number): void {
    this.#checkExclusion(holding.who, holding.path, askedMs);
    this.#holdings.set(holding, this.#world.nowMs);
  }

  /** Records that the holder is releasing the lease, or has crashed. */
  ended(holding: HeldLease): void {
    this.#holdings.delete(holding);
  }

  /** Validates a read. Returns the step that it observed, or undefined if the directory does not exist yet. */
  saw(
    look: Pick<Observation, 'path' | 'askedMs'> & { readonly who: string; readonly name: string | undefined },
  ): Step | undefined {
    const { who, path, askedMs, name } = look;
    const step = this.#steps.find((each) => each.path === path && each.name === name);
    assert(name === undefined || step !== undefined, `${who} sees ${name} in ${path}, which no client made`);
    this.#checkExclusion(who, path, askedMs);
    if (step !== undefined) this.committed(step);
    const value = step?.value ?? -1;
    const missed = this.#steps.find(
      (each) => each.path === path && each.fate === 'happened' && each.doneMs < askedMs && each.value > value,
    );
    assert(missed === undefined, `a client sees what was done before it looks: ${who} misses ${describe(missed)}`);
    const newer = this.#observations.find(
      (other) => other.path === path && other.answeredMs < askedMs && other.value > value,
    );
    assert(newer === undefined, `what was seen stays: ${who} sees ${value} in ${path}, which was at ${newer?.value}`);
    this.#observations.push({ path, askedMs, answeredMs: this.#world.nowMs, value });
    return step;
  }

  #happened(step: Step): void {
    const { path, value, doneMs } = step;
    assert(step.fate !== 'refused', `a group that was refused never happens: ${describe(step)}`);
    const rival = this.#steps.find((each) => each.path === path && each.value === value && each.fate === 'happened');
    assert(rival === undefined, `one client at a time changes a directory: ${describe(step)} and ${describe(rival)}`);
    const late = this.#observations.find((look) => look.path === path && look.askedMs > doneMs && look.value < value);
    assert(
      late === undefined,
      `what others did not see does not happen later: ${describe(step)}, and a client that asked later saw ${late?.value}`,
    );
    step.fate = 'happened';
  }

  /**
   * Checks mutual exclusion. If another client's request began during a lease and succeeded, the holder must have
   * released the lease or know that it may have lost it.
   */
  #checkExclusion(who: string, path: string, askedMs: number): void {
    for (const [holding, sinceMs] of this.#holdings) {
      const { tree } = holding;
      if (holding.path !== path || holding.who === who || sinceMs >= askedMs) continue;
      assert(
        tree.isSilent || tree.lost.aborted,
        `a holder stops before another client is let in: ${who} comes into ${path}, which ${holding.who} still changes`,
      );
    }
  }
}

function describe(step: Step | undefined): string {
  return step === undefined ? 'nothing' : `${step.name} in ${step.path}`;
}
