// Reads the small files of a leased directory ahead, many in one request, for a program that opens them in the order of
// their names. Other programs cause no extra reads.

import { orAborted } from '../../async/abort.ts';
import { isOffshoreError } from '../../base/errors.ts';
import { joinPath } from '../../base/fs-path.ts';
import { limits } from '../../base/limits.ts';
import type { RemoteFiles } from '../../client/remote-files.ts';
import type { NodeInfo } from '../../model/node-info.ts';
import type { CachedNode } from './core/tree-cache.ts';
import type { RecentFiles } from './recent-files.ts';

export interface SiblingReadsDeps {
  readonly remote: Pick<RemoteFiles, 'readMany'>;
  readonly recent: Pick<RecentFiles, 'hasBytes' | 'putBytes'>;
}

/** How far a directory was read ahead. */
interface Walk {
  readonly rest: Iterator<readonly [string, { readonly node?: CachedNode | undefined }]>;
  /** The next files, by name, and how many of them were opened. */
  batch: Map<string, CachedNode>;
  opened: number;
  reading?: Promise<void>;
}

export class SiblingReads {
  readonly #deps: SiblingReadsDeps;
  readonly #walks = new WeakMap<CachedNode, Walk>();

  constructor(deps: SiblingReadsDeps) {
    this.#deps = deps;
  }

  /** Called when a program opens a file whose bytes are not cached. They may be cached afterwards. */
  async onOpen(
    directory: CachedNode,
    { path, name, lost }: { readonly path: string; readonly name: string; readonly lost: AbortSignal },
    signal: AbortSignal,
  ): Promise<void> {
    if (directory.coverage !== 'complete') return;
    const walk: Walk = this.#walks.get(directory) ?? { rest: directory.entries.entries(), batch: new Map(), opened: 0 };
    this.#walks.set(directory, walk);
    this.#fill(walk);
    if (!walk.batch.has(name)) return;
    walk.opened += 1;
    if (walk.opened < limits.mountSiblingOpensMin) return;
    walk.reading ??= this.#read(walk, path, lost).finally(() => {
      this.#walks.set(directory, { rest: walk.rest, batch: new Map(), opened: 0 });
    });
    await orAborted(walk.reading, signal);
  }

  #fill({ rest, batch }: Walk): void {
    while (batch.size < limits.mountSiblingsMax) {
      const next = rest.next();
      if (next.done === true) return;
      const [name, { node }] = next.value;
      if (node !== undefined && this.#shouldPrefetch(node.info)) batch.set(name, node);
    }
  }

  /** Only committed versions are integers. */
  #shouldPrefetch(info: NodeInfo): boolean {
    const isSmall = info.kind === 'file' && info.bytes > 0 && info.bytes <= limits.mountSiblingBytesMax;
    return isSmall && Number.isInteger(info.version) && !this.#deps.recent.hasBytes(info);
  }

  async #read({ batch }: Walk, directory: string, lost: AbortSignal): Promise<void> {
    const files = [...batch]
      .map(([name, { info }]) => ({ path: joinPath(directory, name), node: info }))
      .filter(({ node }) => this.#shouldPrefetch(node));
    try {
      const found = await this.#deps.remote.readMany(files, lost);
      for (const { path, node } of files) {
        const bytes = found.get(path);
        // A copy, because the bytes may be part of a larger buffer.
        if (bytes !== undefined && node.contentId !== undefined)
          this.#deps.recent.putBytes(node.contentId, new Uint8Array(bytes));
      }
    } catch (error) {
      // The files are then opened individually, which reports the error.
      if (!isOffshoreError(error)) throw error;
    }
  }
}
