// Body of `GET /v1/logs`: what a node remembers of its own log.

import * as v from 'valibot';
import { limits } from '../base/limits.ts';
import { typedAs, type TypeOf } from './schema/typed.ts';
import { whole } from './schema/values.ts';

const count = (most: number, usual: number) =>
  v.pipe(
    v.optional(v.string(), String(usual)),
    v.regex(/^\d{1,15}$/, 'must be a non-negative integer'),
    v.transform(Number),
    v.maxValue(most),
  );

/** With `began` and `after` of the last answer only newer records. */
export const logsQuery = v.object({
  scope: v.optional(v.picklist(['node', 'cluster']), 'node'),
  level: v.optional(v.picklist(['debug', 'info', 'warn', 'error', 'silent']), 'debug'),
  began: count(Number.MAX_SAFE_INTEGER, 0),
  after: count(Number.MAX_SAFE_INTEGER, 0),
  limit: count(limits.logRecordsKept, limits.logRecordsKept),
});

/** A log record (observe/log.ts), and the fields of its event. */
const loggedRecord = v.looseObject({
  /** Grows from one record of the process to the next. */
  number: whole,
  time: v.string(),
  level: typedAs<'debug' | 'info' | 'warn' | 'error'>(v.string()),
  node: v.string(),
  event: v.string(),
});
export type LoggedRecord = TypeOf<typeof loggedRecord>;

export const logsAnswer = v.object({
  /** When the process began, in milliseconds since 1970: its numbers begin anew with it. */
  began: whole,
  /** Oldest first. */
  records: v.array(loggedRecord),
});
export type LogsAnswer = TypeOf<typeof logsAnswer>;
