// The callers that wait for a write-back queue to make progress. A waiter times out only while the trackers are
// unreachable, and its failure never cancels a commit.

import { onAbort, toAbortError } from '../../async/abort.ts';
import type { CancelTimer, Clock } from '../../base/clock.ts';
import { OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import type { TreeLeaseHandle } from '../../client/tree-leases.ts';

export interface CommitWaitersDeps {
  readonly lease: Pick<TreeLeaseHandle, 'isSilent' | 'timeoutMs'>;
  readonly clock: Clock;
}

interface Waiter {
  readonly isDone: () => boolean;
  readonly resolve: () => void;
  readonly fail: (error: unknown) => void;
}

export class CommitWaiters {
  readonly #deps: CommitWaitersDeps;
  readonly #waiters = new Set<Waiter>();

  constructor(deps: CommitWaitersDeps) {
    this.#deps = deps;
  }

  /** Resolves when `wake` finds `isDone` true. */
  wait(isDone: () => boolean, signal: AbortSignal): Promise<void> {
    return new Promise<void>((resolve, reject) => {
      let stopListening = (): void => undefined;
      let cancelTimeout = (): void => undefined;
      const complete = (finish: () => void): void => {
        stopListening();
        cancelTimeout();
        this.#waiters.delete(waiter);
        finish();
      };
      const waiter: Waiter = {
        isDone,
        resolve: () => complete(resolve),
        fail: (error) => complete(() => reject(error)),
      };
      this.#waiters.add(waiter);
      cancelTimeout = this.#startOutageTimer((error) => waiter.fail(error));
      stopListening = onAbort(signal, () => waiter.fail(toAbortError(signal)));
    });
  }

  wake(): void {
    for (const waiter of [...this.#waiters]) if (waiter.isDone()) waiter.resolve();
  }

  fail(error: unknown): void {
    for (const waiter of [...this.#waiters]) waiter.fail(error);
  }

  /** Only the waiter fails: the changes are still committed once the trackers respond again. */
  #startOutageTimer(fail: (error: OffshoreError) => void): CancelTimer {
    const { clock, lease } = this.#deps;
    const { timeoutMs } = lease;
    let cancel: CancelTimer = () => undefined;
    const scheduleCheck = (outageMs: number): void => {
      cancel = clock.schedule(limits.mountTellRestMs, () => {
        if (outageMs >= timeoutMs) fail(new OffshoreError('timeout', { timeoutMs }));
        else scheduleCheck(lease.isSilent ? outageMs + limits.mountTellRestMs : 0);
      });
    };
    scheduleCheck(0);
    return () => cancel();
  }
}
