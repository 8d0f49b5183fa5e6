// The files of one leased tree that have a stream in its journal. Each is published within a second, and before the
// lease is released.

import { onAbort } from '../../../async/abort.ts';
import { unlessStalled } from '../../../async/deadline.ts';
import type { CancelTimer, Clock } from '../../../base/clock.ts';
import type { ErrorCodeName } from '../../../base/error-codes.ts';
import { ignoreOffshoreError, isOffshoreError, OffshoreError } from '../../../base/errors.ts';
import type { Ino } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import type { TreeLeaseHandle, JournalWriter } from '../../../client/tree-leases.ts';
import type { JournaledFile } from '../../../model/tree-lease.ts';
import type { DraftOwner } from '../mount-draft.ts';

export interface SyncedFilesDeps {
  readonly lease: Pick<TreeLeaseHandle, 'hasJournal' | 'journalStream' | 'forfeit'>;
  readonly clock: Clock;
  readonly leaseSignal: AbortSignal;
  /** Commits the other changes of the tree. */
  readonly flushTree: () => Promise<void>;
}

interface SyncedFile {
  readonly owner: DraftOwner;
  readonly stream: JournalWriter;
  /** Flushes that wait for it. */
  readonly waiters: Set<() => void>;
  cancelTimer: CancelTimer;
  /** When its draft first failed with one of `draftFaults`. */
  firstFailureMs?: number;
}

/** The draft itself cannot be published, for example because chunks that it stored long ago were collected. */
const draftFaults: readonly ErrorCodeName[] = ['chunk-unreachable', 'chunk-corrupt', 'changed', 'precondition-failed'];

export class SyncedFiles {
  readonly #deps: SyncedFilesDeps;
  readonly #files = new Map<Ino, SyncedFile>();
  #isForfeited = false;

  constructor(deps: SyncedFilesDeps) {
    this.#deps = deps;
    onAbort(deps.leaseSignal, () => {
      for (const [ino, { owner }] of this.#files) {
        this.remove(ino);
        // The next `fsync` or `close` of the file reports a failure.
        owner.discardSynced().catch(ignoreOffshoreError);
      }
    });
  }

  get isUsable(): boolean {
    return this.#deps.lease.hasJournal && !this.#isForfeited;
  }

  get isEmpty(): boolean {
    return this.#files.size === 0;
  }

  get isForfeited(): boolean {
    return this.#isForfeited;
  }

  has(ino: Ino): boolean {
    return this.#files.has(ino);
  }

  /** After this call the file has a stream, even if the call throws. */
  append(file: JournaledFile, record: Uint8Array, owner: DraftOwner): Promise<void> {
    const { lease, clock, leaseSignal } = this.#deps;
    const { ino } = file;
    const stream = this.#files.get(ino)?.stream ?? lease.journalStream();
    if (!this.has(ino)) this.#files.set(ino, { owner, stream, waiters: new Set(), cancelTimer: this.#flushLater(ino) });
    return unlessStalled(leaseSignal, limits.requestTimeoutMs, clock, (signal) => stream.append(record, signal, file));
  }

  /** The file was published. */
  remove(ino: Ino): void {
    const file = this.#files.get(ino);
    this.#files.delete(ino);
    file?.cancelTimer();
    for (const wake of file?.waiters ?? []) wake();
  }

  /** The draft of the file was dropped, so only the leader can still publish its records. */
  abandon(ino: Ino): void {
    if (this.#files.get(ino)?.owner.isRemoved === false) this.forfeit(new OffshoreError('lease-lost', { ino }));
    this.remove(ino);
  }

  /** Gives up the lease, and leaves the records for the leader to replay. */
  forfeit(reason: OffshoreError): void {
    if (this.#isForfeited) return;
    this.#isForfeited = true;
    void this.#deps.lease.forfeit(reason, this.#deps.flushTree());
  }

  async flush(): Promise<void> {
    await Promise.all([...this.#files.keys()].map((ino) => this.flushOne(ino)));
  }

  async flushOne(ino: Ino): Promise<void> {
    const file = this.#files.get(ino);
    if (file === undefined) return;
    // Another call of the owner may publish first, and the call after that may wait for the end of the lease.
    let wake = (): void => undefined;
    await new Promise<void>((resolve, reject) => {
      wake = resolve;
      file.waiters.add(wake);
      file.owner.publishSynced().then(resolve, reject);
    }).finally(() => file.waiters.delete(wake));
    // A removed file cannot be published, and a replay skips it.
    if (file.owner.isRemoved) this.remove(ino);
  }

  #flushLater(ino: Ino): CancelTimer {
    return this.#deps.clock.schedule(limits.mountTellMsMax, () => {
      const file = this.#files.get(ino);
      this.flushOne(ino).catch((error: unknown) => {
        if (!isOffshoreError(error)) throw error;
        if (file === undefined || this.#files.get(ino) !== file) return;
        file.cancelTimer = this.#flushLater(ino);
        if (draftFaults.includes(error.code)) this.#maybeForfeit(file, error);
      });
    });
  }

  /** The leader needs only the records. Retrying forever would block every program in the tree. */
  #maybeForfeit(file: SyncedFile, error: OffshoreError): void {
    const nowMs = this.#deps.clock.monotonicMs();
    file.firstFailureMs ??= nowMs;
    if (nowMs - file.firstFailureMs >= limits.requestTimeoutMs) this.forfeit(error);
  }
}
