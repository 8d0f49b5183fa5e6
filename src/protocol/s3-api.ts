// The routes by which the S3 role queries trackers, and the records that it keeps in extended attributes. A user can
// write anything into those attributes, so a malformed record is treated as absent.

import * as v from 'valibot';
import { limits } from '../base/limits.ts';
import { rights } from '../model/access.ts';
import { keyIdPattern } from '../model/access-strings.ts';
import type { NodeInfo } from '../model/node-info.ts';
import {
  attributeJson,
  type BucketRecord,
  cannedAcls,
  checksumAlgorithms,
  hasAttribute,
  type WithAttributes,
  type ObjectRecord,
  ownerships,
  s3Attributes,
  type Xml,
} from '../model/s3.ts';
import { manifestAnswer } from './namespace-api.ts';
import { sharedResult } from './shared-api.ts';
import { nodeInfo } from './schema/node-info.ts';
import { queryNumber } from './schema/query.ts';
import type { TypeOf } from './schema/typed.ts';
import { flag, hex, logIndex, path, text, wallMs, whole } from './schema/values.ts';

const user = v.object({ name: v.string(), uid: whole, gid: whole, groups: v.array(whole) });
const bucketName = v.pipe(v.string(), v.regex(/^[a-z0-9.-]{3,63}$/, 'must be a valid bucket name'));
const versionId = v.pipe(v.string(), v.regex(/^(?:null|[0-9a-f]{20})$/, 'must be a valid version id'));

/** What the secret of a temporary key is derived from. `digest`: the SHA-256 of its session token. */
const sessionTerms = v.object({ digest: hex(64), expiresMs: whole });
export type SessionTerms = TypeOf<typeof sessionTerms>;

/** `text` is the string to sign, one character per byte. Without `day`, the signature is of version 2. */
export const s3TicketRequest = v.object({
  id: v.pipe(v.string(), v.regex(keyIdPattern)),
  day: v.exactOptional(
    v.object({
      date: v.pipe(v.string(), v.regex(/^\d{8}$/)),
      region: v.pipe(text, v.maxLength(64)),
      service: v.exactOptional(v.literal('sts')),
    }),
  ),
  text: v.string(),
  signature: v.pipe(v.string(), v.maxLength(128)),
  /** The signature is that of this temporary key, whose parent is `id`. */
  session: v.exactOptional(sessionTerms),
  /** Asks for the secret of a new temporary key. */
  issue: v.exactOptional(sessionTerms),
});
export type S3TicketRequest = TypeOf<typeof s3TicketRequest>;

/** Empty if the key is unrestricted. */
const scopes = v.array(v.object({ path: v.exactOptional(v.string()), rights: v.array(v.picklist(rights)) }));

const s3Ticket = v.object({
  user,
  scopes,
  /** Together with an S3 role's certificate, it substitutes for the key, today and tomorrow. */
  proof: v.string(),
  signingKey: v.exactOptional(hex(64)),
  /** `expiresMs` is earlier than requested if the parent expires first. */
  issued: v.exactOptional(v.object({ secret: v.string(), expiresMs: wallMs })),
});
export type S3Ticket = TypeOf<typeof s3Ticket>;

/** `ticket` is absent if the signature does not match. */
export const s3TicketAnswer = v.object({ ticket: v.exactOptional(s3Ticket) });
export type S3TicketAnswer = TypeOf<typeof s3TicketAnswer>;

export const s3PlaceQuery = v.object({
  bucket: bucketName,
  key: v.optional(path),
  version: v.optional(versionId),
  /** The role enforces the Deny statements of policies. */
  denials: v.optional(v.literal('obeyed')),
});
export type S3PlaceQuery = TypeOf<typeof s3PlaceQuery>;

export const s3Place = v.object({
  index: logIndex,
  bucket: nodeInfo,
  /** The setting `s3-public`. */
  allOpen: flag,
  /** The setting `s3-cors`, unless it is `none`. */
  corsOrigins: v.exactOptional(v.string()),
  /** The cluster's format level. Trackers of level 4 do not send it. */
  level: v.exactOptional(whole),
  /**
   * The scopes of the caller's key, with the current paths of their directories. The paths in a cached ticket can be
   * stale.
   */
  scopes: v.exactOptional(scopes),
  /** When the current object arrived in the bucket; lifecycle rules count from it. */
  arrivedMs: v.exactOptional(wallMs),
  /** The storage class of a new file at the key. */
  storageClass: v.string(),
  /** Absent for the S3 role itself, and if the caller may not access a directory on the path. */
  user: v.exactOptional(user),
  /** The nodes on the path of the key and then `.s3~self`, as far as they exist. */
  way: v.array(nodeInfo),
  /** The same in the tree of older versions, beginning with its root. */
  olderWay: v.array(nodeInfo),
  /**
   * Newest first: the two newest versions, the requested version and, if versioning is suspended, the version with the
   * id `null`.
   */
  older: v.array(v.object({ name: v.string(), node: nodeInfo })),
});
export type S3Place = TypeOf<typeof s3Place>;

