// The least heap that a node had in a round, buffers included, which is what it needs: the rest is garbage that waits for its collector, and may be four
// times as much.

import { MiB } from '../../src/base/limits.ts';
import type { LiveCluster } from '../cluster/live-cluster.ts';
import { rest } from './saboteur.ts';

/** Collections of everything are a minute apart or so. */
const lookMs = 3000;

export class HeapFloor {
  readonly #nodes: readonly string[];
  readonly #cluster: LiveCluster;
  readonly #leastMiB = new Map<string, number>();

  constructor(options: { readonly nodes: readonly string[] }, deps: { readonly cluster: LiveCluster }) {
    this.#nodes = options.nodes;
    this.#cluster = deps.cluster;
  }

  async run(signal: AbortSignal): Promise<void> {
    this.#leastMiB.clear();
    while (!signal.aborted) {
      await Promise.all(this.#nodes.map((node) => this.#look(node)));
      await rest(lookMs, signal);
    }
  }

  /** Undefined for nodes that are not looked at. */
  of(node: string): number | undefined {
    return this.#leastMiB.get(node);
  }

  async #look(node: string): Promise<void> {
    const metrics = await this.#cluster.get(node, '/metrics', AbortSignal.timeout(lookMs)).catch(() => '');
    const [heap, buffers] = [/^nodejs_heap_size_used_bytes (\S+)$/m, /^nodejs_external_memory_bytes (\S+)$/m].map((pattern) => Number(pattern.exec(metrics)?.[1]) / MiB);
    // A busy node answers the next time.
    if (heap !== undefined && buffers !== undefined && heap + buffers > 0) this.#leastMiB.set(node, Math.min(this.of(node) ?? Infinity, heap + buffers));
  }
}
