// Checks whether two files have the same bytes although their content ids differ. A content id also depends on the
// chunk size, and a file that is modified in place uses smaller chunks.

import { limits } from '../../base/limits.ts';
import type { FileSource, RemoteFile, RemoteFiles } from '../../client/remote-files.ts';
import type { NodeInfo } from '../../model/node-info.ts';
import { comparedRemote, firstDifference } from '../files/compared-file.ts';
import type { TreeNode, TreeSide } from './tree-side.ts';

/** Reads the local file a second time only if the remote file's chunk size differs from the upload default. */
export async function hasContentOf(
  source: FileSource,
  remote: { readonly path: string; readonly node: Pick<NodeInfo, 'contentId'> },
  files: Pick<RemoteFiles, 'contentOf' | 'open'>,
  signal: AbortSignal,
): Promise<boolean> {
  const { contentId } = remote.node;
  if ((await files.contentOf(source, signal)) === contentId) return true;
  const file = await files.open(remote.path, signal);
  return (
    hasCustomChunkSize(file) &&
    file.node.contentId === contentId &&
    (await files.contentOf(source, signal, file)) === contentId
  );
}

export async function haveSameContent(
  pair: { readonly below: string; readonly source: TreeNode; readonly target: TreeNode },
  sides: { readonly source: TreeSide; readonly target: TreeSide },
  signal: AbortSignal,
): Promise<boolean> {
  const { below } = pair;
  const sourceId = await sides.source.contentOf(below, pair.source, signal);
  const targetId = await sides.target.contentOf(below, pair.target, signal);
  if (sourceId === undefined || targetId === undefined || sourceId === targetId)
    return sourceId !== undefined && sourceId === targetId;
  const source = await sides.source.open(below, signal);
  const target = await sides.target.open(below, signal);
  if (source !== undefined && target !== undefined) {
    if (source.chunkBytes === target.chunkBytes) return false;
    return (await firstDifference(comparedRemote(source, signal), comparedRemote(target, signal))) === undefined;
  }
  if (source !== undefined)
    return (
      hasCustomChunkSize(source) && (await sides.target.contentOf(below, pair.target, signal, source)) === sourceId
    );
  if (target !== undefined)
    return (
      hasCustomChunkSize(target) && (await sides.source.contentOf(below, pair.source, signal, target)) === targetId
    );
  return false;
}

function hasCustomChunkSize({ chunkBytes }: RemoteFile): boolean {
  return chunkBytes !== undefined && chunkBytes !== limits.chunkBytesDefault;
}