/** `open`: the response has the first manifest page of the current object, if the caller may read it. */
export const s3PlacesRequest = v.object({
  places: v.pipe(
    v.array(v.object({ ...s3PlaceQuery.entries, open: v.optional(v.literal(true)) })),
    v.maxLength(limits.sharedReadsMax),
  ),
  /** The caller has the places from position `from` on. Their results are omitted if `stateTag` is still current. */
  cached: v.optional(v.object({ stateTag: v.string(), from: whole })),
});
export type S3PlacesQuery = v.InferOutput<typeof s3PlacesRequest>['places'][number];

/** Fields common to all places are sent once. `bucket`, `way` and `olderWay` index `nodes`. Empty lists are omitted. */
export const s3PlacesAnswer = v.object({
  common: v.pick(s3Place, ['index', 'allOpen', 'corsOrigins', 'level', 'scopes', 'user']),
  /** Like an ETag for the tracker's whole state. */
  stateTag: v.string(),
  nodes: v.array(nodeInfo),
  results: v.array(
    sharedResult(
      v.object({
        ...v.pick(s3Place, ['arrivedMs', 'storageClass']).entries,
        /** False where `s3Place` has no user. */
        isOpen: flag,
        bucket: whole,
        way: v.array(whole),
        olderWay: v.exactOptional(v.array(whole)),
        older: v.exactOptional(s3Place.entries.older),
        content: v.exactOptional(manifestAnswer.entries.content),
      }),
    ),
  ),
});
export type S3PlacesAnswer = TypeOf<typeof s3PlacesAnswer>;

export const s3KeysQuery = v.object({
  bucket: bucketName,
  prefix: v.optional(path, ''),
  delimiter: v.optional(path, ''),
  /** Lists keys after this one; with `afterVersion`, also its older versions. */
  after: v.optional(path),
  afterVersion: v.optional(versionId),
  /** The `next` of the previous response. */
  from: v.optional(v.pipe(v.string(), v.regex(/^[\w-]{0,8192}$/))),
  versions: v.optional(v.literal('all')),
  /** Requesting one row more than a page shows whether that page is the last. */
  limit: v.pipe(queryNumber, v.minValue(1), v.maxValue(limits.s3PageMax + 1)),
});
export type S3KeysQuery = v.InferOutput<typeof s3KeysQuery>;

/** A row without `object` is a common prefix. */
const keyRow = v.object({
  key: v.string(),
  object: v.exactOptional(
    v.object({
      bytes: whole,
      etag: v.string(),
      modifiedMs: wallMs,
      uid: whole,
      reducedRedundancy: v.exactOptional(v.literal(true)),
      checksum: v.exactOptional(v.object({ algorithm: v.string(), type: v.string() })),
    }),
  ),
  /** `name` is the object's version name. */
  version: v.exactOptional(v.object({ name: v.string(), isLatest: flag })),
});
export type KeyRow = TypeOf<typeof keyRow>;

/** `next`: the tracker reached its scan limit for one request before the page was full. */
export const s3KeysAnswer = v.object({ rows: v.array(keyRow), next: v.exactOptional(v.string()) });
export type S3KeysAnswer = TypeOf<typeof s3KeysAnswer>;

/** The cost of a listing in a shared call, in rows, and the maximum for one call. */
export const pageRows = ({ limit }: { readonly limit: number }): number => Math.max(limit, limits.sharedPageRowsMin);
export const pageRowsMax = limits.s3PageMax + 1;

export const s3PagesRequest = v.object({
  pages: v.pipe(
    v.array(v.object({ ...s3KeysQuery.entries, limit: v.pipe(whole, v.minValue(1)) })),
    v.check(
      (pages) => pages.reduce((rows, page) => rows + pageRows(page), 0) <= pageRowsMax,
      'must not exceed one full page of rows in total',
    ),
  ),
});

export const s3PagesAnswer = v.object({ results: v.array(sharedResult(s3KeysAnswer)) });

