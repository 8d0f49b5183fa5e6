// The note that follows a link which cannot be opened from everywhere. It goes to standard error, because scripts read
// the link from standard output.

import { type LinkReach, reachRemedy, reachTexts } from '../../model/link-reach.ts';

export function reachNotes(reach: LinkReach): readonly string[] {
  if (reach === 'anywhere') return [];
  const others = reach === 'machine' ? ' For other devices, see: offshore serve --help' : '';
  return [reachTexts[reach] + others, reachRemedy];
}
