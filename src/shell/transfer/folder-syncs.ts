// Makes new entries in a local directory durable. Concurrent callers share one fsync of the directory. They never join
// an fsync that has already started, because it may have missed their entries.

export class FolderSyncs {
  readonly #sync: (folder: string) => Promise<void>;
  /** The latest unfinished fsync of each directory, and whether it has started. */
  readonly #last = new Map<string, { readonly ended: Promise<void>; hasBegun: boolean }>();

  constructor(sync: (folder: string) => Promise<void>) {
    this.#sync = sync;
  }

  /** Resolves when an fsync of the directory that started after this call has completed. */
  sync(folder: string): Promise<void> {
    const before = this.#last.get(folder);
    if (before?.hasBegun === false) return before.ended;
    const begin = async (): Promise<void> => {
      next.hasBegun = true;
      try {
        await this.#sync(folder);
      } finally {
        if (this.#last.get(folder) === next) this.#last.delete(folder);
      }
    };
    const next = { ended: (before?.ended ?? Promise.resolve()).then(begin, begin), hasBegun: false };
    this.#last.set(folder, next);
    return next.ended;
  }
}
