// A key-value store that can move to another store while it is in use. The old store stays authoritative until the copy
// is complete and durable, and stays open for reads that began before the switch.

import { assert } from '../../base/assert.ts';
import { concatBytes, fromHex, toHex } from '../../base/bytes.ts';
import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { partsOf } from '../../base/parts.ts';
import type { Kv, KvDurability, KvEntry, KvPageLimit, KvPin, KvRange, KvWrite } from '../kv/kv.ts';

export interface KvMove {
  readonly target: Kv;
  /** Called before each step. It throws to abandon the move. */
  readonly beforeStep: () => Promise<void>;
  /** Durably records that the target is the store from now on. */
  readonly commit: () => Promise<void>;
}

/** Counts operations in flight. */
class Usage {
  count = 0;
  onIdle: (() => void) | undefined;

  readonly end = (): void => {
    this.count -= 1;
    if (this.count === 0) this.onIdle?.();
  };

  track<Result>(operation: Promise<Result>): Promise<Result> {
    this.count += 1;
    operation.then(this.end, this.end);
    return operation;
  }

  idle(): Promise<void> {
    return new Promise((resolve) => {
      this.onIdle = resolve;
      if (this.count === 0) resolve();
    });
  }
}

export class MovableKv implements Kv {
  #kv: Kv;
  #reads = new Usage();
  readonly #writes = new Usage();
  /** The store before the last move. */
  #previous: { readonly kv: Kv; readonly reads: Usage } | undefined;
  /** During a move: the keys that were written since they were copied, in hex. */
  #dirty: Set<string> | undefined;
  /** During the switch: the writes that wait for it. */
  #paused: (() => void)[] | undefined;
  /** After a failed write or commit, the contents of the disk are unknown (G7). */
  #failure: OffshoreError | undefined;

  constructor(kv: Kv) {
    this.#kv = kv;
  }

  get hasFailed(): boolean {
    return this.#failure !== undefined;
  }

  get(key: Uint8Array): Uint8Array | undefined {
    return this.#kv.get(key);
  }

  getMany(keys: readonly Uint8Array[]): ReturnType<Kv['getMany']> {
    return this.#reads.track(this.#kv.getMany(keys));
  }

  page(range: KvRange, limit: KvPageLimit): ReturnType<Kv['page']> {
    return this.#reads.track(this.#kv.page(range, limit));
  }

  pin(): KvPin {
    const [pin, reads] = [this.#kv.pin(), this.#reads];
    let released: Promise<void> | undefined;
    reads.count += 1;
    return {
      get: pin.get,
      getMany: pin.getMany,
      page: pin.page,
      release: () => (released ??= pin.release().finally(reads.end)),
    };
  }

  write(batch: readonly KvWrite[], durability: KvDurability): Promise<void> {
    return this.#change(batch, () => this.#kv.write(batch, durability));
  }

  flush(): Promise<void> {
    return this.#change([], () => this.#kv.flush());
  }

  async close(): Promise<void> {
    await this.#previous?.kv.close();
    await this.#kv.close();
  }

  /** Owns the target if it resolves. */
  async move({ target, beforeStep, commit }: KvMove): Promise<void> {
    assert(this.#previous === undefined && this.#dirty === undefined, 'one move at a time');
    const dirty = new Set<string>();
    this.#dirty = dirty;
    const copyDirty = async (): Promise<void> => {
      const keys = [...dirty].map(fromHex);
      dirty.clear();
      for (const part of partsOf(keys, limits.rekeyPageEntries)) {
        const values = await this.#kv.getMany(part);
        await target.write(
          part.map((key, at) => toWrite(key, values[at])),
          'unsynced',
        );
      }
    };
    try {
      for (let from: Uint8Array | undefined = Uint8Array.of(0); from !== undefined; ) {
        await beforeStep();
        const page: readonly KvEntry[] = await this.#kv.page(
          { from },
          { entries: limits.rekeyPageEntries, bytes: limits.rekeyPageBytes },
        );
        const last = page.at(-1);
        await (last === undefined
          ? target.flush()
          : target.write(
              page.map(({ key, value }) => toWrite(key, value)),
              'unsynced',
            ));
        await copyDirty();
        from = last && concatBytes([last.key, Uint8Array.of(0)]);
      }
      this.#paused = [];
      await this.#writes.idle();
      if (this.#failure !== undefined) throw this.#failure;
      await copyDirty();
      await target.flush();
      await commit().catch(this.#fail);
      this.#previous = { kv: this.#kv, reads: this.#reads };
      [this.#kv, this.#reads] = [target, new Usage()];
    } finally {
      const paused = this.#paused ?? [];
      [this.#dirty, this.#paused] = [undefined, undefined];
      for (const resume of paused) resume();
    }
  }

  /** Returns false while the store before the last move still has readers. */
  async closePrevious(): Promise<boolean> {
    const previous = this.#previous;
    if (previous !== undefined && previous.reads.count > 0) return false;
    this.#previous = undefined;
    await previous?.kv.close();
    return true;
  }

  #change(batch: readonly KvWrite[], run: () => Promise<void>): Promise<void> {
    if (this.#failure !== undefined) return Promise.reject(this.#failure);
    const paused = this.#paused;
    if (paused !== undefined) return new Promise((resolve) => paused.push(() => resolve(this.#change(batch, run))));
    // A key is marked after its write, so the copy that follows reads the new value.
    const markDirty = (): void => {
      if (this.#dirty !== undefined) for (const { key } of batch) this.#dirty.add(toHex(key));
    };
    return this.#writes.track(run().then(markDirty, this.#fail));
  }

  readonly #fail = (cause: unknown): never => {
    if (!isOffshoreError(cause, 'overloaded'))
      this.#failure ??= isOffshoreError(cause) ? cause : new OffshoreError('store-closed', {}, { cause });
    throw cause;
  };
}

function toWrite(key: Uint8Array, value: Uint8Array | undefined): KvWrite {
  return value === undefined ? { kind: 'delete', key } : { kind: 'put', key, value };
}
