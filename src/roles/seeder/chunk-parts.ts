// Concatenates parts of chunks, to extract a small file from its bundle or to build a bundle from small files. Parts
// that are stored again come from chunks whose hashes were verified here; parts sent to a reader are verified by the
// reader.

import { Coalesce } from '../../async/coalesce.ts';
import { mapLimit } from '../../async/for-each-limit.ts';
import { concatBytes } from '../../base/bytes.ts';
import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import type { ClusterId, SeederId } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { ChunkHasher } from '../../erasure/chunk-hasher.ts';
import type { ChunkWithParts } from '../../model/chunk-parts.ts';
import { type Layout, listsOf, seederById } from '../../model/layout.ts';
import { type ClassCode, formatStorageClass, fromClassCode } from '../../model/storage-class.ts';
import { bytesType, headerNames } from '../../protocol/headers.ts';
import { fromProblemAnswer } from '../../protocol/problem.ts';
import { pathTo } from '../../protocol/routes.ts';
import type { BundleAnswer } from '../../protocol/seeder-api.ts';
import type { Send } from '../../protocol/send.ts';
import type { ChunkStore, ChunkToStore } from '../../storage/chunks/chunk-store.ts';
import type { ChunkSource } from './chunk-source.ts';
import type { Coordinator, WriteRequest } from './coordinator.ts';
import { type LayoutView, standingOf } from './layout-view.ts';

export interface ChunkPartsDeps {
  readonly store: Pick<ChunkStore, 'lookup' | 'read'>;
  readonly layout: LayoutView;
  readonly source: Pick<ChunkSource, 'findWhole'>;
  readonly coordinator: Coordinator;
  readonly hasher: ChunkHasher;
  readonly send: Send;
}

export class ChunkParts {
  readonly #options: { readonly self: () => SeederId; readonly cluster: () => ClusterId };
  readonly #deps: ChunkPartsDeps;
  readonly #inFlight = new Coalesce<string, Uint8Array>();
  /** The last bundle that was read in full. A client that moves its files one by one requests it a thousand times. */
  #recent: { readonly name: string; readonly bytes: Uint8Array } | undefined;

