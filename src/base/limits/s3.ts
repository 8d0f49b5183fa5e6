// Limits of the S3 protocol. The limits on keys, objects, parts, pages and tags match those of AWS.

import { day, hour, KiB, MiB, minute, second } from './measures.ts';

export const s3Limits = {
  s3KeyBytesMax: 1024,
  /** The size of one PUT, and of one part. */
  s3PutBytesMax: 5 * 1024 * MiB,
  s3PartBytesMin: 5 * MiB,
  s3PartsMax: 10_000,
  s3PageMax: 1000,
  /** The size of the headers stored with an object; more is `MetadataTooLarge`. */
  s3HeadersBytesMax: 8 * KiB,
  /**
   * Runs of equal-sized parts, and part checksums, stored with an object. With more, parts cannot be requested by
   * number.
   */
  s3StoredPartsMax: 100,
  /** A list of 10,000 parts with their checksums fits. */
  s3XmlBytesMax: 4 * MiB,
  s3XmlDepthMax: 6,
  s3XmlElementsMax: 100_000,
  /** Webhooks of a cluster, and notification rules of a bucket. More are refused. */
  webhooksMax: 32,
  notificationRulesMax: 32,
  /** Events that wait for one webhook. Further events are dropped and counted. */
  webhookQueuedEventsMax: 1_000_000,
  /** The part of the remaining room that one owner, and one of their buckets, may fill. Further events are dropped. */
  webhookQueueShare: 0.9,
  /** Events that the leader derives from one user's changes before it has caught up. Further events are dropped. */
  derivedEventsPerUserMax: 1_000_000,
  /** Events in one log entry, and events that are delivered before the queue is shortened. */
  eventBatchMax: 256,
  /** The leader collects changes for this long before it turns them into events. */
  eventRestMs: 200,
  /** Buckets whose events are sent to one webhook at once. One owner gets half, and a single bucket this many requests. */
  webhookLanes: 8,
  /** The longest pause after a failure. */
  webhookRetryMsMax: 30 * second,
  /** A listener gets at most this many events for one change, such as moving a large directory. */
  listenedEventsMax: 10_000,
  /** Keys that `s3 import` copies at once. */
  importedKeysInFlight: 16,
  /** A longer bucket policy is refused. */
  s3PolicyCharactersMax: 16 * KiB,
  /** Parsed policies that one process caches. Beyond this the cache is cleared. */
  s3PoliciesCachedMax: 256,
  /** The size of the form fields that precede the file. */
  s3FormFieldsBytesMax: 20 * KiB,
  s3ClockSkewMsMax: 15 * minute,
  s3PresignedMsMax: 7 * day,
  /** The lifetime of a temporary key, the size of its policy, and the size of the request for it. */
  stsSessionMsDefault: 1 * hour,
  stsSessionMsMax: 7 * day,
  stsPolicyBytesMax: 4 * KiB,
  stsBodyBytesMax: 64 * KiB,
  /** How long the role caches information about a bucket, or about users. */
  s3InfoCacheMs: second,
  /**
   * Cached directories in which plain requests need no lookup. The oldest entry of the user with the most is evicted.
   */
  s3CachedDirectoriesMax: 4096,
  /** Concurrent requests to trackers for one S3 request that has many parts or keys. */
  s3LookupConcurrency: 16,
  /** A request that takes longer is sent its status line, and then a space at this interval as a keep-alive. */
  s3KeepAliveMs: 10 * second,
} as const;
