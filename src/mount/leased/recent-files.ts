// An LRU cache of files that programs wrote, opened or are about to open under a lease, so that reopening them needs no
// request. The caller specifies the version it needs, so an entry is never stale.

import { emptyBytes } from '../../base/bytes.ts';
import type { Clock } from '../../base/clock.ts';
import type { ContentId, Ino } from '../../base/ids.ts';
import { KiB, limits } from '../../base/limits.ts';
import { LruCache } from '../../base/lru-cache.ts';
import type { RemoteFile } from '../../client/remote-files.ts';
import type { NodeInfo } from '../../model/node-info.ts';
import type { CachedManifest, StoredVersion } from '../../model/stored-version.ts';
import type { CachedNode } from './core/tree-cache.ts';
import { withInfo } from './memory-file.ts';

type Entry = { readonly memoryBytes: number } & (
  | { readonly kind: 'bytes'; readonly bytes: Uint8Array }
  | { readonly kind: 'manifest'; readonly manifest: CachedManifest; readonly untilMs: number }
  | { readonly kind: 'opened'; readonly file: RemoteFile; readonly untilMs: number }
);

/** The approximate memory of an entry, excluding the file's bytes. */
const entryBytes = KiB;
const manifestEntryBytes = 128;

export class RecentFiles {
  readonly #clock: Clock;
  /**
   * Bytes are keyed by content id. Manifests are also keyed by inode, because each file has its own storage class. Open
   * files are keyed by path, which they use to request further pages.
   */
  readonly #entries = new LruCache<string, Entry>(limits.mountRecentBytesMax, {
    weightOf: (entry) => entry.memoryBytes,
  });

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Includes uncommitted content, which the node holds. */
  maybeBytesOf({ info: { kind, bytes, contentId }, body }: CachedNode): Uint8Array | undefined {
    if (kind !== 'file') return undefined;
    if (bytes === 0) return emptyBytes;
    if (body instanceof Uint8Array) return body;
    if (contentId === undefined) return undefined;
    const cached = this.#entries.get(contentId);
    return cached?.kind === 'bytes' ? cached.bytes : undefined;
  }

  /** Includes the manifest of an uncommitted version, which the node holds. */
  maybeManifestOf({ ino, info, body }: CachedNode): CachedManifest | undefined {
    if (body !== undefined && !(body instanceof Uint8Array)) return body.manifest;
    const cached = this.#entries.peek(`${ino}/${info.contentId}`);
    return cached?.kind === 'manifest' && this.#clock.monotonicMs() < cached.untilMs ? cached.manifest : undefined;
  }

  maybeOpened(path: string, info: NodeInfo): RemoteFile | undefined {
    const opened = this.#entries.peek(path);
    if (opened?.kind !== 'opened' || this.#clock.monotonicMs() >= opened.untilMs) return undefined;
    const { ino, version } = opened.file.node;
    return ino === info.ino && version === info.version ? withInfo(opened.file, info) : undefined;
  }

  hasBytes({ contentId }: NodeInfo): boolean {
    return contentId !== undefined && this.#entries.has(contentId);
  }

  /** The bytes must never change again. */
  putBytes(contentId: ContentId, bytes: Uint8Array): void {
    this.#entries.set(contentId, { kind: 'bytes', bytes, memoryBytes: entryBytes + bytes.buffer.byteLength });
  }

  putManifest(ino: Ino, { content, manifest }: StoredVersion): void {
    const memoryBytes = entryBytes + manifest.entries.length * manifestEntryBytes;
    const untilMs = this.#clock.monotonicMs() + limits.mountManifestMs;
    this.#entries.set(`${ino}/${content.contentId}`, { kind: 'manifest', manifest, untilMs, memoryBytes });
  }

  putOpened(path: string, file: RemoteFile): void {
    // An open file keeps the last chunk that it read.
    const memoryBytes = entryBytes + Math.min(file.node.bytes, limits.chunkBytesMax);
    const untilMs = this.#clock.monotonicMs() + limits.mountManifestMs;
    this.#entries.set(path, { kind: 'opened', file, untilMs, memoryBytes });
  }
}
