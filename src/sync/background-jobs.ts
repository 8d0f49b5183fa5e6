// Hashes and transfers of large files, which outlast rounds so that they delay no other change. A job changes neither
// the folder nor the namespace: a later round uses its result if the plan still asks for it, and otherwise cancels it.

import { notNeeded } from '../async/abort.ts';
import { syncLimits as limits } from '../base/limits/sync.ts';

export interface JobName {
  /** What it works on. Two jobs of one subject never run at once. */
  readonly subject: string;
  readonly version: string;
}

interface Job {
  readonly version: string;
  readonly canceller: AbortController;
  readonly result: Promise<unknown>;
  isDone: boolean;
}

export class BackgroundJobs {
  readonly #jobs = new Map<string, Job>();
  readonly #onDone: () => void;

  constructor(onDone: () => void) {
    this.#onDone = onDone;
  }

  get isBusy(): boolean {
    return [...this.#jobs.values()].some(({ isDone }) => !isDone);
  }

  /** Cancels all others, and discards their results. */
  keepOnly(wanted: Iterable<JobName>): void {
    const kept = new Set<Job | undefined>();
    if (this.#jobs.size > 0)
      for (const { subject, version } of wanted)
        if (this.#jobs.get(subject)?.version === version) kept.add(this.#jobs.get(subject));
    for (const [subject, job] of this.#jobs) {
      if (!kept.has(job)) job.canceller.abort(notNeeded);
      if (job.isDone && job.canceller.signal.aborted) this.#jobs.delete(subject);
    }
  }

  /** Passes the job's result to `use` if it has one. Otherwise starts it, if there is room. `signal` aborts after `use`. */
  async poll<T>(
    { subject, version }: JobName,
    work: (signal: AbortSignal) => Promise<T>,
    use: (result: T) => unknown,
  ): Promise<void> {
    const known = this.#jobs.get(subject);
    if (known === undefined && this.#jobs.size < limits.backgroundJobsMax) this.#start(subject, version, work);
    if (known?.version !== version || !known.isDone) return;
    this.#jobs.delete(subject);
    await (known.result as Promise<T>).then(use).finally(() => known.canceller.abort(notNeeded));
  }

  async close(): Promise<void> {
    this.keepOnly([]);
    await Promise.allSettled([...this.#jobs.values()].map(({ result }) => result));
  }

  #start(subject: string, version: string, work: (signal: AbortSignal) => Promise<unknown>): void {
    const canceller = new AbortController();
    const job = { version, canceller, result: work(canceller.signal), isDone: false };
    const finish = (): void => {
      job.isDone = true;
      this.#onDone();
    };
    job.result.then(finish, finish);
    this.#jobs.set(subject, job);
  }
}
