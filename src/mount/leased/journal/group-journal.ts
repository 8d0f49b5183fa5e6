// Keeps a copy of one open group in the journal of its lease. Each record is a delta from the previous record. After a
// failure it stops appending, and `fsync` waits for the group to be committed.

import { emptyBytes } from '../../../base/bytes.ts';
import { isOffshoreError } from '../../../base/errors.ts';
import { limits } from '../../../base/limits.ts';
import type { TreeLeaseHandle, JournalWriter } from '../../../client/tree-leases.ts';
import type { GroupedOperation } from '../../../model/operation.ts';
import { patchBetween } from '../../../model/patch.ts';
import { groupRecord } from '../../../protocol/journal-record.ts';
import { type ChangeGroup, writeBackInfoOf, type GroupedChange } from '../core/change-group.ts';
import { isInBuckets, pathsOf } from '../core/paths.ts';

export interface GroupJournalDeps {
  readonly lease: Pick<TreeLeaseHandle, 'hasJournal' | 'journalStream'>;
  readonly abandoned: AbortSignal;
}

/** A change as recorded in the journal. */
interface JournalCopy {
  readonly id: number;
  readonly operation: GroupedOperation;
}

export class GroupJournal {
  readonly #group: ChangeGroup;
  readonly #deps: GroupJournalDeps;
  readonly #journaled = new Map<GroupedChange, JournalCopy>();
  #nextId = 0;
  #synced = 0;
  /** Set once the journal may have records. */
  #stream: JournalWriter | undefined;
  #hasFailed = false;
  #appending: Promise<void> | undefined;

  constructor(group: ChangeGroup, deps: GroupJournalDeps) {
    this.#group = group;
    this.#deps = deps;
  }

  /** The number of the last change that is durable in the journal. */
  get synced(): number {
    return this.#synced;
  }

  /** Also true if an append has failed, since it may have taken effect. */
  get hasRecords(): boolean {
    return this.#stream !== undefined;
  }

  get isUsable(): boolean {
    return this.#deps.lease.hasJournal && !this.#hasFailed;
  }

  /** The group must not be committed before this settles: a record that arrived later would be replayed. */
  get idle(): Promise<void> | undefined {
    return this.#appending;
  }

  has(change: GroupedChange): boolean {
    return this.#journaled.has(change);
  }

  /** The changes that differ from the journal, and those that only the journal still has. */
  unsynced(changes: ReadonlySet<GroupedChange>): GroupedChange[] {
    return [
      ...[...this.#journaled.keys()].filter((change) => !changes.has(change)),
      ...[...changes].filter((change) => this.#journaled.get(change)?.operation !== change.operation),
    ];
  }

  /** Joins an append that is in flight, if any. `synced` and `isUsable` show the result. */
  append(): Promise<void> {
    this.#appending ??= this.#append().then((isDurable) => {
      this.#hasFailed = !isDurable;
      this.#appending = undefined;
    });
    return this.#appending;
  }

  /** The group was committed, which has removed its records. */
  supersede(): void {
    this.#stream = undefined;
    this.#journaled.clear();
  }

  /** For a group whose changes have cancelled each other, so that no commit removes its records. */
  async clear(): Promise<void> {
    await this.#stream?.clear(this.#deps.abandoned);
    this.supersede();
  }

  async #append(): Promise<boolean> {
    const { changes, last } = this.#group;
    const edits = this.unsynced(changes).map((change) => {
      const before = this.#journaled.get(change);
      const operation = changes.has(change) ? change.operation : undefined;
      return { change, id: before?.id ?? this.#nextId++, operation, before: contentOf(before?.operation) };
    });
    const newBytes = edits.reduce((sum, { operation, before }) => sum + contentOf(operation).length - before.length, 0);
    const paths = edits.flatMap(({ change }) => pathsOf(change.operation));
    if (newBytes > limits.journalRecordBytesMax || paths.some(isInBuckets)) return false;
    const record = groupRecord.encode(
      edits.map(({ change, id, operation, before }) => {
        if (operation === undefined) return { id };
        const steps = patchBetween({ before, after: contentOf(operation) });
        return { id, change: { operation, done: writeBackInfoOf(change), steps } };
      }),
    );
    if (record.length > limits.journalRecordBytesMax) return false;
    try {
      if (edits.length > 0) {
        this.#stream ??= this.#deps.lease.journalStream();
        await this.#stream.append(record, this.#deps.abandoned);
      }
    } catch (error) {
      if (!isOffshoreError(error)) throw error;
      return false;
    }
    for (const { change, id, operation } of edits) {
      if (operation === undefined) this.#journaled.delete(change);
      else this.#journaled.set(change, { id, operation });
    }
    this.#synced = last;
    return true;
  }
}

function contentOf(operation: GroupedOperation | undefined): Uint8Array {
  return operation?.kind === 'publish' && operation.content.kind === 'inline' ? operation.content.bytes : emptyBytes;
}
