// The elements that each XML configuration may have. An unknown, repeated or misplaced element is refused by name, since it would have no effect.
// Only new documents are checked: stored ones must stay readable.

import type { BucketRecord, Xml } from '../../model/s3.ts';
import { publicBlocks } from './acl.ts';
import { S3Error } from './errors.ts';
import { bucketTagsMax, tagsOf } from './object-metadata.ts';
import { childOf, textOf } from './xml.ts';

/** Any text, one of a list of words, or child elements. A child whose name ends with `*` can repeat. */
type Schema = 'text' | readonly string[] | { readonly [child: string]: Schema };

const text = 'text';
const flag = ['true', 'false', 'True', 'False', 'TRUE', 'FALSE'];
const tag = { Key: text, Value: text } as const;
const tags = { 'Tag*': tag };
const filter = { Prefix: text, ...tags, ObjectSizeGreaterThan: text, ObjectSizeLessThan: text } as const;
const retention = { Mode: text, RetainUntilDate: text } as const;

const schemas = {
  CORSConfiguration: {
    'CORSRule*': {
      ID: text,
      'AllowedOrigin*': text,
      'AllowedMethod*': text,
      'AllowedHeader*': text,
      'ExposeHeader*': text,
      MaxAgeSeconds: text,
    },
  },
  CreateBucketConfiguration: { LocationConstraint: text, Tags: tags },
  LegalHold: { Status: text },
  LifecycleConfiguration: {
    'Rule*': {
      ID: text,
      Status: text,
      Prefix: text,
      Filter: { ...filter, And: filter },
      Expiration: { Days: text, Date: text, ExpiredObjectDeleteMarker: ['true', 'false'] },
      NoncurrentVersionExpiration: { NoncurrentDays: text, NewerNoncurrentVersions: text },
      AbortIncompleteMultipartUpload: { DaysAfterInitiation: text },
    },
  },
  NotificationConfiguration: {
    'QueueConfiguration*': {
      Id: text,
      Queue: text,
      'Event*': text,
      Filter: { S3Key: { 'FilterRule*': { Name: text, Value: text } } },
    },
  },
  ObjectLockConfiguration: {
    ObjectLockEnabled: text,
    Rule: { DefaultRetention: { Mode: text, Days: text, Years: text } },
  },
  ObjectLockLegalHold: { Status: text },
  ObjectLockRetention: retention,
  OwnershipControls: { Rule: { ObjectOwnership: text } },
  PublicAccessBlockConfiguration: Object.fromEntries(publicBlocks.map((name) => [name, flag])),
  Retention: retention,
  ServerSideEncryptionConfiguration: {
    Rule: { ApplyServerSideEncryptionByDefault: { SSEAlgorithm: text }, BucketKeyEnabled: flag },
  },
  Tagging: { TagSet: tags },
  VersioningConfiguration: { Status: text, MfaDelete: ['Disabled', 'Enabled'] },
} as const satisfies Record<string, Schema>;

/** Returns the document. Throws `MalformedXML`. */
export function checkDocument(document: Xml): Xml {
  checkElement(document, schemas[document[0] as keyof typeof schemas]);
  return document;
}

/** From the body of CreateBucket, which is optional. */
export function parseBucketConfiguration(document: Xml | undefined): Pick<BucketRecord, 'region' | 'tags'> {
  if (document !== undefined) checkDocument(document);
  const region = textOf(document, 'LocationConstraint') || undefined;
  if (!/^[\w.-]{0,64}$/.test(region ?? ''))
    throw new S3Error('InvalidArgument', 'A region can only contain letters, digits, dots and dashes');
  return { region, tags: tagsOf(childOf(document, 'Tags'), bucketTagsMax) };
}

function checkElement([name, content]: Xml, schema: Schema): void {
  if (schema === 'text' || Array.isArray(schema)) {
    if (typeof content !== 'string') throw malformed(`${name} must contain text, not elements`);
    if (schema !== 'text' && !schema.includes(content)) throw malformed(`${name} must be ${schema[0]} or ${schema[1]}`);
    return;
  }
  if (typeof content === 'string') {
    if (content.trim() !== '') throw malformed(`${name} must contain elements, not text`);
    return;
  }
  const children = new Map<string, Schema>(Object.entries(schema));
  const seen = new Set<string>();
  for (const child of content) {
    const [childName] = child;
    const childSchema = children.get(childName) ?? children.get(`${childName}*`);
    if (childSchema === undefined) throw malformed(`${childName} is not supported in ${name}`);
    if (children.has(childName) && seen.has(childName))
      throw malformed(`${name} cannot have more than one ${childName}`);
    seen.add(childName);
    checkElement(child, childSchema);
  }
}

function malformed(message: string): S3Error {
  return new S3Error('MalformedXML', message);
}
