// Gives up the bytes of replaced versions before their change is pruned, because there are enough newer ones or their directory keeps less. That there
// was such a version, how long it was and when, stays known as long as the change: whoever asks for its bytes is told that they are gone.

import { mustExist } from '../../../../base/assert.ts';
import { limits } from '../../../../base/limits.ts';
import { condemnIdle } from '../content/collect.ts';
import type { CommandResult } from '../command.ts';
import { releaseContent } from '../content/contents.ts';
import type { Context } from '../context.ts';
import type { ClassChunk } from '../records/records-content.ts';
import { type HistoryName, historyTable, inodeTable } from '../records/records-names.ts';
import { isSurplus, type ReplacedFile } from '../retention/retention.ts';
import { isMarked, isThinned } from './thinning.ts';

export function giveUp(context: Context, versions: readonly ReplacedFile[]): CommandResult {
  const { draft } = context;
  /** Chunks that nothing needs after it, and that are condemned at once, as those of thinned versions are (`thin.ts`). */
  const idle: ClassChunk[] = [];
  const releasing = { ...context, idle };
  let accepted = 0;
  let released = 0;
  for (const version of versions) {
    if (released >= limits.entryChunkRefsMax) break;
    const name: HistoryName = { of: { kind: 'inode', ino: version.ino }, until: version.until };
    const stored = draft.get(historyTable, name);
    const inode = stored === undefined ? undefined : inodeTable.decode(stored);
    if (inode?.kind !== 'file' || !isSurplus(draft, { ...version, inode }, context) || isMarked(draft, version, inode, context)) continue;
    draft.put(historyTable, name, mustExist(inodeTable.encode({ ...inode, body: { kind: 'given-up' } }), 'what was read has a stored form'));
    released += 1 + releaseContent(isThinned(draft, version.ino, context) ? releasing : context, inode.body);
    accepted += 1;
  }
  for (const chunk of idle) condemnIdle(context, chunk);
  return { kind: 'counted', accepted, skipped: versions.length - accepted };
}
