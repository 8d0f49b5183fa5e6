// Detects when one file's failure would affect all others too (full disks, a quota, an unavailable cluster), so that
// thousands of files need not be tried one by one. When space is short, smaller files are still tried.

import { sleep } from '../../async/sleep.ts';
import type { Clock } from '../../base/clock.ts';
import { isOffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { exitStatus } from '../failure.ts';

interface FilterOptions<File> {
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
  readonly #affectsAllFiles: (error: unknown) => Promise<boolean>;
  #cause: { readonly error: unknown; readonly bytes: number } | undefined;
  #failures = 0;
  #nextProbeAt = 1;
  /** Waits since the cluster last responded. */
  #waits = 0;

  /** `affectsAllFiles` queries the cluster or the disk. */
  constructor(affectsAllFiles: (error: unknown) => Promise<boolean>) {
    this.#affectsAllFiles = affectsAllFiles;
  }

  /**
   * Yields the files that may succeed. Files that are bound to fail in the same way are reported without an attempt.
   */
  async *filterViable<File extends { readonly node: { readonly bytes: number } }>(
    files: AsyncIterable<File> | readonly File[],
    { failed, waitsMax, clock, signal }: FilterOptions<File>,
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
    if (await this.#affectsAllFiles(this.#cause?.error)) return;
    this.#waits = 0;
    this.reset();
  }

  /** The error that a file of this size would fail with, or undefined if it may succeed. */
  errorFor(bytes: number): unknown {
    return this.#cause !== undefined && bytes >= this.#cause.bytes ? this.#cause.error : undefined;
  }

  async recordFailure(error: unknown, bytes: number): Promise<void> {
    if (this.errorFor(bytes) !== undefined) return;
    this.#failures += 1;
    // Back off exponentially when only some files fail.
    if (this.#cause === undefined && this.#failures < this.#nextProbeAt) return;
    this.#nextProbeAt = this.#failures * 2;
    if (!(await this.#affectsAllFiles(error))) return;
    // A quota may limit inodes, in which case even an empty file exceeds it.
    const isOutOfSpace =
      isOffshoreError(error) && error.row.exit === exitStatus.noSpace && error.details['inodes'] === undefined;
    // Other failures may have been recorded in the meantime.
    this.#cause = { error, bytes: Math.min(isOutOfSpace ? bytes : 0, this.#cause?.bytes ?? Number.POSITIVE_INFINITY) };
  }

  /** Call before files are retried. */
  reset(): void {
    this.#cause = undefined;
    this.#failures = 0;
    this.#nextProbeAt = 1;
  }
}

function isOutage(error: unknown): boolean {
  return isOffshoreError(error) && error.row.exit === exitStatus.unavailable;
}
