// Sends files so that an upload survives any interruption. Small files are batched. A large file is sent in pieces, and
// the browser stores the upload's id: after a reload only the missing pieces are sent.

import { call, generateId, ApiError, sendBytes, toApiError } from '../state/api.ts';
import { backOff } from '../state/change-feed.ts';
import { saveLocal, loadLocal } from '../state/session.ts';

export interface UploadFile {
  readonly path: string;
  readonly file: File;
}

export interface UploadObserver {
  readonly operation: string;
  readonly abort: AbortSignal;
  onSent(files: number, bytes: number): void;
  onRejected(path: string, reason: string): void;
  /** Called with the failure while a request waits to be retried. */
  onWaiting(failure: ApiError | undefined): void;
}

const pieceBytes = 8 * 2 ** 20;
const batchFilesMax = 200;
/** Of a browser's six connections, `/api/live` takes one and two stay free for clicks. */
const concurrentRequestsMax = 3;

export async function sendAll(files: readonly UploadFile[], progress: UploadObserver): Promise<void> {
  await forEachConcurrently(batchesOf(files.filter(({ file }) => file.size <= pieceBytes)), (batch) =>
    sendBatch(batch, progress),
  );
  for (const each of files.filter(({ file }) => file.size > pieceBytes)) {
    await sendLarge(each, progress).catch((error: unknown) => {
      if (!(error instanceof ApiError) || [413, 507].includes(error.problem.status)) throw error;
      progress.onRejected(each.path, error.message);
    });
  }
}

/** Retries until the work succeeds or fails permanently, or the user stops it. */
export async function withRetries<Result>(progress: UploadObserver, work: () => Promise<Result>): Promise<Result> {
  for (let failures = 0; ; failures += 1) {
    progress.abort.throwIfAborted();
    try {
      const result = await work();
      progress.onWaiting(undefined);
      return result;
    } catch (error) {
      progress.abort.throwIfAborted();
      if (!toApiError(error).isTransient) throw error;
      progress.onWaiting(toApiError(error));
      await Promise.race([
        backOff(failures),
        new Promise((resolve) => progress.abort.addEventListener('abort', resolve)),
      ]);
    }
  }
}

function batchesOf(files: readonly UploadFile[]): readonly UploadFile[][] {
  const batches: UploadFile[][] = [];
  let bytes = Number.POSITIVE_INFINITY;
  for (const each of files) {
    if (bytes + each.file.size > pieceBytes || batches.at(-1)?.length === batchFilesMax) {
      batches.push([]);
      bytes = 0;
    }
    batches.at(-1)?.push(each);
    bytes += each.file.size;
  }
  return batches;
}

async function sendBatch(batch: readonly UploadFile[], progress: UploadObserver): Promise<void> {
  const parts: BlobPart[] = [];
  for (const { path, file } of batch) {
    await read(file).then(
      (bytes) =>
        parts.push(`${JSON.stringify({ path, bytes: bytes.byteLength, mtimeMs: file.lastModified })}\n`, bytes),
      (failure: ApiError) => progress.onRejected(path, failure.message),
    );
  }
  const body = await new Blob(parts).arrayBuffer();
  const refused = await withRetries(progress, () =>
    sendBytes('files', { operation: progress.operation }, body, progress.abort),
  );
  for (const { path, message } of refused) progress.onRejected(path, message);
  progress.onSent(
    parts.length / 2 - refused.length,
    batch.reduce((sum, { file }) => sum + file.size, 0),
  );
}

async function sendLarge({ path, file }: UploadFile, progress: UploadObserver): Promise<void> {
  const { abort, operation } = progress;
  const key = uploadKey({ path, file });
  const begin = async (id: string): Promise<readonly [string, ReadonlySet<number>]> => {
    saveLocal(key, id);
    return [
      id,
      new Set(await withRetries(progress, () => call('pieces', { upload: id, path, bytes: file.size }, abort))),
    ];
  };
  const previousId = loadLocal(key);
  // The folder of an earlier attempt may have expired, and another user may have taken its name.
  const [upload, storedPieces] = await begin(previousId ?? generateId()).catch((error: unknown) =>
    previousId !== undefined && toApiError(error).problem.status === 403 ? begin(generateId()) : Promise.reject(error),
  );
  const pieces = Math.ceil(file.size / pieceBytes);
  await forEachConcurrently([...new Array(pieces).keys()], async (number) => {
    const piece = file.slice(number * pieceBytes, (number + 1) * pieceBytes);
    const body = storedPieces.has(number) ? undefined : await read(piece);
    if (body !== undefined)
      await withRetries(progress, () => sendBytes('piece', { upload, number: String(number) }, body, abort));
    progress.onSent(0, piece.size);
  });
  await withRetries(progress, () =>
    call('publish', { upload, operation, pieces, path, bytes: file.size, mtimeMs: file.lastModified }, abort),
  );
  saveLocal(key, undefined);
  progress.onSent(1, 0);
}

/** Whether some of its pieces may be stored already. */
export function isResumed(uploadFile: UploadFile): boolean {
  return loadLocal(uploadKey(uploadFile)) !== undefined;
}

function uploadKey({ path, file }: UploadFile): string {
  return `upload ${file.size} ${file.lastModified} ${path}`;
}

/** Browsers refuse to read a file that has changed since it was selected. */
function read(blob: Blob): Promise<ArrayBuffer> {
  return blob.arrayBuffer().catch(() => {
    throw new ApiError({
      code: 'unreadable',
      status: 400,
      message: 'The file is unreadable, or was modified after you selected it',
    });
  });
}

async function forEachConcurrently<Value>(
  items: readonly Value[],
  work: (item: Value) => Promise<void>,
): Promise<void> {
  const remaining = items.toReversed();
  const worker = async (): Promise<void> => {
    try {
      for (let item = remaining.pop(); item !== undefined; item = remaining.pop()) await work(item);
    } finally {
      remaining.length = 0;
    }
  };
  await Promise.all(Array.from({ length: concurrentRequestsMax }, worker));
}