  constructor(options: { readonly self: () => SeederId; readonly cluster: () => ClusterId }, deps: ChunkPartsDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  async read(classCode: ClassCode, chunks: readonly ChunkWithParts[], signal: AbortSignal): Promise<Uint8Array> {
    validateParts(chunks);
    const layout = await this.#layout(signal);
    const found = await mapLimit(
      chunks,
      limits.fetchesInFlight,
      async (each, inner) =>
        (await this.#readLocal(classCode, each)) ?? (await this.#readVerified(classCode, each, layout, inner)),
      signal,
    );
    return concatBytes(found.flat());
  }

  /** `to` gives the class of the new chunk. Errors from reading and storing are passed on. */
  async bundle(
    from: ClassCode,
    chunks: readonly ChunkWithParts[],
    to: WriteRequest,
    signal: AbortSignal,
  ): Promise<BundleAnswer> {
    validateParts(chunks);
    const { layout, hasher } = this.#deps;
    const current = await layout.atLeast(to.known, signal);
    const found = await mapLimit(
      chunks,
      limits.fetchesInFlight,
      (each, inner) => this.#readVerified(from, each, current, inner),
      signal,
    );
    const bytes = concatBytes(found.flat());
    const { chunk, blockCrcs } = await hasher.hash(bytes);
    // The new bundle equals a stored chunk that is still needed in full. Storing it again would only leave an extra
    // copy behind when it is deleted.
    const isAlreadyStored = from === to.classCode && chunks.some((each) => each.chunk === chunk);
    if (isAlreadyStored) return { chunk, bytes: bytes.length };
    const key = { classCode: to.classCode, chunk, shard: 0 };
    await this.#store({ key, parts: [bytes], blockCrcs, stamp: to.stamp }, current, to, signal);
    return { chunk, bytes: bytes.length };
  }

  /** Reads locally without hashing the whole chunk. Undefined if this seeder has no intact copy. */
  async #readLocal(classCode: ClassCode, { chunk, parts }: ChunkWithParts): Promise<readonly Uint8Array[] | undefined> {
    const { store } = this.#deps;
    const key = { classCode, chunk, shard: 0 };
    if (fromClassCode(classCode).kind !== 'copies' || store.lookup(key) === undefined) return undefined;
    try {
      return await Promise.all(
        parts.map(({ offset, bytes }) => store.read(key, { start: offset, end: offset + bytes })),
      );
    } catch (error) {
      if (isOffshoreError(error, 'chunk-missing') || isOffshoreError(error, 'chunk-corrupt')) return undefined;
      throw error;
    }
  }

  async #readVerified(
    classCode: ClassCode,
    { chunk, bytes, parts }: ChunkWithParts,
    layout: Layout,
    signal: AbortSignal,
  ): Promise<readonly Uint8Array[]> {
    const name = `${classCode} ${chunk}`;
    const found = async (inner: AbortSignal): Promise<Uint8Array> =>
      (await this.#deps.source.findWhole({ classCode, chunk, bytes }, layout, inner)).bytes;
    const whole = this.#recent?.name === name ? this.#recent.bytes : await this.#inFlight.run(name, signal, found);
    if (whole.length !== bytes)
      throw new OffshoreError('bad-request', { field: 'bytes', problem: 'must match the length of the chunk' });
    if (parts.every((part) => part.bytes === bytes)) return parts.map(() => whole);
    this.#recent = { name, bytes: whole };
    // Copied, so that the other chunks of a request need not stay in memory.
    return parts.map((part) => whole.slice(part.offset, part.offset + part.bytes));
  }

  /**
   * Coordinates the write, or forwards it to a coordinator: a chunk's partition is unknown until the chunk is built.
   */
  async #store(newChunk: ChunkToStore, layout: Layout, to: WriteRequest, signal: AbortSignal): Promise<void> {
    const { coordinator, send } = this.#deps;
    if (standingOf(layout, this.#options.self(), newChunk.key, to.known).kind === 'listed') {
      await coordinator.storeAndRelay([newChunk], to, signal);
      return;
    }
    let failure = new OffshoreError('layout-changed', { chunk: newChunk.key.chunk });
    for (const id of listsOf(layout, to.classCode, newChunk.key.chunk)?.now ?? []) {
      const seeder = seederById(layout, id);
      if (seeder?.state !== 'up') continue;
      const path = pathTo('putChunk', {
        class: formatStorageClass(fromClassCode(to.classCode)),
        chunk: newChunk.key.chunk,
      });
      const response = await send(
        { to: seeder.url, method: 'PUT', path, headers: this.#headers(to), body: newChunk.parts },
        signal,
      ).catch((error: unknown) => {
        if (!isOffshoreError(error) || signal.aborted) throw error;
        failure = error;
      });
      if (response === undefined) continue;
      if (response.status < 400) return;
      failure = fromProblemAnswer(response, seeder.name);
    }
    throw failure;
  }

  #headers({ known, stamp, reach }: WriteRequest): Record<string, string> {
    return {
      [headerNames.contentType]: bytesType,
      [headerNames.cluster]: this.#options.cluster(),
      [headerNames.purpose]: 'upkeep',
      [headerNames.layout]: String(known),
      [headerNames.stamp]: String(stamp),
      ...(reach === undefined ? {} : { [headerNames.reach]: reach }),
    };
  }

  async #layout(signal: AbortSignal): Promise<Layout> {
    return this.#deps.layout.current() ?? this.#deps.layout.refresh(signal);
  }
}

function validateParts(chunks: readonly ChunkWithParts[]): void {
  let sum = 0;
  for (const { bytes, parts } of chunks) {
    for (const part of parts) {
      sum += part.bytes;
      if (part.offset + part.bytes > bytes)
        throw new OffshoreError('bad-request', {
          field: 'parts',
          problem: 'must not extend past the end of their chunk',
        });
    }
  }
  if (sum > limits.chunkBytesMax)
    throw new OffshoreError('bad-request', { field: 'parts', problem: 'must fit in one chunk', bytes: sum });
}
