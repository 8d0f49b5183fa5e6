// Parses Object Lock settings: a bucket's default, the headers of a new object, and a version's retention. Trackers
// enforce the locks.

import { day } from '../../base/limits.ts';
import { formatLock, hasAttribute, noLock, type ObjectLock, s3Attributes, type Xml } from '../../model/s3.ts';
import { S3Error } from './errors.ts';
import type { KeyState } from './key-state.ts';
import { childOf, numberOf, parseTime, textOf, formatIsoTime } from './xml.ts';

type Retention = Pick<ObjectLock, 'mode' | 'untilMs'>;

/** Throws for an invalid configuration. Undefined if it has no default retention. */
export function defaultRetention(configuration: Xml | undefined, nowMs: number): Retention | undefined {
  if (configuration !== undefined && textOf(configuration, 'ObjectLockEnabled') !== 'Enabled')
    throw new S3Error('MalformedXML');
  const rule = childOf(childOf(configuration, 'Rule'), 'DefaultRetention');
  if (rule === undefined) return undefined;
  const [mode, days, years] = [textOf(rule, 'Mode'), numberOf(rule, 'Days'), numberOf(rule, 'Years')];
  if (!isMode(mode) || (days === undefined) === (years === undefined)) throw new S3Error('MalformedXML');
  const durationDays = days ?? Math.ceil(365.25 * (years ?? 0));
  if (durationDays < 1 || durationDays > 36_525) throw new S3Error('InvalidRetentionPeriod');
  return { mode, untilMs: Math.floor(nowMs + durationDays * day) };
}

export function mustHaveLock({ place }: Pick<KeyState, 'place'>): void {
  if (!hasAttribute(place.bucket, s3Attributes.lock))
    throw new S3Error('InvalidRequest', 'Bucket is missing Object Lock Configuration');
}

/** The value of a new object's lock attribute; undefined if it has no lock. */
export function lockForNewObject(
  headers: ReadonlyMap<string, string>,
  state: KeyState,
  nowMs: number,
): string | undefined {
  const [mode, until, hold] = ['mode', 'retain-until-date', 'legal-hold'].map((name) =>
    headers.get(`x-amz-object-lock-${name}`),
  );
  if ((mode ?? until ?? hold) !== undefined) mustHaveLock(state);
  if (hold !== undefined && !isHold(hold))
    throw new S3Error('InvalidArgument', 'The legal hold status must be ON or OFF');
  if ((mode ?? until) !== undefined && !isMode(mode))
    throw new S3Error('InvalidArgument', 'The retention mode must be GOVERNANCE or COMPLIANCE');
  const retention = isMode(mode)
    ? { mode, untilMs: parseFutureTime(until, nowMs) }
    : defaultRetention(state.settings.lock, nowMs);
  return retention === undefined && hold === undefined
    ? undefined
    : formatLock({ ...noLock, ...retention, hold: hold ?? 'NONE' });
}

/** An empty document removes the retention. */
export function parseRetention(xml: Xml, nowMs: number): Retention {
  const [mode, until] = [textOf(xml, 'Mode'), textOf(xml, 'RetainUntilDate')];
  if ((mode ?? until) === undefined) return { mode: 'NONE', untilMs: 0 };
  if (!isMode(mode)) throw new S3Error('MalformedXML');
  return { mode, untilMs: parseFutureTime(until, nowMs) };
}

export function isHold(text: string | undefined): text is 'ON' | 'OFF' {
  return text === 'ON' || text === 'OFF';
}

export function lockHeaders({ mode, untilMs, hold }: ObjectLock): Readonly<Record<string, string>> {
  return {
    ...(mode === 'NONE'
      ? {}
      : { 'x-amz-object-lock-mode': mode, 'x-amz-object-lock-retain-until-date': formatIsoTime(untilMs) }),
    ...(hold === 'NONE' ? {} : { 'x-amz-object-lock-legal-hold': hold }),
  };
}

function isMode(text: string | undefined): text is 'GOVERNANCE' | 'COMPLIANCE' {
  return text === 'GOVERNANCE' || text === 'COMPLIANCE';
}

function parseFutureTime(text: string | undefined, nowMs: number): number {
  const ms = parseTime(text ?? '');
  if (ms === undefined || ms <= nowMs)
    throw new S3Error('InvalidArgument', 'The retain-until date must be an ISO 8601 time in the future');
  return ms;
}
