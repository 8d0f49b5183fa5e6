// Starts the drafts of a mount that takes leases: in memory for small files, at the cluster for others. Where possible,
// a publish becomes a change of the leased tree.

import { concatBytes, emptyBytes } from '../../base/bytes.ts';
import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import type { Ino, LogIndex } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { ContentStore } from '../../client/tree-leases.ts';
import type { DraftPublishOptions, DraftStart, Receipt, RemoteFile, RemoteFiles } from '../../client/remote-files.ts';
import type { NodeInfo } from '../../model/node-info.ts';
import type { Operation } from '../../model/operation.ts';
import { type CachedNode, toError } from './core/tree-cache.ts';
import type { ProvisionalVersions } from './core/provisional-versions.ts';
import type { RewriteBudget } from './core/rewrite-budget.ts';
import { contentOf, type PendingContent } from './core/write-nodes.ts';
import {
  type BegunDraft,
  type DraftBackend,
  BufferedDraft,
  type BufferedDraftStart,
  type DraftOrigin,
} from './buffered-draft.ts';
import { JournaledDraft, type JournaledDraftDeps } from './journal/journaled-draft.ts';
import type { LeasedTree } from './leased-tree.ts';
import type { MountDraft, PlainPublishOptions } from './mount-draft.ts';
import type { LeaseManager } from './lease-manager.ts';
import type { RecentFiles } from './recent-files.ts';

export interface LeasedDraftsDeps {
  readonly remote: Pick<RemoteFiles, 'draft' | 'manifests'>;
  /** The files as programs on this mount see them. */
  readonly files: {
    open(path: string, signal: AbortSignal): Promise<RemoteFile>;
    stat(path: string, follow: 'never', signal: AbortSignal): Promise<NodeInfo>;
  };
  readonly contents: ContentStore;
  readonly trees: LeaseManager;
  readonly versions: ProvisionalVersions;
  readonly rewriteBudget: RewriteBudget;
  readonly recent: RecentFiles;
  /** Runs `work` with the file's current path. Throws `changed` if it has none. */
  readonly at: <T>(ino: Ino, work: (path: string) => Promise<T>) => Promise<T>;
  /** Called when writes to the file were lost with a lease. */
  readonly onLost: (ino: Ino) => void;
}

/** Placeholders for receipt fields that only shell commands report. */
const noReach = { copies: 0, lossesSurvived: 0, bytesShared: 0 } as const;

export class LeasedDrafts {
  readonly #deps: LeasedDraftsDeps;
  readonly #backend: DraftBackend;
  readonly #neverAborted = new AbortController().signal;
  #empty: PendingContent | undefined;

