// The schemas of query parameters, which arrive as text.

import * as v from 'valibot';
import { mustExist } from '../../base/assert.ts';
import type { ClusterAge, LogIndex, SeederId } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { ChangeName } from '../../model/node-info.ts';
import { classCode, parseStorageClass } from '../../model/storage-class.ts';
import { className, hex, path } from './values.ts';

export const queryNumber = v.pipe(
  v.string(),
  v.regex(/^\d{1,16}$/, 'must be a non-negative integer'),
  v.transform(Number),
  v.safeInteger(),
);
export const queryIndex = v.pipe(
  queryNumber,
  v.transform((index) => index as LogIndex),
);
export const querySeeder = v.pipe(
  queryNumber,
  v.transform((seeder) => seeder as SeederId),
);
export const queryAge = v.pipe(
  queryNumber,
  v.transform((age) => age as ClusterAge),
);
/** `copies=3`. */
export const queryClass = v.pipe(
  className,
  v.transform((name) => classCode(mustExist(parseStorageClass(name), 'the name was checked'))),
);
export const queryPath = path;
export const queryHex = v.pipe(v.string(), v.regex(/^[0-9a-f]{1,64}$/, 'must be 1 to 64 lower-case hex digits'));
/** 32 hex digits. */
export const queryId = hex(32);

/** The maximum number of rows in a listing. */
export const queryLimit = v.optional(
  v.pipe(queryNumber, v.minValue(1), v.maxValue(limits.listPageMax)),
  String(limits.listPageDefault),
);

/** `INDEX.POSITION`. */
export const queryChange = v.pipe(
  v.string(),
  v.regex(/^\d{1,15}\.\d{1,9}$/, 'must have the form INDEX.POSITION'),
  v.transform((text): ChangeName => {
    const [index, position] = text.split('.').map(Number);
    return { index: (index ?? 0) as LogIndex, position: position ?? 0 };
  }),
);
