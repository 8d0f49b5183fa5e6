// Uploads from the console. No request exceeds 16 MiB: small files are batched, and a large file is sent in pieces,
// which are files in `/.offshore/uploads` until they are joined atomically. So any gateway can accept any piece, and no
// user sees a partial file.

import { hash } from 'node:crypto';
import * as v from 'valibot';
import { mapLimit } from '../../async/for-each-limit.ts';
import type { WallMillis } from '../../base/ids.ts';
import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { decodeUtf8 } from '../../base/utf8.ts';
import type { TreeFile } from '../../client/remote-files.ts';
import { statIfThere } from '../../client/stat-if-there.ts';
import { mustBeDone } from '../../client/wire/session.ts';
import { inMemory, joinedSource } from '../../client/write/joined-source.ts';
import { piecesPath, thumbnailsPath } from '../../model/console.ts';
import type { NodeInfo } from '../../model/node-info.ts';
import type { FileContent, Outcome } from '../../model/operation.ts';
import { isJpeg } from '../../model/thumbnail.ts';
import { type ConsoleCall, type ConsoleCallContext, count, hexId, parseParams, unaryCall, path } from './call.ts';
import { prepareUpload } from './root-privacy.ts';

const fileHeader = v.object({ path, bytes: count, mtimeMs: v.pipe(v.number(), v.safeInteger()) });
/** Memory of one opened piece; all are open while they are joined. */
const openPieceBytes = 768;
const stagingFolderOf = (upload: string): string => `${piecesPath}/~${upload}`;

export const uploadCalls = {
  makeFolders: unaryCall(
    'user',
    { paths: v.pipe(v.array(path), v.maxLength(limits.consoleNamesMax)), operation: hexId },
    async (params, context) => {
      const { files, signal } = context;
      await prepareUpload(
        context,
        params.paths.map((each) => `${each}/`),
        params.operation,
      );
      const outcomes = await files.run(
        params.paths.map((each) => ({
          kind: 'make-directory',
          path: each,
          mode: 0o755,
          inherit: 'group',
          parents: 'make',
        })),
        { signal, operationId: params.operation },
      );
      for (const outcome of outcomes) mustBeDone(outcome, { path: '' });
    },
  ),

  /**
   * Begins or resumes an upload, and returns the numbers of the stored pieces. Rejects a file that could not be
   * published, before any piece is sent.
   */
  pieces: unaryCall(
    'user',
    { upload: hexId, path: v.optional(path), bytes: v.optional(count) },
    async (params, context) => {
      const { files, signal } = context;
      const numbers: number[] = [];
      await ensurePrivateFolder(context, stagingFolderOf(params.upload));
      for await (const { name } of files.list(stagingFolderOf(params.upload), signal)) numbers.push(Number(name));
      if (params.path !== undefined && params.bytes !== undefined && numbers.length === 0)
        await files.checkUpload(params.path, params.bytes, { signal, parents: 'make' });
      return numbers;
    },
  ),

  /** Idempotent: a repeated request succeeds again. */
  publish: unaryCall(
    'user',
    {
      upload: hexId,
      operation: hexId,
      pieces: v.pipe(count, v.maxValue(limits.consolePiecesMax)),
      ...fileHeader.entries,
    },
    async (params, context) => {
      const { files, me, signal, reserve } = context;
      reserve(params.pieces * openPieceBytes);
      const [folder, mtimeMs] = [stagingFolderOf(params.upload), params.mtimeMs as WallMillis];
      const open = async (number: number, inner: AbortSignal) => {
        const file = await files.open(`${folder}/${number}`, inner, 'none');
        // Every user sees the name of the folder, and can create it again once it is removed.
        if (file.node.uid !== me.uid) throw new OffshoreError('not-found', { path: folder });
        return { file, start: 0, end: file.node.bytes };
      };
      const publish = async (content: FileContent): Promise<Outcome> => {
        const modes = await prepareUpload(context, [params.path], params.operation);
        const attributes = { mtimeMs, ...modes.get(params.path) };
        const operations = [{ kind: 'publish', path: params.path, content, attributes, parents: 'make' } as const];
        const [outcome] = await files.run(operations, { signal, operationId: params.operation });
        // The pieces of a refused file would take space for a week.
        if (outcome?.ok === true || outcome?.code === 'quota-exceeded')
          await files.run([{ kind: 'remove', path: folder, what: 'tree' }], { signal });
        return outcome as Outcome;
      };
      try {
        const source = joinedSource(
          await mapLimit(new Array(params.pieces).keys(), limits.s3LookupConcurrency, open, signal),
          signal,
        );
        if (source.bytes !== params.bytes)
          throw new OffshoreError(
            'bad-request',
            {},
            { message: 'The total size of the uploaded pieces does not match the file size' },
          );
        await files.upload(source, params.path, { signal, publish });
      } catch (error) {
        const existing = isOffshoreError(error, 'not-found')
          ? await statIfThere(files, params.path, 'final-symlink', signal)
          : undefined;
        if (existing?.bytes !== params.bytes || existing.mtimeMs !== mtimeMs) throw error;
      }
    },
  ),
};

