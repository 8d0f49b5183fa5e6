// Port: what one seeder keeps on one disk. Chunks, their stamps, and what the feed said about them.
// Implementations: segment-chunk-store (disk), memory-chunk-store (tests). Contract: test/contract/chunk-store.ts.

import type { ChunkId, LogIndex } from '../../base/ids.ts';
import type { ChunkKey } from '../../model/chunk.ts';
import type { FeedPage, InventoryReport, LiveListing } from '../../model/feed.ts';
import type { ClassCode } from '../../model/storage-class.ts';
import type { UpkeepOrders } from '../../model/upkeep.ts';

/** A body that this seeder has compared with its name (a shard with its seal) itself: it may take the place of a copy that is held. */
export interface ChunkToStore {
  readonly key: ChunkKey;
  /** The body; parts are written as they are. */
  readonly parts: readonly Uint8Array[];
  /** CRC-32 (zlib) of each 64 KiB block of the body. */
  readonly blockCrcs: Uint32Array;
  readonly stamp: LogIndex;
}

export interface ChunkInfo {
  readonly key: ChunkKey;
  readonly bytes: number;
  readonly blockCrcs: Uint32Array;
  readonly stamp: LogIndex;
  readonly liveness: 'fresh' | 'live' | 'condemned';
  /** Index of the condemnation, while `liveness` is `condemned`. A stamp from there on makes the chunk fresh again. */
  readonly condemnedAt?: LogIndex;
  /** Wall time of the last read that compared every byte; 0 for a copy that was never hashed here. */
  readonly verifiedMs: number;
  /** Of a copy that was never hashed here: when the first release compared its checksums. */
  readonly checksummedMs?: number;
}

export interface StoreSpace {
  readonly totalBytes: number;
  readonly freeBytes: number;
  /** Bytes of chunks held. */
  readonly chunkBytes: number;
  readonly chunks: number;
  /** Bytes in segments that no held chunk needs. They are not free yet: upkeep frees them when space runs short. */
  readonly deadBytes?: number;
  /** How much less than `chunkBytes` the chunks take, because they are compressed. */
  readonly savedBytes?: number;
}

/** `abandoned`: condemned, and never part of a file, so it need not stay in quarantine. */
export type DeletionReason = 'released' | 'condemned' | 'abandoned';

/** `full`: below the floor, puts are refused with `disk-full`. `closed`: a write or fsync failed; reads go on where they can (G7). */
export type StoreCondition = 'open' | 'full' | 'closed';

/** Held chunks that no file needs as far as this seeder knows, and deleted ones that are still kept. */
export interface StoreTally {
  readonly fresh: number;
  readonly condemned: number;
  readonly quarantinedChunks: number;
  /** What they take in their segments. */
  readonly quarantinedBytes: number;
}

/** How long deleted chunks are kept while there is space, and up to which decision they need not be. */
export type QuarantineOrders = Pick<UpkeepOrders, 'quarantineMs' | 'purgeThrough'>;

/** All live chunks of a partition as of `index`; the class has `of` partitions. */
export type WholeListing = Omit<LiveListing, 'next'> & { readonly of: number };

export interface PartitionRef {
  readonly classCode: ClassCode;
  readonly partition: number;
}

/** What one step of reading everything found. */
export interface ScrubStep {
  /** Where to go on, also after a restart; absent when everything was read. */
  readonly next?: string;
  readonly chunks: number;
  readonly bytes: number;
  /** Their bytes were wrong; they are missing now, and wanted where they are live. */
  readonly damaged: readonly ChunkKey[];
  /** Damage beside the chunks' bytes, which a lost index could not have been made from; it is being written again. */
  readonly brokenRecords: number;
}

/** Under which shard number this seeder is to hold a live chunk: 0 for copies, its slot for `ec`; undefined when it need not. Decides what is wanted. */
export type ShardOf = (live: { readonly classCode: ClassCode; readonly chunk: ChunkId; readonly bytes: number }) => number | undefined;

/** `reserve-too`: for chunks that take the place of larger ones. A full store takes them as well, or it could never get rid of those. */
export type PutRoom = 'ordinary' | 'reserve-too';

