// The routes that a gateway needs for the console and WebDAV, beyond those of every client.

import * as v from 'valibot';
import type { EditLock } from '../model/edit-lock.ts';
import { queryPath } from './schema/query.ts';
import { objectOf, type TypeOf } from './schema/typed.ts';
import { finite, hex, whole } from './schema/values.ts';

export const editLocksQuery = v.object({ path: queryPath });

export const editLocksAnswer = v.object({
  locks: v.array(
    objectOf<EditLock>({
      path: v.string(),
      user: v.string(),
      token: hex(32),
      mode: v.picklist(['exclusive', 'shared']),
      depth: v.picklist(['itself', 'tree']),
      lastsMs: whole,
      leftMs: finite,
      note: v.string(),
    }),
  ),
});

/** The minutes of the last day in which the node was active, oldest first. `minute` counts from 1970. */
export const dayAnswer = v.object({
  minutes: v.array(
    v.object({
      minute: whole,
      requests: finite,
      seconds: finite,
      bytesIn: finite,
      bytesOut: finite,
      repaired: finite,
      freeBytes: v.exactOptional(finite),
    }),
  ),
});
export type DayAnswer = TypeOf<typeof dayAnswer>;
