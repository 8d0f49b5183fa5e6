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
    isCutOtherwise(file) &&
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
  const ours = await sides.source.contentOf(below, pair.source, signal);
  const theirs = await sides.target.contentOf(below, pair.target, signal);
  if (ours === undefined || theirs === undefined || ours === theirs) return ours !== undefined && ours === theirs;
  const source = await sides.source.open(below, signal);
  const target = await sides.target.open(below, signal);
  if (source !== undefined && target !== undefined) {
    if (source.chunkBytes === target.chunkBytes) return false;
    return (await firstDifference(comparedRemote(source, signal), comparedRemote(target, signal))) === undefined;
  }
  if (source !== undefined)
    return isCutOtherwise(source) && (await sides.target.contentOf(below, pair.target, signal, source)) === ours;
  if (target !== undefined)
    return isCutOtherwise(target) && (await sides.source.contentOf(below, pair.source, signal, target)) === theirs;
  return false;
}

function isCutOtherwise({ chunkBytes }: RemoteFile): boolean {
  return chunkBytes !== undefined && chunkBytes !== limits.chunkBytesDefault;
}
