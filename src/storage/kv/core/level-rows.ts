// Reads the rows of LevelDB's tables and write-ahead logs without LevelDB, and skips every block whose checksum fails.

import { emptyBytes, concatBytes } from '../../../base/bytes.ts';
import { ByteReader, DecodeError } from '../../../base/codec.ts';
import { readU32 } from './level-checksum.ts';
import { readLog } from './level-log.ts';
import { handlesIn, mustReadBlock, readFooter, footerBytes } from './level-table.ts';

export interface LevelRow {
  readonly key: Uint8Array;
  /** Undefined for a deletion. */
  readonly value: Uint8Array | undefined;
  /** Of two rows with one key, the one with the higher number counts. */
  readonly sequence: number;
}

export function tableRows(file: Uint8Array): readonly LevelRow[] {
  const handles = unlessDamaged(() => handlesIn(mustReadBlock(file, readFooter(file.subarray(-footerBytes)).index)));
  return handles.flatMap((handle) => unlessDamaged(() => blockRows(mustReadBlock(file, handle))));
}

/** The batches, oldest first. */
export function logBatches(file: Uint8Array): readonly (readonly LevelRow[])[] {
  return readLog(file).map((record) => unlessDamaged(() => batchRows(record)));
}

function blockRows(block: Uint8Array): readonly LevelRow[] {
  const reader = new ByteReader(block.subarray(0, block.length - 4 * (readU32(block, block.length - 4) + 1)));
  const rows: LevelRow[] = [];
  for (let key: Uint8Array = emptyBytes; reader.remaining > 0; ) {
    const [shared, own, valueBytes] = [reader.varint(), reader.varint(), reader.varint()];
    key = concatBytes([key.subarray(0, shared), reader.raw(own)]);
    const value = reader.raw(valueBytes);
    // A key ends with one byte for its kind and seven for its sequence number.
    const kind = key[key.length - 8];
    rows.push({
      key: key.subarray(0, -8),
      value: kind === 1 ? value : undefined,
      sequence: littleEndian(key.subarray(-7)),
    });
  }
  return rows;
}

function batchRows(record: Uint8Array): readonly LevelRow[] {
  const reader = new ByteReader(record);
  const first = littleEndian(reader.raw(8));
  reader.raw(4);
  const rows: LevelRow[] = [];
  while (reader.remaining > 0) {
    const [kind, key] = [reader.u8(), reader.bytes()];
    rows.push({ key, value: kind === 1 ? reader.bytes() : undefined, sequence: first + rows.length });
  }
  return rows;
}

function littleEndian(bytes: Uint8Array): number {
  return bytes.reduceRight((sum, byte) => sum * 256 + byte, 0);
}

function unlessDamaged<Item>(read: () => readonly Item[]): readonly Item[] {
  try {
    return read();
  } catch (error) {
    if (error instanceof DecodeError) return [];
    throw error;
  }
}
