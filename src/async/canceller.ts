// A lightweight AbortController for short-lived work. Node's takes ten times as long to create, and each request needs
// several. Its signal works for code that only listens to it, but not with `AbortSignal.any`: use `anySignal`.

import type { Progress } from './progress.ts';

type Listener = (event: Event) => void;

const abortEvent = { type: 'abort' } as Event;

class Signal {
  aborted = false;
  reason: unknown = undefined;
  progress: Progress | undefined = undefined;
  /** Most signals have one listener. It was added before all `others`. */
  first: Listener | undefined = undefined;
  others: Set<Listener> | undefined = undefined;

  addEventListener(_type: 'abort', listener: Listener): void {
    if (this.aborted || this.first === listener) return;
    if (this.first === undefined && !this.others?.size) this.first = listener;
    else this.others = (this.others ?? new Set()).add(listener);
  }

  removeEventListener(_type: 'abort', listener: Listener): void {
    if (this.first === listener) this.first = undefined;
    else this.others?.delete(listener);
  }

  throwIfAborted(): void {
    if (this.aborted) throw this.reason;
  }
}

export class Canceller {
  readonly #signal = new Signal();

  /** The bytes that move under this signal are added to `progress`. */
  constructor(progress?: Progress) {
    this.#signal.progress = progress;
  }

  get signal(): AbortSignal {
    return this.#signal as unknown as AbortSignal;
  }

  /** Calls after the first are ignored. */
  abort(reason: unknown): void {
    const signal = this.#signal;
    if (signal.aborted) return;
    signal.aborted = true;
    signal.reason = reason;
    signal.first?.(abortEvent);
    for (const listener of signal.others ?? []) listener.call(signal, abortEvent);
    signal.first = undefined;
    signal.others = undefined;
  }
}
