// The routes about collection: what seeders ask before they delete, what they report for the log to condemn, and what administrators see of all
// this and hurry.

import * as v from 'valibot';
import { limits } from '../base/limits.ts';
import type { ChunkVerdict } from '../model/feed.ts';
import { queryAge, queryIndex } from './schema/query.ts';
import { kindsOf, type TypeOf } from './schema/typed.ts';
import { chunkId, classNumber, clusterAge, flag, incarnation, logIndex, nodeName, seederId, whole } from './schema/values.ts';

export const verdictsRequest = v.object({ classCode: classNumber, chunks: v.pipe(v.array(chunkId), v.maxLength(limits.touchChunksMax)) });
export type VerdictsRequest = TypeOf<typeof verdictsRequest>;

/** One verdict a chunk, in order, as of `index`. */
export const verdictsAnswer = v.object({
  index: logIndex,
  verdicts: v.array(kindsOf<ChunkVerdict>({ live: {}, condemned: { index: logIndex }, unknown: {} })),
});
export type VerdictsAnswer = TypeOf<typeof verdictsAnswer>;

/** A chunk that a seeder holds and that no file names as far as it knows. */
const strayChunk = v.object({ chunk: chunkId, bytes: v.pipe(whole, v.maxValue(limits.chunkBytesMax)), stamp: logIndex });

/** Answered with `{}`; what becomes of them comes with the feed. */
export const straysRequest = v.object({
  seeder: seederId,
  incarnation,
  /** How far the seeder had followed the feed before it looked. */
  cursor: logIndex,
  classCode: classNumber,
  chunks: v.pipe(v.array(strayChunk), v.minLength(1), v.maxLength(limits.collectPageMax)),
  /** Their sender gave them up, so they need no grace. */
  abandoned: v.exactOptional(v.literal(true)),
});
export type StraysRequest = TypeOf<typeof straysRequest>;

/** What a seeder holds that no file needs, as it said last. */
const seederLeftovers = v.object({
  name: nodeName,
  /** `away`: silent, or unable to write to its disk; it collects when it is back. */
  presence: v.picklist(['here', 'away']),
  freshChunks: whole,
  condemnedChunks: whole,
  quarantinedChunks: whole,
  quarantinedBytes: whole,
  /** Of what was to go at once for orders up to here nothing is left. */
  purgedThrough: logIndex,
  /** Everything that the log condemned up to here is deleted, and no strays are left. */
  collectedThrough: logIndex,
});
export type SeederLeftovers = TypeOf<typeof seederLeftovers>;

/** How long the oldest has waited, and how long all are to. */
const waited = v.object({ waitedMs: v.exactOptional(whole), keptMs: whole, due: flag });

/** `due` is judged as of `age` and `index` when a question has both. */
export const collectionQuery = v.object({ age: v.optional(queryAge), index: v.optional(queryIndex) });

export const collectionAnswer = v.object({
  index: logIndex,
  /** Cluster age of this look. With `index` it may be sent with the next question: `due` then leaves out what came later. */
  age: clusterAge,
  /** Counted up to a bound; `more` beyond it. */
  waiting: v.object({ changes: whole, trees: whole, inodes: whole, treeBytes: whole, chunks: whole, chunkBytes: whole, more: flag }),
  history: waited,
  chunks: waited,
  /** What seeders deleted for an index up to here is to go at once. */
  purgeThrough: logIndex,
  quarantineMs: whole,
  /** Chunks that small files share, and that have bytes of deleted ones because they could not be read or stored anew. They are tried again. */
  stuckChunks: v.exactOptional(whole),
  seeders: v.array(seederLeftovers),
  /** Up to which entry the trackers are to erase the small bodies that have left their log, and how far they all have. */
  erasure: v.exactOptional(v.object({ through: whole, erasedThrough: whole })),
});
export type CollectionAnswer = TypeOf<typeof collectionAnswer>;

/** `history`: what was replaced and removed so far need not grow old. `chunks`: what nothing references needs no grace, and no quarantine. */
export const collectNowRequest = v.object({ what: v.picklist(['history', 'chunks']) });
export type CollectNowRequest = TypeOf<typeof collectNowRequest>;
