// A bucket as it was right after a log entry. Whatever history no longer has is treated as absent.

import type { Ino, LogIndex } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import type { NodeInfo } from '../../../model/node-info.ts';
import { bucketsName, hasAttribute, reserved, s3Attributes } from '../../../model/s3.ts';
import { isValidKey, locateObject, namesOf } from '../../../s3/core/keys.ts';
import { describeInode } from '../../../storage/meta/core/namespace/describe.ts';
import { rootIno } from '../../../storage/meta/core/namespace/resolve.ts';
import { direntsAt } from '../../../storage/meta/past-listing.ts';
import { direntAt, inodeAt, type PastView } from '../../../storage/meta/past-view.ts';
import type { PinnedView } from '../../../storage/meta/pinned-view.ts';

export class PastBucket {
  readonly #past: PastView;
  readonly #name: string;

  constructor(view: PinnedView, { name, at }: { readonly name: string; readonly at: number }) {
    this.#past = { view, at: at as LogIndex, memory: 'snapshot' };
    this.#name = name;
  }

  /** The bucket and the nodes on a path in it, as far as they exist. */
  async nodesOn(names: readonly string[]): Promise<readonly NodeInfo[]> {
    const nodes: NodeInfo[] = [];
    for (const name of [bucketsName, this.#name, ...names]) {
      const { ino: parent = rootIno, kind = 'directory' } = nodes.at(-1) ?? {};
      const dirent = kind === 'directory' ? await direntAt(this.#past, { parent, name }) : undefined;
      const inode = dirent && (await inodeAt(this.#past, dirent.ino));
      if (dirent === undefined || inode === undefined) break;
      nodes.push(describeInode(dirent.ino, inode.row, { tally: undefined }));
    }
    return nodes.slice(1);
  }

  async nodeAt(names: readonly string[]): Promise<NodeInfo | undefined> {
    return (await this.nodesOn(names))[names.length];
  }

  /** A directory counts as an object only if S3 wrote it as one. */
  async objectAt(
    key: string,
  ): Promise<{ readonly node: NodeInfo | undefined; readonly directories: readonly NodeInfo[] }> {
    const nodes = await this.nodesOn([...namesOf(key), reserved.self]);
    const { node } = locateObject(key, nodes.slice(1));
    const isObject = node !== undefined && (node.kind === 'file' || hasAttribute(node, s3Attributes.object));
    return { node: isObject ? node : undefined, directories: nodes.filter(({ kind }) => kind === 'directory') };
  }

  /** The keys of the files and directories below a directory, which has the path `names`. */
  async *keysBelow(directory: Ino, names: readonly string[]): AsyncGenerator<string, void, undefined> {
    for (let position = {}; ; ) {
      const { entries, next } = await direntsAt(this.#past, directory, { ...position, limit: limits.eventBatchMax });
      for (const { name, dirent } of entries) {
        const key = keyOfNames([...names, name]) + (dirent.kind === 'directory' ? '/' : '');
        if (!isValidKey(key)) continue;
        yield key;
        if (dirent.kind === 'directory') yield* this.keysBelow(dirent.ino, [...names, name]);
      }
      if (next === undefined) return;
      position = { after: next };
    }
  }
}

/** The result is not a valid key for a path that S3 reserves. */
export function keyOfNames(names: readonly string[]): string {
  return (names.at(-1) === reserved.self ? names.slice(0, -1) : names)
    .map((name) => (name === reserved.empty ? '' : name))
    .join('/');
}
