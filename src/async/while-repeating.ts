// Runs a task periodically for as long as other work takes.

import type { Clock } from '../base/clock.ts';
import { ignoreOffshoreError } from '../base/errors.ts';
import { sleep } from './sleep.ts';

/** A failure of `task` with an error code is ignored: the next run may succeed, and `work` notices what matters. */
export async function whileRepeating<Result>(
  {
    everyMs,
    clock,
    task,
  }: { readonly everyMs: number; readonly clock: Clock; readonly task: (signal: AbortSignal) => Promise<unknown> },
  work: () => Promise<Result>,
): Promise<Result> {
  const done = new AbortController();
  const repeat = async (): Promise<void> => {
    while (!done.signal.aborted)
      await sleep(everyMs, clock, done.signal)
        .then(() => task(done.signal))
        .catch(ignoreOffshoreError);
  };
  const repeating = repeat();
  try {
    return await work();
  } finally {
    done.abort();
    await repeating;
  }
}
