// A commit needs only a majority. While entries arrive in quick succession, the leader sends them immediately to the
// fastest followers, and to the others in batches: each batch costs its follower one wake-up and one sync. With every
// batch all followers race again. Raft tolerates late messages, so this can add latency, but cannot violate safety.

import type { CancelTimer, Clock } from '../../../base/clock.ts';
import { limits } from '../../../base/limits.ts';
import type { ConfState, Message } from '../../core/types.ts';
import { entryBytes } from '../log/log-blocks.ts';

export interface DeferredAppendsDeps {
  readonly clock: Clock;
  readonly send: (messages: readonly Message[]) => void;
  readonly confState: () => ConfState;
}

/** An entry that was sent to all followers at the same time. */
interface Race {
  readonly term: number;
  readonly index: number;
  readonly startMs: number;
  /** The first voters that have stored it. */
  readonly winners: number[];
}

export class DeferredAppends {
  readonly #deps: DeferredAppendsDeps;
  #race: Race | undefined;
  /** The newest entry that was sent or delayed. */
  #last = { term: 0, index: 0 };
  #deferred: readonly Message[] = [];
  #cancelFlush: CancelTimer | undefined;

  constructor(deps: DeferredAppendsDeps) {
    this.#deps = deps;
  }

  /** Returns the messages that must be sent now. Messages to one follower stay in order. */
  filter(messages: readonly Message[]): readonly Message[] {
    const fresh = messages.filter((message) => this.#hasNewEntries(message));
    const newest = fresh.at(-1);
    if (newest === undefined && this.#deferred.length === 0) return messages;
    if (newest !== undefined) {
      const { term } = newest;
      const index = Math.max(...fresh.map(lastIndexOf));
      const nowMs = this.#deps.clock.monotonicMs();
      this.#last = { term, index };
      if (this.#race?.term !== term || nowMs - this.#race.startMs >= limits.deferredAppendMs) {
        this.#race = { term, index, startMs: nowMs, winners: [] };
        return mergeAppends([...this.#takeDeferred(), ...messages]);
      }
    }
    const urgent = new Set(messages.filter((message) => !this.#canDefer(message, fresh)).map(({ to }) => to));
    const all = [...this.#deferred, ...messages];
    this.#deferred = all.filter(({ to }) => !urgent.has(to));
    if (this.#deferred.length > 0)
      this.#cancelFlush ??= this.#deps.clock.schedule(limits.deferredAppendMs, () =>
        this.#deps.send(mergeAppends(this.#takeDeferred())),
      );
    return mergeAppends(all.filter(({ to }) => urgent.has(to)));
  }

  onReceived({ type, from, term, index, reject }: Message): void {
    const race = this.#race;
    if (type !== 'MsgAppResp' || reject || term !== race?.term || index < race.index) return;
    const isWinner = this.#deps.confState().voters.includes(from) && !this.#isDecided(race);
    if (isWinner && !race.winners.includes(from)) race.winners.push(from);
  }

  close(): void {
    this.#takeDeferred();
  }

  /** The winners and the leader are a majority. */
  #isDecided({ winners }: Race): boolean {
    return winners.length >= Math.floor(this.#deps.confState().voters.length / 2);
  }

  /** False for a follower that is catching up. */
  #hasNewEntries(message: Message): boolean {
    const { type, entries, term } = message;
    return (
      type === 'MsgApp' && entries.length > 0 && (term !== this.#last.term || lastIndexOf(message) > this.#last.index)
    );
  }

  #canDefer(message: Message, fresh: readonly Message[]): boolean {
    const { type, to, entries } = message;
    const race = this.#race;
    if (type !== 'MsgApp' || race === undefined || !this.#isDecided(race) || race.winners.includes(to)) return false;
    if (entries.length === 0) return this.#deferred.some((each) => each.to === to);
    return fresh.includes(message) && entries.every((entry) => entry.type === 'normal');
  }

  #takeDeferred(): readonly Message[] {
    const deferred = this.#deferred;
    this.#deferred = [];
    this.#cancelFlush?.();
    this.#cancelFlush = undefined;
    return deferred;
  }
}

/** Merges consecutive appends to one follower into one message, which costs it one step and one response. */
function mergeAppends(messages: readonly Message[]): readonly Message[] {
  const merged: Message[] = [];
  /** The last message to each follower. */
  const latest = new Map<number, { readonly at: number; readonly bytes: number }>();
  for (const message of messages) {
    const bytes = message.entries.reduce((sum, entry) => sum + entryBytes(entry), 0);
    const previous = latest.get(message.to);
    const first = previous && merged[previous.at];
    if (
      previous !== undefined &&
      first !== undefined &&
      continues(message, first) &&
      previous.bytes + bytes <= limits.messageBytesMax
    ) {
      merged[previous.at] = { ...first, commit: message.commit, entries: [...first.entries, ...message.entries] };
      latest.set(message.to, { at: previous.at, bytes: previous.bytes + bytes });
    } else latest.set(message.to, { at: merged.push(message) - 1, bytes });
  }
  return merged;
}

function continues(next: Message, first: Message): boolean {
  return (
    first.type === 'MsgApp' && next.type === 'MsgApp' && next.term === first.term && next.index === lastIndexOf(first)
  );
}

function lastIndexOf({ index, entries }: Message): number {
  return index + entries.length;
}
