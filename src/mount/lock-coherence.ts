// The cache coherence that a cluster lock guarantees: a new holder sees everything that was published before the lock
// was released, and writes made under the lock are published before another machine acquires it.

import type { KernelNode } from './core/node-table.ts';
import type { FileCalls } from './file-calls.ts';
import { ignoreNameless } from './locator.ts';
import type { MountContext } from './mount-context.ts';

export class LockCoherence {
  readonly #context: MountContext;
  readonly #files: FileCalls;

  constructor(context: MountContext, files: FileCalls) {
    this.#context = context;
    this.#files = files;
  }

  /** Refreshes names, attributes, the locked file and every file that is open for writing. */
  async catchUp(locked: ReadonlySet<KernelNode>, signal: AbortSignal): Promise<void> {
    // If the last holder has died, this read makes the leader replay its journal.
    await Promise.all([...locked].map((node) => this.#triggerReplay(node, signal)));
    await this.#context.waitForWatch(signal);
    // A file that a program is writing without a lock keeps its local state until the write is complete.
    const written = [...this.#files.all].filter(({ writers, isAhead }) => writers > 0 && !isAhead);
    await Promise.all(
      [...new Set([...locked, ...written.map(({ node }) => node)])].map((node) => this.refresh(node, signal)),
    );
    await this.#context.told;
  }

  /** Switches the node's readers to the newest version. */
  async refresh(node: KernelNode, signal: AbortSignal): Promise<void> {
    const file = this.#files.of(node);
    if (file === undefined) return;
    // Writes made without a lock are applied on top of other clients' writes.
    if (file.isAhead) await file.publish().catch(ignoreNameless);
    const newest = await this.#context.open(node, signal).catch(ignoreNameless);
    if (newest === undefined || newest.node.contentId === node.info.contentId) return;
    await file.show(newest);
    node.cached = undefined;
    void this.#context.forgetPages(node, 0);
  }

  /** Publishes the locked file, and every other file that these processes wrote. */
  async publish(locked: ReadonlySet<KernelNode>, processes: ReadonlySet<number>): Promise<void> {
    for (const file of [...this.#files.all]) {
      if (locked.has(file.node)) await file.publish().catch(ignoreNameless);
      for (const process of processes) await file.flush(process).catch(ignoreNameless);
    }
    // Other clients see the changes only once they are committed.
    await this.#context.held?.flush();
  }

  async #triggerReplay(node: KernelNode, signal: AbortSignal): Promise<void> {
    const { locator } = this.#context;
    await locator.at(node, (path) => locator.statAt(node, path, signal), signal).catch(ignoreNameless);
  }
}
