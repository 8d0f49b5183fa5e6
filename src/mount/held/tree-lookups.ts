// Fetches directory entries that a leased tree has not cached from the trackers, and adds them to the tree.

import { orAborted } from '../../async/abort.ts';
import { isOffshoreError } from '../../base/errors.ts';
import { joinPath } from '../../base/fs-path.ts';
import { limits } from '../../base/limits.ts';
import type { RemoteFiles } from '../../client/remote-files.ts';
import type { DirectoryEntry } from '../../model/node-info.ts';
import { isSpot } from './core/judge.ts';
import type { KnownNode, KnownTree, Unknown } from './core/known-tree.ts';
import { parentOf } from './core/paths.ts';
import type { Versions } from './core/versions.ts';
import { WalkAhead } from './core/walk-ahead.ts';

type UnknownName = Extract<Unknown, { directory: KnownNode }>;

export interface TreeLookupsDeps {
  readonly remote: Pick<RemoteFiles, 'stat' | 'list'>;
  readonly versions: Versions;
  readonly known: KnownTree;
  readonly lost: AbortSignal;
  /** The number of the last committed change. */
  readonly committed: () => number;
}

export class TreeLookups {
  readonly #deps: TreeLookupsDeps;
  readonly #listing = new Map<KnownNode, Promise<void>>();
  readonly #walk = new WalkAhead();

  constructor(deps: TreeLookupsDeps) {
    this.#deps = deps;
  }

  /** Called when a program lists this directory. If it is walking the tree, the next directories are prefetched. */
  visit(directory: KnownNode, path: string): void {
    for (const name of this.#walk.visit(directory)) this.#prefetch(joinPath(parentOf(path), name));
  }

  /**
   * Fetches one name, or the whole directory where that is cheaper. Returns false if the directory is too large to
   * cache.
   */
  async learn(unknown: UnknownName, signal: AbortSignal): Promise<boolean> {
    const { directory, path } = unknown;
    const { children = 0 } = directory.info;
    const isAll =
      unknown.unknown === 'names' ||
      (children <= limits.mountNamesAskedMax * (directory.asked + 1) && directory.standing === 'partial');
    if (isAll && children <= limits.mountListedMax) await this.#all(directory, path, signal);
    else if (unknown.unknown === 'names') return false;
    else await this.#one(unknown, signal);
    return true;
  }

  async #one({ directory, path, name }: UnknownName, signal: AbortSignal): Promise<void> {
    const { state } = this.#deps.known;
    const info = await this.#deps.remote.stat(joinPath(path, name), 'never', signal).catch((error: unknown) => {
      if (isOffshoreError(error, 'not-found')) return undefined;
      throw error;
    });
    // If the tree has changed meanwhile, the response may be stale, and the caller retries.
    if (this.#deps.known.state !== state) return;
    directory.asked += 1;
    if (info !== undefined) this.#deps.versions.heard(info.version);
    this.#deps.known.learn(directory, name, info);
  }

  #prefetch(path: string): void {
    const spot = this.#deps.known.find(path);
    if (!isSpot(spot) || spot.node?.info.kind !== 'directory' || spot.node.standing === 'complete') return;
    const { node } = spot;
    const isCommitted = Math.max(spot.changed, node.changed) <= this.#deps.committed();
    if (!isCommitted || this.#listing.has(node) || (node.info.children ?? 0) > limits.listPageDefault) return;
    // A program that needs the listing requests it again.
    this.#all(node, path, this.#deps.lost).catch(() => undefined);
  }

  /** Concurrent callers share one request for the directory. */
  async #all(directory: KnownNode, path: string, signal: AbortSignal): Promise<void> {
    const listing =
      this.#listing.get(directory) ??
      this.#list(directory, path).finally(() => {
        this.#listing.delete(directory);
      });
    this.#listing.set(directory, listing);
    await orAborted(listing, signal);
  }

  async #list(directory: KnownNode, path: string): Promise<void> {
    const { state } = this.#deps.known;
    const entries: DirectoryEntry[] = [];
    for await (const entry of this.#deps.remote.list(path, this.#deps.lost)) entries.push(entry);
    if (this.#deps.known.state !== state) return;
    for (const { name, node } of entries) {
      this.#deps.versions.heard(node.version);
      this.#deps.known.learn(directory, name, node);
    }
    directory.standing = 'complete';
    this.#walk.learn(
      directory,
      entries.flatMap(({ name, node }) => (node.kind === 'directory' ? [name] : [])),
    );
  }
}
