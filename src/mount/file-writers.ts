// Which programs have unpublished writes in one open file. Only their `close` publishes it: other processes close
// descriptors that they have merely inherited.

import type { KernelDevice } from './device.ts';

export class FileWriters {
  last: { readonly thread: number; readonly process: number } | undefined;
  readonly #device: Pick<KernelDevice, 'processOf'>;
  /** Processes that wrote before the last one. Most files never have any. */
  #earlier: Set<number> | undefined;

  constructor(device: Pick<KernelDevice, 'processOf'>) {
    this.#device = device;
  }

  add(thread: number): void {
    const { last } = this;
    if (last?.thread === thread) return;
    this.last = { thread, process: this.#device.processOf(thread) };
    if (last !== undefined) this.#earlier = (this.#earlier ?? new Set<number>()).add(last.process);
  }

  /** A file without a writer was only resized, by the program that closes it now. */
  has(thread: number): boolean {
    if (this.last === undefined || this.last.thread === thread) return true;
    const process = this.#device.processOf(thread);
    return this.last.process === process || this.#earlier?.has(process) === true;
  }

  onPublished(): void {
    this.#earlier = undefined;
  }
}
