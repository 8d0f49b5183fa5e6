// The rate of a client's latest large request to each node, in one direction. A request is compared with those to other
// nodes, which share the client's link but not the node's problems.

import { limits } from '../base/limits.ts';

export class NodeRates {
  readonly #rates = new Map<unknown, { readonly bytesPerMs: number; readonly atMs: number }>();

  note(node: unknown, bytesPerMs: number, nowMs: number): void {
    this.#rates.set(node, { bytesPerMs, atMs: nowMs });
  }

  /** Undefined if no other node has been measured lately. */
  bestBesides(node: unknown, nowMs: number): number | undefined {
    this.forgetBefore(nowMs - limits.rateExpiryMs);
    let best: number | undefined;
    for (const [other, { bytesPerMs }] of this.#rates) if (other !== node) best = Math.max(best ?? 0, bytesPerMs);
    return best;
  }

  forgetBefore(ms: number): void {
    for (const [node, { atMs }] of this.#rates) if (atMs < ms) this.#rates.delete(node);
  }
}
