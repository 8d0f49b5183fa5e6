// RemoteFiles in one process, without trackers, seeders or chunks: what the shell's and the gateways' unit tests run on.
// It passes the same contract suite as the real client (test/contract/remote-files.ts).

import { createHash } from 'node:crypto';
import { assert } from '../../src/base/assert.ts';
import { concatBytes, equalBytes } from '../../src/base/bytes.ts';
import { isOffshoreError, OffshoreError } from '../../src/base/errors.ts';
import type { ChunkId, ClusterId, ContentId, LogIndex, NodeName } from '../../src/base/ids.ts';
import { limits, MiB } from '../../src/base/limits.ts';
import type {
  ChunkPlace, DraftStart, FileDraft, FileEdit, FileSource, ListedFile, NodePing, Receipt, RemoteFile, RemoteFiles, TransferOptions, TreeFile, TreeOutcome, UploadOptions, UploadSource,
} from '../../src/client/remote-files.ts';
import type { ContentStore } from '../../src/client/tree-leases.ts';
import type { Locks } from '../../src/client/locks.ts';
import { randomId } from '../../src/base/random-id.ts';
import type { WatchOptions } from '../../src/client/watch.ts';
import type { Sha256 } from '../../src/model/chunk.ts';
import type { LockMode } from '../../src/model/lock.ts';
import { contentIdOf, type ManifestEntry } from '../../src/model/manifest.ts';
import type { DirectoryEntry, NodeInfo } from '../../src/model/node-info.ts';
import type { Follow, Operation, Outcome } from '../../src/model/operation.ts';
import type { Retentions } from '../../src/model/retention.ts';
import type { QuotaUse } from '../../src/model/tree-quota.ts';
import type { FindQuestion, FoundNode } from '../../src/protocol/find-api.ts';
import type { ClusterStatus } from '../../src/protocol/status-api.ts';
import type { ContentsAnswer } from '../../src/protocol/namespace-api.ts';
import type { WatchAnswer } from '../../src/protocol/watch-api.ts';
import type { When } from '../../src/model/when.ts';
import { ForgetfulHistory } from './forgetful-history.ts';
import { keylessAccess, keylessAccounts } from './keyless-access.ts';
import { MemoryCollectionAdmin } from './memory-collection-admin.ts';
import { MemoryJobAdmin } from './memory-job-admin.ts';
import { MemorySeederAdmin } from './memory-seeder-admin.ts';
import { MemoryChecks } from './memory-checks.ts';
import { MemoryShares } from './memory-shares.ts';
import { MemorySettingsAdmin } from './memory-settings-admin.ts';
import { MemoryTrackerAdmin } from './memory-tracker-admin.ts';
import { MemoryTrees } from './memory-trees.ts';
import { MemoryNodeSurvey } from './memory-node-survey.ts';
import { MemoryNamespace } from './memory-namespace.ts';
import type { StoredContent } from './memory-nodes.ts';

interface HeldFile extends StoredContent {
  readonly body: Uint8Array;
}

const sha256: Sha256 = (parts) => {
  const hash = createHash('sha256');
  for (const part of parts) hash.update(part);
  return hash.digest();
};

