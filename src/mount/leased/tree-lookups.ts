// Fetches directory entries that a leased tree has not cached from the trackers, and adds them to the tree.

import { orAborted } from '../../async/abort.ts';
import { isOffshoreError } from '../../base/errors.ts';
import { joinPath } from '../../base/fs-path.ts';
import { limits } from '../../base/limits.ts';
import type { RemoteFiles } from '../../client/remote-files.ts';
import type { DirectoryEntry } from '../../model/node-info.ts';
import { isDentry } from './core/validation.ts';
import type { CachedNode, TreeCache, CacheMiss } from './core/tree-cache.ts';
import { parentOf } from './core/paths.ts';
import type { ProvisionalVersions } from './core/provisional-versions.ts';
import { WalkPredictor } from './core/walk-predictor.ts';

type NameMiss = Extract<CacheMiss, { directory: CachedNode }>;

export interface TreeLookupsDeps {
  readonly remote: Pick<RemoteFiles, 'stat' | 'list'>;
  readonly versions: ProvisionalVersions;
  readonly cache: TreeCache;
  readonly leaseSignal: AbortSignal;
  /** The number of the last committed change. */
  readonly lastCommitted: () => number;
}

export class TreeLookups {
  readonly #deps: TreeLookupsDeps;
  readonly #listing = new Map<CachedNode, Promise<void>>();
  readonly #walk = new WalkPredictor();

  constructor(deps: TreeLookupsDeps) {
    this.#deps = deps;
  }

  /** Called when a program lists this directory. If it is walking the tree, the next directories are prefetched. */
  visit(directory: CachedNode, path: string): void {
    for (const name of this.#walk.visit(directory)) this.#prefetch(joinPath(parentOf(path), name));
  }

  /**
   * Fetches one name, or the whole directory where that is cheaper. Returns false if the directory is too large to
   * cache, or if the user may not read it: a lookup or `rmdir` may still be allowed.
   */
  async fetchMissing(miss: NameMiss, signal: AbortSignal): Promise<boolean> {
    const { directory, path } = miss;
    const { children = 0 } = directory.info;
    const shouldList =
      miss.unknown === 'names' ||
      (children <= limits.mountNamesAskedMax * (directory.lookups + 1) && directory.coverage === 'partial');
    try {
      if (shouldList && children <= limits.mountListedMax) await this.#fetchDirectory(directory, path, signal);
      else if (miss.unknown === 'names') return false;
      else await this.#fetchName(miss, signal);
      return true;
    } catch (error) {
      if (!isOffshoreError(error, 'permission-denied')) throw error;
      return false;
    }
  }

  async #fetchName({ directory, path, name }: NameMiss, signal: AbortSignal): Promise<void> {
    const { generation } = this.#deps.cache;
    const info = await this.#deps.remote.stat(joinPath(path, name), 'never', signal).catch((error: unknown) => {
      if (isOffshoreError(error, 'not-found')) return undefined;
      throw error;
    });
    // If the tree has changed meanwhile, the response may be stale, and the caller retries.
    if (this.#deps.cache.generation !== generation) return;
    directory.lookups += 1;
    if (info !== undefined) this.#deps.versions.observe(info.version);
    this.#deps.cache.fill(directory, name, info);
  }

  #prefetch(path: string): void {
    const dentry = this.#deps.cache.find(path);
    if (!isDentry(dentry) || dentry.node?.info.kind !== 'directory' || dentry.node.coverage === 'complete') return;
    const { node } = dentry;
    const isCommitted = Math.max(dentry.changed, node.changed) <= this.#deps.lastCommitted();
    if (!isCommitted || this.#listing.has(node) || (node.info.children ?? 0) > limits.listPageDefault) return;
    // A program that needs the listing requests it again.
    this.#fetchDirectory(node, path, this.#deps.leaseSignal).catch(() => undefined);
  }

  /** Concurrent callers share one request for the directory. */
  async #fetchDirectory(directory: CachedNode, path: string, signal: AbortSignal): Promise<void> {
    const listing =
      this.#listing.get(directory) ??
      this.#list(directory, path).finally(() => {
        this.#listing.delete(directory);
      });
    this.#listing.set(directory, listing);
    await orAborted(listing, signal);
  }

  async #list(directory: CachedNode, path: string): Promise<void> {
    const { generation } = this.#deps.cache;
    const entries: DirectoryEntry[] = [];
    for await (const entry of this.#deps.remote.list(path, this.#deps.leaseSignal)) entries.push(entry);
    if (this.#deps.cache.generation !== generation) return;
    for (const { name, node } of entries) {
      this.#deps.versions.observe(node.version);
      this.#deps.cache.fill(directory, name, node);
    }
    directory.coverage = 'complete';
    this.#walk.recordListing(
      directory,
      entries.flatMap(({ name, node }) => (node.kind === 'directory' ? [name] : [])),
    );
  }
}
