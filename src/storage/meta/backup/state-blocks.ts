// Splits the rows of a state into blocks for a backup. The hash of a row's key decides whether a block ends there, so a
// change leaves the other blocks as they were.

import { mustExist } from '../../../base/assert.ts';
import { toHex } from '../../../base/bytes.ts';
import { limits } from '../../../base/limits.ts';
import { encodeShape } from '../../../base/shape.ts';
import { blockRowsShape, type StateBlock, type StateBlockPage } from '../../../model/backup.ts';
import type { KvEntry, KvReader } from '../../kv/kv.ts';
import { emptySums, murmur128, totalBytes } from '../core/state-hash.ts';
import { behind, sumEntries } from '../snapshot-stream.ts';
import { loadSums } from '../stored-hash.ts';

export interface BlockRange {
  readonly after: Uint8Array | undefined;
  readonly through: Uint8Array | undefined;
}

/** Holds several blocks of the largest size, and takes a few milliseconds. */
const pageLimit = { entries: 4096, bytes: limits.snapshotChunkBytes };

/** The first blocks of the range. The range's end also ends a block. */
export async function readStateBlocks(reader: KvReader, { after, through }: BlockRange): Promise<StateBlockPage> {
  const blocks: StateBlock[] = [];
  let [rows, bytes] = [[] as KvEntry[], 0];
  for (let last = after; ; ) {
    const range = { ...(last && { from: behind(last) }), ...(through && { to: behind(through) }) };
    const page = await reader.page(range, pageLimit);
    if (page.length === 0) return { blocks: rows.length === 0 ? blocks : [...blocks, toBlock(rows)] };
    for (const row of page) {
      rows.push(row);
      bytes += row.key.length + row.value.length;
      if (!endsBlock(row, bytes)) continue;
      blocks.push(toBlock(rows));
      [rows, bytes] = [[], 0];
    }
    const next = blocks.at(-1)?.lastKey;
    if (next !== undefined && blocks.length >= 8) return { blocks, next };
    last = page.at(-1)?.key;
  }
}

/** Adds the `sum` of every block of the state. */
export async function stateHashOf(reader: KvReader, group: number): Promise<string> {
  return toHex(totalBytes(await loadSums(reader, group)));
}

const [seed, lanes] = [new Int32Array(4), new Int32Array(4)];

function endsBlock({ key, value }: KvEntry, blockBytes: number): boolean {
  const half = limits.backupBlockBytes / 2;
  if (blockBytes < half) return false;
  murmur128(key, seed, lanes);
  return ((lanes[0] as number) >>> 0) % half < key.length + value.length || blockBytes > 16 * half;
}

const sums = emptySums();

function toBlock(rows: readonly KvEntry[]): StateBlock {
  sumEntries(sums.fill(0), rows);
  const lastKey = mustExist(rows.at(-1), 'a block has rows').key;
  return { lastKey, sum: toHex(totalBytes(sums)), rows: encodeShape(blockRowsShape, rows) };
}
