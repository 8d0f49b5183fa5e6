// How long one kind of request usually takes, for hedging: p95 of the last answers. Measured by whoever sends; decides nothing.

/** Samples kept; p95 of fewer than a few is the default. */
const samplesKept = 64;
const samplesNeeded = 8;

export class Latency {
  readonly #samples: number[] = [];
  #at = 0;
  /** Sorting for every request would cost more than a small request's own work. */
  #known: number | undefined;

  add(ms: number): void {
    this.#samples[this.#at] = ms;
    this.#at = (this.#at + 1) % samplesKept;
    if (ms > (this.#known ?? 0) || this.#at % samplesNeeded === 0) this.#known = undefined;
  }

  /** Undefined until there is enough to judge by. */
  p95(): number | undefined {
    if (this.#samples.length < samplesNeeded) return undefined;
    this.#known ??= this.#samples.toSorted((left, right) => left - right)[Math.floor(this.#samples.length * 0.95)];
    return this.#known;
  }
}
