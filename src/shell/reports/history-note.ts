// How much space removed files and older versions take, and how to have it back: said wherever somebody looks for space.

import { MiB } from '../../base/limits.ts';
import { formatSize } from '../core/format.ts';

/** Less is not worth a line. */
export function isMuch(bytes: number): boolean {
  return bytes >= MiB;
}

export function historyNote(bytes: number): string {
  return `${formatSize(bytes, 'binary')} are removed files and older versions. The cluster deletes them when it needs the space. To free it now: \`trash empty\`, then \`gc run --now\``;
}
