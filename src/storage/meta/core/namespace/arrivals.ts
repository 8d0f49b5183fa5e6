// Records when an existing node got a name, which programs see as a change of its ctime (format level 6). The time is
// in the directory entry, because the inode's own ctime is the time of its version, which a rename must not change.

import type { SingleOperation } from '../../../../model/operation.ts';
import type { Context } from '../context.ts';
import { direntTable } from '../records/records-names.ts';

/** Call right after the operation, while `context.touched` lists what it wrote. */
export function stampArrivals({ draft, level, touched, wallMs }: Context, { kind }: SingleOperation): void {
  if (level < 6 || (kind !== 'rename' && kind !== 'link' && kind !== 'attach' && kind !== 'take-back')) return;
  for (const record of touched.values()) {
    const dirent = record.kind === 'dirent' ? draft.get(direntTable, record) : undefined;
    if (record.kind === 'dirent' && dirent !== undefined)
      draft.put(direntTable, record, { ...dirent, arrivedMs: wallMs });
  }
}
