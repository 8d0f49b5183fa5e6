// Gives one file another storage class: its chunks are stored anew, everywhere and read back, and only then it is proposed that the file refers to
// them. The old ones go by collection. A file that changed meanwhile keeps what it has now, and is looked at again.

import { mustExist } from '../../base/assert.ts';
import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import type { Ino, LogIndex } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import { randomId } from '../../base/random-id.ts';
import type { ManifestEntry } from '../../model/manifest.ts';
import type { Operation, OperationId, PublishedPage } from '../../model/operation.ts';
import { anyone } from '../../storage/meta/core/access/batch-user.ts';
import type { Command, CommandResult } from '../../storage/meta/core/command.ts';
import type { FileManifest } from '../../storage/meta/query-types.ts';
import type { BundledBody } from './bundled-file-reader.ts';
import { ChunkConversions, type ChunkConversionsDeps } from './chunk-conversions.ts';
import type { Proposer } from './proposer.ts';
import { readLocal, metaMachine } from './tracker-raft.ts';
import { within } from '../../async/deadline.ts';
import { sleep } from '../../async/sleep.ts';
import { isLoggedFile } from '../../storage/meta/core/content/logged-bodies.ts';

export type FileConverterDeps = ChunkConversionsDeps & { readonly proposer: Pick<Proposer, 'propose'> };

/** `as-it-is`: there was nothing to do. `stopped`: whoever asked did not want it any more. `again`: the file, or what trackers know of its chunks, changed. */
type Attempted = 'converted' | 'as-it-is' | 'stopped' | 'again';
export type Conversion = Exclude<Attempted, 'again'>;

type Stored = FileManifest & { readonly body: Exclude<FileManifest['body'], { kind: 'inline' }> };

export class FileConverter {
  readonly #to: string;
  readonly #deps: FileConverterDeps;
  /** By the class that files have. */
  readonly #chunks = new Map<string, ChunkConversions>();

  constructor(options: { readonly to: string }, deps: FileConverterDeps) {
    this.#to = options.to;
    this.#deps = deps;
  }

