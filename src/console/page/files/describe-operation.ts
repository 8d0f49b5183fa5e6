// Describes a logged operation in a sentence: "anna deleted “Trips” and 213 more".

import { countText, numberText } from '../../../base/human-format.ts';
import type { Item } from '../state/api.ts';
import { displayNameOf, folderTitle } from '../state/people.ts';
import { nameOf, parentOf } from '../state/router.ts';

const verbs: Partial<Record<Item<'log'>['what'], string>> = {
  publish: 'saved',
  'make-directory': 'created the folder',
  remove: 'deleted',
  rename: 'moved in',
  copy: 'copied',
  attach: 'copied or restored',
  'copy-node': 'copied',
  symlink: 'linked',
  link: 'linked',
  'take-back': 'undid a change to',
  'set-quota': 'changed the quota for',
  'make-snapshot': 'created a snapshot',
  'drop-snapshot': 'deleted a snapshot',
};

export function describeOperation({
  user: userName,
  key,
  what,
  paths: [from, to],
  changes = 1,
  files = 0,
}: Item<'log'>): string {
  const user = displayNameOf(userName);
  if (from !== undefined && key?.startsWith('link-')) return `${user} received “${nameOf(from)}” by link`;
  if (from !== undefined && files > (what === 'publish' ? 1 : 0) && (what === 'publish' || what === 'make-directory'))
    return `${user} uploaded ${countText(files, 'file')} to “${folderTitle(what === 'publish' ? parentOf(from) : from)}”`;
  const name = from === undefined ? '' : ` “${nameOf(from)}”`;
  const more =
    changes === 1
      ? ''
      : what === 'remove'
        ? ` and ${numberText(changes - 1)} more`
        : ` and made ${countText(changes - 1, 'other change')}`;
  if (what !== 'rename' || from === undefined || to === undefined)
    return `${user} ${verbs[what] ?? 'changed'}${name}${more}`;
  return `${user} ${parentOf(from) === parentOf(to) ? `renamed${name} to “${nameOf(to)}”` : `moved${name} to “${nameOf(parentOf(to))}”`}${more}`;
}
