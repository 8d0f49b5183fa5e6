// Small files that are uploaded at the same time share a bundle: one chunk, one request and one fsync. They are sent without
// a touch and under a recent stamp. A client has one user, so a bundle never holds the files of two.
// A file that is too large for a bundle is sent in the same way, as a chunk of its own.

import { SharedCalls } from '../../async/shared-calls.ts';
import { mustExist } from '../../base/assert.ts';
import { isZero } from '../../base/bytes.ts';
import { limits } from '../../base/limits.ts';
import type { FileContent } from '../../model/operation.ts';
import type { Reach } from '../core/reach.ts';
import { abandonChunks } from '../write/abandon.ts';
import { type FileToBundle, bundleFiles } from '../write/bundle-files.ts';
import { toContent } from '../write/small-contents.ts';
import type { UploadContext } from '../write/upload-context.ts';
import type { SharedBatches } from './shared-batches.ts';

export interface StoredBody {
  readonly content: FileContent;
  readonly reach: Reach;
  /** Call after the cluster has refused the file. A chunk is freed when all of its files were refused. */
  abandon(): Promise<void>;
}

type SharedBodiesContext = Omit<UploadContext, 'bodies'>;

/** A majority of at least three trackers. */
const loggedReach: Reach = { copies: 2, lossesSurvived: 1 };

export class SharedBodies {
  readonly #context: SharedBodiesContext;
  readonly #batches: Pick<SharedBatches, 'pending'> | undefined;
  /** By storage class, so that a class without space fails only its own files. */
  readonly #calls = new Map<string, SharedCalls<Uint8Array, StoredBody>>();
  #bundling = 0;
  #busyUntilMs = 0;

  constructor(context: SharedBodiesContext, batches: Pick<SharedBatches, 'pending'> | undefined) {
    this.#context = context;
    this.#batches = batches;
  }

  /** Whether a file of this length can be stored here. */
  takes(bytes: number): boolean {
    return bytes > limits.inlineBytesMax && bytes <= Math.min(limits.wholeBodyBytesMax, this.#context.chunkBytes);
  }

  /**
   * Makes the bytes durable, unless they are to go into the log; they must be published within a few minutes. Returns
   * undefined if they are all zeros. In that case, and after `reupload`, the caller uses `upload`.
   */
  async store(bytes: Uint8Array, storageClass: string, signal: AbortSignal): Promise<StoredBody | undefined> {
    if (isZero(bytes)) return undefined;
    if (bytes.length > limits.bundledBytesMax) return (await this.#storeAll([bytes], storageClass, signal))[0];
    const { layouts, chunkBytes } = this.#context;
    // The trackers compute the content id of a logged body for the default chunk size.
    const mayLog =
      bytes.length <= limits.loggedBodyBytesMax && chunkBytes === limits.chunkBytesDefault && !this.#isBusy();
    if (mayLog && !layouts.logsBodies(storageClass)) await layouts.grant(storageClass, signal, 'reused');
    if (mayLog && layouts.logsBodies(storageClass))
      return { content: { kind: 'inline', bytes, storageClass }, reach: loggedReach, abandon: async () => undefined };
    const calls = this.#calls.get(storageClass) ?? this.#open(storageClass);
    this.#bundling += 1;
    return calls.run(bytes, signal).finally(() => {
      this.#bundling -= 1;
    });
  }

  /** With so many concurrent writes of one user, bundling them here is cheaper than moving them out of the log later. */
  #isBusy(): boolean {
    const nowMs = this.#context.clock.monotonicMs();
    if (this.#bundling + (this.#batches?.pending ?? 0) >= limits.busyWriterRequestsMin)
      this.#busyUntilMs = nowMs + limits.busyWriterMs;
    return nowMs < this.#busyUntilMs;
  }

  #open(storageClass: string): SharedCalls<Uint8Array, StoredBody> {
    const calls = new SharedCalls<Uint8Array, StoredBody>(
      {
        batching: 'linger',
        itemsMax: limits.sharedBodiesMax,
        bytesMax: limits.sharedBodyBytesMax,
        bytesOf: ({ length }) => length,
      },
      { clock: this.#context.clock, call: (bodies, signal) => this.#storeAll(bodies, storageClass, signal) },
    );
    this.#calls.set(storageClass, calls);
    return calls;
  }

  async #storeAll(bodies: readonly Uint8Array[], storageClass: string, signal: AbortSignal): Promise<StoredBody[]> {
    const context = this.#context;
    const { layouts, level, hasher, writer } = context;
    const grant = await layouts.grant(storageClass, signal, 'reused');
    const files = await Promise.all(bodies.map(async (bytes) => ({ bytes, chunk: await hasher.name(bytes) })));
    const pace = bodies.every(({ length }) => length <= limits.bundledBytesMax) ? 'small' : 'usual';
    const send = async (chunk: FileToBundle, fileCount: number): Promise<Omit<StoredBody, 'content'>> => {
      const reference = { chunk: chunk.chunk, bytes: chunk.bytes.length };
      const { reach } = writer.judge(reference, await writer.send(chunk, grant, signal, pace), grant);
      let remaining = fileCount;
      const abandon = async (): Promise<void> => {
        remaining -= 1;
        if (remaining === 0) await abandonChunks([reference], grant, context);
      };
      return { reach, abandon };
    };
    const [packed] = files.length > 1 && (await level.reaches(2, signal)) ? bundleFiles(files) : [];
    if (packed === undefined)
      return Promise.all(
        files.map(async (file) => ({ content: toContent(file, undefined, grant, context), ...(await send(file, 1)) })),
      );
    const bundle = { chunk: await hasher.name(packed.bytes), bytes: packed.bytes.length };
    const { reach, abandon } = await send({ chunk: bundle.chunk, bytes: packed.bytes }, files.length);
    return files.map((file, at) => {
      const { offset } = mustExist(packed.files[at], 'one call fits one bundle');
      return { content: toContent(file, { bundle, offset }, grant, context), reach, abandon };
    });
  }
}
