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
import type { FileContent, Outcome } from '../../model/operation.ts';
import { isJpeg } from '../core/camera-thumbnail.ts';
import { type Call, type Caller, count, drawnId, mustFit, one, path } from './call.ts';

const fileLine = v.object({ path, bytes: count, mtimeMs: v.pipe(v.number(), v.safeInteger()) });
/** Memory of one opened piece; all are open while they are joined. */
const openPieceBytes = 768;
const folderOf = (upload: string): string => `${piecesPath}/~${upload}`;

export const uploadCalls = {
  makeFolders: one(
    'user',
    { paths: v.pipe(v.array(path), v.maxLength(limits.consoleNamesMax)), operation: drawnId },
    async (ask, { files, signal }) => {
      const outcomes = await files.run(
        ask.paths.map((each) => ({
          kind: 'make-directory',
          path: each,
          mode: 0o755,
          inherit: 'group',
          parents: 'make',
        })),
        { signal, operationId: ask.operation },
      );
      for (const outcome of outcomes) mustBeDone(outcome, { path: '' });
    },
  ),

  /** Begins or resumes an upload: returns the numbers of the stored pieces. Refuses a file that could not be published, before any piece is sent. */
  pieces: one('user', { upload: drawnId, path: v.optional(path), bytes: v.optional(count) }, async (ask, caller) => {
    const { files, signal } = caller;
    const numbers: number[] = [];
    await ownFolder(caller, folderOf(ask.upload));
    for await (const { name } of files.list(folderOf(ask.upload), signal)) numbers.push(Number(name));
    if (ask.path !== undefined && ask.bytes !== undefined && numbers.length === 0)
      await files.checkUpload(ask.path, ask.bytes, { signal, parents: 'make' });
    return numbers;
  }),

  /** Idempotent: a repeated request succeeds again. */
  publish: one(
    'user',
    {
      upload: drawnId,
      operation: drawnId,
      pieces: v.pipe(count, v.maxValue(limits.consolePiecesMax)),
      ...fileLine.entries,
    },
    async (ask, { files, me, signal, reserve }) => {
      reserve(ask.pieces * openPieceBytes);
      const [folder, mtimeMs] = [folderOf(ask.upload), ask.mtimeMs as WallMillis];
      const open = async (number: number, inner: AbortSignal) => {
        const file = await files.open(`${folder}/${number}`, inner, 'none');
        // Every user sees the name of the folder, and can create it again once it is removed.
        if (file.node.uid !== me.uid) throw new OffshoreError('not-found', { path: folder });
        return { file, start: 0, end: file.node.bytes };
      };
      const publish = async (content: FileContent): Promise<Outcome> => {
        const operations = [
          { kind: 'publish', path: ask.path, content, attributes: { mtimeMs }, parents: 'make' } as const,
        ];
        const [outcome] = await files.run(operations, { signal, operationId: ask.operation });
        // The pieces of a refused file would take space for a week.
        if (outcome?.ok === true || outcome?.code === 'quota-exceeded')
          await files.run([{ kind: 'remove', path: folder, what: 'tree' }], { signal });
        return outcome as Outcome;
      };
      try {
        const source = joinedSource(
          await mapLimit(new Array(ask.pieces).keys(), limits.s3LooksAtOnce, open, signal),
          signal,
        );
        if (source.bytes !== ask.bytes)
          throw new OffshoreError(
            'bad-request',
            {},
            { message: 'The total size of the uploaded pieces does not match the file size' },
          );
        await files.upload(source, ask.path, { signal, publish });
      } catch (error) {
        const there = isOffshoreError(error, 'not-found')
          ? await statIfThere(files, ask.path, 'final-symlink', signal)
          : undefined;
        if (there?.bytes !== ask.bytes || there.mtimeMs !== mtimeMs) throw error;
      }
    },
  ),
};

