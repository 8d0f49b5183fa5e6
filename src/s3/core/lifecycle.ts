// Parses the lifecycle rules of a bucket, and computes when a version or an upload expires. Days end at midnight UTC,
// as on AWS.

import { day } from '../../base/limits.ts';
import type { Pairs, Xml } from '../../model/s3.ts';
import { S3Error } from './errors.ts';
import { childOf, childrenOf, rejectUnknownChildren, numberOf, parseTime, textOf } from './xml.ts';

export interface LifecycleRule {
  readonly id: string;
  readonly prefix: string;
  readonly tags: Pairs;
  readonly largerThan: number;
  readonly smallerThan: number;
  readonly days: number | undefined;
  readonly dateMs: number | undefined;
  readonly removesMarkers: boolean;
  readonly noncurrentDays: number | undefined;
  readonly noncurrentVersionsKept: number;
  readonly uploadDays: number | undefined;
}

export interface LifecycleObject {
  readonly key: string;
  readonly bytes: number;
  readonly tags: Pairs;
  /** When it arrived in the bucket or, for an older version, when it became noncurrent. */
  readonly sinceMs: number;
}

const filters = ['Prefix', 'Tag', 'ObjectSizeGreaterThan', 'ObjectSizeLessThan'];

/** Returns the enabled rules. Throws for an invalid configuration, and for transitions. */
export function readLifecycle(xml: Xml | undefined): readonly LifecycleRule[] {
  const all = childrenOf(xml, 'Rule');
  if (xml !== undefined && all.length === 0) throw new S3Error('MalformedXML');
  const rules = all.map(readRule);
  if (new Set(rules.map(({ id }) => id)).size < rules.length)
    throw new S3Error('InvalidArgument', 'Rule IDs must be unique');
  return rules.filter((_, at) => textOf(all[at], 'Status') === 'Enabled');
}

/** For a new configuration: also refuses the combinations in which an element would have no effect. */
export function checkLifecycle(xml: Xml): void {
  for (const element of childrenOf(xml, 'Rule')) {
    const {
      prefix,
      tags,
      largerThan,
      smallerThan,
      days,
      dateMs,
      removesMarkers,
      noncurrentDays,
      noncurrentVersionsKept,
      uploadDays,
    } = readRule(element);
    const problems: readonly (readonly [boolean, string])[] = [
      [
        prefix !== (textOf(element, 'Prefix') || prefix),
        'A rule cannot have both a Prefix and a Filter with a different Prefix',
      ],
      [days !== undefined && dateMs !== undefined, 'Expiration cannot have both Days and Date'],
      [noncurrentVersionsKept > 0 && noncurrentDays === undefined, 'NewerNoncurrentVersions requires NoncurrentDays'],
      [removesMarkers && tags.length > 0, 'ExpiredObjectDeleteMarker cannot be used with a filter on tags'],
      [
        uploadDays !== undefined && (tags.length > 0 || largerThan > 0 || Number.isFinite(smallerThan)),
        'AbortIncompleteMultipartUpload cannot be used with a filter on tags or sizes',
      ],
      [largerThan >= smallerThan, 'ObjectSizeGreaterThan must be less than ObjectSizeLessThan'],
      [
        (days ??
          dateMs ??
          noncurrentDays ??
          uploadDays ??
          textOf(childOf(element, 'Expiration'), 'ExpiredObjectDeleteMarker')) === undefined,
        'A rule must have an Expiration, a NoncurrentVersionExpiration or an AbortIncompleteMultipartUpload',
      ],
    ];
    const problem = problems.find(([isFound]) => isFound)?.[1];
    if (problem !== undefined) throw new S3Error('InvalidRequest', problem);
  }
  readLifecycle(xml);
}

/** The earliest expiry that any rule sets for the current version. */
export function expiryOf(
  rules: readonly LifecycleRule[],
  object: LifecycleObject,
): { readonly id: string; readonly atMs: number } | undefined {
  return rules
    .filter((rule) => (rule.days ?? rule.dateMs) !== undefined && applies(rule, object))
    .map(({ id, days = 0, dateMs }) => ({ id, atMs: dateMs ?? dueMs(object.sinceMs, days) }))
    .sort((left, right) => left.atMs - right.atMs)[0];
}

/** `newer`: how many older versions of the key are newer than this one. */
export function isNoncurrentDue(
  rules: readonly LifecycleRule[],
  version: LifecycleObject & { readonly newer: number },
  nowMs: number,
): boolean {
  return rules.some(
    (rule) =>
      rule.noncurrentDays !== undefined &&
      version.newer >= rule.noncurrentVersionsKept &&
      applies(rule, version) &&
      dueMs(version.sinceMs, rule.noncurrentDays) <= nowMs,
  );
}

