// Files that programs wrote, opened or are about to open under a lease, so that opening them again asks no node. The caller
// says which version it needs: nothing here can be out of date. Bounded; the entry that was unused longest goes first.

import type { Clock } from '../../base/clock.ts';
import type { ContentId } from '../../base/ids.ts';
import { KiB, limits } from '../../base/limits.ts';
import type { RemoteFile } from '../../client/remote-files.ts';
import type { NodeInfo } from '../../model/node-info.ts';
import { withInfo } from './memory-file.ts';

type Entry = { readonly memoryBytes: number } & (
  | { readonly kind: 'bytes'; readonly bytes: Uint8Array }
  | { readonly kind: 'opened'; readonly file: RemoteFile; readonly untilMs: number }
);

/** Memory of an entry beside the bytes of its file, about. */
const entryBytes = KiB;

export class RecentFiles {
  readonly #clock: Clock;
  /** Bytes by content id, and opened files by path: they ask for further pages under it. */
  readonly #entries = new Map<string, Entry>();
  #memoryBytes = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  maybeBytes({ contentId }: NodeInfo): Uint8Array | undefined {
    if (contentId === undefined) return undefined;
    const held = this.#entries.get(contentId);
    if (held?.kind !== 'bytes') return undefined;
    this.#keep(contentId, held);
    return held.bytes;
  }

  maybeOpened(path: string, info: NodeInfo): RemoteFile | undefined {
    const opened = this.#entries.get(path);
    if (opened?.kind !== 'opened' || this.#clock.monotonicMs() >= opened.untilMs) return undefined;
    const { ino, version } = opened.file.node;
    return ino === info.ino && version === info.version ? withInfo(opened.file, info) : undefined;
  }

  hasBytes({ contentId }: NodeInfo): boolean {
    return contentId !== undefined && this.#entries.has(contentId);
  }

  /** The bytes must never change again. */
  keepBytes(contentId: ContentId, bytes: Uint8Array): void {
    this.#keep(contentId, { kind: 'bytes', bytes, memoryBytes: entryBytes + bytes.buffer.byteLength });
  }

  keepOpened(path: string, file: RemoteFile): void {
    // An open file keeps the last chunk that it read.
    const memoryBytes = entryBytes + Math.min(file.node.bytes, limits.chunkBytesMax);
    const untilMs = this.#clock.monotonicMs() + limits.mountManifestMs;
    this.#keep(path, { kind: 'opened', file, untilMs, memoryBytes });
  }

  #keep(key: string, entry: Entry): void {
    this.#drop(key);
    this.#entries.set(key, entry);
    this.#memoryBytes += entry.memoryBytes;
    if (this.#memoryBytes <= limits.mountRecentBytesMax) return;
    // Several at once: a map steps over all of its deleted keys to find the first one.
    for (const oldest of this.#entries.keys()) {
      if (this.#memoryBytes <= 0.9 * limits.mountRecentBytesMax) break;
      this.#drop(oldest);
    }
  }

  #drop(key: string): void {
    this.#memoryBytes -= this.#entries.get(key)?.memoryBytes ?? 0;
    this.#entries.delete(key);
  }
}
