// Records of named snapshots: the list of them, and what only they still show.

import { DecodeError } from '../../../../base/codec.ts';
import type { Ino, LogIndex, WallMillis } from '../../../../base/ids.ts';
import type { Snapshot } from '../../../../model/history.ts';
import type { KeptVersion } from '../command.ts';
import { readU64, readUtf8, u64 } from './key.ts';
import { openRecord, readSigned, record, sinceIn, writeSigned } from './record-parts.ts';
import { factTable } from './records-facts.ts';
import { historyTable, type RecordName } from './records-names.ts';
import { type Table, tableNumbers } from './tables.ts';

/** In order of indexes: one short row, because every version that is pruned is compared with all of them. */
export const snapshotsFact = factTable<readonly Snapshot[]>(
  11,
  (writer, rows) => {
    writer.varint(rows.length);
    for (const row of rows) writeSigned(writer.text(row.name).varint(row.index).text(row.user), row.wallMs);
  },
  (reader) => reader.list(4, () => {
    const head = { name: reader.text(), index: reader.varint() as LogIndex, user: reader.text() };
    return { ...head, wallMs: readSigned(reader) as WallMillis };
  }),
);

/** Versions that would be gone, by the newest snapshot that shows them. */
export const keptTable: Table<KeptVersion, true> = {
  number: tableNumbers.kept,
  key: (name) => u64(name.snapshot) + historyTable.key(name.version),
  encode: () => record(1).finishIfSound(),
  decode: (bytes) => {
    openRecord(bytes).end();
    return true;
  },
};

/** What the body of a key names. */
export function keptIn(body: string): KeptVersion {
  const end = body.length - 12;
  return { snapshot: readU64(body, 0) as LogIndex, version: { of: recordIn(body, end), until: sinceIn(body, end) } };
}

function recordIn(body: string, end: number): RecordName {
  const owner = readU64(body, 9) as Ino;
  switch (body.charCodeAt(8)) {
    case tableNumbers.inode: return { kind: 'inode', ino: owner };
    case tableNumbers.dirent: return { kind: 'dirent', parent: owner, name: readUtf8(body, 17, end - 1) };
    default: throw new DecodeError('unknown kind of history record');
  }
}
