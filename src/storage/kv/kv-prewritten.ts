// Decorator of the key-value port whose synced writes cost one flush of the disk, where LevelDB's growing log costs two
// (docs/decisions/0319). A batch overwrites blocks of a prewritten file, and stays in memory. When the file is full, a
// checkpoint writes all of its batches to the inner store, together with the next generation, which empties the file.

import { assert } from '../../base/assert.ts';
import { equalBytes } from '../../base/bytes.ts';
import { DecodeError } from '../../base/codec.ts';
import { OffshoreError } from '../../base/errors.ts';
import type { FileHandle, FileIo } from '../file-io.ts';
import type { Kv, KvDurability, KvEntry, KvPageLimit, KvPin, KvRange, KvWrite, OpenKv } from './kv.ts';
import {
  decodeGeneration,
  encodeGeneration,
  encodeRecord,
  findRecords,
  type Generation,
  generationKey,
  prewrittenName,
  saltBytes,
} from './prewritten-records.ts';
import { type WriteGroup, WriteQueue } from './write-queue.ts';

export interface PrewrittenUse {
  /** Once true, it must stay so. Until then, writes go straight to the inner store. */
  readonly isEnabled: () => boolean;
  readonly bytes: number;
  /** Bytes that no user can guess. */
  readonly drawSalt: () => Uint8Array;
}

/**
 * Every opener of a tracker's stores must use this, or it misses their newest batches. Without `use`, it only replays
 * them. Throws `state-damaged`.
 */
export function prewrittenOpen(open: OpenKv, io: FileIo, use?: PrewrittenUse): OpenKv {
  return async (folder) => {
    const inner = await open(folder);
    try {
      const kv = new PrewrittenKv(folder, { inner, io, use });
      await kv.replay();
      return kv.isUnused && use === undefined ? inner : kv;
    } catch (error) {
      await inner.close();
      if (!(error instanceof DecodeError)) throw error;
      throw new OffshoreError(
        'state-damaged',
        { folder, file: prewrittenName, reason: error.message },
        { cause: error },
      );
    }
  };
}

class PrewrittenKv implements Kv {
  readonly #folder: string;
  readonly #inner: Kv;
  readonly #io: FileIo;
  readonly #use: PrewrittenUse | undefined;
  readonly #queue: WriteQueue;
  /** The last write of each key since the checkpoint. */
  readonly #recent = new Map<string, KvWrite>();
  #generation: Generation | undefined;
  #file: Promise<FileHandle | undefined> | undefined;
  #fileBytes = 0;
  #end = 0;
  #mustErase = false;

  constructor(
    folder: string,
    deps: { readonly inner: Kv; readonly io: FileIo; readonly use: PrewrittenUse | undefined },
  ) {
    this.#folder = folder;
    this.#inner = deps.inner;
    this.#io = deps.io;
    this.#use = deps.use;
    this.#queue = new WriteQueue(folder, (group) => this.#writeGroup(group));
  }

  get isUnused(): boolean {
    return this.#generation === undefined;
  }

