// The keys of recently changed rows, so that a backup round need not read the whole state. Each batch of the store gets
// one local row that lists its keys, so the record survives whatever the state survives. It is not part of the state.

import { concatBytes } from '../../../base/bytes.ts';
import type { LogIndex } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import { localPrefix } from '../../kv/core/batch-chain.ts';
import type { KvEntry, KvReader, KvWrite } from '../../kv/kv.ts';
import { backupsOf } from '../core/backup/records.ts';
import { rootIno } from '../core/namespace/resolve.ts';
import { fromBytes, type Key, readU16, readU64, toBytes, u16, u64 } from '../core/records/key.ts';
import { standingTable } from '../core/records/records-names.ts';
import type { Rows } from '../core/records/tables.ts';

/** The batch that brought the state from `from` to `to`. `end` is the size of all keys that were recorded up to it. */
interface Batch {
  readonly from: number;
  readonly to: number;
  readonly end: number;
  /** Each is preceded by its length. */
  readonly keys: Uint8Array;
}

export interface ChangedPage {
  /** In key order. Later pages may repeat them. */
  readonly keys: readonly Key[];
  /** The index that the next page follows. */
  readonly through: LogIndex;
}

export class ChangedKeys {
  readonly #kv: KvReader;
  #unwritten = new Set<Key>();
  #deletions: readonly KvWrite[] = [];
  /** A scan that began before this index would step over the tombstones of the deleted rows. */
  #deletedThrough = 0;
  #start: number;
  #end: number;
  /** 0 while the cluster has no backup target. */
  #bytesMax = 0;

  static async open(kv: KvReader): Promise<ChangedKeys> {
    const edge = async (order: 'ascending' | 'descending') =>
      (await kv.page({ ...rangeAfter(0), order }, { entries: 1 })).map(toBatch)[0];
    const [first, last] = [await edge('ascending'), await edge('descending')];
    return new ChangedKeys(kv, { start: first === undefined ? 0 : first.end - first.keys.length, end: last?.end ?? 0 });
  }

  private constructor(kv: KvReader, { start, end }: { readonly start: number; readonly end: number }) {
    this.#kv = kv;
    this.#start = start;
    this.#end = end;
  }

  get isOverfull(): boolean {
    return this.#end - this.#start > this.#bytesMax;
  }

  /** `rows` includes the changes. */
  record(changes: readonly { readonly key: Key }[], rows: Rows): void {
    this.#bytesMax = backupsOf(rows).targets.length === 0 ? 0 : bytesMaxOf(rows);
    if (this.#bytesMax > 0) for (const { key } of changes) this.#unwritten.add(key);
  }

  /** Selects the oldest rows for the next batch to delete. */
  async trim(): Promise<void> {
    const rows = await this.#kv.page(rangeAfter(this.#deletedThrough), pageLimit());
    const last = rows.slice(-1).map(toBatch)[0];
    [this.#deletedThrough, this.#start] = [last?.to ?? this.#deletedThrough, last?.end ?? this.#end];
    this.#deletions = this.#deletions.concat(rows.map(({ key }) => ({ kind: 'delete', key })));
  }

  /** For the batch that is about to be written. */
  takeWrites({ from, to }: Pick<Batch, 'from' | 'to'>): readonly KvWrite[] {
    const deletions = this.#deletions;
    let keys = '';
    for (const key of this.#unwritten) keys += u16(key.length) + key;
    [this.#unwritten, this.#deletions] = [new Set(), []];
    if (this.#bytesMax === 0) return deletions;
    this.#end += keys.length;
    return [...deletions, { kind: 'put', key: rowKeyOf(to), value: toBytes(u64(from) + u64(this.#end) + keys) }];
  }
}

/** The first keys that changed after an index. Undefined if the record does not reach back to it, or has a gap. */
export async function readChangedKeys(reader: KvReader, after: LogIndex): Promise<ChangedPage | undefined> {
  const keys = new Set<Key>();
  let through: number = after;
  for (const batch of (await reader.page(rangeAfter(after), pageLimit())).map(toBatch)) {
    if (batch.from > through) return undefined;
    for (let at = 0, text = fromBytes(batch.keys); at < text.length; at += 2 + readU16(text, at))
      keys.add(text.slice(at + 2, at + 2 + readU16(text, at)) as Key);
    through = batch.to;
  }
  return through === after ? undefined : { keys: [...keys].sort(), through: through as LogIndex };
}

function bytesMaxOf(rows: Rows): number {
  const inodes = rows.get(standingTable, rootIno)?.tally?.treeInodes ?? 0;
  const share = inodes * limits.backupChangedBytesPerInode;
  return Math.min(Math.max(limits.backupChangedBytesMin, share), limits.backupChangedBytesMax);
}

function pageLimit(): { readonly entries: number; readonly bytes: number } {
  return { entries: 4096, bytes: limits.backupChangedPageBytes };
}

function rowKeyOf(index: number): Uint8Array {
  return concatBytes([localPrefix, toBytes(u64(index))]);
}

function rangeAfter(index: number): { readonly from: Uint8Array; readonly to: Uint8Array } {
  return { from: rowKeyOf(index + 1), to: rowKeyOf(Number.MAX_SAFE_INTEGER) };
}

function toBatch({ key, value }: KvEntry): Batch {
  const head = fromBytes(value.subarray(0, 16));
  const to = readU64(fromBytes(key), localPrefix.length);
  return { from: readU64(head, 0), to, end: readU64(head, 8), keys: value.subarray(16) };
}
