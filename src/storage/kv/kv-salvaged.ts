// A read-only store, in memory, of whatever is intact in a small LevelDB. It never writes to the folder. Damage can hide
// a row, or uncover an older version of it, so the caller must check that the rows belong together.

import { toHex, compareBytes } from '../../base/bytes.ts';
import { ignoreOffshoreError, OffshoreError } from '../../base/errors.ts';
import { encodeShape } from '../../base/shape.ts';
import { blockRowsShape } from '../../model/backup.ts';
import type { FileIo } from '../file-io.ts';
import { readLiveTables } from './check-level-files.ts';
import { type LevelRow, tableRows, logBatches } from './core/level-rows.ts';
import { blockKv } from './kv-blocks.ts';
import type { Kv } from './kv.ts';
import {
  decodeGeneration,
  findRecords,
  type Generation,
  generationKey,
  prewrittenName,
  saltBytes,
} from './prewritten-records.ts';

export interface SalvagedKv {
  readonly kv: Kv;
  /** No damage can have hidden a newer version of these rows. */
  readonly lastBatch: readonly Uint8Array[];
}

/** Throws `state-damaged` if there is no row at all. */
export async function salvageKv(folder: string, io: FileIo): Promise<SalvagedKv> {
  const live = await readLiveTables(io, folder).catch(ignoreOffshoreError);
  const newest = new Map<string, LevelRow>();
  let lastBatch: readonly LevelRow[] = [];
  for (const name of await io.list(folder)) {
    const isTable = /^\d+\.(?:ldb|sst)$/.test(name) && live?.has(Number.parseInt(name, 10)) !== false;
    const bytes = isTable || /^\d+\.log$/.test(name) ? await io.readFile(`${folder}/${name}`) : undefined;
    if (bytes === undefined) continue;
    const batches = isTable ? [tableRows(bytes)] : logBatches(bytes);
    const last = isTable ? undefined : batches.at(-1);
    if (last !== undefined && (last[0]?.sequence ?? 0) >= (lastBatch[0]?.sequence ?? 0)) lastBatch = last;
    for (const row of batches.flat()) {
      const key = toHex(row.key);
      if (row.sequence >= (newest.get(key)?.sequence ?? 0)) newest.set(key, row);
    }
  }
  let lastKeys = lastBatch.map(({ key }) => key);
  const [generation, file] = [
    newest.get(toHex(generationKey))?.value,
    await io.readFile(`${folder}/${prewrittenName}`),
  ];
  newest.delete(toHex(generationKey));
  if (file === undefined && generation !== undefined) lastKeys = [];
  for (const batch of file === undefined ? [] : findRecords(file, generationOf(generation, file)).batches) {
    for (const { key, ...write } of batch)
      newest.set(toHex(key), { key, sequence: 0, value: write.kind === 'put' ? write.value : undefined });
    lastKeys = batch.map(({ key }) => key);
  }
  const rows = [...newest.values()]
    .flatMap(({ key, value }) => (value === undefined ? [] : [{ key, value }]))
    .sort((left, right) => compareBytes(left.key, right.key));
  const last = rows.at(-1);
  if (last === undefined) throw new OffshoreError('state-damaged', { folder });
  return {
    kv: blockKv({ lastKeys: [last.key], rowsOf: () => encodeShape(blockRowsShape, rows) }),
    lastBatch: lastKeys,
  };
}

/** Without the store's own, the newest generation that has the salt of the file's first record counts. */
function generationOf(stored: Uint8Array | undefined, file: Uint8Array): Generation {
  return (stored && decodeGeneration(stored)) ?? { salt: file.subarray(0, saltBytes), number: 1 };
}
