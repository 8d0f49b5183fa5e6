// Publishes what a program has written to a file that it keeps open (docs/decisions/0309). A failure never discards
// anything: the writes stay in the draft, the attempt is repeated, and `fsync` and `close` report the error.

import { AssertionError } from '../base/assert.ts';
import type { CancelTimer } from '../base/clock.ts';
import { ignoreOffshoreError, isOffshoreError, messageOf } from '../base/errors.ts';
import { limits } from '../base/limits.ts';
import type { FileDraft } from '../client/remote-files.ts';
import type { NodeInfo } from '../model/node-info.ts';
import { bucketsName, hasAttribute, s3Attributes } from '../model/s3.ts';
import type { KernelNode } from './core/node-table.ts';
import { isInBuckets } from './leased/core/paths.ts';
import { isNameless } from './locator.ts';
import type { MountContext } from './mount-context.ts';
import { salvage } from './salvage.ts';

export interface WrittenFile {
  readonly node: KernelNode;
  readonly isAhead: boolean;
  readonly isRemoved: boolean;
  publish(): Promise<void>;
}

const refusals = ['permission-denied', 'key-refused', 'quota-exceeded'] as const;

export class WriteBack {
  /** The trackers have refused the writes, so no more may be accepted until they are published. */
  isRefused = false;
  readonly #file: WrittenFile;
  readonly #context: MountContext;
  #cancel: CancelTimer | undefined;
  #hasWarned = false;

  constructor(file: WrittenFile, context: MountContext) {
    this.#file = file;
    this.#context = context;
  }

  /** Call for each change. */
  schedule(): void {
    this.#cancel ??= this.#context.deps.clock.schedule(limits.mountWriteBackMs, () => void this.#run());
  }

  /** Nothing is left to publish. */
  reset(): void {
    this.#cancel?.();
    this.#cancel = undefined;
    this.isRefused = false;
    this.#hasWarned = false;
  }

  /** For writes that no program is waiting for. */
  warn(error: unknown, outcome: 'will try again' | 'its last writes are lost'): void {
    const path = this.#context.table.lastPathOf(this.#file.node);
    this.#context.deps.warn(`could not save ${path}: ${messageOf(error)} (${outcome})`);
  }

  /** Call when the last writer has left writes that could not be published, although nothing failed. */
  async maybeSalvage(draft: FileDraft, info: NodeInfo): Promise<void> {
    const { table, direct, deps, forever } = this.#context;
    const { node, isRemoved } = this.#file;
    // A program that removes its own temporary file wants no copy.
    if (isRemoved || draft.bytes === 0 || table.pathOf(node) !== undefined) return;
    const lastPath = table.lastPathOf(node);
    const path = await salvage({ lastPath, info, draft }, direct, forever);
    deps.warn(`another client removed ${lastPath} while it was being written; \`trash restore ${path}\` recovers it`);
  }

  async #run(): Promise<void> {
    const timer = this.#cancel;
    try {
      if (!this.#file.isRemoved && !(await this.#isUnderObjectLock())) await this.#file.publish();
    } catch (error) {
      if (error instanceof AssertionError) throw error;
      if (this.#cancel !== timer) return;
      this.isRefused = isNameless(error) || refusals.some((code) => isOffshoreError(error, code));
      if (!this.#hasWarned) this.warn(error, 'will try again');
      this.#hasWarned = true;
    }
    if (this.#cancel === timer) this.#cancel = undefined;
    if (this.#file.isAhead) this.schedule();
    // The change is old enough, and must not wait for its group to fill.
    else await this.#context.held?.flushGroups().catch(ignoreOffshoreError);
  }

  /** There the first version with data is locked, so it must be the whole file. */
  async #isUnderObjectLock(): Promise<boolean> {
    const { table, deps, forever } = this.#context;
    const path = table.lastPathOf(this.#file.node);
    const [, , bucket, name] = path.split('/');
    if (!isInBuckets(path) || name === undefined) return false;
    // A user who cannot list the bucket does not see its settings. Its parent is marked if any bucket has object lock.
    for (const directory of [`/${bucketsName}/${bucket}`, `/${bucketsName}`]) {
      const info = await deps.remote.stat(directory, 'never', forever).catch(ignoreOffshoreError);
      if (info === undefined) return false;
      if (info.children !== undefined) return hasAttribute(info, s3Attributes.lock);
    }
    return true;
  }
}
