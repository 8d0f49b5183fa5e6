// S3 metadata in tree transfers. The cluster keeps it in system attributes (`offshore.s3`), and a local disk in attributes that any
// user may write (`user.offshore.s3`), so a copy of `/s3` can be restored with content types, tags, locks and bucket settings.

import { limits } from '../../../base/limits.ts';
import type { ExtendedAttribute } from '../../../model/extended-attribute.ts';
import { chunkBytesOfPart } from '../../../model/part-chunks.ts';
import {
  attributeJson,
  attributeText,
  bucketsPath,
  type WithAttributes,
  reserved,
  s3Attributes,
  toAttribute,
} from '../../../model/s3.ts';
import { bucketRecordOf, objectRecordOf } from '../../../protocol/s3-api.ts';
import type { ContentId } from '../../../base/ids.ts';

/** In the order in which they must be set: a bucket's record comes before its lock. */
const preservedNames: readonly string[] = [
  s3Attributes.object,
  s3Attributes.bucket,
  s3Attributes.implied,
  s3Attributes.lock,
];
const diskPrefix = 'user.offshore.';

/** A user's own `user.offshore.…` is escaped, or root's backup and restore would turn it into a system attribute. */
export function toDiskName(name: string): string {
  if (preservedNames.includes(name)) return `user.${name}`;
  return name.startsWith(diskPrefix) ? diskPrefix + name : name;
}

export function fromDiskName(name: string): string {
  if (name.startsWith(diskPrefix + diskPrefix)) return name.slice(diskPrefix.length);
  return preservedNames.find((each) => name === `user.${each}`) ?? name;
}

export function s3Xattrs({ extended = [] }: WithAttributes): readonly ExtendedAttribute[] {
  return preservedNames.flatMap((name) => extended.filter((each) => each.name === name));
}

/**
 * The S3 attributes to set when a local node is uploaded. Existing metadata in the cluster is kept, because an old copy
 * must not reopen or lock a bucket.
 */
export function restoredS3Xattrs(
  node: WithAttributes,
  target: WithAttributes | undefined,
): readonly ExtendedAttribute[] {
  if (target !== undefined && s3Xattrs(target).length > 0) return [];
  return s3Xattrs(node).map((attribute) => {
    const versioning = attribute.name === s3Attributes.bucket ? bucketRecordOf(node).versioning : undefined;
    if (versioning === undefined) return attribute;
    // `since` is a log index, which means nothing in another cluster.
    const record = { ...(attributeJson(node, attribute.name) as object), versioning: { ...versioning, since: 0 } };
    return toAttribute(attribute.name, JSON.stringify(record));
  });
}

/** The chunk size that gives a multipart object the content id to which its ETag and version id are tied. Undefined for the default. */
export function restoredChunkBytes(node: WithAttributes): number | undefined {
  const json = attributeJson(node, s3Attributes.object) as { readonly content?: ContentId } | null | undefined;
  if (json?.content === undefined) return undefined;
  const [partBytes = 0] = objectRecordOf({ ...node, contentId: json.content })?.parts?.[0] ?? [];
  const chunkBytes = chunkBytesOfPart(partBytes);
  return chunkBytes === limits.chunkBytesDefault ? undefined : chunkBytes;
}

export function hasSameS3Metadata(left: WithAttributes, right: WithAttributes): boolean {
  const describe = (node: WithAttributes): string => {
    const { versioning, ...bucket } = bucketRecordOf(node);
    const texts = [s3Attributes.object, s3Attributes.lock].map((name) => attributeText(node, name));
    return JSON.stringify([...texts, bucket, versioning?.status]);
  };
  return describe(left) === describe(right);
}

/** Whether a path in the cluster holds a bucket's older versions or open uploads, which only S3 requests remove. */
export function isS3History(path: string): boolean {
  const [, firstComponent, , name] = path.split('/');
  return `/${firstComponent}` === bucketsPath && (name === reserved.versions || name === reserved.uploads);
}
