// Decides which changes a mount with a user's key may apply locally: changes to the user's own nodes that the modes
// clearly allow. The trackers authorize all other changes before the program gets a response, so that no change is
// denied after it was acknowledged.

import type { NodeInfo } from '../../../model/node-info.ts';
import type { Operation } from '../../../model/operation.ts';
import { mayChange, permittedMode, owns, permits, type User } from '../../../model/permission.ts';
import { reservedPrefix } from '../../../model/s3.ts';
import { isDentry, resolveDentry } from './validation.ts';
import type { TreeCache, Dentry } from './tree-cache.ts';

/** Also true if the path is not cached yet: the operation itself then reports what must be fetched. */
export function isAllowedLocally(tree: TreeCache, operation: Operation, user: User): boolean {
  const paths = 'from' in operation ? [operation.from, operation.to] : 'path' in operation ? [operation.path] : [];
  if (paths.some((path) => path.includes(`/${reservedPrefix}`))) return false;
  const dentries = paths.map((path) => resolveDentry(tree, path));
  if (!dentries.every(isDentry)) return true;
  if (
    dentries.some(
      ({ directory, node }) => !permits(user, directory.info, 'x') || (node !== undefined && !owns(user, node.info)),
    )
  )
    return false;
  if (dentries.some(({ node }) => node?.info.quota !== undefined)) return false;
  if (dentries.some(({ directory }) => directory.info.grant !== undefined)) return false;
  const [first] = dentries;
  const node = first?.node?.info;
  const mayChangeEntry = ({ directory }: Dentry): boolean => permits(user, directory.info, 'wx');
  switch (operation.kind) {
    case 'set-attributes': {
      const { mode, gid } = operation.change;
      return (
        node === undefined ||
        (mayChange(user, node, operation.change, 0) &&
          (gid ?? node.gid) === node.gid &&
          (mode === undefined || (permittedMode(user, mode, node.gid) === mode && !allowsMoreReads(node, mode))))
      );
    }
    case 'set-extended':
      return (
        node === undefined ||
        operation.name.startsWith('offshore.') ||
        (operation.name.startsWith('user.') && permits(user, node, 'w'))
      );
    case 'publish':
      return (node !== undefined && permits(user, node, 'w')) || dentries.every(mayChangeEntry);
    case 'rename':
      return dentries.every(
        (dentry) =>
          mayChangeEntry(dentry) && (dentry.node?.info.kind !== 'directory' || permits(user, dentry.node.info, 'w')),
      );
    default:
      return dentries.every(mayChangeEntry);
  }
}

/** The trackers authorize cache misses, so they must know such a mode before the program goes on. */
function allowsMoreReads(node: NodeInfo, mode: number): boolean {
  return (mode & ~node.mode & (node.kind === 'directory' ? 0o500 : 0o400)) !== 0;
}