export class MemoryRemoteFiles implements RemoteFiles {
  readonly #namespace = new MemoryNamespace<HeldFile>();
  /** Paths whose next upload fails with this error, for tests of how a command reports it. */
  readonly failures = new Map<string, OffshoreError>();
  /** Every operation that was asked for, in order. */
  readonly ran: Operation[] = [];
  /** Every limit that was set, and Infinity where one was taken back. */
  readonly bandwidths: number[] = [];
  readonly trackers = new MemoryTrackerAdmin();
  readonly checks = new MemoryChecks();
  readonly jobs = new MemoryJobAdmin();
  readonly settings = new MemorySettingsAdmin();
  readonly collection = new MemoryCollectionAdmin();
  readonly history = new ForgetfulHistory(this);
  readonly seeders = new MemorySeederAdmin(this.jobs);
  readonly locks: Locks = {
    editLocks: async () => [],
    take: async (path, { mode, signal }) => {
      const owner = randomId(Math.random);
      const [outcome] = await this.run([{ kind: 'take-lock', path, owner, mode }], { signal });
      if (outcome?.ok !== true) throw new OffshoreError('locked', { path });
      const change = async (next: LockMode, calm: AbortSignal): Promise<void> => {
        const [changed] = await this.run([{ kind: 'take-lock', path, owner, mode: next }], { signal: calm });
        if (changed?.ok !== true) throw new OffshoreError('locked', { path });
      };
      return { taken: outcome.version ?? outcome.index, lost: this.lostLocks.signal, change, release: async () => void await this.run([{ kind: 'drop-lock', path, owner }], { signal: new AbortController().signal }) };
    },
    list: async (path) => this.#namespace.holders(path),
  };
  /** From format level 3 on. */
  readonly trees = new MemoryTrees({
    apply: (operation) => {
      this.ran.push(operation);
      return this.#namespace.apply(operation, inlineContent, 'this client');
    },
    inoOf: (path) => this.#namespace.stat(path, 'never').ino,
    level: () => this.level,
  });
  readonly contents: ContentStore = {
    idOf: async (bytes) => contentIdOfBody(bytes),
    maybeIdAtOnce: contentIdOfBody,
    storeSmall: async (files, signal) => {
      throwIfAborted(signal);
      return files.map(({ path, bytes }) => {
        const failure = this.failures.get(path);
        if (failure !== undefined) throw failure;
        return { kind: 'inline', bytes: bytes.slice() };
      });
    },
  };
  /** Aborting it takes every lock away. */
  readonly lostLocks = new AbortController();
  readonly nodes = new MemoryNodeSurvey();
  readonly shares = new MemoryShares();
  readonly access = keylessAccess;
  readonly accounts = keylessAccounts;
  declare readonly backups: RemoteFiles['backups'];

  async stat(path: string, follow: Follow, signal: AbortSignal): Promise<NodeInfo> {
    throwIfAborted(signal);
    return this.#namespace.stat(path, follow);
  }

  async *list(path: string, signal: AbortSignal, prefix = '', follow?: 'none'): AsyncIterable<DirectoryEntry> {
    throwIfAborted(signal);
    for (const entry of this.#namespace.list(path, follow).entries) {
      throwIfAborted(signal);
      if (entry.name.startsWith(prefix)) yield entry;
    }
  }

  async *find(path: string, question: FindQuestion, signal: AbortSignal): AsyncIterable<FoundNode> {
    let after: string | undefined;
    do {
      throwIfAborted(signal);
      const { matches, next } = await this.#namespace.search({ path, question, after });
      yield* matches;
      after = next;
    } while (after !== undefined);
  }