/** Calls with a binary body. Their other parameters are in the query string. */
export const binaryCalls = {
  /** The body has one line of JSON for each file, followed by its bytes. */
  files: binaryCall({ operation: hexId }, async ({ operation }, body, context) => {
    const { files, signal } = context;
    const rejected: { readonly path: string; readonly code: string; readonly message: string }[] = [];
    const all = parseFileBatch(body);
    const modes = await prepareUpload(
      context,
      all.map((file) => file.path),
      operation,
    );
    for await (const outcome of files.uploadTree(
      (async function* each() {
        for (const file of all) yield { ...file, attributes: { ...file.attributes, ...modes.get(file.path) } };
      })(),
      { signal, operationId: operation, parents: 'make' },
    )) {
      if (outcome.ok) continue;
      const { error } = outcome;
      // The page retries the whole batch.
      if (!isOffshoreError(error) || error.row.status === 401 || (error.row.status >= 499 && error.row.status !== 507))
        throw error;
      rejected.push({ path: outcome.path, code: error.code, message: error.message });
    }
    return rejected;
  }),

  piece: binaryCall(
    { upload: hexId, number: v.pipe(v.string(), v.regex(/^\d{1,7}$/)) },
    async ({ upload, number }, body, context) => {
      await mustOwn(context, stagingFolderOf(upload));
      await context.files.upload(inMemory(body), `${stagingFolderOf(upload)}/${Number(number)}`, {
        signal: context.signal,
        follow: 'none',
        attributes: { mode: 0o600 },
      });
    },
  ),

  /** For the formats that only a browser decodes, such as videos. */
  thumbnail: binaryCall({ path, content: v.string() }, async (params, body, context) => {
    const node = await context.files.stat(params.path, 'final-symlink', context.signal);
    if (node.contentId === params.content && isJpeg(body)) await maybeStoreThumbnail(context, node, body);
  }),
};

/** Stores a thumbnail only for the picture's owner, and only if none exists. */
export async function maybeStoreThumbnail(
  context: ConsoleCallContext,
  picture: NodeInfo,
  jpeg: Uint8Array,
): Promise<void> {
  const { files, me, signal } = context;
  if (picture.uid !== me.uid || jpeg.length > Math.min(limits.thumbnailBytesMax, picture.bytes)) return;
  if (!(await files.settings.list(signal)).some(({ name, value }) => name === 'thumbnails' && value === 'on')) return;
  await ensurePrivateFolder(context, `${thumbnailsPath}/${me.uid}`);
  await files
    .upload(inMemory(jpeg), `${thumbnailsPath}/${me.uid}/${picture.contentId}`, {
      signal,
      follow: 'none',
      attributes: { mode: 0o600 },
      expect: { kind: 'absent' },
    })
    .catch((error: unknown) => {
      if (!isOffshoreError(error, 'exists')) throw error;
    });
}

function binaryCall<const Entries extends v.ObjectEntries, Line>(
  entries: Entries,
  run: (
    params: v.InferOutput<v.ObjectSchema<Entries, undefined>>,
    body: Uint8Array,
    context: ConsoleCallContext,
  ) => Promise<Line>,
): ConsoleCall<
  {
    readonly query: v.InferInput<v.ObjectSchema<Entries, undefined>> & { readonly sha256?: string };
    readonly body: Uint8Array;
  },
  Line
> {
  return {
    who: 'user',
    async *run({ query, body }, context) {
      // Detects corruption by faulty memory or wireless links.
      if (query.sha256 !== undefined && query.sha256 !== hash('sha256', body))
        throw new OffshoreError(
          'unreachable',
          {},
          { message: 'The upload was corrupted in transit (checksum mismatch)' },
        );
      yield await run(parseParams(v.object(entries), query), body, context);
    },
  };
}

/** Creates a folder that other users cannot access, unless it exists. */
async function ensurePrivateFolder(context: ConsoleCallContext, folder: string): Promise<void> {
  const { files, signal } = context;
  if ((await statIfThere(files, folder, 'never', signal)) === undefined) {
    await files.access.makeConsoleFolders(signal);
    await files.run([{ kind: 'make-directory', path: folder, mode: 0o700, parents: 'must-exist', follow: 'none' }], {
      signal,
    });
  }
  await mustOwn(context, folder);
}

/** Another user may have taken the name first. */
async function mustOwn({ files, me, signal }: ConsoleCallContext, folder: string): Promise<void> {
  const { kind, uid } = await files.stat(folder, 'never', signal);
  if (kind !== 'directory' || uid !== me.uid) throw new OffshoreError('permission-denied');
}

function parseFileBatch(body: Uint8Array): readonly TreeFile[] {
  const files: TreeFile[] = [];
  const malformed = new OffshoreError('bad-request', {}, { message: 'The request body is not a valid batch of files' });
  for (let offset = 0; offset < body.length; ) {
    const start = body.indexOf(10, offset) + 1;
    if (start === 0 || files.length >= limits.consoleRowsMax) throw malformed;
    const { path: to, bytes, mtimeMs } = parseParams(fileHeader, parseJson(body.subarray(offset, start)));
    offset = start + bytes;
    if (offset > body.length) throw malformed;
    files.push({
      path: to,
      source: inMemory(body.subarray(start, offset)),
      attributes: { mtimeMs: mtimeMs as WallMillis },
    });
  }
  return files;
}

export function parseJson(bytes: Uint8Array): unknown {
  try {
    return JSON.parse(decodeUtf8(bytes) ?? '');
  } catch {
    throw new OffshoreError('bad-request', {}, { message: 'The request body is not valid JSON' });
  }
}
