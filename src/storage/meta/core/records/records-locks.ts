// Rows of advisory locks: one a path that somebody holds. No version, no history.

import type { ClusterAge, LogIndex } from '../../../../base/ids.ts';
import type { LockMode } from '../../../../model/lock.ts';
import { utf8 } from './key.ts';
import { openRecord, readHexField, readVariant, record, writeHex } from './record-parts.ts';
import { type Table, tableNumbers } from './tables.ts';

export interface LockHold {
  /** 32 hex digits that the holder drew. */
  readonly owner: string;
  readonly user: string;
  readonly mode: LockMode;
  readonly taken: LogIndex;
  readonly renewed: ClusterAge;
}

export const lockModes = ['exclusive', 'shared'] as const satisfies readonly LockMode[];

/** By path, in order of taking. A row has at least one holder. */
export const lockTable: Table<string, readonly LockHold[]> = {
  number: tableNumbers.lock,
  key: (path) => utf8(path),
  encode: (row) => {
    const writer = record(16 + 48 * row.length).varint(row.length);
    for (const hold of row) {
      writeHex(writer, hold.owner);
      writer.text(hold.user).u8(lockModes.indexOf(hold.mode)).varint(hold.taken).varint(hold.renewed);
    }
    return writer.finishIfSound();
  },
  decode: (bytes) => {
    const reader = openRecord(bytes);
    const row = reader.list(20, (): LockHold => ({
      owner: readHexField(reader, 16), user: reader.text(), mode: readVariant(reader, lockModes), taken: reader.varint() as LogIndex, renewed: reader.varint() as ClusterAge,
    }));
    reader.end();
    return row;
  },
};

/** How many paths are locked. */
export const lockCountTable: Table<'only', number> = {
  number: tableNumbers.lockCount,
  key: () => '',
  encode: (count) => record(4).varint(count).finishIfSound(),
  decode: (bytes) => {
    const reader = openRecord(bytes);
    const count = reader.varint();
    reader.end();
    return count;
  },
};
