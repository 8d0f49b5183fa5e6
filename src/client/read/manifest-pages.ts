// The manifest pages of one open file version, fetched on demand and kept in a small LRU cache. It never returns pages
// of another version: if its version is pruned, or replaced without history, it throws `changed`. When reading an
// expired point in time, it throws `pruned`.

import { Coalesce } from '../../async/coalesce.ts';
import { mustExist } from '../../base/assert.ts';
import type { ErrorCodeName } from '../../base/error-codes.ts';
import { OffshoreError, isOffshoreError } from '../../base/errors.ts';
import type { Ino } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import { LruCache } from '../../base/lru-cache.ts';
import type { ManifestEntry } from '../../model/manifest.ts';
import type { NodeInfo } from '../../model/node-info.ts';
import { classCode, type ClassCode, parseStorageClass } from '../../model/storage-class.ts';
import { type ManifestAnswer, manifestAnswer } from '../../protocol/namespace-api.ts';
import { isRegularPage, pageOfChunk } from '../core/chunk-plan.ts';
import type { TrackerClient } from '../../rpc/tracker-client.ts';

export type ChunkedManifestContent = Extract<ManifestAnswer['content'], { kind: 'chunked' }>;
export type BundledManifestContent = Extract<ManifestAnswer['content'], { kind: 'bundled' }>;
type Page = readonly ManifestEntry[];

const goneCodes: ReadonlySet<ErrorCodeName> = new Set([
  'pruned',
  'not-found',
  'precondition-failed',
  'is-a-directory',
  'not-a-directory',
  'symlink-in-path',
]);

/** Whether a tracker's error means that the version of an open file no longer exists. */
export function isGone(error: unknown, { showsPast }: Pick<TrackerClient, 'showsPast'>): boolean {
  return isOffshoreError(error) && goneCodes.has(error.code) && !showsPast;
}

export class ManifestPages {
  /** The code of the storage class; undefined for erasure coding. */
  readonly copiesCode: ClassCode | undefined;
  readonly #path: string;
  readonly #follow: 'none' | undefined;
  readonly #ino: Ino | undefined;
  readonly #node: NodeInfo;
  readonly #content: Omit<ChunkedManifestContent, 'pages' | 'firstPage'>;
  readonly #trackers: TrackerClient;
  readonly #cache = new LruCache<number, Page>(limits.manifestPagesKept);
  readonly #fetches = new Coalesce<number, void>();

  constructor(
    options: {
      readonly path: string;
      readonly follow?: 'none' | undefined;
      readonly ino?: Ino | undefined;
      readonly node: NodeInfo;
      readonly content: ChunkedManifestContent;
    },
    deps: { readonly trackers: TrackerClient },
  ) {
    this.#path = options.path;
    this.#follow = options.follow;
    this.#ino = options.ino;
    this.#node = options.node;
    this.#content = options.content;
    this.#trackers = deps.trackers;
    const storageClass = parseStorageClass(options.content.storageClass);
    this.copiesCode = storageClass?.kind === 'copies' ? classCode(storageClass) : undefined;
    this.#cachePages(options.content);
  }

  get chunkBytes(): number {
    return this.#content.chunkBytes;
  }

  get storageClass(): string {
    return this.#content.storageClass;
  }

  /** Like `entry`, but only if the page is cached. */
  peek(number: number): ManifestEntry | undefined {
    const { page, entry } = pageOfChunk(number);
    return this.#cache.peek(page)?.[entry];
  }

  /** The entry of the chunk with this number. */
  async entry(number: number, signal: AbortSignal): Promise<ManifestEntry> {
    const { page: pageNumber, entry } = pageOfChunk(number);
    const page = await this.#page(pageNumber, signal);
    return mustExist(page[entry], 'a well-formed page contains the entry');
  }

  /**
   * Throws `changed` if the version no longer exists. Returns the new location of a small file that has been moved into
   * a bundle.
   */
  async check(signal: AbortSignal): Promise<BundledManifestContent | undefined> {
    // The holder of a lease numbers its uncommitted versions itself.
    if (!Number.isInteger(this.#node.version)) return undefined;
    const { node, content } = await this.#read(
      { path: this.#path, follow: this.#follow, version: this.#node.version, page: 0, pages: 1, bundled: 'too' },
      signal,
    );
    if (node.version !== this.#node.version || content.kind === 'inline')
      throw new OffshoreError('changed', { path: this.#path });
    return content.kind === 'bundled' ? content : undefined;
  }

  async #page(number: number, signal: AbortSignal): Promise<Page> {
    if (!this.#cache.has(number)) await this.#fetches.run(number, signal, (inner) => this.#fetch(number, inner));
    const page = this.#cache.get(number);
    if (page === undefined) throw new OffshoreError('bad-answer', { path: this.#path, page: number });
    return page;
  }

  async #fetch(number: number, signal: AbortSignal): Promise<void> {
    const query = {
      path: this.#path,
      follow: this.#follow,
      version: this.#node.version,
      page: number,
      pages: limits.manifestPagesPerRead,
    };
    const response = await this.#read(query, signal);
    const { content } = response;
    if (response.node.version !== this.#node.version || content.kind !== 'chunked')
      throw new OffshoreError('changed', { path: this.#path });
    this.#cachePages(content);
  }

  async #read(
    query: Readonly<Record<string, string | number | undefined>>,
    signal: AbortSignal,
  ): Promise<ManifestAnswer> {
    try {
      return await this.#trackers.read('manifest', { ...query, ino: this.#ino }, manifestAnswer, signal);
    } catch (error) {
      throw isGone(error, this.#trackers)
        ? new OffshoreError('changed', { path: this.#path }, { cause: error })
        : error;
    }
  }

  #cachePages(content: ChunkedManifestContent): void {
    content.pages.forEach((page, i) => {
      const number = content.firstPage + i;
      const at = { page: number, fileBytes: this.#node.bytes, chunkBytes: this.#content.chunkBytes };
      if (!isRegularPage(page, at))
        throw new OffshoreError('bad-answer', { path: this.#path, page: number, reason: 'malformed manifest page' });
      this.#cache.set(number, page);
    });
  }
}
