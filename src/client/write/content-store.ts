// Implements `ContentStore`: makes the bytes of new files durable before any path refers to them. The caller decides
// when to publish them.

import { mapLimit } from '../../async/for-each-limit.ts';
import { mustExist } from '../../base/assert.ts';
import { toHex } from '../../base/bytes.ts';
import { OffshoreError } from '../../base/errors.ts';
import type { ChunkId, ContentId } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { ChunkHasher } from '../../erasure/chunk-hasher.ts';
import type { FileContent } from '../../model/operation.ts';
import { planPacks } from '../core/pack-plan.ts';
import type { ContentStore, SmallFileToStore } from '../tree-leases.ts';
import { BudgetShare } from './budget-share.ts';
import type { LeasedFileClass } from './leased-file-class.ts';
import { noShortcuts, type Shortcuts } from './shortcuts.ts';
import { type HashedBytes, hashBytes, storeContents } from './small-contents.ts';
import { contentIdOfBytes, contentIdOfChunk } from './source-content.ts';
import type { UploadContext } from './upload-context.ts';

const groupBounds = { bytes: limits.treeGroupBytesMax, chunks: limits.treeGroupFilesMax } as const;

export class ClusterContents implements ContentStore {
  readonly #context: UploadContext;
  readonly #classes: LeasedFileClass;
  /** Memoizes hashes, because `idOf` and `storeSmall` hash the same bytes. */
  readonly #memoizedContext: UploadContext;
  readonly #chunkIds = new WeakMap<Uint8Array, ChunkId>();

  constructor(deps: { readonly context: UploadContext; readonly classes: LeasedFileClass }) {
    this.#context = deps.context;
    this.#classes = deps.classes;
    this.#memoizedContext = { ...deps.context, hasher: memoized(deps.context.hasher, this.#chunkIds) };
  }

  async storeSmall(
    files: readonly SmallFileToStore[],
    signal: AbortSignal,
    shortcuts = noShortcuts,
  ): Promise<readonly FileContent[]> {
    const { chunkBytes } = this.#context;
    const oversized = files.find(({ bytes }) => bytes.length > chunkBytes);
    if (oversized !== undefined) {
      const message = `Cannot store a file larger than ${chunkBytes} bytes without publishing it`;
      throw new OffshoreError(
        'file-too-large',
        { path: oversized.path, hint: 'Use a regular upload instead.' },
        { message },
      );
    }
    const groups = planPacks(files, () => 'all', groupBounds);
    const contents = await mapLimit(
      groups,
      limits.transfersDefault,
      ({ items }, inner) => this.#storeGroup(items, shortcuts, inner),
      signal,
    );
    return contents.flat();
  }

  idOf(bytes: Uint8Array): Promise<ContentId> {
    return contentIdOfBytes(bytes, this.#memoizedContext);
  }

  maybeIdAtOnce(bytes: Uint8Array): ContentId | undefined {
    const { chunkBytes, sha256 } = this.#context;
    if (bytes.length === 0 || bytes.length > Math.min(chunkBytes, limits.hashInlineBytesMax)) return undefined;
    const chunk = toHex(sha256([bytes])) as ChunkId;
    this.#chunkIds.set(bytes, chunk);
    return contentIdOfChunk(bytes, chunk, this.#context);
  }

  async #storeGroup(
    files: readonly SmallFileToStore[],
    shortcuts: Shortcuts,
    signal: AbortSignal,
  ): Promise<readonly FileContent[]> {
    const budget = new BudgetShare(this.#context.budget);
    try {
      // The caller already holds the files in memory. Their bundles are a second copy.
      await budget.acquire(
        Math.max(
          1,
          files.reduce((sum, { bytes }) => sum + bytes.length, 0),
        ),
        signal,
      );
      const hashed = await mapLimit(
        files,
        limits.smallReadsMax,
        (file, inner) => hashBytes(file.bytes, () => this.#classes.of(file, inner), this.#memoizedContext),
        signal,
      );
      const contents = new Map<HashedBytes, FileContent>();
      for (const result of await storeContents(hashed, this.#context, signal, shortcuts)) {
        if ('error' in result) throw result.error;
        contents.set(result.loaded, result.content);
      }
      return hashed.map((each) => mustExist(contents.get(each), 'every file has content'));
    } finally {
      budget[Symbol.dispose]();
    }
  }
}

/** For arrays that never change. */
function memoized(hasher: ChunkHasher, chunkIds: WeakMap<Uint8Array, ChunkId>): ChunkHasher {
  return {
    hash: (bytes) => hasher.hash(bytes),
    name: async (bytes) => {
      const chunkId = chunkIds.get(bytes) ?? (await hasher.name(bytes));
      chunkIds.set(bytes, chunkId);
      return chunkId;
    },
  };
}
