// Detects when one file's failure would affect all others too (full disks, a quota, an unavailable cluster), so that
// thousands of files need not be tried one by one. When space is short, smaller files are still tried.

import { sleep } from '../../async/sleep.ts';
import type { Clock } from '../../base/clock.ts';
import { isOffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { exitStatus } from '../failure.ts';

interface Promising<File> {
  readonly failed: (file: File, error: unknown) => Promise<void>;
  /**
   * How many times to wait for an unavailable cluster before failing the next file. Zero while the file can still be
   * retried later.
   */
  readonly waitsMax: () => number;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

export class CommonCause {
  readonly #stopsAll: (error: unknown) => Promise<boolean>;
  #found: { readonly error: unknown; readonly bytes: number } | undefined;
  #failures = 0;
  #nextLook = 1;
  /** Waits since the cluster last responded. */
  #waits = 0;

  /** `stopsAll` queries the cluster or the disk. */
  constructor(stopsAll: (error: unknown) => Promise<boolean>) {
    this.#stopsAll = stopsAll;
  }

  /**
   * Yields the files that may succeed. Files that are bound to fail in the same way are reported without an attempt.
   */
  async *promising<File extends { readonly node: { readonly bytes: number } }>(
    files: AsyncIterable<File> | readonly File[],
    { failed, waitsMax, clock, signal }: Promising<File>,
  ): AsyncGenerator<File, void, undefined> {
    for await (const file of files) {
      while (this.#waits < waitsMax() && isOutage(this.errorFor(file.node.bytes))) await this.#wait(clock, signal);
      const error = this.errorFor(file.node.bytes);
      if (error === undefined) yield file;
      else await failed(file, error);
    }
  }

  async #wait(clock: Clock, signal: AbortSignal): Promise<void> {
    this.#waits += 1;
    await sleep(limits.outageRestMs, clock, signal);
    if (await this.#stopsAll(this.#found?.error)) return;
    this.#waits = 0;
    this.forget();
  }

  /** The error that a file of this size would fail with, or undefined if it may succeed. */
  errorFor(bytes: number): unknown {
    return this.#found !== undefined && bytes >= this.#found.bytes ? this.#found.error : undefined;
  }

  async failed(error: unknown, bytes: number): Promise<void> {
    if (this.errorFor(bytes) !== undefined) return;
    this.#failures += 1;
    // Back off exponentially when only some files fail.
    if (this.#found === undefined && this.#failures < this.#nextLook) return;
    this.#nextLook = this.#failures * 2;
    if (!(await this.#stopsAll(error))) return;
    // A quota may limit inodes, in which case even an empty file exceeds it.
    const isShort =
      isOffshoreError(error) && error.row.exit === exitStatus.noSpace && error.details['inodes'] === undefined;
    // Other failures may have been recorded in the meantime.
    this.#found = { error, bytes: Math.min(isShort ? bytes : 0, this.#found?.bytes ?? Number.POSITIVE_INFINITY) };
  }

  /** Call before files are retried. */
  forget(): void {
    this.#found = undefined;
    this.#failures = 0;
    this.#nextLook = 1;
  }
}

function isOutage(error: unknown): boolean {
  return isOffshoreError(error) && error.row.exit === exitStatus.unavailable;
}
