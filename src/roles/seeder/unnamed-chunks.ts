// Tracks the chunks that each user has sent to this seeder and no file references yet, so that a user cannot fill the
// disks outside all quotas. The limit is a share of the free space, so it blocks no file that fits. The state is in
// memory only: a restart loses it, and the log condemns such chunks after the grace period anyway.

import { OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import type { ChunkKey } from '../../model/chunk.ts';
import { fromClassCode, slotsOf } from '../../model/storage-class.ts';
import type { ChunkInfo, ChunkStore } from '../../storage/chunks/chunk-store.ts';

export type ChunkName = Omit<ChunkKey, 'shard'>;

/**
 * `bytes` is the chunk's total size on all of its seeders. Relays carry no user, but seeders take turns as
 * coordinators, so a user's usage on this seeder roughly equals the cluster-wide size of the chunks coordinated here.
 */
export interface SentChunk extends ChunkName {
  readonly bytes: number;
}

/** Undefined for root and in an open cluster, where no limit applies. */
export type Sender = string | undefined;

interface Entry extends ChunkName {
  readonly account: Account;
  bytes: number;
  /** Resolves when the write has finished; undefined from then on. */
  writing: Promise<void> | undefined;
  /** Another upload has sent or touched it too, and may rely on it. */
  isShared: boolean;
}

interface Account {
  readonly sender: Sender;
  /** Oldest first. */
  readonly entries: Set<Entry>;
  /** Yields the oldest entry, which must then be deleted. A new iterator would have to skip all deleted ones first. */
  readonly oldest: Iterator<Entry>;
  bytes: number;
}

/** How many of the oldest chunks are looked up for each new one. */
const lookupsEach = 2;

export class UnnamedChunks {
  readonly #store: Pick<ChunkStore, 'lookup' | 'space'>;
  readonly #accounts = new Map<Sender, Account>();
  readonly #entries = new Map<string, Entry>();
  #freeBytes = 0;
  /** Bytes that are charged but still included in the free space. */
  #writingBytes = 0;
  #unmeasuredBytes = Number.POSITIVE_INFINITY;

  constructor(deps: { readonly store: Pick<ChunkStore, 'lookup' | 'space'> }) {
    this.#store = deps.store;
  }

  /** Runs `write` unless the sender has used up its share. Throws `disk-full`, which clients retry: a publish frees the share. */
  async admit<T>(sender: Sender, sent: readonly SentChunk[], write: () => Promise<T>): Promise<T> {
    const sentBytes = sent.reduce((sum, { bytes }) => sum + bytes, 0);
    this.#unmeasuredBytes += sentBytes;
    if (sender !== undefined) await this.#mustHaveRoom(sender, sent.length);
    // Chunks are charged before the write, because a failed write may still leave them here.
    let onEnd = (): void => undefined;
    const writing = new Promise<void>((resolve) => {
      onEnd = resolve;
    });
    const entries = sent.flatMap((chunk) => this.#charge(sender, chunk, writing) ?? []);
    this.#writingBytes += sentBytes;
    try {
      return await write();
    } finally {
      this.#writingBytes -= sentBytes;
      for (const entry of entries) entry.writing = undefined;
      onEnd();
    }
  }

  /** Records that an upload relies on the chunk without having sent it. */
  share(name: ChunkName): void {
    const entry = this.#entries.get(nameText(name));
    if (entry !== undefined) entry.isShared = true;
  }

  /** Waits for the pending writes of these chunks. */
  async written(names: readonly ChunkName[]): Promise<void> {
    await Promise.all(names.map((name) => this.#entries.get(nameText(name))?.writing));
  }

  /** The chunk, if this sender sent it, no other upload has used it, and no file references it. */
  exclusive(sender: Sender, name: ChunkName): ChunkInfo | undefined {
    const entry = this.#entries.get(nameText(name));
    return entry !== undefined && entry.account.sender === sender && !entry.isShared
      ? this.#find(name, 'fresh')
      : undefined;
  }

  isLive(name: ChunkName): boolean {
    return this.#find(name, 'live') !== undefined;
  }

  #find({ classCode, chunk }: ChunkName, liveness: ChunkInfo['liveness']): ChunkInfo | undefined {
    for (let shard = 0; shard < slotsOf(fromClassCode(classCode)); shard += 1) {
      const info = this.#store.lookup({ classCode, chunk, shard });
      if (info?.liveness === liveness) return info;
    }
    return undefined;
  }

  async #mustHaveRoom(user: string, chunks: number): Promise<void> {
    this.#sweepAnother();
    const account = this.#accounts.get(user);
    if (account === undefined) return;
    this.#sweep(account, lookupsEach * chunks);
    const isFull = (): boolean =>
      account.bytes > limits.unnamedShareMax * (account.bytes + Math.max(0, this.#freeBytes - this.#writingBytes));
    const stepBytes = Math.min(limits.unnamedMeasureBytes, this.#freeBytes * limits.unnamedMeasureShare);
    if (isFull() || this.#unmeasuredBytes > stepBytes) {
      this.#freeBytes = (await this.#store.space()).freeBytes;
      this.#unmeasuredBytes = 0;
    }
    while (isFull()) {
      if (this.#sweep(account, limits.listPageMax) > 0) continue;
      const message = "No space left on device: this user's unfinished uploads occupy most of the available space";
      const hint =
        'Add a seeder, or remove files. Interrupted uploads count until they are deleted after a day; root can delete them now: `offshore gc run --now`.';
      throw new OffshoreError('disk-full', { user, hint }, { message });
    }
  }

  #charge(sender: Sender, { bytes, ...name }: SentChunk, writing: Promise<void>): Entry | undefined {
    const known = this.#entries.get(nameText(name));
    if (known !== undefined && this.#isUnnamed(known)) {
      known.isShared = true;
      return undefined;
    }
    if (known !== undefined) this.#drop(known);
    const account = this.#accounts.get(sender) ?? newAccount(sender);
    // An existing copy arrived by relay or before a restart, so its sender is unknown.
    const isShared = this.#find(name, 'fresh') !== undefined;
    const entry = { ...name, account, bytes: bytes + limits.unnamedOverheadBytes, writing, isShared };
    if (account.entries.size >= limits.unnamedTrackedMax) {
      const oldest: Entry = account.oldest.next().value;
      if (sender !== undefined && this.#isUnnamed(oldest)) entry.bytes += oldest.bytes;
      this.#drop(oldest);
    }
    account.entries.add(entry);
    account.bytes += entry.bytes;
    this.#accounts.set(sender, account);
    this.#entries.set(nameText(name), entry);
    return entry;
  }

  /**
   * Drops chunks that are now referenced or deleted, and returns how many. The others move to the back, so that the
   * next sweep checks different chunks.
   */
  #sweep(account: Account, lookups: number): number {
    const before = account.entries.size;
    for (let left = Math.min(lookups, before); left > 0; left -= 1) {
      const entry: Entry = account.oldest.next().value;
      if (this.#isUnnamed(entry)) {
        account.entries.delete(entry);
        account.entries.add(entry);
      } else this.#drop(entry);
    }
    return before - account.entries.size;
  }

  /**
   * Sweeps accounts round-robin; otherwise the accounts of users and links that never send again would stay forever.
   */
  #sweepAnother(): void {
    const [account] = this.#accounts.values();
    if (account === undefined) return;
    this.#accounts.delete(account.sender);
    this.#accounts.set(account.sender, account);
    this.#sweep(account, lookupsEach);
  }

  #drop(entry: Entry): void {
    const { account } = entry;
    this.#entries.delete(nameText(entry));
    account.entries.delete(entry);
    account.bytes -= entry.bytes;
    if (account.entries.size === 0) this.#accounts.delete(account.sender);
  }

  #isUnnamed(entry: Entry): boolean {
    return entry.writing !== undefined || this.#find(entry, 'fresh') !== undefined;
  }
}

function newAccount(sender: Sender): Account {
  const entries = new Set<Entry>();
  return { sender, entries, oldest: entries.values(), bytes: 0 };
}

export function nameText({ classCode, chunk }: ChunkName): string {
  return `${classCode} ${chunk}`;
}
