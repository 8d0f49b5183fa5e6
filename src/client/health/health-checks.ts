// Port: questions about how safe the data is, for administrators; and the cluster's implementation. They read and never change anything.

import { check, type CheckDeps, type CheckEvent, type CheckOptions } from './fsck.ts';
import { explain, type ExplainEvent } from './explain.ts';
import { verify, type VerifiedFile } from './verify.ts';
import { whatIf, type LossEvent, glance, type LossGlance } from './what-if.ts';

export interface HealthChecks {
  /** Everything, or the files below a path, compared chunk by chunk; the result comes last. */
  check(options: CheckOptions): AsyncIterable<CheckEvent>;
  /** One file, chunk by chunk. */
  explain(path: string, signal: AbortSignal): AsyncIterable<ExplainEvent>;
  /** Files at and below a path, each copy read by its seeder. */
  verify(path: string, signal: AbortSignal): AsyncIterable<VerifiedFile>;
  /** What the loss of nodes (`zone=Z`: of a zone) would mean; the result comes last. */
  whatIf(lose: readonly string[], signal: AbortSignal): AsyncIterable<LossEvent>;
  glance(lose: readonly string[], signal: AbortSignal): Promise<LossGlance>;
}

export class ClusterChecks implements HealthChecks {
  readonly #deps: CheckDeps;

  constructor(deps: CheckDeps) {
    this.#deps = deps;
  }

  check(options: CheckOptions): AsyncIterable<CheckEvent> {
    return check(options, this.#deps);
  }

  explain(path: string, signal: AbortSignal): AsyncIterable<ExplainEvent> {
    return explain(path, this.#deps, signal);
  }

  verify(path: string, signal: AbortSignal): AsyncIterable<VerifiedFile> {
    return verify(path, this.#deps, signal);
  }

  whatIf(lose: readonly string[], signal: AbortSignal): AsyncIterable<LossEvent> {
    return whatIf(lose, this.#deps, signal);
  }

  glance(lose: readonly string[], signal: AbortSignal): Promise<LossGlance> {
    return glance(lose, this.#deps, signal);
  }
}
