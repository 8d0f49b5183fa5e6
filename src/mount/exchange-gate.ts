// Keeps the exchange of a directory apart from the mount's other changes of names. Each change computes its path first
// and is applied later. After a rename in between, that path fails and `Locator` finds the right one. After an exchange,
// it would lead into the other directory.

export class ExchangeGate {
  readonly #changes = new Set<Promise<unknown>>();
  #exchanging: Promise<unknown> | undefined;

  async change<T>(work: () => Promise<T>): Promise<T> {
    while (this.#exchanging !== undefined) await this.#exchanging;
    const running = work();
    this.#changes.add(running);
    try {
      return await running;
    } finally {
      this.#changes.delete(running);
    }
  }

  async exchange<T>(work: () => Promise<T>): Promise<T> {
    while (this.#exchanging !== undefined) await this.#exchanging;
    const running = Promise.allSettled(this.#changes).then(work);
    this.#exchanging = Promise.allSettled([running]).then(() => {
      this.#exchanging = undefined;
    });
    return running;
  }
}
