// Bounds what each user has sent to this seeder while no file names it, so that one key cannot fill the disks behind the back of all quotas.
// It is kept in memory: a restart forgets it, and the log condemns such chunks after the grace anyway.

import { OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import type { ChunkKey } from '../../model/chunk.ts';
import { fromClassCode, slotsOf } from '../../model/storage-class.ts';
import type { ChunkStore } from '../../storage/chunks/chunk-store.ts';

export interface SentChunk extends Omit<ChunkKey, 'shard'> {
  readonly bytes: number;
}

interface Account {
  /** Oldest first. */
  readonly chunks: Map<string, SentChunk>;
  bytes: number;
}

/** How many of the oldest chunks are looked up for each new one. */
const looksEach = 2;

export class UnnamedChunks {
  readonly #accounts = new Map<string, Account>();
  #bytesMax: number | undefined;

  /** Before the chunks are stored. Throws `quota-exceeded`. */
  async mustHaveRoom(
    user: string,
    sent: readonly SentChunk[],
    store: Pick<ChunkStore, 'lookup' | 'space'>,
  ): Promise<void> {
    this.#bytesMax ??= Math.min(limits.unnamedBytesMax, (await store.space()).totalBytes * limits.unnamedShareMax);
    const account = this.#accounts.get(user);
    if (account === undefined) return;
    const bytesMax = this.#bytesMax;
    const isFull = (): boolean => account.bytes >= bytesMax || account.chunks.size >= limits.unnamedChunksMax;
    forgetNamed(account, store, isFull() ? limits.listPageMax : looksEach * sent.length);
    if (!isFull()) return;
    const hint =
      'Uploads that were never finished count until the cluster deletes them, after a day. Root can hurry that: gc run --now';
    throw new OffshoreError(
      'quota-exceeded',
      { user, bytesMax, hint },
      { message: 'This user has sent too much that no file names' },
    );
  }

  /** After they are stored. */
  note(user: string, sent: readonly SentChunk[]): void {
    const account = this.#accounts.get(user) ?? { chunks: new Map<string, SentChunk>(), bytes: 0 };
    this.#accounts.set(user, account);
    for (const chunk of sent) {
      const name = `${chunk.classCode} ${chunk.chunk}`;
      if (!account.chunks.has(name)) account.bytes += chunk.bytes;
      account.chunks.set(name, chunk);
    }
  }
}

/** Chunks that are still unnamed go to the end, so that the next look finds others. */
function forgetNamed(account: Account, store: Pick<ChunkStore, 'lookup'>, looks: number): void {
  let left = Math.min(looks, account.chunks.size);
  for (const [name, sent] of account.chunks) {
    if (left === 0) return;
    left -= 1;
    const { classCode, chunk } = sent;
    const shards = Array.from({ length: slotsOf(fromClassCode(classCode)) }, (_, shard) => shard);
    account.chunks.delete(name);
    if (shards.some((shard) => store.lookup({ classCode, chunk, shard })?.liveness === 'fresh'))
      account.chunks.set(name, sent);
    else account.bytes -= sent.bytes;
  }
}
