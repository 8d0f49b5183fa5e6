// Names of files, as many as somebody wants to read: the first few, or all of them with `--all`, and how many there are beyond. Those that
// cannot be read have a bound of their own: no number of lesser troubles hides them.

/** More are counted and not shown. */
const shownMax = 20;

export class NamedFiles {
  readonly #bound: number;
  readonly #counts = { gone: 0, lesser: 0 };

  constructor(options: { readonly show: 'some' | 'all' }) {
    this.#bound = options.show === 'all' ? Number.POSITIVE_INFINITY : shownMax;
  }

  /** Whether the next one is to be shown. */
  next(kind: 'gone' | 'lesser'): 'show' | 'count' {
    this.#counts[kind] += 1;
    return this.#counts[kind] <= this.#bound ? 'show' : 'count';
  }

  /** What to say at the end, if anything was left out. */
  get rest(): string | undefined {
    const { gone, lesser } = this.#counts;
    const hidden = Math.max(0, gone - this.#bound) + Math.max(0, lesser - this.#bound);
    return hidden > 0 ? `… and ${hidden} more (--all lists them)` : undefined;
  }
}