  constructor(deps: LeasedDraftsDeps) {
    this.#deps = deps;
    this.#backend = {
      memory: { bytes: 0 },
      contentIdOf: (bytes) => deps.contents.idOf(bytes),
      publish: (path, content, options) => this.#publish(path, content, options),
      maybePublishAtOnce: (draft, options) => this.#maybePublishAtOnce(draft, options),
      begin: (origin) => this.#begin(origin),
      beginAnywhere: (origin) => this.#beginAnywhere(origin),
    };
  }

  async start(path: string, start: DraftStart, signal: AbortSignal): Promise<MountDraft> {
    if ('removed' in start.from) return this.#clusterDraft(path, start, signal);
    for (;;) {
      const tree = await this.#deps.trees.acquireFor([path]);
      const draft = tree === undefined ? 'remote' : await this.#bufferedDraft(tree, path, start, signal);
      if (draft === 'closed') continue;
      return draft === 'remote' ? this.#clusterDraft(path, start, signal) : draft;
    }
  }

  /** The fast path of `start`, for an edit of the file's current content. */
  maybeStartAtOnce(path: string, ino: Ino): MountDraft | undefined {
    const tree = this.#deps.trees.covering(path);
    const node = tree?.state === 'held' ? tree.maybeCached(path) : undefined;
    if (node?.ino !== ino) return undefined;
    const bytes = this.#deps.recent.maybeBytesOf(node);
    return bytes === undefined ? undefined : this.#maybeBufferedDraft(path, node, bytes);
  }

  /** The bytes that an operation publishes. */
  async contentIn(operation: Operation): Promise<PendingContent | undefined> {
    if (operation.kind !== 'publish' || operation.content.kind !== 'inline') return undefined;
    const { bytes } = operation.content;
    if (bytes.length > 0) return { body: bytes, contentId: await this.#deps.contents.idOf(bytes) };
    // Cached, because every file starts empty.
    this.#empty ??= { body: bytes, contentId: await this.#deps.contents.idOf(bytes) };
    return this.#empty;
  }

  /** The content of an empty file, once `contentIn` has computed it. */
  get empty(): PendingContent | undefined {
    return this.#empty;
  }

  async #bufferedDraft(
    tree: LeasedTree,
    path: string,
    { ino, from }: DraftStart,
    signal: AbortSignal,
  ): Promise<MountDraft | 'remote' | 'closed'> {
    const node = await tree.lookup(path, signal);
    if (typeof node === 'string') return node;
    if (node.ino !== ino || node.info.kind !== 'file') throw new OffshoreError('changed', { path });
    if (from.kind === 'nothing') return new BufferedDraft({ ino, path, bytes: emptyBytes }, this.#backend);
    const bytes = this.#deps.recent.maybeBytesOf(node);
    if (bytes !== undefined) return this.#maybeBufferedDraft(path, node, bytes) ?? 'remote';
    if (node.info.bytes > limits.mountHeldEditBytesMax) return 'remote';
    const file = await this.#deps.files.open(path, signal);
    const parts: Uint8Array[] = [];
    for await (const part of file.read({ start: 0, end: file.node.bytes }, { signal })) parts.push(part);
    return new BufferedDraft(
      { ino, path, bytes: concatBytes(parts), baseContentId: file.node.contentId },
      this.#backend,
    );
  }

  async #publish(
    path: string,
    content: PendingContent,
    { attributes = {}, extended, expect }: DraftPublishOptions,
  ): Promise<Receipt | 'remote'> {
    const { body, contentId, ino, baseContentId } = content;
    const bytes = body instanceof Uint8Array ? body.length : body.content.bytes;
    const isEdit = ino !== undefined && baseContentId !== undefined && baseContentId !== this.#empty?.contentId;
    if (isEdit && !this.#deps.rewriteBudget.allowsAnother({ ino, bytes })) return 'remote';
    const plain = { kind: 'publish', path, content: contentOf(body), attributes, parents: 'must-exist' } as const;
    const operation = expect === undefined ? plain : { ...plain, expect };
    const extendedChanges = await extended;
    for (;;) {
      const tree = await this.#deps.trees.acquireFor([path]);
      if (tree === undefined || (ino !== undefined && tree.files.has(ino))) return 'remote';
      let outcome = await tree.change(
        extendedChanges === undefined ? operation : { ...operation, extended: extendedChanges },
        { signal: this.#neverAborted },
        content,
      );
      // The extended attributes are optional, and must not make the publish fail.
      if (typeof outcome !== 'string' && !outcome.ok && outcome.code === 'attributes-full')
        outcome = await tree.change(operation, { signal: this.#neverAborted }, content);
      if (outcome === 'closed') continue;
      if (outcome === 'remote') return outcome;
      if (!outcome.ok && outcome.code === 'precondition-failed') return 'remote';
      if (!outcome.ok) throw toError(outcome);
      if (body instanceof Uint8Array) this.#deps.recent.putBytes(contentId, body);
      else if (ino !== undefined) this.#deps.recent.putManifest(ino, body);
      return { path, bytes, contentId, index: outcome.index, ...noReach };
    }
  }

  #maybePublishAtOnce(
    { ino, path, bytes, baseContentId }: BufferedDraftStart,
    { attributes = {}, doneMs }: PlainPublishOptions,
  ): Receipt | undefined {
    const { trees, contents, recent, rewriteBudget } = this.#deps;
    const tree = trees.strictlyCovering(path);
    if (tree === undefined || tree.files.has(ino) || !rewriteBudget.allowsAnother({ ino, bytes: bytes.length }))
      return undefined;
    const contentId = contents.maybeIdAtOnce(bytes);
    if (contentId === undefined) return undefined;
    const operation = { kind: 'publish', path, content: contentOf(bytes), attributes, parents: 'must-exist' } as const;
    const outcome = tree.maybeChangeAtOnce(operation, undefined, {
      body: bytes,
      contentId,
      ino,
      baseContentId,
      doneMs,
    });
    if (outcome?.ok !== true) return undefined;
    recent.putBytes(contentId, bytes);
    return { path, bytes: bytes.length, contentId, index: outcome.index, ...noReach };
  }

  async #begin({ ino, path, baseContentId }: DraftOrigin): Promise<BegunDraft> {
    const info = await this.#deps.files.stat(path, 'never', this.#neverAborted);
    if (info.ino !== ino) throw new OffshoreError('changed', { path });
    if (baseContentId === undefined) return this.#beginEmpty({ ino, path }, info.version);
    const draft = await this.#clusterDraft(path, { ino, from: { kind: 'present' } }, this.#neverAborted);
    return { draft, has: info.contentId === baseContentId ? 'same' : 'other' };
  }

  async #beginAnywhere(origin: DraftOrigin): Promise<BegunDraft> {
    try {
      return await this.#deps.at(origin.ino, (path) => this.#begin({ ...origin, path }));
    } catch (error) {
      if (!isOffshoreError(error, 'changed')) throw error;
      return this.#beginEmpty(origin, 0 as LogIndex);
    }
  }

  async #beginEmpty({ ino, path }: DraftOrigin, version: LogIndex): Promise<BegunDraft> {
    const draft = await this.#clusterDraft(path, { ino, from: { kind: 'nothing', version } }, this.#neverAborted);
    return { draft, has: 'nothing' };
  }

  async #clusterDraft(path: string, { ino, from }: DraftStart, signal: AbortSignal): Promise<MountDraft> {
    const { remote, trees, versions, onLost } = this.#deps;
    const tree = trees.covering(path);
    const allowedBytes = tree === undefined ? 0 : (tree.budget?.freeBytes ?? Infinity);
    const begin = (start: DraftStart['from']): Promise<MountDraft> =>
      remote.draft(path, { ino, from: start, allowedBytes }, signal);
    const beginAtTrackers = (): Promise<MountDraft> =>
      begin(from.kind === 'present' ? from : { ...from, version: versions.committedOf(from.version) });
    const cached = from.kind === 'present' ? await this.#maybeCachedStart(path, ino, signal) : undefined;
    const draft = await (cached === undefined ? trees.withClaim([path], 'nothing', beginAtTrackers) : begin(cached));
    const deps: JournaledDraftDeps = {
      trees,
      versions,
      signal: this.#neverAborted,
      publishLocally: this.#backend.publish,
      onLost: () => onLost(ino),
    };
    return new JournaledDraft(draft, { ino, from, ...(tree && { allowedBytes }) }, deps);
  }

  /** If the mount has the version's whole manifest, a draft need not wait until that version is committed. */
  async #maybeCachedStart(path: string, ino: Ino, signal: AbortSignal): Promise<DraftStart['from'] | undefined> {
    const tree = this.#deps.trees.covering(path);
    const node = tree?.maybeCached(path);
    if (tree === undefined || node?.ino !== ino) return undefined;
    const { version, bytes } = node.info;
    const destination = { path, classDirectory: tree.classDirectoryOf(path) };
    const manifest =
      bytes === 0
        ? await this.#deps.remote.manifests?.ofEmpty(destination, signal)
        : this.#deps.recent.maybeManifestOf(node);
    return manifest === undefined ? undefined : { kind: 'known', version, manifest };
  }

  #maybeBufferedDraft(path: string, { ino, info }: CachedNode, bytes: Uint8Array): MountDraft | undefined {
    if (bytes.length > 0 && !this.#deps.rewriteBudget.allowsAnother(info)) return undefined;
    return new BufferedDraft({ ino, path, bytes, baseContentId: info.contentId }, this.#backend);
  }
}
