// Finds the extended attributes that the source has and the target lacks. Attributes that only the target has are kept,
// because users add their own to files in the cluster.

import { isOffshoreError } from '../../base/errors.ts';
import { type ExtendedAttribute, usersAttributes } from '../../model/extended-attribute.ts';
import type { TreeNode } from './tree-side.ts';

export function missingXattrs(
  node: TreeNode,
  target: TreeNode | undefined,
  required: readonly ExtendedAttribute[] = usersAttributes(node.extended) ?? [],
): readonly ExtendedAttribute[] {
  if (required.length === 0) return [];
  const existing = new Map(
    (target?.kind === node.kind ? target.extended : undefined)?.map(({ name, value }) => [name, value]),
  );
  return required.filter(({ name, value }) => existing.get(name) !== value);
}

/** Whether a file was rejected only because of its extended attributes. */
export function isXattrError(error: unknown): boolean {
  return (
    isOffshoreError(error, 'attributes-full') ||
    (isOffshoreError(error, 'invalid-name') && error.details['name'] === 'of an extended attribute')
  );
}
