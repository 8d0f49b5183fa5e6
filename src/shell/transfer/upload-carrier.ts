// Carries a local tree into the cluster. An upload to a link, or to a file with other names, would change what is elsewhere: such a file gets a name of its
// own first, and takes the place when it is whole.

import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import type { Rng } from '../../base/rng.ts';
import type { FileSource, Receipt, RemoteFiles, TransferProgress, TreeFile, TreeOutcome, UploadOptions } from '../../client/remote-files.ts';
import { isAbort } from '../failure.ts';
import type { ProgressView } from '../ui/progress.ts';
import type { Carried, Carrier, Planned } from './carrier.ts';
import { isLinkedTarget } from './linked-target.ts';
import { restoredChunkBytes } from './s3/s3-xattrs.ts';
import { isXattrError } from './missing-xattrs.ts';
import { partialPath } from './partial-file.ts';
import { attributesOf, type RemoteMaker } from './remote-maker.ts';
import type { TreeSide } from './tree-side.ts';
import type { UploadJournals } from './upload-journals.ts';

export interface UploadCarrierDeps {
  readonly files: RemoteFiles;
  readonly from: TreeSide;
  readonly maker: RemoteMaker;
  readonly journals: Pick<UploadJournals, 'source' | 'done'>;
  readonly rng: Rng;
  readonly view: Pick<ProgressView, 'update' | 'finish'>;
  readonly onReceipt: (receipt: Receipt) => Promise<void>;
}

export class UploadCarrier implements Carrier {
  /** They come with the bytes where the cluster can take both in one step. */
  labels: Carrier['labels'] = 'left';
  readonly #options: UploadOptions & { readonly transfers: number };
  readonly #deps: UploadCarrierDeps;

  constructor(options: UploadOptions & { readonly transfers: number }, deps: UploadCarrierDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  async carry(files: AsyncIterable<Planned>, tell: (carried: Carried) => Promise<void>): Promise<void> {
    const { view, files: remote } = this.#deps;
    const underWay = new Map<string, Planned>();
    this.labels = (await this.#takesLabels()) ? 'carried' : 'left';
    // A small file has no progress but its end, and hundreds end at once: the view would copy its list for each of them.
    const onProgress = (progress: TransferProgress): void => {
      if (progress.bytesTotal === undefined || progress.bytesTotal > limits.smallFileBytes) view.update(progress);
    };
    const options = { ...this.#options, onProgress };
    const finish = async (outcome: TreeOutcome): Promise<void> => {
      const file = underWay.get(outcome.path);
      underWay.delete(outcome.path);
      if (file !== undefined) await tell(await this.#finish(file, outcome));
    };
    const sources = this.#sources(files, underWay, tell);
    // A tree upload has one chunk size for all files, so one that needs another goes alone.
    async function* usuallyCut(): AsyncGenerator<TreeFile> {
      for await (const each of sources) {
        const { path, source, ...given } = each;
        const chunkBytes = restoredChunkBytes(underWay.get(path)?.node ?? {});
        if (chunkBytes === undefined) yield each;
        else await finish(await outcomeOf(path, remote.upload(source, path, { ...options, ...given, chunkBytes })));
      }
    }
    for await (const outcome of remote.uploadTree(usuallyCut(), options)) await finish(outcome);
  }

  async #finish(file: Planned, outcome: TreeOutcome): Promise<Carried> {
    const { view, from, journals } = this.#deps;
    view.finish(outcome.path, outcome.ok ? { done: outcome.receipt.bytes, shared: outcome.receipt.bytesShared } : { done: 0, shared: 0 });
    const unfit = !outcome.ok && isXattrError(outcome.error);
    const placed = await this.#place(file, unfit ? await outcomeOf(outcome.path, this.#bare(file, outcome.path)) : outcome);
    if (!placed.ok) return { kind: 'failed', file, error: placed.error };
    const { receipt } = placed;
    await journals.done(from.pathOf(file.below));
    await this.#deps.onReceipt(receipt);
    return { kind: 'done', file, bytes: receipt.bytes, bytesShared: receipt.bytesShared, to: receipt.path, record: { type: 'receipt', ...receipt }, ...(unfit ? { labels: 'left' } : {}) };
  }

  /** A cluster that does not answer now is no reason to give up the whole tree: its files are tried again. */
  async #takesLabels(): Promise<boolean> {
    try {
      return (await this.#deps.files.formatLevel(this.#options.signal)) >= 2;
    } catch (error) {
      if (isAbort(error) || !isOffshoreError(error)) throw error;
      return false;
    }
  }

  /** A file whose extended attributes do not all fit comes without them; then each is tried by itself. */
  async #bare(file: Planned, path: string): Promise<Receipt> {
    const source = await this.#deps.journals.source(this.#deps.from.pathOf(file.below));
    return this.#deps.files.upload(source, path, { ...this.#options, attributes: attributesOf(file.node) });
  }

  /** What came under another name takes its place in one step. */
  async #place(file: Planned, outcome: TreeOutcome): Promise<TreeOutcome> {
    const to = this.#deps.maker.pathOf(file.below);
    if (outcome.path === to || !outcome.ok) return outcome;
    const { signal, operationId } = this.#options;
    const options = { signal, ...(operationId === undefined ? {} : { operationId }) };
    const [renamed] = await this.#deps.files.run([{ kind: 'rename', from: outcome.path, to, replace: 'allowed' }], options);
    if (renamed?.ok === true) return { path: to, ok: true, receipt: { ...outcome.receipt, path: to } };
    await this.#deps.files.run([{ kind: 'remove', path: outcome.path, what: 'file' }], options);
    return { path: to, ok: false, error: new OffshoreError(renamed?.code ?? 'bad-answer', renamed?.details) };
  }

  async *#sources(files: AsyncIterable<Planned>, underWay: Map<string, Planned>, tell: (carried: Carried) => Promise<void>): AsyncGenerator<TreeFile> {
    const { maker } = this.#deps;
    for await (const file of files) {
      try {
        const to = maker.pathOf(file.below);
        const path = isLinkedTarget(file.target) ? partialPath(to, this.#deps.rng) : to;
        const source: FileSource = await this.#deps.journals.source(this.#deps.from.pathOf(file.below));
        underWay.set(path, file);
        const labels = this.labels === 'carried' ? maker.lacking({ below: file.below, node: file.node }) : [];
        yield { path, source, attributes: attributesOf(file.node), ...(labels.length === 0 ? {} : { extended: labels }) };
      } catch (error) {
        if (isAbort(error)) throw error;
        await tell({ kind: 'failed', file, error });
      }
    }
  }
}

async function outcomeOf(path: string, upload: Promise<Receipt>): Promise<TreeOutcome> {
  try {
    return { path, ok: true, receipt: await upload };
  } catch (error) {
    if (isAbort(error) || !(error instanceof Error)) throw error;
    return { path, ok: false, error };
  }
}
