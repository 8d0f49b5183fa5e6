// Makes new entries in a local directory durable. Concurrent callers share one fsync of the directory. They never join
// an fsync that has already started, because it may have missed their entries.

export class DirectorySyncs {
  readonly #sync: (directory: string) => Promise<void>;
  /** The latest unfinished fsync of each directory, and whether it has started. */
  readonly #last = new Map<string, { readonly ended: Promise<void>; hasBegun: boolean }>();

  constructor(sync: (directory: string) => Promise<void>) {
    this.#sync = sync;
  }

  /** Resolves when an fsync of the directory that started after this call has completed. */
  sync(directory: string): Promise<void> {
    const previous = this.#last.get(directory);
    if (previous?.hasBegun === false) return previous.ended;
    const start = async (): Promise<void> => {
      next.hasBegun = true;
      try {
        await this.#sync(directory);
      } finally {
        if (this.#last.get(directory) === next) this.#last.delete(directory);
      }
    };
    const next = { ended: (previous?.ended ?? Promise.resolve()).then(start, start), hasBegun: false };
    this.#last.set(directory, next);
    return next.ended;
  }
}
