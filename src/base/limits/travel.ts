// Limits of transfers over slow and distant links (docs/decisions/0322).

import { KiB, MiB, minute, second } from './measures.ts';

export const travelLimits = {
  /** A message that moves more slowly than this on average times out, although its bytes move. */
  movingBytesPerSecondMin: 2 * KiB,
  /** The same for a read of pages, which is not hedged. */
  pageBytesPerSecondMin: 16 * KiB,
  /** A step of a handshake that takes this long waits in a queue, and its end counts as progress. */
  slowHandshakeStepMs: 500,
  /** The receiver of a larger body reports what has arrived, at this interval. */
  receiptBodyBytesMin: 32 * KiB,
  receiptIntervalMs: 200,

  /** A request that moves is hedged only if other nodes have been this many times faster. */
  laggingFactor: 4,
  /** A request is a measure of its node's speed once it has moved this much, and for this long afterwards. */
  rateSampleBytesMin: 32 * KiB,
  rateExpiryMs: 1 * minute,
  /** A request also keeps up if it did in its latest interval of this length. */
  recentRateMs: 2 * second,
  /** Bytes arrive in bursts. A request may pause for as long as it needs for this much, up to the second limit. */
  burstBytes: 64 * KiB,
  burstMsMax: 5 * second,
  /** While other requests fill a slow link, one may be silent for this long before it is hedged. */
  crowdedSilenceMsMax: 10 * second,
  /** A hedged request moves for this long before it is compared with the others. */
  raceMsMin: 400,
  /** At most this much of the time in which a request moves counts as the latency of its node. */
  latencyMovingMsMax: 1 * second,

  /** Bytes of chunks in flight between a client and seeders, in each direction. Further chunks wait. */
  travelBytesMax: 64 * MiB,
  /** The least of that on a fast link, which is also the first window. */
  travelBytesFast: 8 * MiB,
  /** The least while chunks take longer than `distantChunkMs`: the link must not idle while a chunk is being stored. */
  travelBytesDistant: 16 * MiB,
  distantChunkMs: 250,
  /** While chunks take longer than this, the window shrinks to one chunk. */
  slowChunkMs: 3 * second,
  /** Small transfers of up to this much in all do not wait for the window, where one chunk may take a minute. */
  expressBytesMax: 512 * KiB,
  /** The chunks that a download reads ahead on a distant link, where they arrive out of order. */
  chunksAheadDistant: 10,
} as const;