export interface ChunkStore {
  /** Durable, stamps included, when resolved. A chunk that is held already only gets the later stamp. Bodies are read until this settles, and not later: their memory is used again. Throws `disk-full`, `store-closed`. */
  put(chunks: readonly ChunkToStore[], room?: PutRoom): Promise<void>;
  /**
   * Which are held durably; those get `stamp` durably before this resolves. One never hashed here, or not verified for a day, is read and hashed first,
   * and a damaged one is dropped and answered false. A quarantined one is false as well: the writer sends the bytes again.
   */
  touch(keys: readonly ChunkKey[], stamp: LogIndex): Promise<readonly boolean[]>;
  lookup(key: ChunkKey): ChunkInfo | undefined;
  /**
   * The body, or `range` of it (end exclusive), its blocks checked against their CRCs. Throws `chunk-missing`; `chunk-corrupt`
   * after taking the chunk out of the index, so that it counts as missing from now on.
   */
  read(key: ChunkKey, range?: { readonly start: number; readonly end: number }): Promise<Uint8Array>;
  /** A small range of a body that was hashed here, its blocks checked. Undefined for anything else: `read` then finds out why. */
  readPages(key: ChunkKey, range: { readonly start: number; readonly end: number }): Promise<Uint8Array | undefined>;
  /** For a reader that verifies the bytes itself: no CRC or tag is compared, and it does not count as a scrub. Undefined when they are not here. */
  readUnchecked(key: ChunkKey, range: { readonly start: number; readonly end: number }): Promise<Uint8Array | undefined>;

  /** Reads it whole and compares every byte with checksums and name. A damaged one counts as missing from now on. */
  verify(key: ChunkKey): Promise<'intact' | 'damaged' | 'missing'>;
  /**
   * One bounded step of doing that with everything held, from `place` on: the `next` of an earlier step, or the beginning when absent. What was
   * held when the first step began is read when there is no `next`; what moved meanwhile was read by whoever moved it.
   */
  scrub(place: string | undefined): Promise<ScrubStep>;

  /** Highest feed index followed durably. */
  cursor(): LogIndex;
  /** Applies the events and moves the cursor, in one durable batch. `page.after` must be the cursor (else `bad-answer`). */
  follow(page: FeedPage): Promise<void>;
  /**
   * Replaces what is known of these partitions: listed chunks become live (wanted if not held), held ones that are not listed become
   * fresh. No listing may be older than the cursor (else `bad-answer`). After a crash in the middle it must be done again.
   */
  relist(listings: readonly WholeListing[]): Promise<void>;
  /** Live chunks that are not held, in order of key, after `after`; those of one partition when it is given. */
  wanted(after: ChunkKey | undefined, limit: number, partition?: PartitionRef & { readonly of: number }): Promise<readonly (ChunkKey & { readonly bytes: number })[]>;
  /** One report a partition, as of the cursor. `of`: how many the class has; `shard`: the slot asked about (0 when absent). */
  inventory(partitions: readonly (PartitionRef & { readonly of: number; readonly shard?: number })[]): Promise<readonly InventoryReport[]>;
  /** Another one whenever `inventory` may answer something else than before. */
  version(): number;
  /** Drops wanted marks of a partition this seeder is no longer listed for; held chunks stay until released. */
  forgetWanted(partition: PartitionRef & { readonly of: number }): Promise<void>;
  /** Keys held in the slices of a partition, in order, after `after`. */
  held(partition: PartitionRef & { readonly of: number }, after: ChunkId | undefined, limit: number): Promise<readonly ChunkInfo[]>;
  /** Held chunks of this liveness, in order of key, after `after`. Costs little where there are few of them. */
  marked(liveness: 'fresh' | 'condemned', after: ChunkKey | undefined, limit: number): Promise<readonly ChunkInfo[]>;
  /**
   * Moves chunks to quarantine whose stamp is below `decidedAt`, checked under each chunk's lock; answers which went.
   * `decidedAt`: index of the condemnation, or of the settling that released them (the default). A released chunk may be live elsewhere;
   * a condemned one goes only while the feed says so here too.
   */
  quarantine(keys: readonly ChunkKey[], decidedAt: LogIndex, why?: DeletionReason): Promise<readonly boolean[]>;

  /**
   * One bounded step of upkeep: empties quarantine, compacts, recycles. `idle`: nothing was left to do. The duty that calls it
   * paces it, and hurries while the condition is `full`: then quarantine goes too, oldest first.
   */
  maintain(orders?: QuarantineOrders): Promise<'worked' | 'idle'>;
  tally(): StoreTally;

  space(): Promise<StoreSpace>;
  condition(): StoreCondition;
  close(): Promise<void>;
}
