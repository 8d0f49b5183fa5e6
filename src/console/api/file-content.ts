// `/files/PATH`: the content of a current or past file, its thumbnail, or a folder as a zip.

import { concatBytes } from '../../base/bytes.ts';
import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import { baseName } from '../../base/fs-path.ts';
import { limits } from '../../base/limits.ts';
import type { RemoteFile } from '../../client/remote-files.ts';
import { readNames } from '../../http/core/names-in-url.ts';
import { download } from '../../http/download.ts';
import { pathOfNames, type HttpRequest } from '../../http/request.ts';
import { zipOf } from '../../gateway/zip.ts';
import type { HttpReply } from '../../http/reply.ts';
import { thumbnailsPath } from '../../model/console.ts';
import { cameraThumbnail } from '../core/camera-thumbnail.ts';
import type { ConsoleCallContext } from './call.ts';

export async function serveFileContent(request: HttpRequest, context: ConsoleCallContext): Promise<HttpReply> {
  const { query, signal } = request;
  const names = readNames(request.path.slice('/files'.length))?.names;
  if (names === undefined) throw new OffshoreError('not-found');
  const [path, files] = [pathOfNames(names), await context.filesAt(query.get('at') ?? undefined)];
  if (query.has('zip'))
    return zipOf(files, { directory: path, names: query.getAll('name'), title: names.at(-1) ?? 'files' }, request);
  const file = await files.open(path, signal);
  if (query.has('thumbnail')) {
    const bytes = await thumbnailOf(file, baseName(path), context);
    // The URL contains the content id, so browsers may cache the response indefinitely.
    const cacheHeaders =
      query.get('thumbnail') === file.node.contentId ? { 'cache-control': 'private, max-age=31536000, immutable' } : {};
    return bytes === undefined
      ? { status: 204 }
      : {
          status: 200,
          headers: { 'content-type': 'image/jpeg', 'content-length': String(bytes.length), ...cacheHeaders },
          body: [bytes],
        };
  }
  const reply = download(request, path, file);
  const disposition = reply.headers?.['content-disposition'];
  return query.has('save')
    ? { ...reply, headers: { ...reply.headers, 'content-disposition': disposition?.replace(/^inline/, 'attachment') } }
    : reply;
}

/** The owner and content id come from the picture that the user was able to open, never from the URL. */
async function thumbnailOf(
  picture: RemoteFile,
  name: string,
  { files, signal }: ConsoleCallContext,
): Promise<Uint8Array | undefined> {
  const { uid, contentId } = picture.node;
  const folder = `${thumbnailsPath}/${uid}`;
  const stored = await files.open(`${folder}/${contentId}`, signal, 'none').catch((error: unknown) => {
    if (!isOffshoreError(error) || error.row.status >= 499) throw error;
  });
  // Another user may have created the folder, and linked a file of the owner into it.
  if (stored?.node.uid === uid && (await files.stat(folder, 'none', signal)).uid === uid)
    return readPrefix(stored, signal);
  return /\.jpe?g$/i.test(name) ? cameraThumbnail(await readPrefix(picture, signal)) : undefined;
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
