// Pending timers, the earliest first: a binary heap from which any timer can be removed.

export interface Timer {
  readonly dueMs: number;
  /** Undefined once it is cancelled. */
  call: (() => void) | undefined;
  /** Its index in the heap, or -1 if it is not queued. */
  at: number;
}

export class TimerQueue {
  readonly #heap: Timer[] = [];

  get first(): Timer | undefined {
    return this.#heap.length === 0 ? undefined : this.#heap[0];
  }

  add(timer: Timer): void {
    this.#sift(timer, this.#heap.push(timer) - 1);
  }

  /** Does nothing for a timer that is not in the queue. */
  remove(timer: Timer): void {
    const { at } = timer;
    if (at < 0) return;
    timer.at = -1;
    const last = this.#heap.pop() as Timer;
    if (last !== timer) this.#sift(last, at);
  }

  /** Sifts the hole at `from` up or down until the timer fits in it. */
  #sift(timer: Timer, from: number): void {
    const heap = this.#heap;
    let at = from;
    while (at > 0 && (heap[(at - 1) >> 1] as Timer).dueMs > timer.dueMs) at = this.#move((at - 1) >> 1, at);
    for (let child = 2 * at + 1; child < heap.length; child = 2 * at + 1) {
      if (child + 1 < heap.length && (heap[child + 1] as Timer).dueMs < (heap[child] as Timer).dueMs) child += 1;
      if ((heap[child] as Timer).dueMs >= timer.dueMs) break;
      at = this.#move(child, at);
    }
    heap[at] = timer;
    timer.at = at;
  }

  /** Returns the index of the new hole. */
  #move(from: number, to: number): number {
    const timer = this.#heap[from] as Timer;
    this.#heap[to] = timer;
    timer.at = to;
    return from;
  }
}
