// Bounds of calls that concurrent requests share, and of the connections that carry small calls in frames.

import { KiB, MiB, second } from './measures.ts';

export const callLimits = {
  // Shared calls (src/async/shared-calls.ts). What does not fit goes with the next call.
  sharedReadsMax: 128,
  sharedBatchesMax: 64,
  /** Of the paths and operations in one call to a tracker, and about as much in its response. */
  sharedCallBytesMax: 512 * KiB,
  sharedBodiesMax: 256,
  sharedBodyBytesMax: 2 * MiB,
  /** A request's body of up to this size is read whole, and sent without a touch: asking would cost more than it saves. */
  wholeBodyBytesMax: 2 * MiB,
  /** Listings share a call up to the rows of one full page. Each counts as at least so many. */
  sharedPageRowsMin: 50,
  /** Ranges of one chunk that are so near each other are one read of the disk. */
  sharedSpanBytesMax: 128 * KiB,
  /** Small reads stay with one seeder while its calls take no longer. A disk that seeks, or a full link, takes longer. */
  affinityReadMsMax: 6,
  /** Shared bodies up to this size go to one coordinator for a period, and then to the next. */
  affinityWriteBytesMax: 256 * KiB,
  affinityWriteMs: 60 * second,
  /** A small read or write goes to another seeder after four times the usual time, and no earlier than this. */
  smallCallLateMsMin: 250,
  /** A read of pages falls back to whole blocks after this time, and when so many are under way at its seeder. */
  pagesLateMs: 500,
  pageLinesMax: 16,
  /** A seeder that has refused page frames is asked again after this time. */
  pageLineRetryMs: 10 * second,
  /** A seeder that was slow is tried again after this time. */
  latencyBelievedMs: 2 * second,
  /** Requests that wait for one kind of call; more are refused with `overloaded`. */
  sharedWaitersMax: 16_384,
  /** After a call has ended, the next one waits for its callers while they return within so long of each other, and at most `sharedLingerMsMax`. */
  sharedLingerMs: 4,
  sharedLingerMsMax: 30,
  /** A gateway or an S3 role keeps so many bytes of the shared bodies that it has stored, and serves each for so long. Later writes evict them, and so does the idle release. */
  recentBodiesBytesMax: 8 * MiB,
  recentBodiesMs: 20 * second,
  /** A call that takes longer no longer holds up the next one. */
  sharedStallMs: 50,
  /** A node that lacks the route for shared calls is asked again after this time. */
  sharedRetryMs: 10 * second,
  /** Decoded rows that the queries at one index share; when there are more, all are dropped. */
  sharedViewBytesMax: 2 * MiB,
  /** Decoded rows that one group of entries leaves to the next; beyond it they are all dropped. */
  spareDraftBytesMax: 256 * KiB,
  /** A follower that nothing waits for applies at most this often: large groups cost less for each entry. */
  followerApplyMs: 100,
  /** The state's changed rows stay in memory so long, unless a query needs them or there are more than `unwrittenRowsMax`. */
  stateFlushMs: 1000,
  unwrittenRowsMax: 8192,
  /** A leader waits so long for another entry before it announces a new commit index by itself. */
  heldCommitMs: 20,
  /** A leader's read waits so long for the followers that confirmed the last one, before the others are asked too. */
  spareHeartbeatMs: 5,
  /** A follower that no commit waits for gets new entries at most this much later, with those that followed them. */
  spareAppendMs: 50,
  /** A copy of a small chunk that no acknowledgement waits for is relayed at most this much later, with those that followed it. */
  spareRelayMs: 100,
  spareRelayBytesMax: 64 * KiB,
  /** A pack of so many leaves at once. */
  spareRelaysMax: 32,
  /** A coordinator waits so long for the seeders that it asked first, before it asks the others too. */
  spareRelayLateMs: 10,
  /** It finds out so often which seeder is the quickest. */
  spareRelayRaceMs: 1 * second,
  /** A leader evaluates up to so many entries while they are replicated; more wait for their commit. */
  anticipatedEntriesMax: 64,
  /** Batches with fewer operations read their rows as they go: finding them ahead would take longer. */
  prefetchedOperationsMin: 16,

  /** A connection to a node switches to frames after so many requests: a single command would gain less than the switch costs. */
  framesAfterRequests: 3,
  /** Room for the headers in the head of a frame; the rest of `headersBytesMax` is for the path. */
  frameHeadersBytesMax: 2 * KiB,

  /** A tracker has V8 optimize early once it has served so many requests (docs/decisions/0284). */
  busyRequests: 1024,
  /** Or once it has synced so many entries at a time. */
  busyGroupEntries: 8,
  /** So do a tracker and a mount after so many synced writes, or after a burst of fewer within a time. */
  busySyncs: 256,
  busyBurstSyncs: 48,
  busyBurstMs: 750,
  /** A mount is also busy after this many removals. */
  busyRemovals: 512,

  // Pooled buffers (src/async/chunk-buffers.ts). What is returned beyond the bound is left to the garbage collector.
  pooledBytesMin: 128 * KiB,
  pooledFreeBytesMax: 32 * MiB,

  /** Samples that wait to be handed to prom-client together. */
  metricSamplesMax: 256,

  // System calls on the main thread.
  /** A system call that takes longer has waited for a device. */
  inlineCallMsMax: 0.1,
  threadedCallsAfterSlow: 32,
  /** One of so many calls goes to a thread anyway, so that timers, sockets and signals get their turn. */
  inlineCallsMax: 256,
  inlineReadBytesMax: 64 * KiB,

  // Direct I/O on segments (docs/decisions/0285).
  /** Offsets and lengths are multiples of this. */
  pageBytes: 4 * KiB,
  /** Shorter reads and writes go through the page cache. */
  directBytesMin: 512 * KiB,
  /** After a direct read of a segment that took at most this long, pages that are wanted within the gap are read on the main thread. */
  quickReadMsMax: 1,
  quickReadGapMsMax: 200,
  /** Index rows that a seeder keeps decoded for page reads, until the index changes. */
  pageRowsMax: 1024,
  /** Rows of such shorter chunks that wait for the next batch of a seeder's index. It bounds what a start must replay. */
  deferredIndexRowsMax: 64,
  /** Long reads that a seeder remembers. One that is repeated goes through the page cache, and stays there. */
  directReadsRemembered: 1024,
  /** After a part of a body this large, more of it has probably arrived, and is read straight into the body. */
  readAheadPartBytesMin: 32 * KiB,
} as const;
