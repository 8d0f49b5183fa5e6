// The states this leader holds still for followers that lag behind its log. Followers pull pages; each page renews the lease. Pages are read
// one at a time, with rests between them, so that clients are served meanwhile. While a state is held, the log after it is kept, so that a
// follower can go on from there (openraft#1706); once the log went on without it, it is let go and the follower gets a newer one.
// Whoever stops asking is reported to the core: without that the leader would wait for ever (dgraph-io/dgraph#2707).

import { Mutex } from '../../../async/mutex.ts';
import { sleep } from '../../../async/sleep.ts';
import { OffshoreError } from '../../../base/errors.ts';
import type { Clock } from '../../../base/clock.ts';
import type { LogIndex, NodeId } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import type { StatePin } from '../../../storage/state-machine.ts';
import { encodeSnapshotPage } from './snapshot-page.ts';

interface HeldState {
  readonly id: string;
  readonly pin: StatePin;
  /** Followers that were told of it and have not fallen silent. */
  readonly fetching: Map<NodeId, { askedMs: number }>;
  askedMs: number;
  pagesInFlight: number;
  /** `doomed`: let go of; the last page being read releases the pin. */
  fate: 'held' | 'doomed';
}

export interface SnapshotSenderDeps {
  readonly clock: Clock;
  /** Pins the state between two groups of the applier. */
  readonly pin: () => Promise<StatePin>;
  /** Differs from run to run: an id must never mean another state. */
  readonly idPrefix: string;
  readonly failed: (error: unknown) => void;
}

/** A held state, as MsgSnap describes it. */
export interface OfferedState {
  readonly id: string;
  readonly pin: StatePin;
}

export class SnapshotSender {
  readonly #deps: SnapshotSenderDeps;
  readonly #reading = new Mutex({ waitersMax: limits.snapshotPageWaitersMax });
  /** Before that no page is read. */
  #restUntilMs = 0;
  readonly #held = new Map<string, HeldState>();
  #pinning: 'no' | 'yes' = 'no';
  #closings = 0;
  #pinsMade = 0;
  /** Index of the last change of who takes part. */
  #membersIndex = 0;

  constructor(deps: SnapshotSenderDeps) {
    this.#deps = deps;
  }

  /** A tracker refuses a state whose configuration does not name it, so earlier states are not offered any more. */
  membersChanged(index: LogIndex): void {
    this.#membersIndex = index;
  }

