// How seeders look after what they hold: what the trackers ask of them with every heartbeat, and what they say of it.

import type { JobId, LogIndex } from '../base/ids.ts';

export interface UpkeepOrders {
  /** How long deleted chunks are kept while there is space. */
  readonly quarantineMs: number;
  /** Those deleted for an index up to here go at once. */
  readonly purgeThrough: LogIndex;
  /** Chunks stamped before it that no file ever named are strays: to be reported, so that the log condemns them. */
  readonly straysBefore: LogIndex;
  /** After a recovery: chunks stamped before it that no file names are neither reported nor released. */
  readonly keptBefore?: LogIndex;
  /** Time in which everything that is held is read once. */
  readonly scrubMs: number;
  /** Somebody asked for a whole pass now. */
  readonly scrubJob?: JobId;
  /** Background work rests so many times as long as a step took. */
  readonly restFactor: number;
  readonly compression?: 'on';
  /** A seeder without a disk key of this generation generates one. */
  readonly keyGeneration?: number;
  /** When it changes, an encrypted seeder fetches its wrapping key again. */
  readonly secretNumber?: number;
}

/** Numbers of one seeder since it started, unless they say how much there is. */
export interface UpkeepReport {
  /** Live chunks that it is to hold and does not, as last counted. */
  readonly wantedChunks: number;
  readonly wantedBytes: number;
  readonly fetchedChunks: number;
  readonly fetchedBytes: number;
  /** Held without being live as far as this seeder knows: sent lately or strays · condemned and to be deleted. */
  readonly freshChunks: number;
  readonly condemnedChunks: number;
  readonly quarantinedChunks: number;
  readonly quarantinedBytes: number;
  /** Of what was to go at once for an order of `purgeThrough` up to here nothing is left. */
  readonly purgedThrough: LogIndex;
  /** Everything that the log condemned up to here is deleted, and no strays are left. */
  readonly collectedThrough: LogIndex;
  /** Of the pass under way: read so far, and found damaged. `scrubJob` is the one whose pass this is, or the last that was finished. */
  readonly scrubbedChunks: number;
  readonly damagedChunks: number;
  readonly scrubJob?: JobId;
  readonly scrub: 'steady' | 'job' | 'job-done';
  /** The generation of the key that encrypts new chunks; 0 for none. Absent from programs that cannot encrypt. */
  readonly keyGeneration?: number;
  /** Bytes in segments from before that key. */
  readonly staleBytes?: number;
  /** The number of the secret that opens its disk key. */
  readonly wrappedWith?: number;
}

export const noUpkeep: UpkeepReport = {
  wantedChunks: 0, wantedBytes: 0, fetchedChunks: 0, fetchedBytes: 0, freshChunks: 0, condemnedChunks: 0, quarantinedChunks: 0, quarantinedBytes: 0,
  purgedThrough: 0 as LogIndex, collectedThrough: 0 as LogIndex, scrubbedChunks: 0, damagedChunks: 0, scrub: 'steady',
};
