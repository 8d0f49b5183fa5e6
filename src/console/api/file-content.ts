// `/files/PATH`: the content of a current or past file, its thumbnail, or a folder as a zip.

import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import { type CallerThumbnails, thumbnailReply } from '../../gateway/thumbnails.ts';
import { readNames } from '../../http/core/names-in-url.ts';
import { download } from '../../http/download.ts';
import { pathOfNames, type HttpRequest } from '../../http/request.ts';
import { zipOf } from '../../gateway/zip.ts';
import type { HttpReply } from '../../http/reply.ts';
import type { ConsoleCallContext } from './call.ts';
import { maybeStoreThumbnail } from './uploads.ts';

export async function serveFileContent(
  request: HttpRequest,
  context: ConsoleCallContext,
  thumbnails: CallerThumbnails,
): Promise<HttpReply> {
  const { query, signal } = request;
  const names = readNames(request.path.slice('/files'.length))?.names;
  if (names === undefined) throw new OffshoreError('not-found');
  const [path, files] = [pathOfNames(names), await context.filesAt(query.get('at') ?? undefined)];
  if (query.has('zip'))
    return zipOf(files, { directory: path, names: query.getAll('name'), title: names.at(-1) ?? 'files' }, request);
  const file = await files.open(path, signal);
  if (query.has('thumbnail')) {
    const thumbnail = await thumbnails({ file, path }, files, signal);
    // A full disk or a read-only key must not cost the user the tile.
    if (thumbnail.kind === 'generated' && !query.has('at'))
      await maybeStoreThumbnail(context, file.node, thumbnail.jpeg).catch((error: unknown) => {
        if (!isOffshoreError(error)) throw error;
      });
    return thumbnailReply(request, file, thumbnail);
  }
  const reply = download(request, path, file);
  const disposition = reply.headers?.['content-disposition'];
  return query.has('save')
    ? { ...reply, headers: { ...reply.headers, 'content-disposition': disposition?.replace(/^inline/, 'attachment') } }
    : reply;
}
