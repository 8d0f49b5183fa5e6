// Finds the thumbnail of a picture, for the console and for links: the one that its owner's browser stored, or else the
// one that the camera embedded.

import { concatBytes } from '../base/bytes.ts';
import { isOffshoreError } from '../base/errors.ts';
import { limits } from '../base/limits.ts';
import type { RemoteFile, RemoteFiles } from '../client/remote-files.ts';
import type { HttpReply } from '../http/reply.ts';
import type { HttpRequest } from '../http/request.ts';
import { thumbnailsPath } from '../model/console.ts';
import type { NodeInfo } from '../model/node-info.ts';
import { cameraThumbnail } from './core/camera-thumbnail.ts';

/** The owner and content id come from the picture that the caller was able to open, never from the URL. */
export async function thumbnailReply(
  request: Pick<HttpRequest, 'query' | 'signal'>,
  { picture, path }: { readonly picture: RemoteFile; readonly path: string },
  files: RemoteFiles,
): Promise<HttpReply | undefined> {
  const { query, signal } = request;
  const bytes =
    (await storedThumbnail(picture.node, files, signal)) ??
    (/\.jpe?g$/i.test(path) ? cameraThumbnail(await readPrefix(picture, signal)) : undefined);
  // The URL contains the content id, so browsers may cache the response indefinitely.
  const caching = query.get('thumbnail') === picture.node.contentId && {
    'cache-control': 'private, max-age=31536000, immutable',
  };
  return (
    bytes && {
      status: 200,
      headers: { 'content-type': 'image/jpeg', 'content-length': String(bytes.length), ...caching },
      body: [bytes],
    }
  );
}

async function storedThumbnail(
  { uid, contentId }: NodeInfo,
  files: RemoteFiles,
  signal: AbortSignal,
): Promise<Uint8Array | undefined> {
  const folder = `${thumbnailsPath}/${uid}`;
  const unlessRefused = (error: unknown): undefined => {
    if (!isOffshoreError(error) || error.row.status >= 499) throw error;
  };
  const stored = await files.open(`${folder}/${contentId}`, signal, 'none').catch(unlessRefused);
  if (stored?.node.uid !== uid) return undefined;
  // Another user may have created the folder, and linked a file of the owner into it. For a caller that cannot see the
  // folder, the trackers have checked that.
  const owner = (await files.stat(folder, 'none', signal).catch(unlessRefused))?.uid ?? uid;
  return owner === uid ? readPrefix(stored, signal) : undefined;
}

async function readPrefix(file: RemoteFile, signal: AbortSignal): Promise<Uint8Array> {
  const parts: Uint8Array[] = [];
  for await (const part of file.read(
    { start: 0, end: Math.min(file.node.bytes, limits.thumbnailBytesMax) },
    { signal, fetch: 'blocks' },
  ))
    parts.push(part);
  return concatBytes(parts);
}
