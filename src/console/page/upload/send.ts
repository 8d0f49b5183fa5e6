// Sends files so that an upload survives any interruption. Small files are batched. A large file is sent in pieces, and
// the browser stores the upload's id: after a reload only the missing pieces are sent.

import { call, drawId, Failure, sendBytes, toFailure } from '../state/api.ts';
import { backOff } from '../state/news.ts';
import { remember, remembered } from '../state/session.ts';

export interface Sending {
  readonly path: string;
  readonly file: File;
}

export interface Progress {
  readonly operation: string;
  readonly abort: AbortSignal;
  sent(files: number, bytes: number): void;
  refused(path: string, why: string): void;
  /** Called with the failure while a request waits to be retried. */
  waits(failure: Failure | undefined): void;
}

const pieceBytes = 8 * 2 ** 20;
const batchFilesMax = 200;
/** Of a browser's six connections, `/api/live` takes one and two stay free for clicks. */
const requestsAtOnce = 3;

export async function sendAll(files: readonly Sending[], progress: Progress): Promise<void> {
  await atOnce(batchesOf(files.filter(({ file }) => file.size <= pieceBytes)), (batch) => sendBatch(batch, progress));
  for (const each of files.filter(({ file }) => file.size > pieceBytes)) {
    await sendLarge(each, progress).catch((error: unknown) => {
      if (!(error instanceof Failure) || [413, 507].includes(error.problem.status)) throw error;
      progress.refused(each.path, error.message);
    });
  }
}

/** Retries until the work succeeds or fails permanently, or the user stops it. */
export async function patiently<Result>(progress: Progress, work: () => Promise<Result>): Promise<Result> {
  for (let failures = 0; ; failures += 1) {
    progress.abort.throwIfAborted();
    try {
      const result = await work();
      progress.waits(undefined);
      return result;
    } catch (error) {
      progress.abort.throwIfAborted();
      if (!toFailure(error).isPassing) throw error;
      progress.waits(toFailure(error));
      await Promise.race([
        backOff(failures),
        new Promise((resolve) => progress.abort.addEventListener('abort', resolve)),
      ]);
    }
  }
}

function batchesOf(files: readonly Sending[]): readonly Sending[][] {
  const batches: Sending[][] = [];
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

async function sendBatch(batch: readonly Sending[], progress: Progress): Promise<void> {
  const parts: BlobPart[] = [];
  for (const { path, file } of batch) {
    await read(file).then(
      (bytes) =>
        parts.push(`${JSON.stringify({ path, bytes: bytes.byteLength, mtimeMs: file.lastModified })}\n`, bytes),
      (failure: Failure) => progress.refused(path, failure.message),
    );
  }
  const body = await new Blob(parts).arrayBuffer();
  const refused = await patiently(progress, () =>
    sendBytes('files', { operation: progress.operation }, body, progress.abort),
  );
  for (const { path, message } of refused) progress.refused(path, message);
  progress.sent(
    parts.length / 2 - refused.length,
    batch.reduce((sum, { file }) => sum + file.size, 0),
  );
}

async function sendLarge({ path, file }: Sending, progress: Progress): Promise<void> {
  const { abort, operation } = progress;
  const key = uploadKey({ path, file });
  const begin = async (id: string): Promise<readonly [string, ReadonlySet<number>]> => {
    remember(key, id);
    return [
      id,
      new Set(await patiently(progress, () => call('pieces', { upload: id, path, bytes: file.size }, abort))),
    ];
  };
  const earlier = remembered(key);
  // The folder of an earlier attempt may have expired, and another user may have taken its name.
  const [upload, there] = await begin(earlier ?? drawId()).catch((error: unknown) =>
    earlier !== undefined && toFailure(error).problem.status === 403 ? begin(drawId()) : Promise.reject(error),
  );
  const pieces = Math.ceil(file.size / pieceBytes);
  await atOnce([...new Array(pieces).keys()], async (number) => {
    const piece = file.slice(number * pieceBytes, (number + 1) * pieceBytes);
    const body = there.has(number) ? undefined : await read(piece);
    if (body !== undefined)
      await patiently(progress, () => sendBytes('piece', { upload, number: String(number) }, body, abort));
    progress.sent(0, piece.size);
  });
  await patiently(progress, () =>
    call('publish', { upload, operation, pieces, path, bytes: file.size, mtimeMs: file.lastModified }, abort),
  );
  remember(key, undefined);
  progress.sent(1, 0);
}

/** Whether some of its pieces may be stored already. */
export function isResumed(sending: Sending): boolean {
  return remembered(uploadKey(sending)) !== undefined;
}

function uploadKey({ path, file }: Sending): string {
  return `upload ${file.size} ${file.lastModified} ${path}`;
}

/** Browsers refuse to read a file that has changed since it was chosen. */
function read(blob: Blob): Promise<ArrayBuffer> {
  return blob.arrayBuffer().catch(() => {
    throw new Failure({
      code: 'unreadable',
      status: 400,
      message: 'The file is unreadable, or was modified after you selected it',
    });
  });
}

async function atOnce<Each>(items: readonly Each[], work: (item: Each) => Promise<void>): Promise<void> {
  const left = items.toReversed();
  const worker = async (): Promise<void> => {
    try {
      for (let item = left.pop(); item !== undefined; item = left.pop()) await work(item);
    } finally {
      left.length = 0;
    }
  };
  await Promise.all(Array.from({ length: requestsAtOnce }, worker));
}
