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
export type Uploader = string | undefined;

interface Entry extends ChunkName {
  readonly account: Account;
  bytes: number;
  /** Resolves when the write has finished; undefined from then on. */
  writing: Promise<void> | undefined;
  /** Another upload has sent or touched it too, and may rely on it. */
  isShared: boolean;
}

interface Account {
  readonly sender: Uploader;
  /** Oldest first. */
  readonly entries: Set<Entry>;
  /** Yields the oldest entry, which must then be deleted. A new iterator would have to skip all deleted ones first. */
  readonly oldest: Iterator<Entry>;
  bytes: number;
}

/** How many of the oldest chunks are looked up for each new one. */
const lookupsPerChunk = 2;

export class UnreferencedChunks {
  readonly #store: Pick<ChunkStore, 'lookup' | 'space'>;
  readonly #accounts = new Map<Uploader, Account>();
  readonly #entries = new Map<string, Entry>();
  #freeBytes = 0;
  /** Bytes that are charged but still included in the free space. */
  #writingBytes = 0;
  #unmeasuredBytes = Number.POSITIVE_INFINITY;

  constructor(deps: { readonly store: Pick<ChunkStore, 'lookup' | 'space'> }) {
    this.#store = deps.store;
  }

  /** Runs `write` unless the sender has used up its share. Throws `disk-full`, which clients retry: a publish frees the share. */
  async admit<T>(sender: Uploader, sent: readonly SentChunk[], write: () => Promise<T>): Promise<T> {
    const sentBytes = sent.reduce((sum, { bytes }) => sum + bytes, 0);
    this.#unmeasuredBytes += sentBytes;
    if (sender !== undefined) await this.#checkShare(sender, sent.length);
    // Chunks are charged before the write, because a failed write may still leave them here.
    let onWritten = (): void => undefined;
    const writing = new Promise<void>((resolve) => {
      onWritten = resolve;
    });
    const entries = sent.flatMap((chunk) => this.#charge(sender, chunk, writing) ?? []);
    this.#writingBytes += sentBytes;
    try {
      return await write();
    } finally {
      this.#writingBytes -= sentBytes;
      for (const entry of entries) entry.writing = undefined;
      onWritten();
    }
  }

  /** Records that an upload relies on the chunk without having sent it. */
  markShared(name: ChunkName): void {
    const entry = this.#entries.get(formatChunkName(name));
    if (entry !== undefined) entry.isShared = true;
  }

  /** Waits for the pending writes of these chunks. */
  async waitForWrites(names: readonly ChunkName[]): Promise<void> {
    await Promise.all(names.map((name) => this.#entries.get(formatChunkName(name))?.writing));
  }

  /** The chunk, if this sender sent it, no other upload has used it, and no file references it. */
  findExclusive(sender: Uploader, name: ChunkName): ChunkInfo | undefined {
    const entry = this.#entries.get(formatChunkName(name));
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

  async #checkShare(user: string, chunks: number): Promise<void> {
    this.#sweepNextAccount();
    const account = this.#accounts.get(user);
    if (account === undefined) return;
    this.#sweep(account, lookupsPerChunk * chunks);
    const isFull = (): boolean =>
      account.bytes > limits.unreferencedShareMax * (account.bytes + Math.max(0, this.#freeBytes - this.#writingBytes));
    const stepBytes = Math.min(limits.unreferencedMeasureBytes, this.#freeBytes * limits.unreferencedMeasureShare);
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

  #charge(sender: Uploader, { bytes, ...name }: SentChunk, writing: Promise<void>): Entry | undefined {
    const existing = this.#entries.get(formatChunkName(name));
    if (existing !== undefined && this.#isUnreferenced(existing)) {
      existing.isShared = true;
      return undefined;
    }
    if (existing !== undefined) this.#drop(existing);
    const account = this.#accounts.get(sender) ?? newAccount(sender);
    // An existing copy arrived by relay or before a restart, so its sender is unknown.
    const isShared = this.#find(name, 'fresh') !== undefined;
    const entry = { ...name, account, bytes: bytes + limits.unreferencedOverheadBytes, writing, isShared };
    if (account.entries.size >= limits.unreferencedTrackedMax) {
      const oldest: Entry = account.oldest.next().value;
      if (sender !== undefined && this.#isUnreferenced(oldest)) entry.bytes += oldest.bytes;
      this.#drop(oldest);
    }
    account.entries.add(entry);
    account.bytes += entry.bytes;
    this.#accounts.set(sender, account);
    this.#entries.set(formatChunkName(name), entry);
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
      if (this.#isUnreferenced(entry)) {
        account.entries.delete(entry);
        account.entries.add(entry);
      } else this.#drop(entry);
    }
    return before - account.entries.size;
  }

  /**
   * Sweeps accounts round-robin; otherwise the accounts of users and links that never send again would stay forever.
   */
  #sweepNextAccount(): void {
    const [account] = this.#accounts.values();
    if (account === undefined) return;
    this.#accounts.delete(account.sender);
    this.#accounts.set(account.sender, account);
    this.#sweep(account, lookupsPerChunk);
  }

  #drop(entry: Entry): void {
    const { account } = entry;
    this.#entries.delete(formatChunkName(entry));
    account.entries.delete(entry);
    account.bytes -= entry.bytes;
    if (account.entries.size === 0) this.#accounts.delete(account.sender);
  }

  #isUnreferenced(entry: Entry): boolean {
    return entry.writing !== undefined || this.#find(entry, 'fresh') !== undefined;
  }
}

function newAccount(sender: Uploader): Account {
  const entries = new Set<Entry>();
  return { sender, entries, oldest: entries.values(), bytes: 0 };
}

export function formatChunkName({ classCode, chunk }: ChunkName): string {
  return `${classCode} ${chunk}`;
}
