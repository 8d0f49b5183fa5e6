// The format of a prewritten file (docs/formats.md, "Prewritten file 1"). The file is reused without being cleared, so
// a record counts only if it has the store's salt, which no user knows, and the current generation.

import { crc32 } from 'node:zlib';
import { equalBytes } from '../../base/bytes.ts';
import { ByteReader, ByteWriter } from '../../base/codec.ts';
import type { KvWrite } from './kv.ts';

export const prewrittenName = 'prewritten';
/** The key of the store's `Generation`. */
export const generationKey = Uint8Array.of(0, 1);

export interface Generation {
  readonly salt: Uint8Array;
  readonly number: number;
}

export interface FoundRecords {
  /** The intact records of the newest generation that is not older than the expected one, in order. */
  readonly batches: readonly (readonly KvWrite[])[];
  /** They do not follow each other from the start of the file, or are of a later generation. A torn tail is no damage. */
  readonly isDamaged: boolean;
}

export const saltBytes = 8;
const headBytes = saltBytes + 12;
/** A torn write can therefore not reach an earlier record. */
const sectorBytes = 512;

export function encodeGeneration({ salt, number }: Generation): Uint8Array {
  const bytes = new ByteWriter(16).raw(salt).u32(number).finish();
  return new ByteWriter(16).raw(bytes).u32(crc32(bytes)).finish();
}

/** Undefined if it is damaged. */
export function decodeGeneration(bytes: Uint8Array): Generation | undefined {
  if (bytes.length < saltBytes + 4) return undefined;
  const reader = new ByteReader(bytes);
  const generation = { salt: reader.raw(saltBytes), number: reader.u32() };
  return equalBytes(bytes, encodeGeneration(generation)) ? generation : undefined;
}

export function encodeRecord({ salt, number }: Generation, batch: readonly KvWrite[]): Uint8Array {
  let bytesMax = headBytes + sectorBytes;
  for (const write of batch) bytesMax += 8 + write.key.length + (write.kind === 'put' ? write.value.length : 0);
  const writer = new ByteWriter(bytesMax).raw(salt).u32(0).u32(number).u32(0);
  for (const write of batch) {
    writer.bytes(write.key).u8(write.kind === 'put' ? 1 : 0);
    if (write.kind === 'put') writer.bytes(write.value);
  }
  const end = writer.length;
  const record = writer.raw(new Uint8Array(padded(end) - end)).finish();
  const view = new DataView(record.buffer, record.byteOffset);
  view.setUint32(saltBytes + 8, end - headBytes);
  view.setUint32(saltBytes, crc32(record.subarray(saltBytes + 4, end)));
  return record;
}

export function findRecords(file: Uint8Array, expected: Generation): FoundRecords {
  const view = new DataView(file.buffer, file.byteOffset, file.length);
  let batches: (readonly KvWrite[])[] = [];
  let [newest, next, isDamaged] = [expected.number, 0, false];
  for (let at = 0; at + headBytes <= file.length; at += sectorBytes) {
    if (!equalBytes(file.subarray(at, at + saltBytes), expected.salt)) continue;
    const number = view.getUint32(at + saltBytes + 4);
    const end = at + headBytes + view.getUint32(at + saltBytes + 8);
    if (number < newest || crc32(file.subarray(at + saltBytes + 4, end)) !== view.getUint32(at + saltBytes)) continue;
    isDamaged ||= number > newest || at !== next;
    if (number > newest) [newest, batches] = [number, []];
    batches.push(decodeBatch(new ByteReader(file.subarray(at + headBytes, end))));
    next = padded(end);
  }
  return { batches, isDamaged };
}

function decodeBatch(reader: ByteReader): readonly KvWrite[] {
  const batch: KvWrite[] = [];
  while (reader.remaining > 0) {
    const key = reader.bytes();
    batch.push(reader.u8() === 1 ? { kind: 'put', key, value: reader.bytes() } : { kind: 'delete', key });
  }
  return batch;
}

function padded(bytes: number): number {
  return Math.ceil(bytes / sectorBytes) * sectorBytes;
}
