// Bounds of the S3 protocol. Those of keys, objects, parts, pages and tags are AWS's.

import { day, KiB, MiB, minute, second } from './measures.ts';

export const s3Limits = {
  s3KeyBytesMax: 1024,
  /** Of one PUT, and of one part. */
  s3PutBytesMax: 5 * 1024 * MiB,
  s3PartBytesMin: 5 * MiB,
  s3PartsMax: 10_000,
  s3PageMax: 1000,
  /** Of the headers that an object keeps; more is `MetadataTooLarge`. */
  s3HeadersBytesMax: 8 * KiB,
  /** Runs of equal parts, and checksums of parts, that an object remembers. With more, its parts cannot be asked for by their numbers. */
  s3PartsKeptMax: 100,
  /** A list of 10,000 parts with their checksums fits. */
  s3XmlBytesMax: 4 * MiB,
  s3XmlDepthMax: 6,
  s3XmlElementsMax: 100_000,
  /** A longer bucket policy is refused. */
  s3PolicyCharactersMax: 16 * KiB,
  /** Parsed policies that one process keeps; when there are more, the cache is emptied. */
  s3PoliciesCachedMax: 256,
  /** Of the fields of a form before its file. */
  s3FormFieldsBytesMax: 20 * KiB,
  s3ClockSkewMsMax: 15 * minute,
  s3PresignedMsMax: 7 * day,
  /** What the role has read about a bucket, or about users, is read again after so long. */
  s3LookMsMax: second,
  /** Folders in which plain requests need no look; the oldest of the user with the most is evicted. */
  s3KnownFoldersMax: 4096,
  /** Requests to trackers at once, for one S3 request that has many parts or keys. */
  s3LooksAtOnce: 16,
  /** A request that takes longer gets its status, and then a space so often. */
  s3KeepAliveMs: 10 * second,
} as const;
