// Makes new names in a local folder durable. Files that get their names at the same time share one fsync of the folder;
// a sync that has begun already counts for none of them, because it may have missed their names.

export class FolderSyncs {
  readonly #sync: (folder: string) => Promise<void>;
  /** The last sync of each folder that has not ended, and whether it has begun. */
  readonly #last = new Map<string, { readonly ended: Promise<void>; hasBegun: boolean }>();

  constructor(sync: (folder: string) => Promise<void>) {
    this.#sync = sync;
  }

  /** Resolves when a sync of the folder that began after this call has ended. */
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
