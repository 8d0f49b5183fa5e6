// How buckets and objects map to the tree (docs/s3.md): the names and extended attributes that trackers, the S3 role
// and the shell agree on. Data only.

import type { ExtendedAttribute } from './extended-attribute.ts';
import { textFromBase64, toBase64 } from '../base/base64.ts';
import { encodeUtf8 } from '../base/utf8.ts';
import type { GroupedOperation } from './operation.ts';

export const bucketsName = 's3';
export const bucketsPath = `/${bucketsName}`;

/** Names with this prefix are never object keys. */
export const reservedPrefix = '.s3~';

export const reserved = {
  /** In the directory `a`: the object `a`. In the tree of versions: the directory with the older versions of `a`. */
  self: '.s3~self',
  /** Represents the empty segment of `a//b`. */
  empty: '.s3~empty',
  versions: '.s3~versions',
  uploads: '.s3~uploads',
} as const;

export const s3Attributes = {
  /** JSON, on an object, a part or an upload. */
  object: 'offshore.s3',
  /** JSON, on a bucket. Only the bucket's owner may change it. */
  bucket: 'offshore.bucket',
  /** Marks a directory that S3 created implicitly as a parent of a key. */
  implied: 'offshore.implied',
  /** Set on a locked object, on a bucket with object lock, and on `/s3` once it has held such a bucket. */
  lock: 'offshore.lock',
} as const;

export const cannedAcls = ['private', 'authenticated-read', 'public-read', 'public-read-write'] as const;
export type CannedAcl = (typeof cannedAcls)[number];

/** Programs of format level 4 know only these. */
const firstAlgorithms = ['CRC32', 'CRC32C', 'CRC64NVME', 'SHA1', 'SHA256'] as const;
export const checksumAlgorithms = [...firstAlgorithms, 'SHA512', 'MD5', 'XXHASH64', 'XXHASH3', 'XXHASH128'] as const;
export type ChecksumAlgorithm = (typeof checksumAlgorithms)[number];

export interface Checksum {
  readonly algorithm: ChecksumAlgorithm;
  readonly type: 'FULL_OBJECT' | 'COMPOSITE';
  /** Base64; a composite one ends with `-N`. Empty while an upload is open. */
  readonly value: string;
}

export type Pairs = readonly (readonly [string, string])[];

/** An XML element with either text or child elements. */
export type Xml = readonly [name: string, content: string | readonly Xml[]];

/** The metadata that the object's writer supplied. It is preserved when a program changes the file. */
export interface ObjectMetadata {
  /** Content type and the like, and `x-amz-meta-*`; names in lower case. */
  readonly headers?: Pairs | undefined;
  readonly tags?: Pairs | undefined;
  readonly acl?: CannedAcl | undefined;
}

/** The fields declared here are valid only while the file has the content that `content` identifies. */
export interface ObjectRecord extends ObjectMetadata {
  readonly content?: string | undefined;
  /** Without quotes. */
  readonly etag?: string | undefined;
  readonly checksum?: Checksum | undefined;
  /** Run-length encoded part sizes: pairs of length and count. */
  readonly parts?: readonly (readonly [number, number])[] | undefined;
  readonly partChecksums?: readonly string[] | undefined;
  /** The multipart upload or SDK request that wrote the object, so that a retry gets the same response. */
  readonly writer?: string | undefined;
  /** How the object was created, unless by a PUT or a multipart upload. */
  readonly origin?: 'Copy' | 'Post' | 'Import' | undefined;
  /** The object's version name. */
  readonly version?: string | undefined;
  /** For a key that ends with a slash: its content in base64, and the time it was written. */
  readonly body?: string | undefined;
  readonly writtenMs?: number | undefined;
  /** For an upload in progress: the key and the lock of the future object. */
  readonly key?: string | undefined;
  readonly lock?: string | undefined;
  /** For an upload in progress: the `If-Match` and `If-None-Match` that it was created with. */
  readonly conditions?: Pairs | undefined;
}

/** An older program discards a whole record whose `checksum` has an unknown algorithm, so a newer algorithm is stored in a field that it ignores. */
export function toStoredRecord(record: ObjectRecord): object {
  const { checksum } = record;
  return checksum === undefined || firstAlgorithms.some((each) => each === checksum.algorithm)
    ? record
    : { ...record, checksum: undefined, otherChecksum: checksum };
}

/** The class is only a label. The directory's storage policy decides how the bytes are stored. */
export function storageClassOf({ headers = [] }: ObjectMetadata): string {
  return headers.find(([name]) => name === 'x-amz-storage-class')?.[1] ?? 'STANDARD';
}

