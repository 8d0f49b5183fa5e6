// Downloads the state of a point into a temporary file, for reading it or for writing a tracker's backup file.

import { readSync } from 'node:fs';
import { open, unlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { concatBytes } from '../../base/bytes.ts';
import { messageOf, OffshoreError } from '../../base/errors.ts';
import type { StateBlock } from '../../model/backup.ts';
import { drawSecret } from '../../platform/node-crypto.ts';
import { keyFromHex, unwrap, wrap } from '../../storage/encryption/cipher.ts';
import type { BlockSource } from '../../storage/kv/kv-blocks.ts';

export interface PointState extends BlockSource {
  close(): Promise<void>;
}

/** The file has no name, and its key is only in memory, so nothing readable is left on the disk. */
export async function downloadState(blocks: AsyncIterable<StateBlock>): Promise<PointState> {
  const path = `${tmpdir()}/offshore-${drawSecret()}`;
  const file = await open(path, 'wx+', 0o600).catch(explainFileError);
  const key = keyFromHex(drawSecret());
  const [lastKeys, offsets, unwritten] = [[] as Uint8Array[], [0], [] as Uint8Array[]];
  const flush = (): Promise<void> => file.appendFile(concatBytes(unwritten.splice(0))).catch(explainFileError);
  try {
    await unlink(path);
    for await (const { lastKey, rows: plain } of blocks) {
      const rows = wrap(key, 'rows', plain);
      lastKeys.push(lastKey);
      offsets.push((offsets.at(-1) ?? 0) + rows.length);
      if (unwritten.push(rows) >= 64) await flush();
    }
    await flush();
  } catch (error) {
    await file.close();
    throw error;
  }
  const rowsOf = (position: number): Uint8Array => {
    const [start = 0, end = 0] = offsets.slice(position, position + 2);
    const rows = new Uint8Array(end - start);
    readSync(file.fd, rows, 0, rows.length, start);
    return unwrap(key, 'rows', rows) ?? explainFileError('it has changed since it was written');
  };
  return { lastKeys, rowsOf, close: () => file.close() };
}

export function* blocksOf({ lastKeys, rowsOf }: BlockSource): Iterable<Uint8Array> {
  for (const position of lastKeys.keys()) yield rowsOf(position);
}

function explainFileError(cause: unknown): never {
  const hint = 'Set TMPDIR to a directory with about 1 GB of free space for each million files.';
  throw new OffshoreError(
    'local-io',
    { hint },
    { cause, message: `The metadata cannot be stored in ${tmpdir()}: ${messageOf(cause)}` },
  );
}
