// An AbortController for work that lasts a millisecond. Node's own takes ten times as long to create, and a request makes several.
// Its signal works wherever a signal is only listened to. It does not work with `AbortSignal.any`: use `anySignal`.

type Listener = (event: Event) => void;

const abortEvent = { type: 'abort' } as Event;

class Signal {
  aborted = false;
  reason: unknown = undefined;
  listeners: Set<Listener> | undefined = undefined;

  addEventListener(_type: 'abort', listener: Listener): void {
    if (this.aborted) return;
    this.listeners ??= new Set();
    this.listeners.add(listener);
  }

  removeEventListener(_type: 'abort', listener: Listener): void {
    this.listeners?.delete(listener);
  }

  throwIfAborted(): void {
    if (this.aborted) throw this.reason;
  }
}

export class Canceller {
  readonly #signal = new Signal();

  get signal(): AbortSignal {
    return this.#signal as unknown as AbortSignal;
  }

  /** Only the first call counts. */
  abort(reason: unknown): void {
    const signal = this.#signal;
    if (signal.aborted) return;
    signal.aborted = true;
    signal.reason = reason;
    for (const listener of signal.listeners ?? []) listener.call(signal, abortEvent);
    signal.listeners = undefined;
  }
}
