// Uploads a group of small files together: their bytes become durable (`small-contents`), and one batch publishes them all.
// Every file has an outcome of its own.

import { mapLimit } from '../../async/for-each-limit.ts';
import { mustExist } from '../../base/assert.ts';
import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import type { FileContent, OperationId, Outcome } from '../../model/operation.ts';
import { classCode, parseStorageClass } from '../../model/storage-class.ts';
import type { ChunkRef } from '../core/chunk-standing.ts';
import { readExactly } from './chunker.ts';
import { toFileFailure } from '../file-failure.ts';
import type { Receipt, TreeFile, TreeOutcome, UploadOptions } from '../remote-files.ts';
import { type PublishFileOperation, publishFiles } from './publish-file.ts';
import { type FileStoreResult, hashBytes, type HashedBytes, storeContents, type StoredFile } from './small-contents.ts';
import { publishOperation } from './upload.ts';
import type { UploadContext } from './upload-context.ts';

export type SmallFileOptions = UploadOptions & { readonly operationId: string };

type LoadedFile = HashedBytes & { readonly file: TreeFile };

/** The caller must have reserved memory for all files of the group. Each is at most one chunk long. */
export async function uploadSmallFiles(
  files: readonly TreeFile[],
  options: SmallFileOptions,
  context: UploadContext,
): Promise<readonly TreeOutcome[]> {
  const loaded = await mapLimit(
    files,
    limits.smallReadsMax,
    (file, signal) => load(file, context, signal),
    options.signal,
  );
  const outcomes: TreeOutcome[] = [];
  let pending: LoadedFile[] = [];
  for (const each of loaded) {
    if ('error' in each) outcomes.push({ path: each.path, ok: false, error: each.error });
    else pending.push(each);
  }
  for (let round = 0; pending.length > 0; round += 1) {
    const results = await storeContents(pending, context, options.signal);
    const toRetry: LoadedFile[] = [];
    for (const [each, outcome] of await publishAll(results, options, context)) {
      // The trackers require a newer stamp. The bytes are still in memory, so store them again.
      if (!outcome.ok && isOffshoreError(outcome.error, 'reupload') && round < context.retries) toRetry.push(each);
      else outcomes.push(outcome);
    }
    pending = toRetry;
  }
  return outcomes;
}

async function load(
  file: TreeFile,
  context: UploadContext,
  signal: AbortSignal,
): Promise<LoadedFile | { readonly path: string; readonly error: Error }> {
  try {
    const bytes = await readExactly(file.source, { path: file.path, offset: 0, bytes: file.source.bytes });
    return { file, ...(await hashBytes(bytes, () => context.classes.of(file.path, signal), context)) };
  } catch (error) {
    return { path: file.path, error: toFileFailure(error, signal) };
  }
}

async function publishAll(
  results: readonly FileStoreResult<LoadedFile>[],
  options: SmallFileOptions,
  context: UploadContext,
): Promise<readonly (readonly [LoadedFile, TreeOutcome])[]> {
  const stored = results.filter((each): each is StoredFile<LoadedFile> => !('error' in each));
  const extended = await options.extended;
  const operations = stored.map(({ loaded: { file }, content }) =>
    publishOperation(file.path, content, {
      ...options,
      attributes: file.attributes,
      extended: file.extended ?? extended,
    }),
  );
  const published = await publishBatch(operations, options, context);
  const done = stored.map((each, i) => [each.loaded, toTreeOutcome(each, published[i], options)] as const);
  const failed = results.flatMap((each) =>
    'error' in each ? [[each.loaded, { path: each.loaded.file.path, ok: false, error: each.error }] as const] : [],
  );
  return [...done, ...failed];
}

/** A failed batch fails only its own files, not the whole tree. */
async function publishBatch(
  operations: readonly PublishFileOperation[],
  options: SmallFileOptions,
  context: UploadContext,
): Promise<readonly Outcome[]> {
  try {
    return await publishFiles(
      operations,
      { operationId: options.operationId as OperationId, signal: options.signal },
      context,
    );
  } catch (error) {
    if (options.signal.aborted || !isOffshoreError(error)) throw error;
    return operations.map(() => ({ ok: false, code: error.code, details: error.details }));
  }
}

function toTreeOutcome(
  stored: StoredFile<LoadedFile>,
  outcome: Outcome | undefined,
  options: SmallFileOptions,
): TreeOutcome {
  const { path } = stored.loaded.file;
  const { bytes } = stored.loaded;
  const result = mustExist(outcome, 'every operation has an outcome');
  if (!result.ok) return { path, ok: false, error: new OffshoreError(result.code, { path, ...result.details }) };
  const contentId = stored.content.kind === 'inline' ? result.contentId : stored.content.contentId;
  if (contentId === undefined)
    return { path, ok: false, error: new OffshoreError('bad-answer', { path, reason: 'missing content id' }) };
  const bytesShared = stored.shared ? bytes.length : 0;
  options.onProgress?.({
    path,
    bytesTotal: bytes.length,
    bytesDone: bytes.length,
    bytesShared,
    chunksDone: stored.loaded.chunk === undefined ? 0 : 1,
  });
  const receipt: Receipt = { path, bytes: bytes.length, contentId, index: result.index, ...stored.reach, bytesShared };
  return { path, ok: true, receipt, ...bundleOf(stored.content) };
}

function bundleOf(content: FileContent): { readonly bundle?: ChunkRef } {
  if (content.kind !== 'bundled') return {};
  const storageClass = mustExist(parseStorageClass(content.storageClass), 'a stored file has a class');
  return { bundle: { ...content.bundle, classCode: classCode(storageClass) } };
}
