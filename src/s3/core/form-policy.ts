// The policy of a browser form upload: the signer's constraints on its fields and its file. Every field must be covered
// by a condition.

import { fromBase64 } from '../../base/base64.ts';
import { decodeUtf8 } from '../../base/utf8.ts';
import { S3Error } from './errors.ts';
import { parseTime } from './xml.ts';

export interface SizeRange {
  readonly min: number;
  readonly max: number;
}

const exemptFields = /^(?:policy|signature|awsaccesskeyid|x-amz-signature|x-ignore-.*|x-amz-checksum-.*)$/;

/** `fields`: keyed by lower-case name, including `bucket`. Returns the allowed range of file sizes. */
export function checkFormPolicy(fields: ReadonlyMap<string, string>, nowMs: number): SizeRange {
  const { expiration, conditions } = Object(parse(fields.get('policy') ?? '')) as Record<string, unknown>;
  const expiresMs = typeof expiration === 'string' ? parseTime(expiration) : undefined;
  if (expiresMs === undefined || !Array.isArray(conditions) || conditions.length === 0)
    throw invalid('An ISO 8601 expiration and at least one condition are required');
  const all = conditions.flatMap(toTriples);
  const ranges = all
    .filter(([kind]) => kind === 'content-length-range')
    .map(([, min, max]) => ({ min: parseLength(min), max: parseLength(max) }));
  if (expiresMs <= nowMs) throw denied('Policy expired');
  const covered = new Set<string>();
  for (const [kind, field, expected] of all.filter((each) => each[0] !== 'content-length-range')) {
    if ((kind !== 'eq' && kind !== 'starts-with') || typeof field !== 'string' || !field.startsWith('$'))
      throw invalid('A condition is malformed or not supported');
    const name = field.slice(1).toLowerCase();
    const value = fields.get(name) ?? '';
    // A content type with commas is a list, and browsers use its last value.
    const values = name === 'content-type' ? value.split(/,\s*/) : [value];
    if (kind === 'eq' ? value !== String(expected) : !values.every((each) => each.startsWith(String(expected))))
      throw denied(`Policy Condition failed: [${kind}, ${field}, ${expected}]`);
    covered.add(name);
  }
  const extra = [...fields.keys()].find((name) => !covered.has(name) && !exemptFields.test(name));
  if (extra !== undefined) throw denied(`Extra input fields: ${extra}`);
  return { min: Math.max(0, ...ranges.map(({ min }) => min)), max: Math.min(...ranges.map(({ max }) => max)) };
}

function toTriples(condition: unknown): readonly (readonly unknown[])[] {
  const isPlain = (value: unknown): boolean => typeof value === 'string' || typeof value === 'number';
  const triples = Array.isArray(condition)
    ? [condition]
    : Object.entries(Object(condition)).map(([name, value]) => ['eq', `$${name}`, value]);
  if (
    typeof condition !== 'object' ||
    triples.length === 0 ||
    triples.some((each) => each.length !== 3 || !each.every(isPlain))
  )
    throw invalid('A condition is malformed or not supported');
  return triples.map(([kind, ...rest]) => [String(kind).toLowerCase(), ...rest]);
}

function parseLength(value: unknown): number {
  if (!/^\d{1,15}$/.test(String(value))) throw invalid('content-length-range requires two non-negative integers');
  return Number(value);
}

function parse(base64: string): unknown {
  try {
    return JSON.parse(decodeUtf8(fromBase64(base64) ?? new Uint8Array(0)) ?? '');
  } catch {
    throw invalid('The policy must be base64-encoded JSON');
  }
}

function invalid(reason: string): S3Error {
  return new S3Error('InvalidPolicyDocument', `Invalid Policy: ${reason}`);
}

function denied(reason: string): S3Error {
  return new S3Error('AccessDenied', `Invalid according to Policy: ${reason}`);
}
