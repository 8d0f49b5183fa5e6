// Runs a suite of the chunk store once for each format of its records.

import { test } from 'uvu';
import type { ChunkKey } from '../../src/model/chunk.ts';
import type { BodyFormat } from '../../src/storage/chunks/encoding/body-codec.ts';
import { toDiskKey } from '../../src/storage/encryption/cipher.ts';

export const testDiskKey = toDiskKey(new Uint8Array(32).fill(7));

export const storeFormats = {
  plain: { key: undefined, compresses: false },
  encrypted: { key: testDiskKey, compresses: false },
  compressed: { key: undefined, compresses: true },
  'compressed and encrypted': { key: testDiskKey, compresses: true },
} as const;

/** Test chunks are compressible, and test stores use this format, while it is set. */
export let currentFormat: BodyFormat | undefined;

export async function withFormat(format: BodyFormat, run: () => Promise<void> | void): Promise<void> {
  currentFormat = format;
  try {
    await run();
  } finally {
    currentFormat = undefined;
  }
}

export function testInEveryFormat(name: string, run: () => Promise<void> | void): void {
  for (const [label, format] of Object.entries(storeFormats)) test(`${name} (${label})`, () => withFormat(format, run));
}

/** The offsets of a chunk's records in a segment. Their metadata begins with the class and the chunk's id. */
export function findRecords(segment: Uint8Array, { chunk }: ChunkKey) {
  const [bytes, id] = [Buffer.from(segment), Buffer.from(chunk, 'hex')];
  const found = [];
  for (let at = bytes.indexOf(id); at >= 0; at = bytes.indexOf(id, at + 1)) {
    const header = at - 50;
    if (bytes.toString('latin1', header, header + 4) !== 'OSR1' || bytes[header + 5] !== 1) continue;
    const body = header + 48 + bytes.readUInt32BE(header + 28);
    found.push({ header, body, end: body + bytes.readUInt32BE(header + 32) });
  }
  return found;
}
