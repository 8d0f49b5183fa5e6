// The log store on a key-value store (LevelDB). It guards against what LevelDB forgives: batches lost from the middle of its WAL show as
// a gap in the chain of batches or between blocks, flipped bits as checksums that fail (src/storage/kv/DESIGN.md, L1 to L3). Then it refuses to open,
// or throws while it is read: `log-damaged`. It must never serve a doubtful entry, and never write again after a failed write.

import { mustExist } from '../../../base/assert.ts';
import { DecodeError } from '../../../base/codec.ts';
import { crc32c } from '../../../base/crc32c.ts';
import { isOffshoreError, OffshoreError } from '../../../base/errors.ts';
import { limits } from '../../../base/limits.ts';
import type { Kv, KvWrite } from '../../../storage/kv/kv.ts';
import type { Entry } from '../../core/types.ts';
import { LogBlocks, type LogBlock } from './log-blocks.ts';
import { loadLog, type LoadedLog } from './log-load.ts';
import {
  blockKey, decodeBlock, encodeBlock, encodeBoundary, encodeHead, encodeLogIdentity, encodeRow, encodeState, keys, rowKey,
} from './log-records.ts';
import type { LogPlace } from './log-store.ts';
import { BlockLogStore, type PlannedWrite } from './log-store-blocks.ts';

export interface LevelLogOptions {
  /** Entries kept in memory; default limits.logCacheBytes. */
  readonly cacheBytesMax?: number;
}

export class LevelLogStore extends BlockLogStore {
  readonly #kv: Kv;
  /** Where the chain of batches stands. */
  #chain: ChainEnd;

  private constructor(kv: Kv, loaded: LoadedLog, blocks: LogBlocks) {
    super(blocks, { identity: loaded.identity, state: loaded.state, hardState: loaded.head.hardState });
    this.#kv = kv;
    this.#chain = { seq: loaded.head.seq, rowFirst: loaded.head.rowFirst, crc: loaded.crc };
  }

  /** Verifies everything that is there; throws `log-damaged` rather than go on with less. Owns `kv` from now on. */
  static async open(kv: Kv, options: LevelLogOptions = {}): Promise<LevelLogStore> {
    let blocks: LogBlocks | undefined;
    const cacheBytesMax = options.cacheBytesMax ?? limits.logCacheBytes;
    const start = (boundary: LogPlace): LogBlocks => {
      blocks = new LogBlocks({ boundary, cacheBytesMax }, (block) => loadBlock(kv, block));
      return blocks;
    };
    try {
      const loaded = await loadLog(kv, start);
      return new LevelLogStore(kv, loaded, mustExist(blocks, 'loading a log starts its blocks'));
    } catch (error) {
      await kv.close();
      throw toDamage(error);
    }
  }

  close(): Promise<void> {
    return this.#kv.close();
  }

  protected async persist(write: PlannedWrite): Promise<void> {
    const batch = toBatch(write, { boundary: this.boundary(), chain: this.#chain });
    await this.#kv.write(batch.writes, 'synced');
    this.#chain = batch.chain;
  }
}

interface ChainEnd {
  /** Number of the last batch. */
  readonly seq: number;
  /** Oldest row that is kept. */
  readonly rowFirst: number;
  /** Checksum of the last batch, which the next row names. */
  readonly crc: number;
}

/** Deletions first: a block may come back under the key of one that goes. */
function toBatch({ change, plan, hardState }: PlannedWrite, before: { readonly boundary: LogPlace; readonly chain: ChainEnd }): Batch {
  // A new log begins with made-up rows. Every later batch deletes one, so that a row is left over for ever when a batch is lost,
  // even when the row of that batch would be gone by now (src/storage/kv/DESIGN.md, "The chain", has the proof).
  const madeUp = change.create === undefined ? 0 : limits.logChainRowsKept;
  const seq = before.chain.seq + madeUp + 1;
  const rowFirst = Math.max(before.chain.rowFirst, seq - limits.logChainRowsKept);
  const writes: KvWrite[] = plan.removed.map((first) => ({ kind: 'delete', key: blockKey(first) }));
  for (let n = before.chain.rowFirst; n < rowFirst; n += 1) writes.push({ kind: 'delete', key: rowKey(n) });
  const put = (key: Uint8Array, value: Uint8Array): void => void writes.push({ kind: 'put', key, value });
  for (let n = 1; n <= madeUp; n += 1) put(rowKey(n), encodeRow({ n, crc: 0, crcBefore: 0 }));
  for (const block of plan.written) put(blockKey(block.first), encodeBlock(block));
  if (change.create !== undefined) put(keys.identity, encodeLogIdentity(change.create.identity));
  const state = change.install ?? change.create?.state;
  if (state !== undefined) put(keys.state, encodeState(state));
  if (state !== undefined || plan.boundary.index !== before.boundary.index) put(keys.boundary, encodeBoundary(plan.boundary));
  put(keys.head, encodeHead({ seq, rowFirst, last: plan.last, hardState }));
  const crc = batchCrc(writes);
  put(rowKey(seq), encodeRow({ n: seq, crc, crcBefore: before.chain.crc }));
  return { writes, chain: { seq, rowFirst, crc } };
}

interface Batch {
  readonly writes: readonly KvWrite[];
  readonly chain: ChainEnd;
}

/** Values end with a checksum of themselves, so keys and those ends stand for the whole batch. */
function batchCrc(writes: readonly KvWrite[]): number {
  let crc = 0;
  for (const write of writes) {
    crc = crc32c(write.key, crc);
    if (write.kind === 'put') crc = crc32c(write.value.subarray(write.value.length - 4), crc);
  }
  return crc;
}

function loadBlock(kv: Kv, block: LogBlock): readonly Entry[] {
  try {
    const key = blockKey(block.first);
    const value = kv.get(key);
    if (value === undefined) throw new DecodeError('a log block is missing');
    const found = decodeBlock(key, value);
    if (found.last !== block.last || found.termLast !== block.termLast) throw new DecodeError('a log block is stale');
    return found.entries;
  } catch (error) {
    throw toDamage(error);
  }
}

/** Whatever makes the log unreadable has one cure, and the error names it. */
function toDamage(error: unknown): unknown {
  if (error instanceof DecodeError || isOffshoreError(error, 'state-damaged')) return new OffshoreError('log-damaged', {}, { cause: error });
  return error;
}
