// An LRU cache of the chunks that a draft has stored or read, so that a program that repeatedly changes the same range,
// or appends a little, need not fetch them. It never holds dirty data.

export class RecentChunks {
  readonly #bytesMax: number;
  /** In LRU order. */
  readonly #chunks = new Map<number, Uint8Array>();
  #bytes = 0;

  /** One chunk is kept even if it exceeds the limit. */
  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  get(number: number): Uint8Array | undefined {
    const bytes = this.#chunks.get(number);
    if (bytes !== undefined) {
      this.#chunks.delete(number);
      this.#chunks.set(number, bytes);
    }
    return bytes;
  }

  keep(number: number, bytes: Uint8Array): void {
    this.#forget(number);
    this.#chunks.set(number, bytes);
    this.#bytes += bytes.length;
    for (const oldest of this.#chunks.keys()) {
      if (this.#bytes <= this.#bytesMax || this.#chunks.size === 1) break;
      this.#forget(oldest);
    }
  }

  /** Copies another draft's cache, except for the chunks that were written there since. */
  takeOver(others: RecentChunks, written: ReadonlyMap<number, unknown>): void {
    for (const [number, bytes] of others.#chunks) if (!written.has(number)) this.keep(number, bytes);
  }

  /** Evicts a truncated chunk and all chunks after it. */
  cutTo(first: number): void {
    for (const number of this.#chunks.keys()) if (number >= first) this.#forget(number);
  }

  clear(): void {
    this.cutTo(0);
  }

  #forget(number: number): void {
    this.#bytes -= this.#chunks.get(number)?.length ?? 0;
    this.#chunks.delete(number);
  }
}
