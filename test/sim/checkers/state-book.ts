// What the log has decided about chunks, lists and seeders, read off the batches in which trackers write their states. Rows that another
// tracker wrote before are known already.

import { mustExist } from '../../../src/base/assert.ts';
import type { ChunkId, LogIndex, SeederId } from '../../../src/base/ids.ts';
import type { SeederInfo } from '../../../src/model/layout.ts';
import type { ClassCode } from '../../../src/model/storage-class.ts';
import { unsealValue } from '../../../src/storage/kv/core/seal.ts';
import type { KvWrite } from '../../../src/storage/kv/kv.ts';
import { bodyAt, fromBytes, readHex, readU16, readU32, tableAt } from '../../../src/storage/meta/core/records/key.ts';
import { seederTable } from '../../../src/storage/meta/core/records/records-cluster.ts';
import { chunkTable, type ChunkRow, type ClassChunk } from '../../../src/storage/meta/core/records/records-content.ts';
import { classTable, partitionTable } from '../../../src/storage/meta/core/records/records-data.ts';
import { progressTable } from '../../../src/storage/meta/core/records/records-local.ts';
import { hasTable } from '../../../src/storage/meta/core/state-hash.ts';
import { ListBook } from './list-book.ts';

interface Known<Row> {
  readonly index: LogIndex;
  readonly row: Row;
}

type Put = Extract<KvWrite, { kind: 'put' }>;

export interface KnownChunk extends ClassChunk {
  readonly row: ChunkRow;
}

const goneRow: ChunkRow = { count: 0, bytes: 0, feed: 'not-live' };

export class StateBook {
  readonly lists = new ListBook();
  readonly #chunks = new Map<string, Known<KnownChunk>>();
  /** Index of the latest condemnation, also of one that was forgotten. */
  readonly #condemned = new Map<string, LogIndex>();
  readonly #seeders = new Map<SeederId, Known<SeederInfo>>();

  /** Chunks whose rows this batch brought up to date. */
  take(writes: readonly KvWrite[]): readonly KnownChunk[] {
    // A batch can hold a buffered row and its successor. The last write of a key wins.
    const rows = [...new Map(writes.filter(({ key }) => hasTable(key)).map((write) => [fromBytes(write.key), write])).values()];
    const progress = rows.find(({ key }) => key[tableAt] === progressTable.number);
    if (progress?.kind !== 'put') return [];
    const { index } = progressTable.decode(valueOf(progress));
    const ofTable = (number: number): readonly KvWrite[] => rows.filter(({ key }) => key[tableAt] === number);
    // Lists after classes: how many partitions there are says what their numbers mean.
    for (const put of ofTable(classTable.number).filter(isPut)) this.lists.takeClass(index, readU16(bodyOf(put), 0) as ClassCode, classTable.decode(valueOf(put)).partitions);
    for (const put of ofTable(partitionTable.number).filter(isPut)) {
      const body = bodyOf(put);
      this.lists.takeLists(index, { classCode: readU16(body, 0) as ClassCode, partition: readU32(body, 2) }, partitionTable.decode(valueOf(put)));
    }
    for (const put of ofTable(seederTable.number).filter(isPut)) this.#takeSeeder(index, seederTable.decode(valueOf(put)));
    return ofTable(chunkTable.number).flatMap((write) => this.#takeChunk(index, write));
  }

  referenced(): readonly KnownChunk[] {
    return [...this.#chunks.values()].map(({ row }) => row).filter(({ row }) => row.count > 0);
  }

  /** Chunks that the feed calls live: those without references are among them until they are condemned. */
  live(): readonly KnownChunk[] {
    return [...this.#chunks.values()].map(({ row }) => row).filter(({ row }) => row.feed === 'live');
  }

  chunk(name: ClassChunk): ChunkRow | undefined {
    return this.#chunks.get(chunkName(name))?.row.row;
  }

  condemnedAt(name: ClassChunk): LogIndex | undefined {
    return this.#condemned.get(chunkName(name));
  }

  seeders(): readonly SeederInfo[] {
    return [...this.#seeders.values()].map(({ row }) => row);
  }

  #takeSeeder(index: LogIndex, row: SeederInfo): void {
    if ((this.#seeders.get(row.id)?.index ?? -1) < index) this.#seeders.set(row.id, { index, row });
  }

  #takeChunk(index: LogIndex, write: KvWrite): readonly KnownChunk[] {
    const body = bodyOf(write);
    const name = { classCode: readU16(body, 0) as ClassCode, chunk: readHex(body, 2, 32) as ChunkId };
    const row = isPut(write) ? chunkTable.decode(valueOf(write)) : goneRow;
    if (row.condemned !== undefined) this.#condemned.set(chunkName(name), Math.max(row.condemned, this.condemnedAt(name) ?? 0) as LogIndex);
    if ((this.#chunks.get(chunkName(name))?.index ?? -1) >= index) return [];
    const known = { ...name, row };
    this.#chunks.set(chunkName(name), { index, row: known });
    return [known];
  }
}

function chunkName({ classCode, chunk }: ClassChunk): string {
  return `${classCode}/${chunk}`;
}

function isPut(write: KvWrite): write is Put {
  return write.kind === 'put';
}

function bodyOf({ key }: KvWrite): string {
  return fromBytes(key).slice(bodyAt);
}

function valueOf({ key, value }: Put): Uint8Array {
  return mustExist(unsealValue(key, value), 'what a tracker writes is sealed');
}
