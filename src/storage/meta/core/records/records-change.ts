// The changes table: who changed what and when, one row an operation, in the order of the log.

import { type ByteReader, type ByteWriter, DecodeError } from '../../../../base/codec.ts';
import type { ClusterAge, Ino, WallMillis } from '../../../../base/ids.ts';
import type { OperationId, OperationKind } from '../../../../model/operation.ts';
import { hex, u32, u64 } from './key.ts';
import { isFormTag, operationTags } from '../codec/operation-codec.ts';
import { openRecord, readHexField, readSigned, readSince, readVariant, record, writeHex, writeSigned, writeSince, type Since } from './record-parts.ts';
import type { RecordName } from './records-names.ts';
import { type Table, tableNumbers } from './tables.ts';

/** One row an operation that changed the namespace: serves `log`, `watch`, `undo` and pruning. `records` name every versioned record it wrote. */
export interface ChangeRow {
  readonly operation: OperationId;
  readonly user: string;
  readonly wallMs: WallMillis;
  readonly age: ClusterAge;
  readonly what: OperationKind;
  readonly ino: Ino;
  readonly paths: readonly string[];
  /** Of a rename: two names changed places. */
  readonly exchanged?: true;
  readonly records: readonly RecordName[];
  /** The change that this one took back. */
  readonly undoes?: Since;
  /** The key or link that asked for it. Level 4. */
  readonly key?: string;
}

export const changeTable: Table<Since, ChangeRow> = {
  number: tableNumbers.change,
  key: (name) => u64(name.index) + u32(name.position),
  encode: encodeChange,
  decode: decodeChange,
};

/** What one shell command did, as far as it is remembered. */
export interface OperationRow {
  readonly first: Since;
  readonly last: Since;
  /** Those that still have their history. */
  readonly changes: number;
  /** Those that lost it: an operation is taken back whole or not at all. */
  readonly pruned: number;
  /** The operation that it took back, and the one that took it back. */
  readonly undoes?: OperationId;
  readonly undoneBy?: OperationId;
}

export const operationTable: Table<OperationId, OperationRow> = {
  number: tableNumbers.operation,
  key: (operation) => hex(operation),
  encode: (row) => {
    const writer = record(32);
    writeSince(writer, row.first);
    writeSince(writer, row.last);
    writer.varint(row.changes).varint(row.pruned).u8((row.undoes === undefined ? 0 : 1) + (row.undoneBy === undefined ? 0 : 2));
    if (row.undoes !== undefined) writeHex(writer, row.undoes);
    if (row.undoneBy !== undefined) writeHex(writer, row.undoneBy);
    return writer.finishIfSound();
  },
  decode: (bytes) => {
    const reader = openRecord(bytes);
    const head = { first: readSince(reader), last: readSince(reader), changes: reader.varint(), pruned: reader.varint() };
    const parts = reader.u8();
    if (parts > 3) throw new DecodeError('unknown flags in an operation row');
    const row = {
      ...head, ...((parts & 1) === 0 ? {} : { undoes: readHexField(reader, 16) as OperationId }), ...((parts & 2) === 0 ? {} : { undoneBy: readHexField(reader, 16) as OperationId }),
    };
    reader.end();
    return row;
  },
};

function encodeChange(row: ChangeRow): Uint8Array | undefined {
  const writer = record(160);
  writeHex(writer, row.operation);
  writer.text(row.user);
  writeSigned(writer, row.wallMs);
  writer.varint(row.age).u8(operationTags.indexOf(row.exchanged === true ? 'exchange' : row.what)).varint(row.ino).varint(row.paths.length);
  for (const path of row.paths) writer.text(path);
  writer.varint(row.records.length);
  for (const each of row.records) writeRecordName(writer, each);
  writer.u8((row.undoes === undefined ? 0 : 1) + (row.key === undefined ? 0 : 2));
  if (row.undoes !== undefined) writeSince(writer, row.undoes);
  if (row.key !== undefined) writer.text(row.key);
  return writer.finishIfSound();
}

function decodeChange(bytes: Uint8Array): ChangeRow {
  const reader = openRecord(bytes);
  const head = {
    operation: readHexField(reader, 16) as OperationId, user: reader.text(), wallMs: readSigned(reader) as WallMillis, age: reader.varint() as ClusterAge,
    ...readWhat(reader), ino: reader.varint() as Ino,
  };
  const paths = reader.list(1, () => reader.text());
  const records = reader.list(2, () => readRecordName(reader));
  const parts = reader.u8();
  if (parts > 3) throw new DecodeError('unknown flags in a change row');
  const undoes = (parts & 1) === 0 ? {} : { undoes: readSince(reader) };
  const key = (parts & 2) === 0 ? {} : { key: reader.text() };
  reader.end();
  return { ...head, paths, records, ...undoes, ...key };
}

function readWhat(reader: ByteReader): Pick<ChangeRow, 'what' | 'exchanged'> {
  const what = readVariant(reader, operationTags);
  if (what === 'exchange') return { what: 'rename', exchanged: true };
  if (isFormTag(what)) throw new DecodeError('a change must have the tag of a single operation without options');
  return { what };
}

export function writeRecordName(writer: ByteWriter, name: RecordName): void {
  if (name.kind === 'inode') writer.u8(0).varint(name.ino);
  else writer.u8(1).varint(name.parent).text(name.name);
}

export function readRecordName(reader: ByteReader): RecordName {
  const kind = readVariant(reader, ['inode', 'dirent'] as const);
  if (kind === 'inode') return { kind, ino: reader.varint() as Ino };
  return { kind, parent: reader.varint() as Ino, name: reader.text() };
}