  async replay(): Promise<void> {
    const [stored, file] = [this.#inner.get(generationKey), await this.#io.readFile(this.#path)];
    // The file is all zeros until its first generation is durable.
    if (stored === undefined && file?.subarray(0, saltBytes).some(Boolean))
      throw new DecodeError('the generation is missing');
    if (stored === undefined) return;
    if (file === undefined) throw new DecodeError('the file is missing');
    this.#generation = decodeGeneration(stored);
    if (this.#generation === undefined) throw new DecodeError('the generation is damaged');
    this.#fileBytes = file.length;
    const { batches, isDamaged } = findRecords(file, this.#generation);
    if (isDamaged) throw new DecodeError('a record is missing');
    await this.#checkpoint(batches.flat());
  }

  get(key: Uint8Array): Uint8Array | undefined {
    const write = this.#recent.get(textOf(key));
    return write === undefined ? this.#inner.get(key) : write.kind === 'put' ? write.value : undefined;
  }

  async getMany(keys: readonly Uint8Array[]): Promise<readonly (Uint8Array | undefined)[]> {
    return keys.map((key) => this.get(key));
  }

  async page(range: KvRange, limit: KvPageLimit): Promise<readonly KvEntry[]> {
    if (this.#recent.size > 0) await this.#queue.flush();
    const entries = await this.#inner.page(range, limit);
    if (!entries.some(({ key }) => equalBytes(key, generationKey))) return entries;
    const more = await this.#inner.page(range, { entries: limit.entries + 1, bytes: (limit.bytes ?? Infinity) + 32 });
    return more.filter(({ key }) => !equalBytes(key, generationKey)).slice(0, limit.entries);
  }

  pin(): KvPin {
    assert(this.isUnused, 'a store with a prewritten file is never pinned');
    return this.#inner.pin();
  }

  write(batch: readonly KvWrite[], durability: KvDurability): Promise<void> {
    return this.#queue.write(batch, durability);
  }

  async flush(): Promise<void> {
    await this.#queue.flush();
    await this.#inner.flush();
  }

  async erase(range: Required<Pick<KvRange, 'from' | 'to'>>): Promise<void> {
    this.#mustErase = true;
    await this.#queue.flush();
    await this.#inner.erase?.(range);
  }

  /** Without a checkpoint: the next start makes one. */
  async close(): Promise<void> {
    await this.#queue.end();
    await (await this.#file?.catch(() => undefined))?.close();
    await this.#inner.close();
  }

  get #path(): string {
    return `${this.#folder}/${prewrittenName}`;
  }

  async #writeGroup(group: WriteGroup): Promise<void> {
    if (group.kind === 'flush') {
      await this.#checkpoint([]);
      const file = this.#mustErase && !this.isUnused ? await this.#open() : undefined;
      this.#mustErase = false;
      if (file !== undefined) await this.#writeZeros(file);
      return;
    }
    const { writes, durability } = group;
    const isWanted = this.#file !== undefined || (durability === 'synced' && this.#use?.isEnabled() === true);
    const file = isWanted ? await this.#open() : undefined;
    if (file === undefined || this.#generation === undefined) return this.#inner.write(writes, durability);
    if (writes.length === 0) return;
    const record = encodeRecord(this.#generation, writes);
    if (this.#end + record.length > this.#fileBytes) return this.#checkpoint(writes);
    await file.write(this.#end, [record], 'write-through');
    await file.sync();
    this.#end += record.length;
    for (const write of writes) this.#recent.set(textOf(write.key), write);
  }

  async #checkpoint(further: readonly KvWrite[]): Promise<void> {
    if (this.#generation === undefined || this.#recent.size + further.length === 0) return;
    await this.#begin({ ...this.#generation, number: this.#generation.number + 1 }, [
      ...this.#recent.values(),
      ...further,
    ]);
  }

  async #begin(generation: Generation, writes: readonly KvWrite[]): Promise<void> {
    await this.#inner.write(
      [...writes, { kind: 'put', key: generationKey, value: encodeGeneration(generation) }],
      'synced',
    );
    this.#generation = generation;
    this.#recent.clear();
    this.#end = 0;
  }

  #open(): Promise<FileHandle | undefined> {
    this.#file ??=
      this.#use !== undefined && this.isUnused ? this.#create(this.#use) : this.#io.open(this.#path, 'update');
    return this.#file;
  }

  /** A store on a disk without ample room does without the file until its next start. */
  async #create({ bytes, drawSalt }: PrewrittenUse): Promise<FileHandle | undefined> {
    const io = this.#io;
    await io.makeFolder(this.#folder);
    await io.removeFile(this.#path);
    const { freeBytes, totalBytes } = await io.space(this.#folder);
    // On a full disk, the tracker's reserve must have room for a checkpoint.
    this.#fileBytes = Math.min(bytes, Math.floor(totalBytes / 1024));
    if (freeBytes < 16 * this.#fileBytes) return undefined;
    const file = await io.open(this.#path, 'create');
    try {
      await this.#writeZeros(file);
      await io.syncFolder(this.#folder);
      await this.#begin({ salt: drawSalt().subarray(0, saltBytes), number: 1 }, []);
      return file;
    } catch (error) {
      await file.close();
      throw error;
    }
  }

  async #writeZeros(file: FileHandle): Promise<void> {
    await file.write(0, [new Uint8Array(this.#fileBytes)]);
    await file.sync();
  }
}

function textOf(key: Uint8Array): string {
  return String.fromCharCode.apply(undefined, key as unknown as number[]);
}
