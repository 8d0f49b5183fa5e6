// The rate of a client's latest large request to each node, in one direction. A request is compared with those to other
// nodes, which share the client's link but not the node's problems.

import { limits } from '../base/limits.ts';
import type { Progress } from './progress.ts';

interface Sample {
  readonly bytesPerMs: number;
  readonly atMs: number;
  readonly movedMs: number;
  /** It has been moving for a while, so its rate is not just the latency of its node. */
  readonly isSteady: boolean;
}

const slowBytesPerMs = limits.chunkBytesMax / limits.slowChunkMs;

export class NodeRates {
  /** How long a request may be silent on a full link. It leaves time for another one. */
  readonly crowdedSilenceMs: number;
  readonly #samples = new Map<unknown, Sample>();

  /** `patienceMs`: how long the callers wait in all. */
  constructor(patienceMs: number) {
    this.crowdedSilenceMs = Math.min(limits.crowdedSilenceMsMax, patienceMs / 3);
  }

  note(node: unknown, progress: Progress, nowMs: number): void {
    const isSteady = progress.lastMs - progress.firstMs >= limits.raceMsMin;
    this.#samples.set(node, {
      bytesPerMs: progress.bytesPerMs(nowMs),
      atMs: nowMs,
      movedMs: progress.lastMs,
      isSteady,
    });
  }

  /** The median, or the higher of two. Undefined if no other node has been measured lately. */
  usualBesides(node: unknown, nowMs: number): number | undefined {
    this.forgetBefore(nowMs - limits.rateExpiryMs);
    const rates = this.#besides(node).map(({ bytesPerMs }) => bytesPerMs);
    return rates.sort((left, right) => left - right)[Math.floor(rates.length / 2)];
  }

  /** Whether requests to other nodes are filling a slow link. */
  isCrowdedFor(node: unknown, nowMs: number): boolean {
    const moving = this.#besides(node).filter(({ movedMs }) => nowMs - movedMs < limits.recentRateMs);
    return moving.some(({ isSteady }) => isSteady) && moving.every(({ bytesPerMs }) => bytesPerMs < slowBytesPerMs);
  }

  forgetBefore(ms: number): void {
    for (const [node, { atMs }] of this.#samples) if (atMs < ms) this.#samples.delete(node);
  }

  #besides(node: unknown): Sample[] {
    return [...this.#samples].filter(([other]) => other !== node).map(([, sample]) => sample);
  }
}
