// The states that were seen, by their 64 bits only: 8 bytes a slot, tens of millions in memory. Among n states two are taken for
// one with a chance of n² / 2^65: below one in ten thousand for fifty million.

export class StateSet {
  #slots: Int32Array;
  #mask: number;
  #size = 0;

  constructor(bits = 12) {
    this.#slots = new Int32Array(2 << bits);
    this.#mask = (1 << bits) - 1;
  }

  get size(): number {
    return this.#size;
  }

  /** False when it was there. */
  add(low: number, high: number): boolean {
    // Two zeros mark a free slot.
    const key = low === 0 && high === 0 ? 1 : low;
    const at = this.#find(key, high);
    if (this.#slots[at] !== 0 || this.#slots[at + 1] !== 0) return false;
    this.#slots[at] = key;
    this.#slots[at + 1] = high;
    this.#size += 1;
    if (this.#size * 5 > this.#mask * 4) this.#grow();
    return true;
  }

  #find(low: number, high: number): number {
    const slots = this.#slots;
    // The low half is the smallest of several, so the high one spreads better.
    const mixed = Math.imul(high, 0x9e3779b1);
    let at = (mixed ^ (mixed >>> 15)) & this.#mask;
    while ((slots[2 * at] !== low || slots[2 * at + 1] !== high) && (slots[2 * at] !== 0 || slots[2 * at + 1] !== 0)) at = (at + 1) & this.#mask;
    return 2 * at;
  }

  #grow(): void {
    const old = this.#slots;
    this.#mask = 2 * this.#mask + 1;
    this.#slots = new Int32Array(2 * old.length);
    for (let i = 0; i < old.length; i += 2) {
      const [low, high] = [old[i] as number, old[i + 1] as number];
      if (low === 0 && high === 0) continue;
      const at = this.#find(low, high);
      this.#slots[at] = low;
      this.#slots[at + 1] = high;
    }
  }
}
