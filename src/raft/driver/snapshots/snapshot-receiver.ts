// Fetches a state that a leader offered into a folder of its own and seals it. The core hears of the snapshot only when it
// is complete and verified. One at a time; no deadline for the whole, only for each page. What a broken fetch got stays on disk, and the
// next one of the same state goes on from there, after a restart of this process too.

import type { Clock } from '../../../base/clock.ts';
import { DecodeError } from '../../../base/codec.ts';
import { isOffshoreError, messageOf } from '../../../base/errors.ts';
import type { LogIndex, NodeId, Term } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import type { StateFolders, StateStaging } from '../../../storage/state-machine.ts';
import type { Message } from '../../core/types.ts';
import type { LogPlace } from '../log/log-store.ts';
import type { RaftEvent } from '../raft-events.ts';
import type { FetchedPart } from '../raft-status.ts';
import { SnapshotPages, type SnapshotPagesDeps } from './snapshot-pages.ts';
import { decodeTicket, type SnapshotTicket } from './snapshot-ticket.ts';

export interface SnapshotReceiverDeps extends SnapshotPagesDeps {
  readonly clock: Clock;
  readonly states: Pick<StateFolders<unknown>, 'stage'>;
  /** Removes what earlier fetches left behind, except these folders. */
  readonly clean: (except: readonly string[], signal: AbortSignal) => Promise<void>;
  /** The state is complete in `folder`: the core may step the message. */
  readonly received: (message: Message, folder: string) => void;
  readonly observe: (event: RaftEvent) => void;
  /** The own disk failed. */
  readonly failed: (error: unknown) => void;
}

interface Fetch {
  /** The newest that offers this state: a later term of the same leader is still the same state. */
  message: Message;
  readonly from: NodeId;
  readonly ticket: SnapshotTicket;
  readonly at: LogPlace;
  readonly stop: AbortController;
  staging: StateStaging | undefined;
}

export class SnapshotReceiver {
  readonly #deps: SnapshotReceiverDeps;
  readonly #pages: SnapshotPages;
  #fetch: Fetch | undefined;
  /** Folder of the fetch that the present one took the place of: leadership may come back to where it was, and with it the state held there. */
  #interrupted: string | undefined;
  #ended: Promise<void> = Promise.resolve();
  /** When the last fetch ended; undefined once nothing is left of it. */
  #leftMs: number | undefined;

  constructor(deps: SnapshotReceiverDeps) {
    this.#deps = deps;
    this.#pages = new SnapshotPages(deps);
    // An earlier process may have left something.
    this.#leftMs = deps.clock.monotonicMs();
  }

  /** How far the present fetch is. */
  get progress(): FetchedPart | undefined {
    if (this.#fetch === undefined) return undefined;
    const { at, staging } = this.#fetch;
    return { index: at.index, entries: staging?.part.entries ?? 0, bytes: staging?.part.bytes ?? 0 };
  }

  /** Starts to fetch what a MsgSnap offers; an offer that repeats itself changes nothing, another one takes the place of the first. */
  offer(message: Message): void {
    const fetch = toFetch(message);
    if (fetch === undefined) return;
    if (this.#fetch?.from === fetch.from && this.#fetch.ticket.id === fetch.ticket.id) {
      this.#fetch.message = message;
      return;
    }
    this.#interrupted = this.#fetch === undefined ? undefined : stateFolder(this.#fetch.at);
    this.#fetch?.stop.abort();
    this.#fetch = fetch;
    // The folder of an aborted fetch must be closed before the next one begins.
    this.#ended = this.#ended.then(() => this.#run(fetch));
  }

  /** What was left for a fetch to go on with is useless once no leader can hold that state any more. */
  tick(): void {
    if (this.#fetch !== undefined || this.#leftMs === undefined || this.#deps.clock.monotonicMs() - this.#leftMs <= limits.snapshotLeaseMs) return;
    this.#leftMs = undefined;
    this.#ended = this.#ended.then(() => this.#deps.clean([], new AbortController().signal)).catch((error: unknown) => this.#deps.failed(error));
  }

  async close(): Promise<void> {
    this.#fetch?.stop.abort();
    await this.#ended;
  }

  async #run(fetch: Fetch): Promise<void> {
    const { signal } = fetch.stop;
    if (signal.aborted) return;
    const folder = stateFolder(fetch.at);
    try {
      await this.#deps.clean(this.#interrupted === undefined ? [folder] : [folder, this.#interrupted], signal);
      // Whoever it is from: at one place of the log the state is the same on every tracker, and sealing it proves that.
      const staging = await this.#deps.states.stage(folder, folder);
      fetch.staging = staging;
      this.#deps.observe({ kind: 'snapshot-receiving', from: fetch.from, index: fetch.at.index, entries: staging.part.entries });
      await this.#fill(fetch, staging);
      if (!signal.aborted) this.#deps.received(fetch.message, folder);
    } catch (error) {
      this.#report(fetch, error);
    } finally {
      if (this.#fetch === fetch) this.#fetch = undefined;
      this.#leftMs = this.#deps.clock.monotonicMs();
    }
  }

  /** Whatever the peer or the way to it did is no failure of ours: the next leader offers again. Only the own disk is. */
  #report(fetch: Fetch, error: unknown): void {
    this.#deps.observe({ kind: 'snapshot-failed', index: fetch.at.index, why: messageOf(error) });
    const ours = ['local-io', 'store-closed', 'disk-full'] as const;
    if (!isOffshoreError(error) || ours.some((code) => isOffshoreError(error, code))) this.#deps.failed(error);
  }

  async #fill(fetch: Fetch, staging: StateStaging): Promise<void> {
    try {
      await this.#pull(fetch, staging);
      await staging.seal({ index: fetch.at.index, term: fetch.at.term, confState: fetch.ticket.config });
    } catch (error) {
      const useless = isOffshoreError(error, 'snapshot-gone') || isOffshoreError(error, 'state-damaged');
      await (useless ? staging.discard() : staging.leave());
      throw error;
    }
  }

  async #pull(fetch: Fetch, staging: StateStaging): Promise<void> {
    const source = { peer: fetch.from, id: fetch.ticket.id };
    for (;;) {
      const page = await this.#pages.after(source, staging.part.last, fetch.stop.signal);
      if (page.entries.length > 0) await staging.put(page.entries);
      if (page.place === 'end') return;
    }
  }
}

const folderName = /^state-(\d+)-(\d+)$/;

export function stateFolder(at: LogPlace): string {
  return `state-${at.term}-${at.index}`;
}

/** Whether the folder is of a later state than `index`: a fetch may have been under way there. */
export function isLaterState(folder: string, index: LogIndex): boolean {
  return Number(folderName.exec(folder)?.[2] ?? 0) > index;
}

/** Undefined for an offer that cannot be understood. */
function toFetch(message: Message): Fetch | undefined {
  const { snapshot } = message;
  if (snapshot === undefined) return undefined;
  try {
    const ticket = decodeTicket(snapshot.data);
    const at = { index: snapshot.meta.index as LogIndex, term: snapshot.meta.term as Term };
    return { message, from: message.from as NodeId, ticket, at, stop: new AbortController(), staging: undefined };
  } catch (error) {
    if (error instanceof DecodeError) return undefined;
    throw error;
  }
}
