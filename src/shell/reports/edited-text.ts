// What append and truncate say when they are done.

import type { Receipt } from '../../client/remote-files.ts';
import { formatSize } from '../core/format.ts';
import { shortId } from './node-view.ts';

export function editedText(receipt: Receipt): string {
  const { path, bytes, index } = receipt;
  return `${path}: now ${formatSize(bytes, 'binary')}${bytes === 1 ? ' byte' : bytes < 1024 ? ' bytes' : ''}, content ${shortId(receipt)}, index ${index}`;
}
