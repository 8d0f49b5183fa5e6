// Implements `KnownManifests`: file versions whose whole manifest is in the client's memory. They are read and edited
// without a request to the trackers, which need not know them yet (docs/decisions/0174).

import type { NodeInfo } from '../../model/node-info.ts';
import type { CachedManifest, StoredContent } from '../../model/stored-version.ts';
import { type DownloadDeps, fileOf } from '../read/download.ts';
import type { KnownManifests, RemoteFile } from '../remote-files.ts';
import type { FileDestination } from '../tree-leases.ts';
import type { LeasedFileClass } from '../write/leased-file-class.ts';
import type { EditContext } from './file-base.ts';
import { renewChunks } from './renew-chunks.ts';

export interface ClusterManifestsDeps {
  readonly context: EditContext;
  readonly downloads: DownloadDeps;
  readonly classes: LeasedFileClass;
}

export class ClusterManifests implements KnownManifests {
  readonly #deps: ClusterManifestsDeps;

  constructor(deps: ClusterManifestsDeps) {
    this.#deps = deps;
  }

  async ofEmpty(destination: FileDestination, signal: AbortSignal): Promise<CachedManifest> {
    const { context, classes } = this.#deps;
    const storageClass = await classes.of(destination, signal);
    return { bytes: 0, chunkBytes: context.chunkBytes, storageClass, entries: [], knownMs: context.clock.wallMs() };
  }

  open(path: string, node: NodeInfo, { chunkBytes, storageClass, entries }: CachedManifest): RemoteFile {
    const content = { kind: 'chunked', chunkBytes, storageClass, pageCount: 1, firstPage: 0 } as const;
    return fileOf({ path }, { node, content: { ...content, pages: [[...entries]] } }, this.#deps.downloads);
  }

  async renew(path: string, content: StoredContent, signal: AbortSignal): Promise<StoredContent> {
    const entries = content.pages.flatMap((page) => (page.kind === 'carried' ? page.entries : []));
    const chunks = entries.filter((entry) => entry.kind === 'chunk');
    const file = { path, storageClass: content.storageClass };
    const { stamp } = await renewChunks(file, chunks, this.#deps.context, signal);
    return { ...content, stamp };
  }
}
