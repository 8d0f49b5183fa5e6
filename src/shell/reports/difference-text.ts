// How differences between two trees are told to people: a letter, then the path; a directory ends with a slash.

import type { TreeDifference } from '../../client/history/tree-diff.ts';

const letters: Readonly<Record<TreeDifference['what'], string>> = { added: '+', removed: '-', changed: 'M', attributes: 'a' };

export function differenceLine({ what, path, node }: TreeDifference, safe: (name: string) => string): string {
  return `${letters[what]} ${safe(path)}${node.kind === 'directory' && path !== '/' ? '/' : ''}`;
}
