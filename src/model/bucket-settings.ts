// The settings of a bucket that `apply` and the trackers' queries enforce for every interface, and the names of versions.
// Attributes are user input, and `apply` must read them the same way in every release, so no schema of the protocol is involved.

import { day } from '../base/limits.ts';
import { attributeJson, type WithAttributes, type ObjectLock, s3Attributes } from './s3.ts';

/** Holds the version name of a file that another interface wrote into a bucket with object lock. Set by `apply`. */
export const versionAttribute = 'offshore.version';

/** The value of `offshore.implied` on a user's directory that S3 emptied: it is not listed as a key, and is never swept. */
export const keptDirectory = 'kept';

/** A field of the JSON object in an attribute. */
export function recordField(node: WithAttributes, attribute: string, field: string): unknown {
  return (Object(attributeJson(node, attribute)) as Record<string, unknown>)[field];
}

export function blocksPublic(bucket: WithAttributes, block: 'BlockPublicAcls' | 'IgnorePublicAcls'): boolean {
  return textIn(recordField(bucket, s3Attributes.bucket, 'publicBlock'), block)?.toLowerCase() === 'true';
}

/** Whether new files must be inaccessible to users outside the bucket's group. */
export function isPrivate(bucket: WithAttributes & { readonly mode: number }): boolean {
  const isPublic = (bucket.mode & 0o004) !== 0 || recordField(bucket, s3Attributes.bucket, 'open') === true;
  return !isPublic || blocksPublic(bucket, 'BlockPublicAcls');
}

/** The lock for an object created at `nowMs`; undefined if the bucket has no default retention. */
export function defaultLock(bucket: WithAttributes, nowMs: number): ObjectLock | undefined {
  const rule = childIn(childIn(recordField(bucket, s3Attributes.bucket, 'lock'), 'Rule'), 'DefaultRetention');
  const mode = textIn(rule, 'Mode');
  const days = Number(textIn(rule, 'Days') ?? Math.ceil(365.25 * Number(textIn(rule, 'Years'))));
  const isValid = (mode === 'GOVERNANCE' || mode === 'COMPLIANCE') && days >= 1 && days <= 36_525;
  return isValid ? { mode, untilMs: Math.floor(nowMs + days * day), hold: 'NONE' } : undefined;
}

/** The first 12 digits of a version name. They decrease as `count` grows, so that the newest version sorts first. */
export function versionStamp(count: number): string {
  return Math.max(0, 2 ** 48 - 1 - count)
    .toString(16)
    .padStart(12, '0');
}

/** The last 8 digits of the version name of a file that S3 did not write. */
export function inodeDigits(ino: number): string {
  return (ino % 2 ** 32).toString(16).padStart(8, '0');
}

function childIn(element: unknown, name: string): unknown {
  const children: unknown = Array.isArray(element) ? element[1] : undefined;
  return Array.isArray(children) ? children.find((child) => Array.isArray(child) && child[0] === name) : undefined;
}

function textIn(element: unknown, name: string): string | undefined {
  const child = childIn(element, name);
  return Array.isArray(child) && typeof child[1] === 'string' ? child[1] : undefined;
}