  async run(operations: readonly Operation[], options: { readonly signal: AbortSignal }): Promise<readonly Outcome[]> {
    throwIfAborted(options.signal);
    this.ran.push(...operations);
    return operations.map((operation) => this.#namespace.apply(operation, inlineContent));
  }

  async upload(source: UploadSource, path: string, options: UploadOptions): Promise<Receipt> {
    const failure = this.failures.get(path);
    if (failure !== undefined) throw failure;
    const body = source.kind === 'file' ? await source.read(0, source.bytes) : await joined(source.stream);
    throwIfAborted(options.signal);
    const outcome = await options.publish?.({ kind: 'inline', bytes: body }) ?? this.#namespace.apply({
      kind: 'publish', path, content: { kind: 'inline', bytes: body }, attributes: options.attributes ?? {}, extended: await options.extended ?? [],
      parents: options.parents ?? 'must-exist', ...(options.expect === undefined ? {} : { expect: options.expect }), ...(options.follow === undefined ? {} : { follow: options.follow }),
    }, inlineContent);
    if (!outcome.ok) throw new OffshoreError(outcome.code, outcome.details);
    options.onProgress?.({ path, bytesTotal: body.length, bytesDone: body.length, bytesShared: 0, chunksDone: 1 });
    const contentId = outcome.contentId;
    assert(contentId !== undefined, 'a published file has a content id');
    return { path, bytes: body.length, contentId, index: outcome.index, copies: 3, lossesSurvived: 2, bytesShared: 0 };
  }

  async checkUpload(path: string): Promise<void> {
    const failure = this.failures.get(path);
    if (failure !== undefined) throw failure;
  }

  async *uploadTree(files: AsyncIterable<TreeFile>, options: UploadOptions & { readonly transfers?: number }): AsyncIterable<TreeOutcome> {
    for await (const file of files) {
      try {
        yield { path: file.path, ok: true, receipt: await this.upload(file.source, file.path, { ...options, attributes: file.attributes, ...(file.extended === undefined ? {} : { extended: file.extended }) }) };
      } catch (error) {
        if (!(error instanceof Error) || options.signal.aborted) throw error;
        yield { path: file.path, ok: false, error };
      }
    }
  }

  async edit(path: string, edit: FileEdit, options: UploadOptions): Promise<Receipt> {
    throwIfAborted(options.signal);
    const old = await this.open(path, options.signal).then((file) => joined(file.read({ start: 0, end: file.node.bytes }, options)), (error: unknown) => {
      if (isOffshoreError(error, 'not-found')) return new Uint8Array(0);
      throw error;
    });
    return this.upload(fromBytes(await edited(old, edit)), path, options);
  }

  async draft(path: string, { ino, from }: DraftStart, signal: AbortSignal): Promise<FileDraft> {
    const mustLead = (to: string): NodeInfo => {
      const node = this.#namespace.stat(to, 'never');
      if (node.ino !== ino) throw new OffshoreError('changed', { path: to });
      return node;
    };
    throwIfAborted(signal);
    mustLead(path);
    let body = from.kind === 'nothing' ? new Uint8Array(0) : this.#namespace.content(path).content.body.slice();
    return {
      get bytes() { return body.length; }, merges: 0,
      read: async ({ start, end }) => body.slice(start, end),
      write: async (at, bytes) => { body = await edited(body, { kind: 'write', at, source: fromBytes(bytes) }) as typeof body; },
      resize: async (to) => { body = await edited(body, { kind: 'resize', to }) as typeof body; },
      publish: async (to, options) => {
        mustLead(to);
        return this.upload(fromBytes(body), to, options);
      },
      drop: () => undefined,
    };
  }

  async open(path: string, signal: AbortSignal, follow?: 'none'): Promise<RemoteFile> {
    throwIfAborted(signal);
    const { node, content } = this.#namespace.content(path, follow);
    return {
      node, read: (range, options) => pieces(content.body, range, options),
      entries: async function* none() {},
      complete: async (here, write, options) => {
        let shared = 0;
        let offset = 0;
        for await (const part of pieces(content.body, { start: 0, end: node.bytes }, options)) {
          const isRight = offset + part.length <= here.bytes && equalBytes(await here.read(offset, part.length), part);
          if (isRight) shared += part.length;
          else await write(offset, part);
          offset += part.length;
        }
        return shared;
      },
    };
  }

  async readMany(files: readonly ListedFile[], signal: AbortSignal): Promise<ReadonlyMap<string, Uint8Array>> {
    throwIfAborted(signal);
    return new Map(files.flatMap(({ path }) => (this.failures.has(path) ? [] : [[path, this.#namespace.content(path).content.body] as const])));
  }

  async contentOf(source: FileSource, signal: AbortSignal): Promise<ContentId> {
    throwIfAborted(signal);
    return contentIdOfBody(await source.read(0, source.bytes));
  }

  limitBandwidth(bytesPerSecond: number): () => void {
    this.bandwidths.push(bytesPerSecond);
    return () => void this.bandwidths.push(Infinity);
  }

  async *watch(path: string, options: WatchOptions): AsyncIterable<WatchAnswer> {
    let { after = this.#namespace.index } = options;
    yield { index: after, changes: [] };
    for (;;) {
      throwIfAborted(options.signal);
      const answer = this.#namespace.changes(path, options.scope, after);
      if (answer.changes.length > 0) yield answer;
      after = answer.index;
      await new Promise((resolve) => setTimeout(resolve, 1));
    }
  }

  /** Nothing is remembered here: only the present can be read. */
  async asOf(when: When, signal: AbortSignal): Promise<RemoteFiles> {
    throwIfAborted(signal);
    if (when.kind === 'index' && when.index === this.#namespace.index) return this;
    throw new OffshoreError('pruned', { oldest: this.#namespace.index });
  }

  async findContent(prefix: string, signal: AbortSignal): Promise<ContentsAnswer['matches']> {
    throwIfAborted(signal);
    if (!/^[0-9a-f]{5,64}$/.test(prefix)) throw new OffshoreError('bad-request', { prefix });
    return [...this.#namespace.files()]
      .filter((file) => file.content.contentId.startsWith(prefix))
      .map(({ path, node, content }) => ({ contentId: content.contentId, path, node }));
  }

  async usage(path: string, signal: AbortSignal): Promise<{ readonly bytes: number; readonly inodes: number }> {
    throwIfAborted(signal);
    return this.#namespace.usage(path);
  }

  async quotas(path: string | undefined, signal: AbortSignal): Promise<readonly QuotaUse[]> {
    throwIfAborted(signal);
    return this.#namespace.quotas(path);
  }

  async retentions(path: string | undefined, signal: AbortSignal): Promise<Retentions> {
    throwIfAborted(signal);
    const { historyAgeMs, historyVersions } = this.settings.now;
    return { usual: { ageMs: historyAgeMs, versions: historyVersions }, rules: this.#namespace.retentions(path) };
  }

  /** A test of what older clusters do sets another one. */
  level = 2;

  async formatLevel(signal: AbortSignal): Promise<number> {
    throwIfAborted(signal);
    return this.level;
  }

  async status(signal: AbortSignal): Promise<ClusterStatus> {
    throwIfAborted(signal);
    return {
      cluster: 'c'.repeat(64) as ClusterId, index: this.#namespace.index as LogIndex, leader: this.trackers.leader as NodeName,
      trackers: this.trackers.statuses(),
      seeders: [{ name: 'seeder-1' as NodeName, url: 'memory://seeder-1', zone: 'default', state: 'up' }], classes: [], repair: { chunks: 0, bytes: 0 }, ...this.#namespace.usage('/'),
    };
  }

  async ping(signal: AbortSignal): Promise<readonly NodePing[]> {
    throwIfAborted(signal);
    return [{ name: 'tracker-1' as NodeName, url: 'memory://tracker-1', role: 'tracker', isLeader: true, roundTripMs: 0.1 }];
  }

  async *places(path: string, signal: AbortSignal): AsyncIterable<ChunkPlace> {
    throwIfAborted(signal);
    this.#namespace.content(path);
  }

  async close(): Promise<void> {}
}

function inlineContent(operation: Extract<Operation, { kind: 'publish' }>): HeldFile {
  if (operation.content.kind !== 'inline') throw new OffshoreError('bad-request', { path: operation.path });
  const body = operation.content.bytes.slice();
  return { body, bytes: body.length, contentId: contentIdOfBody(body), storageClass: 'copies=3' };
}

/** As of an inline file: one chunk named by its own SHA-256, however long. */
export function contentIdOfBody(body: Uint8Array): ContentId {
  const chunk = Buffer.from(sha256([body])).toString('hex') as ChunkId;
  const entries: ManifestEntry[] = body.length === 0 ? [] : [{ kind: 'chunk', chunk, bytes: body.length }];
  return contentIdOf({ bytes: body.length, chunkBytes: limits.chunkBytesDefault, entries }, sha256);
}

async function* pieces(body: Uint8Array, range: { readonly start: number; readonly end: number }, options: TransferOptions): AsyncIterable<Uint8Array> {
  const end = Math.min(range.end, body.length);
  for (let at = Math.max(0, range.start); at < end; at += limits.blockBytes) {
    throwIfAborted(options.signal);
    yield body.slice(at, Math.min(end, at + limits.blockBytes));
  }
}

async function joined(stream: AsyncIterable<Uint8Array>): Promise<Uint8Array> {
  const parts: Uint8Array[] = [];
  for await (const part of stream) parts.push(part.slice());
  return concatBytes(parts);
}

const editedBytesMax = 4 * MiB;

/** What an edit makes of the bytes that were there. */
export async function edited(old: Uint8Array, edit: FileEdit): Promise<Uint8Array> {
  if (edit.kind === 'resize') {
    const length = Math.max(0, 'to' in edit ? edit.to : old.length + edit.by);
    if (length > editedBytesMax) throw new OffshoreError('file-too-large', { length });
    const bytes = new Uint8Array(length);
    bytes.set(old.subarray(0, length));
    return bytes;
  }
  const { source } = edit;
  const added = source.kind === 'file' ? await source.read(0, source.bytes) : await joined(source.stream);
  const at = edit.at === 'end' ? old.length : edit.at;
  const bytes = new Uint8Array(added.length === 0 ? old.length : Math.max(old.length, at + added.length));
  bytes.set(old);
  if (added.length > 0) bytes.set(added, at);
  return bytes;
}

function fromBytes(bytes: Uint8Array): FileSource {
  return { kind: 'file', bytes: bytes.length, read: async (offset, length) => bytes.slice(offset, offset + length) };
}

function throwIfAborted(signal: AbortSignal): void {
  if (signal.aborted) throw new OffshoreError('aborted');
}
