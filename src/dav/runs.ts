// Which requests are one operation in the log: those of one key that only add, or only remove, without a pause. So a folder that Explorer has copied in 2,000
// requests is one line and one `undo`. An overwritten file is an operation of its own, and so is a change of Finder's or Explorer's extra files.

import type { Clock } from '../base/clock.ts';
import { baseName } from '../base/fs-path.ts';
import { limits } from '../base/limits.ts';
import { randomId } from '../base/random-id.ts';
import type { Rng } from '../base/rng.ts';
import { isExtraFile } from '../model/console.ts';

export type RunKind = 'add' | 'remove' | 'alone';

interface Run {
  readonly kind: RunKind;
  readonly id: string;
  readonly beganMs: number;
  readonly lastMs: number;
}

export class Runs {
  readonly #deps: { readonly clock: Clock; readonly rng: Rng };
  readonly #byKey = new Map<string, Run>();

  constructor(deps: { readonly clock: Clock; readonly rng: Rng }) {
    this.#deps = deps;
  }

  operationId(key: string, kind: RunKind, path: string): string {
    const { clock, rng } = this.#deps;
    if (isExtraFile(baseName(path))) return randomId(rng);
    const [last, nowMs] = [this.#byKey.get(key), clock.monotonicMs()];
    const goesOn =
      kind !== 'alone' &&
      last?.kind === kind &&
      nowMs - last.lastMs < limits.davRunPauseMs &&
      nowMs - last.beganMs < limits.davRunMsMax;
    const run = { ...(goesOn ? last : { kind, id: randomId(rng), beganMs: nowMs }), lastMs: nowMs };
    if (this.#byKey.size >= limits.s3TicketsMax) this.#byKey.clear();
    this.#byKey.set(key, run);
    return run.id;
  }
}
