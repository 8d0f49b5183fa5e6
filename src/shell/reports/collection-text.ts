// How what waits for collection is told to people.

import type { CollectionAnswer } from '../../protocol/collection-api.ts';
import { formatSpan } from '../core/format.ts';
import { size } from './health-text.ts';

type Waiting = CollectionAnswer['waiting'];

const counted = (count: number, { more }: Waiting, one: string, several: string): string => `${count}${more && count > 1 ? ' or more' : ''} ${count === 1 ? one : several}`;

/** `12 removed files and directories (3.1G) and the history of 40 changes`. */
export function historyText(waiting: Waiting): string {
  const removed = waiting.trees === 0 ? [] : [`${counted(waiting.inodes, waiting, 'removed file or directory', 'removed files and directories')} (${size(waiting.treeBytes)})`];
  const replaced = waiting.changes === 0 ? [] : [`the history of ${counted(waiting.changes, waiting, 'change', 'changes')}`];
  return [...removed, ...replaced].join(' and ') || 'nothing';
}

/** `900 chunks, 300M`. */
export function chunksText(waiting: Waiting): string {
  return waiting.chunks === 0 ? 'nothing' : `${counted(waiting.chunks, waiting, 'chunk', 'chunks')}, ${size(waiting.chunkBytes)}`;
}

/** Of chunks that small files share. */
export function stuckText(chunks: number): string {
  const these = chunks === 1 ? '1 chunk still contains' : `${chunks} chunks still contain`;
  return `${these} data from deleted files, because the remaining files could not be moved out. The cluster will retry. To find the cause: fsck`;
}

/** `oldest 3d, kept 7d`. */
export function waitedText({ waitedMs, keptMs }: CollectionAnswer['history']): string {
  return `${waitedMs === undefined ? '' : `oldest ${formatSpan(waitedMs)}, `}kept ${formatSpan(keptMs)}`;
}

/** What still holds it up, in one line. */
export function progressText({ history, chunks, waiting, purgeThrough, seeders }: CollectionAnswer): string {
  if (history.due) return `deleting ${historyText(waiting)}`;
  if (chunks.due) return `deleting ${chunksText(waiting)}`;
  const busy = seeders.filter(({ presence, condemnedChunks, purgedThrough }) => presence === 'here' && (condemnedChunks > 0 || purgedThrough < purgeThrough));
  return busy.map(({ name, condemnedChunks }) => (condemnedChunks > 0 ? `${name} is deleting ${condemnedChunks} ${condemnedChunks === 1 ? 'chunk' : 'chunks'}` : `${name} is freeing space`)).join(', ') || 'seeders are checking their chunks';
}
