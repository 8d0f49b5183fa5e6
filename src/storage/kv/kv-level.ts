// The key-value port on LevelDB (classic-level 3): the only file that imports `level`. It owns one folder and one write queue.
// It must never acknowledge anything after a failed write: LevelDB itself would, and lose it (src/storage/kv/DESIGN.md, L1).

import { Level } from 'level';
import { assert } from '../../base/assert.ts';
import { limits } from '../../base/limits.ts';
import type { Kv, KvDurability, KvEntry, KvPageLimit, KvPin, KvRange, KvWrite } from './kv.ts';
import { reportErrorsAtLimit } from './iterator-limit.ts';
import { toReadError, toOpenError } from './level-errors.ts';
import { QueueCompactor } from './queue-compactor.ts';
import { WriteQueue, type WriteGroup } from './write-queue.ts';

export interface LevelKvOptions {
  /** Memory for writes not yet in a table; more means fewer, larger tables. */
  readonly writeBufferSize?: number;
  /** Memory for uncompressed blocks of tables. */
  readonly cacheSize?: number;
}

/** The type of `level` leaves out what only LevelDB can do, and what it offers to those who build on it. */
interface Database extends Level<Uint8Array, Uint8Array> {
  compactRange(start: Uint8Array, end: Uint8Array): Promise<void>;
  approximateSize(start: Uint8Array, end: Uint8Array): Promise<number>;
  _chainedBatch(): RowBatch;
}

/** What `batch` comes down to once it copied and encoded every row: ours are bytes already. Row by row costs a third of handing over an array of objects. */
interface RowBatch {
  _put(key: Uint8Array, value: Uint8Array): void;
  _del(key: Uint8Array): void;
  _clear(): void;
  _write(options: { readonly sync: boolean }): Promise<void>;
}
type LevelSnapshot = ReturnType<Database['snapshot']>;

/** Above every key in use, so that compacting this range moves nothing but the memtable (L7). */
const emptyRangeKey = new Uint8Array(64).fill(0xff);
/** Deleted by every flush: the only way to hear of a failed background flush is the next write. No caller uses this key. */
const probeKey = new Uint8Array([0, 0]);

/** Throws `state-damaged` when LevelDB finds its files damaged, `busy` when another opener has the folder. */
export async function openLevelKv(folder: string, options: LevelKvOptions = {}): Promise<LevelKv> {
  const database = new Level<Uint8Array, Uint8Array>(folder, {
    keyEncoding: 'view',
    valueEncoding: 'view',
    writeBufferSize: options.writeBufferSize ?? limits.kvWriteBufferBytes,
    cacheSize: options.cacheSize ?? limits.kvCacheBytes,
  }) as Database;
  try {
    await database.open();
  } catch (error) {
    throw toOpenError(error, folder);
  }
  return new LevelKv(folder, database);
}

export class LevelKv implements Kv {
  readonly #folder: string;
  readonly #database: Database;
  readonly #queue: WriteQueue;
  /** For one group after the other: the collector does not see how large what it holds is. Closed with the database. */
  readonly #rows: RowBatch;
  /** Each resolves when its pin is released. */
  readonly #pins = new Set<Promise<void>>();
  #compactor: QueueCompactor | undefined;

  constructor(folder: string, database: Database) {
    this.#folder = folder;
    this.#database = database;
    this.#rows = database._chainedBatch();
    this.#queue = new WriteQueue(folder, (group) => this.#writeGroup(group));
  }

  /** The failure that closed this store for writes, if there was one. Reads go on. */
  get poison(): unknown {
    return this.#queue.poison;
  }

