// A backup that is opened for a restore. If a blob is missing from a bucket's current objects, it is read from the versions
// that were deleted or overwritten. Those are indexed only then, because they include everything that was ever pruned.

import { type FetchedBlob, Repository, type RepositoryDeps } from '../store/repository.ts';
import type { BackupTarget } from '../target.ts';

export class RestoreRepository extends Repository {
  readonly #originals: Repository | undefined;
  #indexed: Promise<void> | undefined;

  constructor(target: BackupTarget, key: Uint8Array, deps: RepositoryDeps) {
    super(target, key, deps);
    this.#originals = target.originals && new Repository(target.originals, key, deps);
  }

  override async read(...call: Parameters<Repository['read']>): Promise<Uint8Array | undefined> {
    return (await super.read(...call)) ?? (await this.#openOriginals(call[1]))?.read(...call);
  }

  /** Once the originals are needed, their blobs are read in batches too. */
  override async *readMetadata(
    ids: readonly string[],
    signal: AbortSignal,
  ): AsyncGenerator<FetchedBlob, void, undefined> {
    const isHidden = ids.some((id) => this.index.copiesOf(id).length === 0);
    const originals = isHidden ? await this.#openOriginals(signal) : undefined;
    yield* originals?.readMetadata(ids, signal) ?? super.readMetadata(ids, signal);
  }

  async #openOriginals(signal: AbortSignal): Promise<Repository | undefined> {
    this.#indexed ??= this.#originals?.index.refresh(signal).catch((error: unknown) => {
      this.#indexed = undefined;
      throw error;
    });
    await this.#indexed;
    return this.#originals;
  }
}
