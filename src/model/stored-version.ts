// A version of a large file as the holder of a lease has it before the trackers do.

import type { ManifestEntry } from './manifest.ts';
import type { FileContent } from './operation.ts';

/** The whole manifest of a version, which has at most one page. */
export interface KnownManifest {
  readonly bytes: number;
  readonly chunkBytes: number;
  readonly storageClass: string;
  readonly entries: readonly ManifestEntry[];
  /** When the file last had this class for certain, on the wall clock. */
  readonly knownMs: number;
}

export type StoredContent = Extract<FileContent, { kind: 'chunked' }>;

/** A version whose chunks are durable, and that no name leads to yet. */
export interface StoredVersion {
  readonly content: StoredContent;
  readonly manifest: KnownManifest;
}
