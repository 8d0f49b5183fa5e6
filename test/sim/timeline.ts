// Trees of the past and the indexes of the log at which they were there, as far as somebody was told.

import type { LogIndex } from '../../src/base/ids.ts';
import { randomInt, type Rng } from '../../src/base/rng.ts';
import type { Tree } from './tree.ts';

export interface Moment {
  readonly index: LogIndex;
  readonly directory: string;
  readonly tree: Tree;
  /** When the change that made the tree was asked for: no history of it can be older. */
  readonly sinceMs: number;
}

interface Span extends Moment {
  /** The last index at which the tree was surely there. */
  last: LogIndex;
}

const rememberedMax = 12;

export class Timeline {
  readonly #spans: Span[] = [];
  /** The newest span, unless the tree has changed since at an index that the client never heard. */
  #present: Span | undefined;

  /** `index`: of the very change (`exact`), or one that came soon after it. */
  add(moment: Moment, index: 'exact' | 'later'): void {
    const before = this.#present;
    if (before?.directory === moment.directory && index === 'exact') before.last = moment.index - 1 as LogIndex;
    this.#present = { ...moment, last: moment.index };
    this.#spans.push(this.#present);
    if (this.#spans.length > rememberedMax) this.#spans.shift();
  }

  /** The tree has changed, and the question for the index may get no answer. */
  endPresent(): void {
    this.#present = undefined;
  }

  /** The beginning or the end of a time in which nothing changed. */
  draw(rng: Rng): Moment | undefined {
    const span = this.#spans[randomInt(rng, 0, Math.max(0, this.#spans.length - 1))];
    return span === undefined ? undefined : { ...span, index: rng() < 0.5 ? span.index : span.last };
  }
}
