// A canonical description of a tree, with one line per path. It is produced in the same way from mounts, cluster
// clients and the model, so that trees can be compared line by line.

import { createHash } from 'node:crypto';
import type { RemoteFiles } from '../../src/client/remote-files.ts';
import type { NodeInfo } from '../../src/model/node-info.ts';
import { readAll } from '../support/fake-client.ts';

export type TreeListing = ReadonlyMap<string, string>;

export interface ListedNode {
  readonly path: string;
  /** The type and mode and, for a file, its link count and size. */
  readonly attributes: string;
  /** Paths with the same `ino` are hard links to one file. */
  readonly file?: { readonly ino: string; readonly bytes: Uint8Array };
}

export function hashOf(bytes: Uint8Array): string {
  return createHash('sha256').update(bytes).digest('hex').slice(0, 12);
}

export function formatAttributes({
  kind,
  mode,
  links,
  bytes,
}: Pick<NodeInfo, 'kind' | 'mode' | 'links' | 'bytes'>): string {
  return kind === 'directory' ? `directory ${mode.toString(8)}` : `file ${mode.toString(8)} ${links} ${bytes}`;
}

/** Describes each additional hard link by reference to the file's first path in sort order. */
export function toListing(nodes: readonly ListedNode[]): TreeListing {
  const first = new Map<string, string>();
  const inOrder = [...nodes].sort((left, right) => (left.path < right.path ? -1 : 1));
  return new Map(
    inOrder.map(({ path, attributes, file }) => {
      if (file === undefined) return [path, attributes];
      const name = first.get(file.ino) ?? path;
      first.set(file.ino, name);
      return [path, `${attributes} ${hashOf(file.bytes)}${name === path ? '' : ` is ${name}`}`];
    }),
  );
}

/** Describes the tree below `root`, as read by a cluster client. */
export async function listRemoteTree(files: RemoteFiles, root: string): Promise<TreeListing> {
  const nodes: ListedNode[] = [];
  const walk = async (parent: string): Promise<void> => {
    for await (const { name, node } of files.list(`${root}${parent}`, new AbortController().signal)) {
      const path = `${parent}/${name}`;
      const entry = { path: path.slice(1), attributes: formatAttributes(node) };
      if (node.kind === 'directory') {
        nodes.push(entry);
        await walk(path);
      } else {
        nodes.push({ ...entry, file: { ino: String(node.ino), bytes: await readAll(files, `${root}${path}`) } });
      }
    }
  };
  await walk('');
  return toListing(nodes);
}

/** Returns one message for each path that differs, so equal trees give an empty list. */
export function differences(actual: TreeListing, expected: TreeListing): readonly string[] {
  const paths = [...new Set([...actual.keys(), ...expected.keys()])].sort();
  return paths.flatMap((path) => {
    const [actualLine, expectedLine] = [actual.get(path), expected.get(path)];
    return actualLine === expectedLine
      ? []
      : [`${path}: ${actualLine ?? 'missing'}, expected ${expectedLine ?? 'missing'}`];
  });
}
