// The node types of the namespace model (`namespace-model.ts`), and the operations that need no access to a node's
// ancestors.

import type { AttributeChange, Expect, ExtendedChange } from '../../src/model/operation.ts';
import type { ExtendedAttribute } from '../../src/model/extended-attribute.ts';
import type { Retention } from '../../src/model/retention.ts';
import type { TreeQuota } from '../../src/model/tree-quota.ts';

interface ModelAttributes {
  mode: number;
  uid: number;
  gid: number;
  extended?: readonly ExtendedAttribute[];
  /** The index of the log entry that last modified the node. */
  version: number;
}
export type ModelDirectory = ModelAttributes & {
  readonly kind: 'directory';
  parent: ModelDirectory | undefined;
  readonly children: Map<string, ModelNode>;
  policy?: string;
  quota?: TreeQuota;
  retention?: Retention;
};
export type ModelFile = ModelAttributes & { readonly kind: 'file'; content: ModelContent };
export type ModelLink = ModelAttributes & { readonly kind: 'symlink'; readonly target: string };
export type ModelNode = ModelDirectory | ModelFile | ModelLink;

/**
 * File content, with the number of versions that refer to it. Replaced versions count, because history keeps every
 * state that existed between two log entries.
 */
export interface ModelContent {
  readonly bytes: number;
  readonly pages: readonly string[];
  versions: number;
}

export class ModelRejection {
  readonly code: string;

  constructor(code: string) {
    this.code = code;
  }
}

export const setGidBit = 0o2000;

/** The group that new nodes inherit, if the directory has the setgid bit. */
export function inheritedGroup({ mode, gid }: ModelDirectory): number | undefined {
  return (mode & setGidBit) === 0 ? undefined : gid;
}

/** The group permissions that a node created without a mode inherits from a group-writable setgid directory. */
export function inheritedGroupBits({ mode }: ModelDirectory): number {
  return (mode & 0o2020) === 0o2020 ? mode & 0o070 : 0;
}

export function setExtended(node: ModelNode, changes: readonly ExtendedChange[]): void {
  for (const { name, value } of changes)
    node.extended = [
      ...(node.extended ?? []).filter((each) => each.name !== name),
      ...(value === undefined ? [] : [{ name, value }]),
    ];
}

export function setAttributes(node: ModelNode, { mode, uid, gid }: AttributeChange): void {
  Object.assign(
    node,
    mode === undefined ? {} : { mode },
    uid === undefined ? {} : { uid },
    gid === undefined ? {} : { gid },
  );
}

export function checkExpect(expect: Expect | undefined, node: ModelNode | undefined): void {
  if (expect?.kind === 'absent' && node !== undefined) throw new ModelRejection('exists');
  if (expect?.kind === 'version' && node?.version !== expect.version) throw new ModelRejection('precondition-failed');
}

export function directories(root: ModelDirectory): ModelDirectory[] {
  return [root, ...[...root.children.values()].flatMap((node) => (node.kind === 'directory' ? directories(node) : []))];
}

/** Returns the total bytes and inodes below a directory. */
export function treeUsage(directory: ModelDirectory): [number, number] {
  let bytes = 0;
  let inodes = 0;
  for (const node of directory.children.values()) {
    const [childBytes, childInodes] =
      node.kind === 'directory' ? treeUsage(node) : [node.kind === 'file' ? node.content.bytes : 0, 0];
    bytes += childBytes;
    inodes += 1 + childInodes;
  }
  return [bytes, inodes];
}
