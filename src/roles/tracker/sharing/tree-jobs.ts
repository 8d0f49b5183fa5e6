// Work on a tree that can take longer than one request. It continues between the retries of a client, and waits for a
// while for a client that has given up and repeats its command.

import { notNeeded, orAborted } from '../../../async/abort.ts';
import { Canceller } from '../../../async/canceller.ts';
import { within } from '../../../async/deadline.ts';
import type { Clock } from '../../../base/clock.ts';
import { isOffshoreError, OffshoreError } from '../../../base/errors.ts';
import { limits } from '../../../base/limits.ts';

export interface TreeJobName {
  readonly user: string;
  readonly key: string;
}

interface Job<Result> {
  readonly user: string;
  readonly result: Promise<Result>;
  readonly canceller: Canceller;
  isRunning: boolean;
  awaitedMs: number;
}

export class TreeJobs<Result> {
  readonly #clock: Clock;
  readonly #jobs = new Map<string, Job<Result>>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Starts the job unless it exists. Undefined if it is still running after `waitMs`. A failed job is forgotten. */
  async result(
    name: TreeJobName,
    work: (signal: AbortSignal) => Promise<Result>,
    { waitMs, signal }: { readonly waitMs: number; readonly signal: AbortSignal },
  ): Promise<Result | undefined> {
    const job = this.#jobs.get(name.key) ?? this.#start(name, work);
    job.awaitedMs = this.#clock.monotonicMs();
    try {
      return await within(signal, Math.max(0, waitMs), this.#clock, (inner) => orAborted(job.result, inner));
    } catch (error) {
      if (job.isRunning && isOffshoreError(error, 'timeout') && !signal.aborted) return undefined;
      if (!job.isRunning) this.forget(name.key);
      throw error;
    }
  }

  forget(key: string): void {
    this.#jobs.get(key)?.canceller.abort(notNeeded);
    this.#jobs.delete(key);
  }

  #start({ user, key }: TreeJobName, work: (signal: AbortSignal) => Promise<Result>): Job<Result> {
    const nowMs = this.#clock.monotonicMs();
    for (const [each, { awaitedMs }] of this.#jobs) if (awaitedMs + limits.treeGuardMs < nowMs) this.forget(each);
    const running = [...this.#jobs.values()].filter((job) => job.isRunning && job.user === user).length;
    if (running >= limits.treeJobsPerUserMax) throw new OffshoreError('overloaded', { user });
    const canceller = new Canceller();
    const result = work(canceller.signal).finally(() => {
      job.isRunning = false;
    });
    result.catch(() => undefined);
    const job: Job<Result> = { user, result, canceller, isRunning: true, awaitedMs: nowMs };
    this.#jobs.set(key, job);
    return job;
  }
}
