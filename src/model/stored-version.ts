// A version of a large file that a lease holder has stored but not yet committed to the trackers.

import type { ManifestEntry } from './manifest.ts';
import type { FileContent } from './operation.ts';

/** The whole manifest of a version, which has at most one page. */
export interface CachedManifest {
  readonly bytes: number;
  readonly chunkBytes: number;
  readonly storageClass: string;
  readonly entries: readonly ManifestEntry[];
  /** The wall-clock time at which the file was last known to have this storage class. */
  readonly knownMs: number;
}

export type StoredContent = Extract<FileContent, { kind: 'chunked' }>;

/** A version whose chunks are durable, but that no path refers to yet. */
export interface StoredVersion {
  readonly content: StoredContent;
  readonly manifest: CachedManifest;
}
