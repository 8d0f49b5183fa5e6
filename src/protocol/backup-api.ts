// The backup routes: a consistent view of the state is opened, read in pages, and released.

import * as v from 'valibot';
import { isHex } from '../base/bytes.ts';
import type { TypeOf } from './schema/typed.ts';
import { logIndex } from './schema/values.ts';

export const backupStart = v.object({
  id: v.string(),
  index: logIndex,
  /** In base64. Its bytes are written to the backup file unchanged. */
  header: v.string(),
});
export type BackupStart = TypeOf<typeof backupStart>;

export const backupPageQuery = v.object({
  after: v.optional(
    v.pipe(
      v.string(),
      v.check((text) => isHex(text, text.length) && text.length % 2 === 0, 'must be an even number of hex digits'),
    ),
  ),
});

export const backupEndRequest = v.object({ id: v.string() });
