// The primitive schemas of messages: numbers, strings and the identifiers of the glossary.

import * as v from 'valibot';
import { isHex } from '../../base/bytes.ts';
import type {
  ChunkId,
  ClusterAge,
  ClusterId,
  ContentId,
  Incarnation,
  Ino,
  JobId,
  LogIndex,
  NodeId,
  NodeName,
  PageId,
  SeederId,
  SessionId,
  WallMillis,
} from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import { isWellFormed } from '../../base/utf8.ts';
import { type ClassCode, parseStorageClass } from '../../model/storage-class.ts';
import { typedAs } from './typed.ts';

/** A non-negative integer, such as a count, a length or an index. */
export const whole = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
/** Excludes infinity, which JSON can express as 1e999. */
export const finite = v.pipe(v.number(), v.finite());
export const flag = v.boolean();

export const hex = (digits: number) =>
  v.pipe(
    v.string(),
    v.check((text) => isHex(text, digits), `must be ${digits} lower-case hex digits`),
  );
/** User-supplied text. A lone surrogate has no UTF-8 encoding, so the log could not store it. */
export const text = v.pipe(v.string(), v.check(isWellFormed, 'is not well-formed Unicode'));
/** The limit exceeds any valid path, so that the state machine can respond with its own error code. */
export const path = v.pipe(text, v.maxLength(4 * limits.pathBytesMax));

export const logIndex = typedAs<LogIndex>(whole);
export const ino = typedAs<Ino>(whole);
export const nodeId = typedAs<NodeId>(whole);
export const seederId = typedAs<SeederId>(whole);
export const sessionId = typedAs<SessionId>(whole);
export const jobId = typedAs<JobId>(whole);
export const clusterAge = typedAs<ClusterAge>(whole);
export const classCode = typedAs<ClassCode>(whole);
export const wallMs = typedAs<WallMillis>(finite);
export const nodeName = typedAs<NodeName>(v.string());
export const clusterId = typedAs<ClusterId>(v.string());
export const chunkId = typedAs<ChunkId>(hex(64));
export const contentId = typedAs<ContentId>(hex(64));
export const pageId = typedAs<PageId>(hex(64));

/** A storage class in a request, such as `copies=3`. Responses may name classes of a later release. */
export const className = v.pipe(
  v.string(),
  v.check((name) => parseStorageClass(name) !== undefined, 'must be a storage class such as copies=3 or ec=4+2'),
);

/** The numeric code of a class, as stored in keys and records. */
export const classNumber = typedAs<ClassCode>(v.pipe(whole, v.maxValue(0xffff)));
export const incarnation = typedAs<Incarnation>(hex(32));
/** The name of a node that registers or is added. */
export const validNodeName = typedAs<NodeName>(
  v.pipe(
    v.string(),
    v.regex(
      /^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$/,
      'must be 1 to 63 letters, digits, ".", "_" or "-", and start with a letter or digit',
    ),
  ),
);
export const baseUrl = v.pipe(text, v.regex(/^https?:\/\/[^/\s]{1,300}$/, 'must have the form http://host:port'));
/** The name of a zone or of a host. */
export const zoneName = v.pipe(text, v.maxLength(255));

/** An empty body: `{}`. */
export const empty = v.object({});

export const printable = (lengthMax: number) =>
  v.pipe(
    text,
    v.minLength(1, 'cannot be empty'),
    v.maxLength(lengthMax, `cannot have more than ${lengthMax} characters`),
    v.regex(/^[^\p{Cc}\u2028-\u202e\u2066-\u2069]*$/u, 'cannot contain control characters'),
  );

export const webUrl = v.pipe(
  printable(2048),
  v.check(
    (url) => /^https?:\/\/\S+$/i.test(url) && URL.canParse(url),
    'must be a URL that begins with https:// or http://',
  ),
);