/** Calls with a binary body. Their other parameters are in the query string. */
export const byteCalls = {
  /** The body has one line of JSON for each file, followed by its bytes. */
  files: withBytes({ operation: drawnId }, async ({ operation }, body, { files, signal }) => {
    const refused: { readonly path: string; readonly code: string; readonly message: string }[] = [];
    const all = filesIn(body);
    for await (const outcome of files.uploadTree(
      (async function* each() {
        yield* all;
      })(),
      { signal, operationId: operation, parents: 'make' },
    )) {
      if (outcome.ok) continue;
      const { error } = outcome;
      // The page retries the whole batch.
      if (!isOffshoreError(error) || error.row.status === 401 || (error.row.status >= 499 && error.row.status !== 507))
        throw error;
      refused.push({ path: outcome.path, code: error.code, message: error.message });
    }
    return refused;
  }),

  piece: withBytes(
    { upload: drawnId, number: v.pipe(v.string(), v.regex(/^\d{1,7}$/)) },
    async ({ upload, number }, body, caller) => {
      await mustOwn(caller, folderOf(upload));
      await caller.files.upload(inMemory(body), `${folderOf(upload)}/${Number(number)}`, {
        signal: caller.signal,
        follow: 'none',
        attributes: { mode: 0o600 },
      });
    },
  ),

  /** Stores a thumbnail only for the picture's owner, and only if none exists. */
  thumbnail: withBytes({ path, content: v.string() }, async (ask, body, caller) => {
    const { files, me, signal } = caller;
    const node = await files.stat(ask.path, 'final-symlink', signal);
    const isWanted = (await files.settings.list(signal)).some(
      ({ name, value }) => name === 'thumbnails' && value === 'on',
    );
    if (
      !isWanted ||
      node.uid !== me.uid ||
      node.contentId !== ask.content ||
      !isJpeg(body) ||
      body.length > Math.min(limits.thumbnailBytesMax, node.bytes)
    )
      return;
    await ownFolder(caller, `${thumbnailsPath}/${me.uid}`);
    await files
      .upload(inMemory(body), `${thumbnailsPath}/${me.uid}/${node.contentId}`, {
        signal,
        follow: 'none',
        attributes: { mode: 0o600 },
        expect: { kind: 'absent' },
      })
      .catch((error: unknown) => {
        if (!isOffshoreError(error, 'exists')) throw error;
      });
  }),
};

function withBytes<const Entries extends v.ObjectEntries, Line>(
  entries: Entries,
  run: (ask: v.InferOutput<v.ObjectSchema<Entries, undefined>>, body: Uint8Array, caller: Caller) => Promise<Line>,
): Call<
  {
    readonly query: v.InferInput<v.ObjectSchema<Entries, undefined>> & { readonly sha256?: string };
    readonly body: Uint8Array;
  },
  Line
> {
  return {
    who: 'user',
    async *run({ query, body }, caller) {
      // Detects corruption by faulty memory or wireless links.
      if (query.sha256 !== undefined && query.sha256 !== hash('sha256', body))
        throw new OffshoreError(
          'unreachable',
          {},
          { message: 'The upload was corrupted in transit (checksum mismatch)' },
        );
      yield await run(mustFit(v.object(entries), query), body, caller);
    },
  };
}

/** Creates a folder that other users cannot access, unless it exists. */
async function ownFolder(caller: Caller, folder: string): Promise<void> {
  const { files, signal } = caller;
  if ((await statIfThere(files, folder, 'never', signal)) === undefined) {
    await files.access.makeConsoleFolders(signal);
    await files.run([{ kind: 'make-directory', path: folder, mode: 0o700, parents: 'must-exist', follow: 'none' }], {
      signal,
    });
  }
  await mustOwn(caller, folder);
}

/** Another user may have taken the name first. */
async function mustOwn({ files, me, signal }: Caller, folder: string): Promise<void> {
  const { kind, uid } = await files.stat(folder, 'never', signal);
  if (kind !== 'directory' || uid !== me.uid) throw new OffshoreError('permission-denied');
}

function filesIn(body: Uint8Array): readonly TreeFile[] {
  const files: TreeFile[] = [];
  const broken = new OffshoreError('bad-request', {}, { message: 'The request body is not a valid batch of files' });
  for (let at = 0; at < body.length; ) {
    const start = body.indexOf(10, at) + 1;
    if (start === 0 || files.length >= limits.consoleRowsMax) throw broken;
    const { path: to, bytes, mtimeMs } = mustFit(fileLine, parseJson(body.subarray(at, start)));
    at = start + bytes;
    if (at > body.length) throw broken;
    files.push({
      path: to,
      source: inMemory(body.subarray(start, at)),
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