  get(key: Uint8Array): Uint8Array | undefined {
    return getOne(this.#database, this.#folder, key, undefined);
  }

  getMany(keys: readonly Uint8Array[]): Promise<readonly (Uint8Array | undefined)[]> {
    return getSeveral(this.#database, this.#folder, keys, undefined);
  }

  page(range: KvRange, limit: KvPageLimit): Promise<readonly KvEntry[]> {
    return readPage(this.#database, this.#folder, range, limit, undefined);
  }

  /** Waiting writes are joined: one synced batch of 64 carries five times as many as 64 synced puts (L5). */
  write(batch: readonly KvWrite[], durability: KvDurability): Promise<void> {
    return this.#queue.write(batch, durability);
  }

  pin(): KvPin {
    const snapshot = this.#database.snapshot();
    const [database, folder] = [this.#database, this.#folder];
    let onReleased = (): void => undefined;
    const released = new Promise<void>((resolve) => { onReleased = resolve; });
    this.#pins.add(released);
    return {
      get: (key) => getOne(database, folder, key, snapshot),
      getMany: (keys) => getSeveral(database, folder, keys, snapshot),
      page: (range, limit) => readPage(database, folder, range, limit, snapshot),
      release: () => snapshot.close().finally(() => this.#pins.delete(released) && onReleased()),
    };
  }

  flush(): Promise<void> {
    return this.#queue.flush();
  }

  /** A table at the lowest level is rewritten only if one above overlaps it, so the two deletions make one that spans the range. */
  async erase({ from, to }: Required<Pick<KvRange, 'from' | 'to'>>): Promise<void> {
    await Promise.all(this.#pins);
    await this.flush();
    await this.write([{ kind: 'delete', key: from }, { kind: 'delete', key: to }], 'synced');
    await this.#database.compactRange(from, to);
    await this.flush();
  }

  useAsQueue(slackBytes: number): void {
    const bytes = () => this.#database.approximateSize(probeKey, emptyRangeKey);
    this.#compactor = new QueueCompactor({ bytes, compact: () => this.#database.compactRange(probeKey, emptyRangeKey) }, slackBytes);
  }

  /** Waits for the writes under way; a write called later is refused. */
  async close(): Promise<void> {
    await this.#queue.end();
    await this.#compactor?.whenIdle();
    await this.#database.close();
  }

  async #writeGroup(group: WriteGroup): Promise<void> {
    if (group.kind === 'flush') {
      await this.#database.compactRange(emptyRangeKey, emptyRangeKey);
      // compactRange answers "done" even when the table could not be written; LevelDB then refuses every later write.
      await this.#database.batch([{ type: 'del', key: probeKey }], { sync: true });
      return;
    }
    this.#rows._clear();
    for (const write of group.writes) {
      if (write.kind === 'put') this.#rows._put(write.key, write.value);
      else this.#rows._del(write.key);
    }
    await this.#rows._write({ sync: group.durability === 'synced' });
    this.#compactor?.noteWritten(group.writes.reduce((sum, write) => sum + (write.kind === 'put' ? write.value.length : 0), 0));
  }
}

function getOne(database: Database, folder: string, key: Uint8Array, snapshot: LevelSnapshot | undefined): Uint8Array | undefined {
  try {
    const value = snapshot === undefined ? database.getSync(key) : database.getSync(key, { snapshot });
    return value === undefined ? undefined : toPlainBytes(value);
  } catch (error) {
    throw toReadError(error, folder);
  }
}

async function getSeveral(
  database: Database, folder: string, keys: readonly Uint8Array[], snapshot: LevelSnapshot | undefined,
): Promise<(Uint8Array | undefined)[]> {
  try {
    const values = await (snapshot === undefined ? database.getMany([...keys]) : database.getMany([...keys], { snapshot }));
    return values.map((value) => (value === undefined ? undefined : toPlainBytes(value)));
  } catch (error) {
    throw toReadError(error, folder);
  }
}

async function readPage(
  database: Database, folder: string, range: KvRange, limit: KvPageLimit, snapshot: LevelSnapshot | undefined,
): Promise<KvEntry[]> {
  assert(limit.entries > 0 && (limit.bytes ?? 1) > 0, 'a page has room for an entry');
  const bytesMax = limit.bytes ?? Infinity;
  const iterator = database.iterator({
    ...(range.from === undefined ? {} : { gte: range.from }),
    ...(range.to === undefined ? {} : { lt: range.to }),
    ...(snapshot === undefined ? {} : { snapshot }),
    reverse: range.order === 'descending',
    limit: limit.entries,
    fillCache: limit.entries <= limits.kvCachedPageEntriesMax,
    // LevelDB goes on until this many bytes are exceeded, hence one less than wanted.
    highWaterMarkBytes: Math.min(bytesMax, limits.kvPageStepBytes) - 1,
  });
  reportErrorsAtLimit(iterator);
  const entries: KvEntry[] = [];
  let bytes = 0;
  try {
    while (entries.length < limit.entries && bytes < bytesMax) {
      const step = await iterator.nextv(limit.entries - entries.length);
      if (step.length === 0) return entries;
      for (const [key, value] of step) {
        if (bytes >= bytesMax) break;
        entries.push({ key: toPlainBytes(key), value: toPlainBytes(value) });
        bytes += key.length + value.length;
      }
    }
    if (bytes < bytesMax) return entries;
    // An iterator steps over a block that it cannot read and tells only at its end: go there and hear it.
    iterator.seek(range.order === 'descending' ? new Uint8Array(0) : emptyRangeKey);
    while ((await iterator.nextv(1)).length > 0);
    return entries;
  } catch (error) {
    throw toReadError(error, folder);
  } finally {
    await iterator.close();
  }
}

/** LevelDB hands out Buffers, whose `slice` shares memory where that of every other Uint8Array copies. */
function toPlainBytes(bytes: Uint8Array): Uint8Array {
  return new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length);
}
