// Runs the file system calls of one backup directory. A call to a dead network mount cannot be cancelled, and blocks a
// thread that the cluster's own disks may need. So only a few run at once, and their callers stop waiting.

import { mustNotBeAborted, toAbortError } from '../../async/abort.ts';
import { Semaphore } from '../../async/semaphore.ts';
import { OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { second } from '../../base/limits/measures.ts';

const directories = new Map<string, DiskCalls>();

export function diskCallsOf(root: string): DiskCalls {
  const calls = directories.get(root) ?? new DiskCalls(root);
  directories.set(root, calls);
  return calls;
}

class DiskCalls {
  readonly #root: string;
  readonly #threads = new Semaphore({ permits: limits.backupDiskCallsMax, waitersMax: Infinity });
  #finished = 0;
  #awaitedBytes = 0;

  constructor(root: string) {
    this.#root = root;
  }

  /** Fails once no call has finished for too long. `work` gets a signal that says that its caller has stopped waiting. */
  async run<Result>(bytes: number, signal: AbortSignal, work: (left: AbortSignal) => Promise<Result>): Promise<Result> {
    const left = new AbortController();
    const call = this.#threads.run(left.signal, () => {
      mustNotBeAborted(signal);
      return work(left.signal).finally(() => this.#finished++);
    });
    // Ticks are counted, so that a suspended machine does not wake up to a timeout.
    let [timer, idleMs, finished] = [undefined as NodeJS.Timeout | undefined, 0, this.#finished];
    const tickMs = limits.backupDiskStopMsMax / 5;
    const stalled = new Promise<never>((_, reject) => {
      timer = setInterval(() => {
        [idleMs, finished] = [finished === this.#finished ? idleMs + tickMs : 0, this.#finished];
        const transferMs = (this.#awaitedBytes / limits.backupDiskBytesPerSecondMin) * second;
        if (idleMs < (signal.aborted ? limits.backupDiskStopMsMax : limits.backupDiskIdleMsMax + transferMs)) return;
        reject(signal.aborted ? toAbortError(signal) : this.#stalledError());
        left.abort();
        abandon(call);
      }, tickMs);
    });
    this.#awaitedBytes += bytes;
    return Promise.race([call, stalled]).finally(() => {
      clearInterval(timer);
      this.#awaitedBytes -= bytes;
    });
  }

  #stalledError(): OffshoreError {
    const hint = 'Check its disk, or the server of its mount. If you mount it again, also restart the runner.';
    return new OffshoreError('remote-unavailable', { hint }, { message: `${this.#root} does not respond` });
  }
}

/** Node.js waits for its threads when it exits, so only a signal ends a process in which one is blocked. */
function abandon(call: Promise<unknown>): void {
  const terminate = (): void => void process.removeAllListeners('SIGTERM').kill(process.pid, 'SIGTERM');
  const forget = (): void => void process.off('exit', terminate);
  process.on('exit', terminate);
  call.then(forget, forget);
}
