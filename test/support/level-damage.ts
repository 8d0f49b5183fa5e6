// Damage to the files of a closed LevelDB folder, the way disks and crashes do it.

import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { assert, mustExist } from '../../src/base/assert.ts';
import { concatBytes } from '../../src/base/bytes.ts';
import { ByteWriter } from '../../src/base/codec.ts';
import { maskedCrc } from '../../src/storage/kv/core/level-checksum.ts';
import { blockBytes, headerBytes, readLog } from '../../src/storage/kv/core/level-log.ts';

export type LevelFileKind = 'log' | 'ldb';

/** Paths of the files of one kind, oldest first. */
export async function levelFiles(folder: string, kind: LevelFileKind): Promise<readonly string[]> {
  const names = (await readdir(folder)).filter((name) => new RegExp(`^\\d+\\.${kind}$`).test(name));
  return names.sort((left, right) => parseInt(left, 10) - parseInt(right, 10)).map((name) => join(folder, name));
}

/** The write-ahead log that LevelDB appended to last. */
export async function newestLog(folder: string): Promise<string> {
  return mustExist((await levelFiles(folder, 'log')).at(-1), 'the folder has a write-ahead log');
}

export async function flipBitInFile(path: string, offset: number, bit = 0): Promise<void> {
  const bytes = await readFile(path);
  assert(offset >= 0 && offset < bytes.length, 'the bit to flip lies inside the file');
  bytes[offset] = (bytes[offset] as number) ^ (1 << bit);
  await writeFile(path, bytes);
}

/**
 * Power loss in unsynced mode (src/storage/kv/DESIGN.md, L3): the log was rotated without fsync and only its first `kept` records reached the
 * disk, while the log after it, which begins at record `rotatedAt`, survived because a later write was synced.
 */
export async function loseRotatedTail(folder: string, options: { readonly kept: number; readonly rotatedAt: number }): Promise<void> {
  const log = await newestLog(folder);
  const records = readLog(await readFile(log));
  assert(options.kept <= options.rotatedAt && options.rotatedAt < records.length, 'the newer log has records too');
  await writeFile(log, writeLog(records.slice(0, options.kept)));
  const later = join(folder, `${String(parseInt(log.slice(folder.length + 1), 10) + 50).padStart(6, '0')}.log`);
  await writeFile(later, writeLog(records.slice(options.rotatedAt)));
}

/** A log with these records, as LevelDB writes it. */
export function writeLog(records: readonly Uint8Array[]): Uint8Array {
  const log = new ByteWriter(blockBytes);
  for (const record of records) {
    let at = 0;
    let fragments = 0;
    do {
      if (blockBytes - (log.length % blockBytes) < headerBytes) log.raw(new Uint8Array(blockBytes - (log.length % blockBytes)));
      const room = blockBytes - (log.length % blockBytes) - headerBytes;
      const payload = record.subarray(at, at + room);
      const ends = at + payload.length === record.length;
      // A first fragment may be empty: when the block has room for a header only.
      const kind = fragments === 0 ? (ends ? 1 : 2) : ends ? 4 : 3;
      const crc = maskedCrc(concatBytes([Uint8Array.of(kind), payload]));
      for (const value of [crc & 255, (crc >>> 8) & 255, (crc >>> 16) & 255, crc >>> 24]) log.u8(value);
      log.u8(payload.length & 255).u8(payload.length >>> 8).u8(kind).raw(payload);
      at += payload.length;
      fragments += 1;
    } while (at < record.length);
  }
  return log.finish();
}
