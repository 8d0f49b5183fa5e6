// LevelDB's MANIFEST (db/version_edit.cc): a log of edits whose sum is the set of tables that belong to the store. Tables beside it are
// remains: of a compaction that was cut off, or not yet removed. LevelDB ignores them when it opens, whatever is in them.

import { ByteReader, DecodeError } from '../../../base/codec.ts';
import { readLog } from './level-log.ts';

/** Numbers of the tables in use. Throws DecodeError on an edit that LevelDB does not write. */
export function liveTables(manifest: Uint8Array): ReadonlySet<number> {
  const live = new Set<number>();
  for (const record of readLog(manifest)) {
    const reader = new ByteReader(record);
    while (reader.remaining > 0) readField(reader, live);
  }
  return live;
}

function readField(reader: ByteReader, live: Set<number>): void {
  const tag = reader.varint();
  switch (tag) {
    // Name of the comparator.
    case 1: reader.bytes(); return;
    // Numbers: log, next file, last sequence, log before.
    case 2: case 3: case 4: case 9: reader.varint(); return;
    // Where the next compaction of a level begins.
    case 5: reader.varint(); reader.bytes(); return;
    // A table leaves a level. When it only moves, the same edit adds it again, later in the record.
    case 6: reader.varint(); live.delete(reader.varint()); return;
    case 7:
      reader.varint();
      live.add(reader.varint());
      reader.varint();
      reader.bytes();
      reader.bytes();
      return;
    default: throw new DecodeError('unknown field in a manifest edit');
  }
}
