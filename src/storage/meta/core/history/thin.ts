// Discards the content of short-lived versions once they are old enough (`thinning.ts`). The versions stay listed in
// history as long as their changes do.

import { mustExist } from '../../../../base/assert.ts';
import { limits } from '../../../../base/limits.ts';
import { condemnIdle } from '../content/collect.ts';
import type { CommandResult } from '../command.ts';
import { releaseContent } from '../content/contents.ts';
import type { Context } from '../context.ts';
import type { ClassChunk } from '../records/records-content.ts';
import { detachedTable, historyTable, inodeTable } from '../records/records-names.ts';
import type { ReplacedFile } from '../retention/retention.ts';
import { type TransientFile, isTransientFile, isTransientVersion } from './thinning.ts';

/**
 * Chunks that become unreferenced are condemned immediately, because the period in which all versions are kept served
 * as their grace period. An upload that relied on such a chunk sends it again, and seeders keep it in quarantine.
 */
export function thin(
  context: Context,
  { versions, files }: { readonly versions: readonly ReplacedFile[]; readonly files: readonly TransientFile[] },
): CommandResult {
  const { draft } = context;
  const idle: ClassChunk[] = [];
  const releasing = { ...context, idle };
  let accepted = 0;
  let released = 0;
  for (const { ino, until } of versions) {
    if (released >= limits.entryChunkRefsMax) break;
    const name = { of: { kind: 'inode', ino }, until } as const;
    const stored = draft.get(historyTable, name);
    const inode = stored === undefined ? undefined : inodeTable.decode(stored);
    if (inode === undefined || !isTransientVersion(draft, { ino, until }, inode, context)) continue;
    const emptied = inodeTable.encode({ ...inode, body: { kind: 'given-up' } });
    draft.put(historyTable, name, mustExist(emptied, 'a decoded inode can be encoded again'));
    released += 1 + releaseContent(releasing, inode.body);
    accepted += 1;
  }
  for (const file of files) {
    if (released >= limits.entryChunkRefsMax) break;
    const inode = draft.get(detachedTable, file) === undefined ? undefined : draft.get(inodeTable, file.ino);
    if (inode === undefined || !isTransientFile(draft, file, inode, context)) continue;
    draft.put(inodeTable, file.ino, { ...inode, body: { kind: 'given-up' } });
    draft.update(detachedTable, file, (sums) => ({ ...sums, left: 'name' as const }));
    released += 1 + releaseContent(releasing, inode.body);
    accepted += 1;
  }
  for (const chunk of idle) condemnIdle(context, chunk);
  return { kind: 'counted', accepted, skipped: versions.length + files.length - accepted };
}