const maybe = v.optional;
const texts = v.array(text);
const pairs = v.array(v.tuple([text, text]));
const headerPairs = v.array(
  v.tuple([
    v.pipe(v.string(), v.regex(/^[a-z0-9!#$%&'*+.^_`|~-]+$/)),
    v.pipe(v.string(), v.regex(/^[\t -~\x80-\xff]*$/)),
  ]),
);
const plainForm = /^[\w+/=.-]*$/;
const plain = v.pipe(v.string(), v.regex(plainForm));
const xmlOf = (depth: number): v.GenericSchema<Xml> =>
  v.tuple([plain, depth === 0 ? text : v.union([text, v.array(xmlOf(depth - 1))])]) as v.GenericSchema<Xml>;
const xml = xmlOf(limits.s3XmlDepthMax);

const checksum = v.object({
  algorithm: v.picklist(checksumAlgorithms),
  type: v.picklist(['FULL_OBJECT', 'COMPOSITE']),
  value: plain,
});

const objectRecord = v.object({
  headers: maybe(headerPairs),
  tags: maybe(pairs),
  acl: maybe(v.picklist(cannedAcls)),
  content: maybe(plain),
  etag: maybe(plain),
  checksum: maybe(checksum),
  otherChecksum: v.fallback(maybe(checksum), undefined),
  parts: maybe(v.array(v.tuple([whole, v.pipe(whole, v.maxValue(limits.s3PartsMax))]))),
  partChecksums: maybe(v.array(plain)),
  writer: maybe(text),
  origin: v.fallback(maybe(v.picklist(['Copy', 'Post', 'Import'])), undefined),
  version: maybe(v.pipe(v.string(), v.regex(/^[0-9a-f]{20}(?:\.null)?$/))),
  body: maybe(plain),
  writtenMs: maybe(v.pipe(whole, v.maxValue(8e15))),
  key: maybe(text),
  lock: maybe(text),
  conditions: maybe(headerPairs),
});

const bucketRecord = v.object({
  createdMs: maybe(v.pipe(whole, v.maxValue(8e15))),
  region: maybe(plain),
  acl: maybe(v.picklist(cannedAcls)),
  open: maybe(v.literal(true)),
  etag: maybe(v.literal('fast')),
  versioning: maybe(v.object({ status: v.picklist(['Enabled', 'Suspended']), since: whole })),
  policy: maybe(text),
  readers: maybe(texts),
  writers: maybe(texts),
  tags: maybe(pairs),
  cors: maybe(xml),
  lifecycle: maybe(xml),
  encryption: maybe(xml),
  notification: maybe(xml),
  publicBlock: maybe(xml),
  lock: maybe(xml),
  ownership: maybe(v.picklist(ownerships)),
});

/** Returns only the headers, tags and ACL if the file has changed since S3 wrote it. Undefined for a node that S3 never wrote. */
export function objectRecordOf(node: WithAttributes & Pick<NodeInfo, 'contentId'>): ObjectRecord | undefined {
  const value = node.extended?.find(({ name }) => name === s3Attributes.object)?.value;
  if (value === undefined) return undefined;
  const bare = bareRecord.exec(scratch.toString('latin1', 0, scratch.write(value, 'base64')));
  if (bare !== null && bare[2] === node.contentId) return { etag: bare[1], content: bare[2] };
  const json = attributeJson(node, s3Attributes.object);
  const parsed = json === undefined ? undefined : v.safeParse(objectRecord, json, { abortEarly: true });
  if (parsed?.success !== true) return undefined;
  const { otherChecksum, ...record } = parsed.output;
  const { content, headers, tags, acl } = record;
  if (content !== node.contentId) return { headers, tags, acl };
  return otherChecksum === undefined ? record : { ...record, checksum: otherChecksum };
}

/** Longer than a bare record. */
const scratch = Buffer.alloc(256);

/** Most records have nothing else, and parsing them would take half of a listing's time. */
const bareRecord = /^\{"etag":"([\w-]{1,64})","content":"(\w{1,64})"\}$/;

/** A cache keyed by the attribute's value, because a few buckets are read repeatedly. */
const bucketRecords = new Map<string, BucketRecord>();

/** A bucket with object lock always has versioning, so that a damaged record cannot hide locked versions. */
export function bucketRecordOf(node: WithAttributes): BucketRecord {
  const value = node.extended?.find(({ name }) => name === s3Attributes.bucket)?.value ?? '';
  let record = bucketRecords.get(value);
  if (record === undefined) {
    const parsed = v.safeParse(bucketRecord, attributeJson(node, s3Attributes.bucket), { abortEarly: true });
    record = parsed.success ? parsed.output : {};
    if (bucketRecords.size >= limits.parsedBucketsMax) bucketRecords.clear();
    bucketRecords.set(value, record);
  }
  return hasAttribute(node, s3Attributes.lock)
    ? { ...record, versioning: { status: 'Enabled', since: record.versioning?.since ?? 0 } }
    : record;
}