  /** A state from which the log (its boundary given) goes on; undefined: being pinned, ask again later. */
  offer(boundary: LogIndex): OfferedState | undefined {
    const usable = [...this.#held.values()].filter((held) => held.pin.progress.index >= Math.max(boundary, this.#membersIndex)).at(-1);
    if (usable !== undefined) return { id: usable.id, pin: usable.pin };
    this.#pinLater();
    return undefined;
  }

  /** MsgSnap for this state is on its way to `peer`. */
  told(peer: NodeId, id: string): void {
    const held = this.#held.get(id);
    if (held === undefined) return;
    held.askedMs = this.#deps.clock.monotonicMs();
    held.fetching.set(peer, { askedMs: held.askedMs });
  }

  /** The page after a key, when its turn has come. Throws `snapshot-gone` when the state is not held any more. */
  async page(request: { readonly id: string; readonly peer: NodeId; readonly after: Uint8Array | undefined }): Promise<Uint8Array> {
    const held = this.#held.get(request.id);
    if (held === undefined) throw new OffshoreError('snapshot-gone', { id: request.id });
    this.told(request.peer, request.id);
    held.pagesInFlight += 1;
    try {
      return await this.#reading.run(new AbortController().signal, () => this.#read(held, request.after));
    } finally {
      held.pagesInFlight -= 1;
      if (held.fate === 'doomed') this.#unpin(held);
    }
  }

  /** The log after this index must stay. A state from which the log, as of its boundary, does not go on holds nothing back. */
  keepAfter(boundary: LogIndex): LogIndex | undefined {
    const indexes = [...this.#held.values()].map((held) => held.pin.progress.index).filter((index) => index >= boundary);
    return indexes.length === 0 ? undefined : (Math.min(...indexes) as LogIndex);
  }

  get size(): number {
    return this.#held.size;
  }

  /**
   * Lets go of what nobody fetches, and of states that the log (its boundary given) does not go on from any more.
   * Returns the followers that fell silent or fetch in vain, to be reported as failed.
   */
  tick(boundary: LogIndex): readonly NodeId[] {
    const nowMs = this.#deps.clock.monotonicMs();
    const silent: NodeId[] = [];
    for (const held of [...this.#held.values()]) {
      for (const [peer, fetch] of held.fetching) {
        if (nowMs - fetch.askedMs <= limits.snapshotIdleMs) continue;
        held.fetching.delete(peer);
        silent.push(peer);
      }
      const overtaken = held.pin.progress.index < boundary;
      if (overtaken) silent.push(...held.fetching.keys());
      if (overtaken || nowMs - held.askedMs > limits.snapshotLeaseMs) this.#release(held);
    }
    return silent;
  }

  /** The follower is up to date or gone: nothing needs to be held for it. */
  finished(peer: NodeId): void {
    for (const held of [...this.#held.values()]) {
      if (held.fetching.delete(peer) && held.fetching.size === 0) this.#release(held);
    }
  }

  /** Lets go of everything, a state that is just being pinned included: the machine it belongs to may be closed next. */
  close(): void {
    this.#closings += 1;
    for (const held of [...this.#held.values()]) this.#release(held);
  }

  async #read(held: HeldState, after: Uint8Array | undefined): Promise<Uint8Array> {
    const { clock } = this.#deps;
    const restMs = this.#restUntilMs - clock.monotonicMs();
    if (restMs > 0) await sleep(restMs, clock, new AbortController().signal);
    if (held.fate === 'doomed') throw new OffshoreError('snapshot-gone', { id: held.id });
    const startedMs = clock.monotonicMs();
    const entries = await held.pin.page(after, limits.snapshotChunkBytes);
    const page = encodeSnapshotPage({ entries, place: entries.length === 0 ? 'end' : 'more' });
    const endedMs = clock.monotonicMs();
    // A busy thread or disk makes pages slow, and so the rests longer.
    this.#restUntilMs = endedMs + Math.min(limits.snapshotRestMsMax, limits.snapshotRestFactor * (endedMs - startedMs));
    return page;
  }

  /** Full: the state that nobody has asked for longest goes, unless all are being fetched. */
  #pinLater(): void {
    if (this.#pinning === 'yes') return;
    if (this.#held.size >= limits.snapshotPinsMax) {
      const idle = [...this.#held.values()].filter((held) => held.fetching.size === 0).sort((left, right) => left.askedMs - right.askedMs)[0];
      if (idle === undefined) return;
      this.#release(idle);
    }
    this.#pinning = 'yes';
    const closings = this.#closings;
    this.#deps.pin()
      .then((pin) => (closings === this.#closings ? this.#hold(pin) : pin.release()))
      .catch((error: unknown) => this.#deps.failed(error))
      .finally(() => { this.#pinning = 'no'; });
  }

  #hold(pin: StatePin): void {
    this.#pinsMade += 1;
    const id = `${this.#deps.idPrefix}-${this.#pinsMade}`;
    this.#held.set(id, { id, pin, fetching: new Map(), askedMs: this.#deps.clock.monotonicMs(), pagesInFlight: 0, fate: 'held' });
  }

  #release(held: HeldState): void {
    this.#held.delete(held.id);
    held.fate = 'doomed';
    this.#unpin(held);
  }

  #unpin(held: HeldState): void {
    if (held.pagesInFlight > 0) return;
    held.pin.release().catch((error: unknown) => this.#deps.failed(error));
  }
}
