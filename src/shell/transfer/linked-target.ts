// Whether writing to a name would also change something outside it: the target of a symbolic link, or a file with other
// hard links.

import type { TreeNode } from './tree-side.ts';

export function isLinkedTarget(target: Pick<TreeNode, 'kind' | 'links'> | undefined): boolean {
  return target?.kind === 'symlink' || (target?.kind === 'file' && target.links > 1);
}
