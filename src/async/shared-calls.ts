// Batches concurrent requests: requests that arrive while a call is in flight share the next call. No request joins a
// call that has begun, so reads stay linearizable. A lone request never waits for others.

import { mustExist } from '../base/assert.ts';
import type { CancelTimer, Clock } from '../base/clock.ts';
import { OffshoreError } from '../base/errors.ts';
import { limits } from '../base/limits.ts';
import { notNeeded, onAbort, toAbortError } from './abort.ts';
import { Canceller } from './canceller.ts';

/**
 * When a call begins. `after-turn`: when no call is in flight and the event loop has handled all pending input.
 * `linger`: also waits for as many requests as the last call had, since their clients tend to return, but only while
 * requests keep arriving. In both modes, the request after a lone request is sent immediately.
 */
export type BatchingMode = 'after-turn' | 'linger';

export interface SharedCallsOptions<Item> {
  readonly batching: BatchingMode;
  readonly itemsMax: number;
  /** A larger item is sent alone. */
  readonly bytesMax: number;
  readonly bytesOf: (item: Item) => number;
}

export interface SharedCallsDeps<Item, Result> {
  readonly clock: Clock;
  /** Returns one result for each item, in order. `signal` aborts when every requester has aborted. */
  readonly call: (items: readonly Item[], signal: AbortSignal) => Promise<readonly Result[]>;
}

interface InFlightCall {
  readonly canceller: Canceller;
  requesters: number;
}

interface PendingRequest<Item, Result> {
  readonly item: Item;
  readonly resolve: (result: Result) => void;
  readonly reject: (error: unknown) => void;
  stopListening: () => void;
  inFlight: InFlightCall | undefined;
}

export class SharedCalls<Item, Result> {
  readonly #options: SharedCallsOptions<Item>;
  readonly #deps: SharedCallsDeps<Item, Result>;
  /** An array: a Set that is filled and emptied keeps its old entries alive until a full garbage collection. */
  #waiting: PendingRequest<Item, Result>[] = [];
  /** The call that the next one waits for. */
  #current: { readonly inFlight: InFlightCall; readonly sinceMs: number } | undefined;
  #expected = noneExpected;
  #lastArrivalMs = 0;
  /** The last call had one request, and no other arrived meanwhile. */
  #isLone = false;
  #timer: { readonly dueMs: number; readonly cancel: CancelTimer } | undefined;

  constructor(options: SharedCallsOptions<Item>, deps: SharedCallsDeps<Item, Result>) {
    this.#options = options;
    this.#deps = deps;
  }

  /** Throws the call's error, or `overloaded` when too many requests are waiting. */
  run(item: Item, signal: AbortSignal): Promise<Result> {
    return new Promise((resolve, reject) => {
      if (signal.aborted) return reject(toAbortError(signal));
      if (this.#waiting.length >= limits.sharedWaitersMax)
        return reject(new OffshoreError('overloaded', { waiting: this.#waiting.length }));
      const request: PendingRequest<Item, Result> = { item, resolve, reject, stopListening: noop, inFlight: undefined };
      request.stopListening = onAbort(signal, () => this.#cancel(request, signal));
      const isFirst = this.#waiting.push(request) === 1 && this.#current === undefined;
      if (isFirst && this.#isLone) return this.#begin();
      if (this.#expected.requests > 0) this.#lastArrivalMs = this.#deps.clock.monotonicMs();
      this.#schedule();
    });
  }

  #cancel(request: PendingRequest<Item, Result>, signal: AbortSignal): void {
    request.reject(toAbortError(signal));
    const { inFlight } = request;
    if (inFlight === undefined) return void this.#waiting.splice(this.#waiting.indexOf(request), 1);
    inFlight.requesters -= 1;
    if (inFlight.requesters === 0) inFlight.canceller.abort(notNeeded);
  }

  #schedule(): void {
    if (this.#waiting.length === 0) return;
    const { clock } = this.#deps;
    const dueMs = this.#dueMs();
    if (this.#timer !== undefined && this.#timer.dueMs <= dueMs) return;
    this.#timer?.cancel();
    const cancel = clock.schedule(Math.max(0, dueMs - clock.monotonicMs()), () => this.#wake(dueMs));
    this.#timer = { dueMs, cancel };
  }

  #wake(scheduledMs: number): void {
    this.#timer = undefined;
    const dueMs = this.#dueMs();
    if (dueMs > scheduledMs && dueMs > this.#deps.clock.monotonicMs()) this.#schedule();
    else this.#begin();
  }

  /** 0 means immediately. */
  #dueMs(): number {
    if (this.#waiting.length >= this.#options.itemsMax) return 0;
    if (this.#current !== undefined) return this.#current.sinceMs + limits.sharedStallMs;
    if (this.#waiting.length >= this.#expected.requests) return 0;
    return Math.min(this.#lastArrivalMs + limits.sharedLingerMs, this.#expected.untilMs);
  }

  #begin(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    const inFlight: InFlightCall = { canceller: new Canceller(), requesters: 0 };
    const group = this.#takeBatch(inFlight);
    if (group.length === 0) return;
    // Requests that did not fit need not wait for this call.
    this.#current = this.#waiting.length > 0 ? undefined : { inFlight, sinceMs: this.#deps.clock.monotonicMs() };
    this.#expected = noneExpected;
    this.#isLone = false;
    void this.#send(group, inFlight);
    this.#schedule();
  }

  #takeBatch(inFlight: InFlightCall): readonly PendingRequest<Item, Result>[] {
    const { itemsMax, bytesMax, bytesOf } = this.#options;
    const group: PendingRequest<Item, Result>[] = [];
    let bytes = 0;
    for (const request of this.#waiting) {
      bytes += bytesOf(request.item);
      if (group.length >= itemsMax || (bytes > bytesMax && group.length > 0)) break;
      request.inFlight = inFlight;
      inFlight.requesters = group.push(request);
    }
    this.#waiting = this.#waiting.slice(group.length);
    return group;
  }

  async #send(group: readonly PendingRequest<Item, Result>[], inFlight: InFlightCall): Promise<void> {
    const { call, clock } = this.#deps;
    try {
      const results = await call(
        group.map(({ item }) => item),
        inFlight.canceller.signal,
      );
      for (const [at, { resolve }] of group.entries()) resolve(mustExist(results[at], 'every item has a result'));
    } catch (error) {
      for (const { reject } of group) reject(error);
    }
    for (const { stopListening } of group) stopListening();
    if (this.#current?.inFlight !== inFlight) return;
    this.#current = undefined;
    const requests = group.length + this.#waiting.length;
    this.#isLone = requests === 1;
    if (this.#options.batching === 'linger' && requests > 1) {
      this.#lastArrivalMs = clock.monotonicMs();
      this.#expected = { requests, untilMs: this.#lastArrivalMs + limits.sharedLingerMsMax };
    }
    this.#schedule();
  }
}

const noneExpected = { requests: 0, untilMs: 0 };

function noop(): void {}