export interface BucketRecord {
  readonly createdMs?: number | undefined;
  readonly region?: string | undefined;
  readonly acl?: CannedAcl | undefined;
  /** Unsigned requests to this bucket act as the user `nobody`. */
  readonly open?: true | undefined;
  readonly etag?: 'fast' | undefined;
  /** `since`: files written at or before this log index have the version id `null`. */
  readonly versioning?: { readonly status: 'Enabled' | 'Suspended'; readonly since: number } | undefined;
  readonly policy?: string | undefined;
  /** The users that the policy names, or `*`. Trackers let them act as the bucket's owner in it. */
  readonly readers?: readonly string[] | undefined;
  readonly writers?: readonly string[] | undefined;
  readonly tags?: Pairs | undefined;
  readonly cors?: Xml | undefined;
  readonly lifecycle?: Xml | undefined;
  readonly encryption?: Xml | undefined;
  readonly notification?: Xml | undefined;
  readonly publicBlock?: Xml | undefined;
  readonly lock?: Xml | undefined;
  readonly ownership?: (typeof ownerships)[number] | undefined;
}

/** The first turns ACLs off. The other two do not differ, since a bucket's owner is in the group of its objects. */
export const ownerships = ['BucketOwnerEnforced', 'BucketOwnerPreferred', 'ObjectWriter'] as const;

export interface ObjectLock {
  readonly mode: 'GOVERNANCE' | 'COMPLIANCE' | 'NONE';
  readonly untilMs: number;
  readonly hold: 'ON' | 'OFF' | 'NONE';
}

export const noLock: ObjectLock = { mode: 'NONE', untilMs: 0, hold: 'NONE' };

export interface WithAttributes {
  readonly extended?: readonly ExtendedAttribute[];
}

export function attributeText({ extended }: WithAttributes, name: string): string | undefined {
  const value = extended?.find((each) => each.name === name)?.value;
  return value === undefined ? undefined : textFromBase64(value);
}

/** Undefined if the attribute is missing or is not valid JSON. */
export function attributeJson(node: WithAttributes, name: string): unknown {
  const text = attributeText(node, name);
  try {
    return text === undefined ? undefined : JSON.parse(text);
  } catch {
    return undefined;
  }
}

export function hasAttribute({ extended }: WithAttributes, name: string): boolean {
  return extended?.some((each) => each.name === name) === true;
}

export function toAttribute(name: string, text: string): ExtendedAttribute {
  return { name, value: toBase64(encodeUtf8(text)) };
}

export function parseLock(text: string | undefined): ObjectLock {
  if (text === undefined) return noLock;
  const [, mode, until, hold] = /^(GOVERNANCE|COMPLIANCE|NONE) (\d{1,15}) (ON|OFF|NONE)$/.exec(text) ?? [];
  return mode === undefined ? noLock : ({ mode, untilMs: Number(until), hold } as ObjectLock);
}

export function formatLock({ mode, untilMs, hold }: ObjectLock): string {
  return `${mode} ${untilMs} ${hold}`;
}

export function lockOf(node: WithAttributes): ObjectLock {
  return parseLock(attributeText(node, s3Attributes.lock));
}

export function isRetained({ mode, untilMs }: ObjectLock, nowMs: number): boolean {
  return mode !== 'NONE' && untilMs > nowMs;
}

export function isLocked(lock: ObjectLock, nowMs: number): boolean {
  return lock.hold === 'ON' || isRetained(lock, nowMs);
}

/** Whether `after` expires earlier or has another mode, while the retention of `before` is still in effect. */
export function isWeakened(before: ObjectLock, after: ObjectLock, nowMs: number): boolean {
  return isRetained(before, nowMs) && (after.mode !== before.mode || after.untilMs < before.untilMs);
}

/** Applies S3's bucket naming rules. */
export function isBucketName(name: string): boolean {
  return /^[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]$/.test(name) && !/\.\.|\.-|-\.|^\d+\.\d+\.\d+\.\d+$/.test(name);
}

/** Creates a private bucket, and `/s3` if it is missing. */
export function newBucketOperations(name: string): readonly GroupedOperation[] {
  return [
    { kind: 'make-directory', path: bucketsPath, mode: 0o1777, parents: 'make' },
    { kind: 'make-directory', path: `${bucketsPath}/${name}`, mode: 0o2771, parents: 'must-exist' },
  ];
}