/** For a delete marker that is the only version of its key. */
export function isMarkerDue(rules: readonly LifecycleRule[], marker: LifecycleObject, nowMs: number): boolean {
  return rules.some(
    (rule) =>
      applies(rule, marker) &&
      (rule.removesMarkers || (rule.days !== undefined && dueMs(marker.sinceMs, rule.days) <= nowMs)),
  );
}

export function isUploadDue(
  rules: readonly LifecycleRule[],
  { key, sinceMs }: Pick<LifecycleObject, 'key' | 'sinceMs'>,
  nowMs: number,
): boolean {
  return rules.some(
    ({ prefix, uploadDays }) =>
      uploadDays !== undefined && key.startsWith(prefix) && dueMs(sinceMs, uploadDays) <= nowMs,
  );
}

function dueMs(sinceMs: number, days: number): number {
  return Math.ceil(sinceMs / day + days) * day;
}

function applies({ prefix, tags, largerThan, smallerThan }: LifecycleRule, object: LifecycleObject): boolean {
  const hasTags = tags.every(([name, value]) => object.tags.some((tag) => tag[0] === name && tag[1] === value));
  return object.key.startsWith(prefix) && hasTags && object.bytes > largerThan && object.bytes < smallerThan;
}

function readRule(rule: Xml): LifecycleRule {
  if ((childOf(rule, 'Transition') ?? childOf(rule, 'NoncurrentVersionTransition')) !== undefined)
    throw new S3Error(
      'InvalidStorageClass',
      'Transitions are not supported. To erasure-code a directory, use: offshore policy',
    );
  rejectUnknownChildren(rule, [
    'ID',
    'Status',
    'Prefix',
    'Filter',
    'Expiration',
    'NoncurrentVersionExpiration',
    'AbortIncompleteMultipartUpload',
  ]);
  if (!['Enabled', 'Disabled'].includes(textOf(rule, 'Status') ?? ''))
    throw new S3Error('MalformedXML', 'Status must be Enabled or Disabled');
  const id = textOf(rule, 'ID') ?? '';
  if (id.length > 255) throw new S3Error('InvalidArgument', 'A rule ID cannot be longer than 255 characters');
  const outer = childOf(rule, 'Filter');
  rejectUnknownChildren(outer, childOf(outer, 'And') === undefined ? filters : ['And']);
  const filter = childOf(outer, 'And') ?? outer;
  rejectUnknownChildren(filter, filters);
  const [expiration, noncurrent] = [childOf(rule, 'Expiration'), childOf(rule, 'NoncurrentVersionExpiration')];
  rejectUnknownChildren(expiration, ['Days', 'Date', 'ExpiredObjectDeleteMarker']);
  rejectUnknownChildren(noncurrent, ['NoncurrentDays', 'NewerNoncurrentVersions']);
  return {
    id,
    prefix: textOf(filter, 'Prefix') ?? textOf(rule, 'Prefix') ?? '',
    tags: childrenOf(filter, 'Tag').map((tag) => [textOf(tag, 'Key') ?? '', textOf(tag, 'Value') ?? '']),
    largerThan: numberOf(filter, 'ObjectSizeGreaterThan') ?? -1,
    smallerThan: numberOf(filter, 'ObjectSizeLessThan') ?? Number.POSITIVE_INFINITY,
    days: positive(expiration, 'Days'),
    dateMs: dateOf(textOf(expiration, 'Date')),
    removesMarkers: textOf(expiration, 'ExpiredObjectDeleteMarker') === 'true',
    noncurrentDays: positive(noncurrent, 'NoncurrentDays'),
    noncurrentVersionsKept: positive(noncurrent, 'NewerNoncurrentVersions') ?? 0,
    uploadDays: positive(childOf(rule, 'AbortIncompleteMultipartUpload'), 'DaysAfterInitiation'),
  };
}

function positive(parent: Xml | undefined, name: string): number | undefined {
  const value = numberOf(parent, name);
  if (value !== undefined && (value < 1 || value > 1_000_000))
    throw new S3Error('InvalidArgument', `${name} must be from 1 to 1,000,000`);
  return value;
}

function dateOf(text: string | undefined): number | undefined {
  const ms = text === undefined ? undefined : (parseTime(text) ?? 1);
  if (ms !== undefined && ms % day !== 0)
    throw new S3Error('InvalidArgument', 'Date must be midnight UTC, such as 2030-01-01T00:00:00Z');
  return ms;
}
