// The records that this tracker keeps as a witness, in a store of their own (docs/formats.md, "Journal records").

import type { Ino, LogIndex } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import type { WitnessedStream } from '../../../model/tree-lease.ts';
import type { NumberedRecord, WitnessRequest } from '../../../protocol/witness-api.ts';
import type { Kv } from '../../../storage/kv/kv.ts';
import { fromBytes, readU64, toBytes, u64 } from '../../../storage/meta/core/records/key.ts';

interface StoredStream {
  readonly stream: WitnessedStream;
  /** The length of each record, by record number. */
  readonly lengths: Map<number, number>;
  bytes: number;
}

export class WitnessStore {
  readonly #kv: Kv;
  /** By key prefix. */
  readonly #streams = new Map<string, StoredStream>();

  private constructor(kv: Kv) {
    this.#kv = kv;
  }

  /** Takes ownership of `kv`. */
  static async open(kv: Kv): Promise<WitnessStore> {
    const store = new WitnessStore(kv);
    for (let from = ''; ; ) {
      const limit = { entries: limits.journalRecordsMax, bytes: limits.journalBytesMax };
      const rows = await kv.page({ from: toBytes(from) }, limit);
      if (rows.length === 0) return store;
      for (const { key, value } of rows) {
        const text = fromBytes(key);
        const [top, file, opened] = [readU64(text, 1) as Ino, readU64(text, 9) as Ino, readU64(text, 17) as LogIndex];
        store.#track({ top, file, opened, number: readU64(text, 25), record: value });
        from = `${text}\0`;
      }
    }
  }

  /** Whether the lease stays within the bounds of a journal. */
  hasCapacity({ top, record }: WitnessRequest): boolean {
    let records = 1;
    let bytes = record.length;
    for (const stored of this.#streams.values()) {
      if (stored.stream.top !== top) continue;
      records += stored.lengths.size;
      bytes += stored.bytes;
    }
    return records <= limits.journalRecordsMax && bytes <= limits.journalBytesMax;
  }

  /** Durable when it resolves. */
  put(request: WitnessRequest): Promise<void> {
    const key = toBytes(this.#track(request) + u64(request.number));
    return this.#kv.write([{ kind: 'put', key, value: request.record }], 'synced');
  }

  /** Includes the records whose `put` has begun. */
  async read(stream: WitnessedStream): Promise<readonly NumberedRecord[]> {
    // The store keeps the order of writes.
    await this.#kv.write([], 'synced');
    const prefix = keyPrefixOf(stream);
    const range = { from: toBytes(prefix), to: toBytes(`${prefix}\xff`) };
    const rows = await this.#kv.page(range, { entries: limits.journalRecordsMax });
    return rows.map(({ key, value }) => ({ number: readU64(fromBytes(key), prefix.length), record: value }));
  }

  /** Undefined if there is nothing to remove. */
  drop(hasEnded: (stream: WitnessedStream) => boolean): Promise<void> | undefined {
    const keys: string[] = [];
    for (const [prefix, { stream, lengths }] of this.#streams) {
      if (!hasEnded(stream)) continue;
      this.#streams.delete(prefix);
      for (const number of lengths.keys()) keys.push(prefix + u64(number));
    }
    if (keys.length === 0) return undefined;
    const writes = keys.map((key) => ({ kind: 'delete', key: toBytes(key) }) as const);
    // A lost batch before a synced one would make the whole store refuse to open.
    return this.#kv.write(writes, 'synced');
  }

  close(): Promise<void> {
    return this.#kv.close();
  }

  #track(request: WitnessRequest): string {
    const { top, file, opened, number, record } = request;
    const prefix = keyPrefixOf(request);
    const stored = this.#streams.get(prefix) ?? { stream: { top, file, opened }, lengths: new Map(), bytes: 0 };
    this.#streams.set(prefix, stored);
    stored.bytes += record.length - (stored.lengths.get(number) ?? 0);
    stored.lengths.set(number, record.length);
    return prefix;
  }
}

function keyPrefixOf({ top, file, opened }: WitnessedStream): string {
  return `w${u64(top)}${u64(file)}${u64(opened)}`;
}