  /** `mayGoOn` is asked between pages. Throws why a chunk could not be stored, or the file not be changed. */
  async convert(ino: Ino, mayGoOn: () => Promise<boolean>, signal: AbortSignal): Promise<Conversion> {
    for (let round = 0; round < limits.conversionRoundsMax; round += 1) {
      const attempted = await this.#attempt(ino, mayGoOn, signal);
      if (attempted !== 'again') return attempted;
      for (const chunks of this.#chunks.values()) chunks.startOver();
    }
    throw new OffshoreError('changed', { ino });
  }

  async #attempt(ino: Ino, mayGoOn: () => Promise<boolean>, signal: AbortSignal): Promise<Attempted> {
    await this.#waitUntilMoved(ino, signal);
    const file = await this.#read(ino, 0);
    if (file === undefined || file.node.storageClass === undefined || file.node.storageClass === this.#to) return 'as-it-is';
    const { node, body } = file;
    const chunks = this.#chunksFrom(file.node.storageClass);
    const stamp = await chunks.stamp(signal);
    if (body.kind === 'bundled') return this.#extract({ node, body }, { chunks, stamp }, signal);
    const upload = randomId(this.#deps.rng);
    const pages: PublishedPage[] = [];
    for (let page = 0; page < body.pageCount; page += 1) {
      if (!(await mayGoOn())) return 'stopped';
      const read = page === 0 ? file : await this.#read(ino, page, node.version);
      const entries = read?.body.kind === 'chunked' ? read.body.pages[0] : undefined;
      if (entries === undefined) return 'again';
      await chunks.store(entries, signal);
      const published = body.pageCount === 1 ? { kind: 'carried', entries } as const : await this.#stage({ upload, entries, stamp }, signal);
      if (published === 'again') return 'again';
      pages.push(published);
    }
    const contentId = mustExist(node.contentId, 'a file has a content id');
    const content = { kind: 'chunked', bytes: node.bytes, chunkBytes: body.chunkBytes, storageClass: this.#to, contentId, pages, stamp } as const;
    const closing = body.pageCount === 1 ? [] : [this.#batch([{ kind: 'close-upload', upload }])];
    const { results } = await this.#deps.proposer.propose([{ kind: 'convert', ino, version: node.version, content }, ...closing], signal);
    return judge(results[0]);
  }

  /** A body that is still in the log would reach the seeders in its former class. */
  async #waitUntilMoved(ino: Ino, signal: AbortSignal): Promise<void> {
    const { raft, clock } = this.#deps;
    await within(signal, limits.requestTimeoutMs, clock, async (inner) => {
      while (isLoggedFile(metaMachine(raft).rows, ino)) await sleep(limits.jobPollMs, clock, inner);
    });
  }

  /** Out of the chunk that it shares; the leader joins it with others of its new class later. */
  async #extract({ node, body }: { readonly node: Stored['node']; readonly body: BundledBody }, { chunks, stamp }: { readonly chunks: ChunkConversions; readonly stamp: LogIndex }, signal: AbortSignal): Promise<Attempted> {
    const { bytes } = node;
    const chunk = await chunks.extract({ ...body.bundle, parts: [{ offset: body.offset, bytes }] }, signal);
    const contentId = mustExist(node.contentId, 'a file has a content id');
    const pages = [{ kind: 'carried', entries: [{ kind: 'chunk', chunk, bytes }] }] as const;
    const content = { kind: 'chunked', bytes, chunkBytes: body.chunkBytes, storageClass: this.#to, contentId, pages, stamp } as const;
    return judge((await this.#deps.proposer.propose([{ kind: 'convert', ino: node.ino, version: node.version, content }], signal)).results[0]);
  }

  /** A page ahead of the file, as a client that uploads does it. */
  async #stage(page: { readonly upload: string; readonly entries: readonly ManifestEntry[]; readonly stamp: LogIndex }, signal: AbortSignal): Promise<PublishedPage | 'again'> {
    const { upload } = page;
    const { results } = await this.#deps.proposer.propose([this.#batch([{ kind: 'open-upload', upload }, { kind: 'stage', storageClass: this.#to, ...page }])], signal);
    const [result] = results;
    const staged = result?.kind === 'batch' ? result.outcomes[1] : undefined;
    if (staged?.ok === true) return { kind: 'staged', page: mustExist(staged.page, 'a staged page has a name') };
    if (staged?.code === 'reupload') return 'again';
    throw new OffshoreError(staged?.code ?? 'internal', staged?.details);
  }

  #batch(operations: readonly Operation[]): Command {
    return { kind: 'batch', operation: randomId(this.#deps.rng) as OperationId, user: anyone, operations };
  }

  /** One page of a file, of its present version or of that one. Undefined when there is none, and for what has no chunks. */
  async #read(ino: Ino, fromPage: number, version?: LogIndex): Promise<Stored | undefined> {
    try {
      const found = await readLocal(this.#deps.raft, (queries) => queries.manifest({ kind: 'ino', ino }, { fromPage, pages: 1, ...(version === undefined ? {} : { version }) }));
      return found.body.kind === 'inline' ? undefined : { ...found, body: found.body };
    } catch (error) {
      if (isOffshoreError(error, 'not-found') || isOffshoreError(error, 'changed')) return undefined;
      throw error;
    }
  }

  #chunksFrom(from: string): ChunkConversions {
    const known = this.#chunks.get(from) ?? new ChunkConversions({ from, to: this.#to }, this.#deps);
    this.#chunks.set(from, known);
    return known;
  }
}

function judge(result: CommandResult | undefined): Attempted {
  if (result?.kind !== 'refused') return 'converted';
  switch (result.code) {
    case 'not-found': return 'as-it-is';
    case 'reupload': case 'precondition-failed': return 'again';
    default: throw new OffshoreError(result.code, result.details);
  }
}
